// The tree of the Keys pane: the directories that were read, and the state of reading each of them.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { type ListingCost, noCost } from '../../keyspace/tree/listing-cost.js';
import { type Children, type DirectoryEntry, noChildren } from './children.js';
import type { TreeOrder } from './sort.js';

/** Fields of an entry that no change of the live feed has touched yet. */
export const neverChanged = { drift: 0, changedMs: 0, changedAt: 0 } as const;

/** A change from the live feed, without the value. */
export interface KeyChange {
  readonly key: ByteString;
  readonly type: 'created' | 'updated' | 'deleted';
  readonly revision: number;
  /** Wall milliseconds. */
  readonly atMs: number;
  readonly version: number;
  readonly lease: bigint;
}

export type DirectoryRead =
  /** `isPaced`: the next request waits, to spare the member. `isEarly`: the listing waits until the file is read. */
  | { readonly kind: 'reading'; readonly isPaced?: boolean; readonly isEarly?: boolean }
  /** There are more children, which are read once the user scrolls to them. */
  | { readonly kind: 'paused' }
  | { readonly kind: 'done' }
  /** `isGone`: the revision that is shown was compacted. `isDenied`: the user lacks permission. */
  | {
      readonly kind: 'failed';
      readonly reason: string;
      readonly isGone?: boolean;
      readonly isDenied?: boolean;
    };

/** A directory whose children were read, at least in part. */
export interface Directory {
  readonly path: ByteString;
  /** Undefined for the root. */
  readonly parent: ByteString | undefined;
  readonly isOpen: boolean;
  /** In order of their names. */
  readonly children: Children;
  /** A child that is gone, but is still shown. Only the tree of `GoneRows` has such a child. */
  readonly goneName?: ByteString;
  /** Number of children that are keys. */
  readonly leaves: number;
  readonly reading: DirectoryRead;
  /** Number of the listing that reads this directory. Responses that carry another number are dropped. */
  readonly listing: number;
  /**
   * True while the children still come from an earlier listing, because this listing has not responded yet.
   */
  readonly isOutdated: boolean;
  /** The listing has read all children whose path sorts before this one. */
  readonly frontier: ByteString;
  /**
   * Revision of the first children that were read. Later changes come from the feed. Undefined before the
   * first response.
   */
  readonly revision: number | undefined;
  /** Revision of the children that were read last; it can be later than `revision`. */
  readonly readTo: number | undefined;
  /**
   * Changes past the frontier, in order. The listing reads those children as they were before these changes.
   */
  readonly beyond: readonly KeyChange[];
  /**
   * True when `beyond` grew too long and was dropped. The listing must then continue at the present revision.
   */
  readonly isBehind: boolean;
  /**
   * Paths of children past the frontier that are shown because something looked them up. The listing confirms
   * later that they exist.
   */
  readonly ahead: readonly ByteString[];
  readonly cost: ListingCost;
}

export interface KeyTree {
  readonly separator: ByteString;
  readonly sortedBy: TreeOrder;
  /** Directories by path. The root's path is empty. */
  readonly directories: ReadonlyMap<ByteString, Directory>;
}

export function newDirectory(path: ByteString, parent: ByteString | undefined, listing: number): Directory {
  return {
    path,
    parent,
    isOpen: true,
    children: noChildren,
    leaves: 0,
    reading: { kind: 'reading' },
    listing,
    isOutdated: false,
    frontier: path,
    revision: undefined,
    readTo: undefined,
    beyond: [],
    ahead: [],
    isBehind: false,
    cost: noCost,
  };
}

export function withDirectory(tree: KeyTree, directory: Directory): KeyTree {
  return { ...tree, directories: new Map(tree.directories).set(directory.path, directory) };
}

/** Removes a directory and everything below it. */
export function withoutDirectory(tree: KeyTree, path: ByteString): KeyTree {
  const kept = [...tree.directories].filter(([each]) => !each.startsWith(path));
  return { ...tree, directories: new Map(kept) };
}

export function directoryName(path: ByteString, separator: ByteString): ByteString {
  return path.slice(0, path.length - separator.length);
}

/** The entry of a directory among its parent's children; undefined for the root. */
export function entryOf(tree: KeyTree, path: ByteString): DirectoryEntry | undefined {
  const { parent } = tree.directories.get(path) ?? {};
  const above = parent === undefined ? undefined : tree.directories.get(parent);
  return above?.children.find(directoryName(path, tree.separator))?.directory;
}

/** Number of keys in the cluster; undefined until the root is read and all its directories are counted. */
export function totalKeys(tree: KeyTree): number | undefined {
  const root = tree.directories.get('');
  if (root?.reading.kind !== 'done') {
    return undefined;
  }
  let total = 0;
  for (const { leaf, directory } of root.children) {
    if (directory !== undefined && directory.count === undefined) {
      return undefined;
    }
    total += (leaf === undefined ? 0 : 1) + (directory?.count ?? 0);
  }
  return total;
}

/** Number of loaded keys, in open and in closed directories. */
export function loadedKeys(tree: KeyTree): number {
  let loaded = 0;
  for (const { leaves } of tree.directories.values()) {
    loaded += leaves;
  }
  return loaded;
}
