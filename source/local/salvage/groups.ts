import type { KeyCounts, KeyState, Salvage } from '../../../node-core/offline/open/salvage.js';
import { toBytes } from '../../base/bytes/byte-string.js';
import { keyText } from '../../base/text/safe-text.js';
import { registryKey } from '../../kubernetes/codec/registry-key.js';

export const keyStates: readonly KeyState[] = ['proven', 'unverified', 'stale', 'lost', 'guessed'];

export const stateNames: Readonly<Record<KeyState, string>> = {
  proven: 'proven',
  unverified: 'unverified',
  stale: 'possibly stale',
  lost: 'lost',
  guessed: 'guessed',
};

/** Returns true if no entry is missing, and every key is proven. */
export const isExact = ({ isComplete, counts }: Salvage): boolean => isComplete && counts.unverified === 0;

/** Returns the directory of the WAL that a renumbered salvage has used. Its entries do not lead to those revisions. */
export const findLogWithoutBase = (salvage: Salvage | undefined): string | undefined =>
  salvage?.isRenumbered === true ? salvage.sources.find(({ kind }) => kind === 'log')?.path : undefined;

/** The keys of one directory. For Kubernetes, these are the objects of one kind in one namespace. */
export interface KeyGroup extends KeyCounts {
  readonly directory: string;
  readonly resource: string | undefined;
  readonly namespace: string | undefined;
}

/** Returns the groups, sorted by their losses, worst first. */
export function listGroups({ directories }: Salvage): readonly KeyGroup[] {
  return directories
    .map((counts) => {
      const object = registryKey(`${counts.directory}name`);
      return { ...counts, resource: object?.resource, namespace: object?.namespace };
    })
    .toSorted(
      (one, other) =>
        other.lost + other.stale - (one.lost + one.stale) ||
        other.guessed - one.guessed ||
        (one.directory < other.directory ? -1 : 1),
    );
}

/** Returns words such as `pods in shop`, `nodes` or `/app/`. */
export function nameGroup({ directory, resource, namespace }: KeyGroup): string {
  const name = namespace === undefined ? resource : `${resource} in ${namespace}`;
  return keyText(toBytes(name ?? (directory || 'other keys')));
}
