import { childOf } from '../../../keyspace/tree/child.js';
import type { KeysState } from '../state.js';
import { directoryName, type KeyChange, type KeyTree } from '../tree.js';
import { loudMs } from './rows.js';

/** True if the key has no row, and each directory above it that has a row was changed after `sinceMs`. */
function isBelowMarks({ directories, separator }: KeyTree, { key }: KeyChange, sinceMs: number): boolean {
  for (let parent = directories.get(''); parent !== undefined; ) {
    const { path, directory } = childOf(parent.path, key, separator);
    const entry = directory ? parent.children.find(directoryName(path, separator))?.directory : undefined;
    if (entry === undefined || entry.changedMs <= sinceMs) {
      return false;
    }
    parent = directories.get(path);
  }
  return true;
}

/** True if the changes leave the tree as it looks, because they only prolong marks that stand out already. */
export const onlyRenewsMarks = (
  { tree, search }: KeysState,
  changes: readonly KeyChange[],
  nowMs: number,
): boolean =>
  search === undefined &&
  tree.sortedBy === 'name' &&
  changes.every((change) => change.type === 'updated' && isBelowMarks(tree, change, nowMs - loudMs));
