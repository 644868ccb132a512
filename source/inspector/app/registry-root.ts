import type { ByteString } from '../../base/bytes/byte-string.js';
import { findRegistryRoots } from '../keys/registries.js';
import type { AppState } from '../state/app.js';

/** Returns the registry that the cursor of Keys is in, or else the first one; undefined if none is known. */
export function findRegistryRoot({ keys: { tree, cursor } }: AppState): ByteString | undefined {
  const roots = findRegistryRoots(tree.directories);
  const here = cursor?.kind === 'child' ? `${cursor.name}/` : '';
  return roots.find((root) => here.startsWith(root)) ?? roots[0];
}
