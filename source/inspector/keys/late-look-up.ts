// The response to a look-up can arrive after the feed has delivered a later change of the same key.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { directoriesAbove } from '../../keyspace/tree/child.js';
import type { FoundKey } from '../../keyspace/tree/discovery.js';
import { hasAllChanges } from './directories.js';
import { isListedPast } from './gone-rows.js';
import type { KeysState } from './state.js';
import { type Directory, directoryName, type KeyTree } from './tree.js';

/** Returns the key as the tree should show it now, or undefined if the tree proves that it was deleted since. */
export function updateFoundKey(state: KeysState, found: FoundKey): FoundKey | undefined {
  const { feed, moment, tree } = state;
  if (moment !== undefined || feed.kind !== 'live' || feed.revision <= found.modRevision) {
    return found;
  }
  const { parent, path } = findLastStep(tree, found.key);
  if (parent === undefined || parent.isOutdated) {
    return found;
  }
  const leaf = parent.children.find(found.key)?.leaf;
  if (leaf !== undefined) {
    return leaf.modRevision > found.modRevision ? leaf : found;
  }
  return hasAllChanges(state, parent) && isListedPast(parent, path) ? undefined : found;
}

/** Goes down to the first directory that is not listed, or to the key. `parent` is undefined if it was not opened. */
function findLastStep(
  { directories, separator }: KeyTree,
  key: ByteString,
): { readonly parent: Directory | undefined; readonly path: ByteString } {
  let parent = directories.get('');
  for (const path of directoriesAbove(key, separator)) {
    if (parent?.children.find(directoryName(path, separator))?.directory === undefined) {
      return { parent, path };
    }
    parent = directories.get(path);
  }
  return { parent, path: key };
}
