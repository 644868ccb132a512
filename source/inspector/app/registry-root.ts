// The prefix of Kubernetes' keys, as far as the tree and triage know it.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { findListedRegistries, findRegistryRoots } from '../keys/registries.js';
import type { AppState } from './reduce.js';

function chooseRoot({ keys, triage }: AppState, roots: readonly ByteString[]): ByteString | undefined {
  const here = keys.cursor?.kind === 'child' ? `${keys.cursor.name}/` : '';
  const judged = triage.kubernetes.kind === 'judged' ? triage.kubernetes.root : undefined;
  return roots.find((root) => here.startsWith(root)) ?? judged ?? roots[0];
}

/** Returns the registry that the cursor of Keys is in, or else the first registry. The name `/registry/` is enough. */
export const findRegistryRoot = (state: AppState): ByteString | undefined =>
  chooseRoot(state, findRegistryRoots(state.keys.tree.directories));

/** Other programs use `/registry/`, too: once triage has found no API server's keys, the name is not enough. */
export function hasKubernetes(state: AppState): boolean {
  const findRoots = state.triage.kubernetes.kind === 'absent' ? findListedRegistries : findRegistryRoots;
  return chooseRoot(state, findRoots(state.keys.tree.directories)) !== undefined;
}

export const describeNoKubernetes = ({ triage }: AppState): string =>
  triage.kubernetes.kind === 'absent'
    ? 'No Kubernetes here. For another prefix, open it in Keys.'
    : 'No keys of Kubernetes have been read so far.';

/**
 * Returns why nothing can be read from a registry. A copy of some kinds has no sign of an API server, and can
 * still be read.
 * @param directory the directory of a kind below the root, if only this kind is wanted
 */
export function explainNoRegistry(state: AppState, directory = ''): string | undefined {
  if (hasKubernetes(state)) {
    return undefined;
  }
  const root = findRegistryRoot(state);
  const listed = root === undefined ? undefined : state.keys.tree.directories.get(root);
  const [name = ''] = directory.split('/');
  const lacksKind =
    name !== '' && listed?.reading.kind === 'done' && listed.children.find(listed.path + name) === undefined;
  return root === undefined || lacksKind ? describeNoKubernetes(state) : undefined;
}
