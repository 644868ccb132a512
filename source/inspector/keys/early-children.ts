// Children that the tree shows while a file is still read. They come from the file's newest keys.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { childOf } from '../../keyspace/tree/child.js';
import type { FoundKey } from '../../keyspace/tree/discovery.js';
import { ChildrenDraft, withChildren } from './children-draft.js';
import type { RowName } from './rows.js';
import type { Directory, KeyTree } from './tree.js';

/** Gives a directory the children that these keys show. The first response of a listing replaces them. */
export function withEarlyChildren(
  directory: Directory,
  keys: readonly FoundKey[],
  separator: ByteString,
): Directory {
  const draft = new ChildrenDraft(directory, separator);
  for (const found of keys.filter(({ key }) => key.startsWith(directory.path))) {
    const child = childOf(directory.path, found.key, separator);
    if (child.directory) {
      draft.addDirectory(child.path);
    } else {
      draft.setLeaf({ ...found, changedMs: 0 });
    }
  }
  return { ...withChildren(directory, draft), isOutdated: true, reading: { kind: 'reading', isEarly: true } };
}

/**
 * Marks the row of the cursor and the open directories to stay, even if the first page of a listing ends before them.
 * Other early children go, because they would hide the gaps between them.
 */
export function keepVisitedChildren(tree: KeyTree, cursor: RowName | undefined): KeyTree {
  const directories = [...tree.directories.values()].map((parent) => {
    const ahead = [...parent.children].flatMap(({ name, leaf, directory }) => {
      const hasCursor = cursor?.kind === 'child' && cursor.parent === parent.path && cursor.name === name;
      const isOpen = directory !== undefined && tree.directories.has(directory.path);
      return hasCursor || isOpen ? [leaf?.key, directory?.path].filter((path) => path !== undefined) : [];
    });
    return [parent.path, { ...parent, ahead }] as const;
  });
  return { ...tree, directories: new Map(directories) };
}
