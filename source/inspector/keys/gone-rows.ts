// A selected row that is gone stays on the screen with its directories. Only a copy of the tree has these rows, so
// counts, searches and listings never see them.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { directoriesAbove } from '../../keyspace/tree/child.js';
import type { Absence } from '../components/list-cursor.js';
import type { Child } from './children.js';
import { ChildrenDraft, withChildren } from './children-draft.js';
import { type ChildName, narrowToChoice } from './rows.js';
import { type Directory, directoryName, type KeyTree, newDirectory, withDirectory } from './tree.js';

export interface PlacedChild {
  readonly parent: ByteString;
  readonly child: Child;
}

export interface GoneRows {
  /** The directories above the selected row, from the root down, and then that row. */
  readonly lineage: readonly PlacedChild[];
  /** The tree as it is shown, with these rows. */
  readonly tree: KeyTree;
}

/** A row that is both a key and a directory counts as the directory. */
export function hasChild(tree: KeyTree, { parent, child }: PlacedChild): boolean {
  const found = tree.directories.get(parent)?.children.find(child.name);
  return (child.directory === undefined ? found?.leaf : found?.directory) !== undefined;
}

function listLineage(tree: KeyTree, cursor: ChildName): readonly PlacedChild[] {
  const lineage: PlacedChild[] = [];
  let directory = tree.directories.get(cursor.parent);
  let child = directory?.children.find(cursor.name);
  while (directory !== undefined && child !== undefined) {
    const { path, parent: above } = directory;
    lineage.push({ parent: path, child: lineage.length === 0 ? narrowToChoice(child, cursor) : child });
    directory = above === undefined ? undefined : tree.directories.get(above);
    child = directory?.children.find(directoryName(path, tree.separator));
  }
  return lineage.at(-1)?.parent === '' ? lineage.toReversed() : [];
}

/** Undefined unless the cursor's row was in the tree that was shown, and is not in the new tree. */
export function findGoneRows(shown: KeyTree, current: KeyTree, cursor: ChildName): GoneRows | undefined {
  const lineage = shown === current ? [] : listLineage(shown, cursor);
  let tree = current;
  for (const [depth, { parent, child }] of lineage.entries()) {
    if (hasChild(current, { parent, child })) {
      continue;
    }
    const directory = tree.directories.get(parent) ?? {
      ...newDirectory(parent, lineage[depth - 1]?.parent, 0),
      reading: { kind: 'done' },
    };
    const draft = new ChildrenDraft({ ...directory, isOutdated: false }, tree.separator);
    draft.set(child.name, child.leaf, child.directory ?? draft.find(child.name)?.directory);
    tree = withDirectory(tree, { ...withChildren(directory, draft), goneName: child.name });
  }
  return tree === current ? undefined : { lineage, tree };
}

export const isListedPast = (directory: Directory | undefined, path: ByteString): boolean =>
  directory !== undefined && (directory.reading.kind === 'done' || path < directory.frontier);

/** True if the tree proves that the directory, or a directory above it, has no keys. */
export function isDirectoryGone({ directories, separator }: KeyTree, path: ByteString): boolean {
  return directoriesAbove(path, separator).some((each, depth, paths) => {
    const parent = directories.get(paths[depth - 1] ?? '');
    return (
      isListedPast(parent, each) &&
      parent?.children.find(directoryName(each, separator))?.directory === undefined
    );
  });
}

/** The rows are proven to be gone once the listing of their directory has passed their place. */
export function judgeAbsence(tree: KeyTree, { lineage }: GoneRows): Absence {
  const first = lineage.find((each) => !hasChild(tree, each));
  const directory = first && tree.directories.get(first.parent);
  const path = first?.child.directory?.path ?? first?.child.name ?? '';
  return isListedPast(directory, path) ? 'gone' : 'unread';
}
