import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Discovery } from '../../keyspace/tree/discovery.js';
import { type Child, type Children, type DirectoryEntry, type Leaf, noChildren } from './children.js';
import type { ChunkListEditor } from './chunks.js';
import { type ChildChange, keepOrder } from './sort.js';
import { type Directory, directoryName, neverChanged } from './tree.js';

const newEntry = (path: ByteString): DirectoryEntry => ({ path, count: undefined, ...neverChanged });

/**
 * Applies several changes to a directory's children, and copies the list once rather than for each change.
 */
export class ChildrenDraft {
  readonly #separator: ByteString;
  readonly #before: Children;
  readonly #children: ChunkListEditor<Child>;
  readonly #changes: ChildChange[] = [];
  #leaves: number;

  constructor(directory: Directory, separator: ByteString) {
    this.#separator = separator;
    this.#before = directory.isOutdated ? noChildren : directory.children;
    this.#children = this.#before.draft();
    this.#leaves = directory.isOutdated ? 0 : directory.leaves;
  }

  finish(): Children {
    const children = this.#children.finish();
    keepOrder(this.#before, children, this.#changes);
    return children;
  }

  get leaves(): number {
    return this.#leaves;
  }

  find(name: ByteString): Child | undefined {
    return this.#children.find(name);
  }

  /** The name of a directory among its siblings. */
  nameOf(path: ByteString): ByteString {
    return directoryName(path, this.#separator);
  }

  /** Replaces a child. Without a key and without a directory it is removed. */
  set(name: ByteString, leaf: Leaf | undefined, directory: Child['directory']): void {
    const before = this.find(name);
    this.#leaves += (leaf === undefined ? 0 : 1) - (before?.leaf === undefined ? 0 : 1);
    const isGone = leaf === undefined && directory === undefined;
    const after = isGone ? undefined : { name, leaf, directory };
    if (after === undefined) {
      this.#children.remove(name);
    } else {
      this.#children.set(after);
    }
    this.#changes.push({ before, after });
  }

  setLeaf(leaf: Leaf): void {
    this.set(leaf.key, leaf, this.find(leaf.key)?.directory);
  }

  setDirectory(entry: DirectoryEntry): void {
    const name = this.nameOf(entry.path);
    this.set(name, this.find(name)?.leaf, entry);
  }

  /** Adds a directory without a count, unless it is there already. */
  addDirectory(path: ByteString): void {
    if (this.find(this.nameOf(path))?.directory === undefined) {
      this.setDirectory(newEntry(path));
    }
  }

  /** Removes the key or the directory with this path. The other one under the same name stays. */
  remove(path: ByteString): void {
    if (this.find(path)?.leaf !== undefined) {
      this.set(path, undefined, this.find(path)?.directory);
    }
    const name = this.nameOf(path);
    const child = this.find(name);
    if (child?.directory?.path === path) {
      this.set(name, child.leaf, undefined);
    }
  }

  /** Takes over the keys and directories with these paths from other children. */
  copyChildren(others: Children, paths: readonly ByteString[]): void {
    for (const path of paths) {
      const leaf = others.find(path)?.leaf;
      const directory = others.find(this.nameOf(path))?.directory;
      if (directory?.path === path) {
        this.setDirectory({ ...directory, count: undefined });
      } else if (leaf !== undefined) {
        this.setLeaf(leaf);
      }
    }
  }

  /** Leaves the open counts of changed directories unknown, because a later revision includes some of their changes. */
  forgetDrifts(): void {
    for (const { directory } of this.#before) {
      if (directory !== undefined && directory.count === undefined && directory.drift !== 0) {
        this.setDirectory({ ...directory, drift: undefined });
      }
    }
  }

  /** Stores a count that arrived after the directory was found, corrected by the changes since. */
  #count(entry: DirectoryEntry, found: number): void {
    const count = entry.drift === undefined ? undefined : found + entry.drift;
    if (count !== undefined && count <= 0) {
      this.set(this.nameOf(entry.path), this.find(this.nameOf(entry.path))?.leaf, undefined);
    } else {
      this.setDirectory({ ...entry, count, drift: 0 });
    }
  }

  applyDiscoveries(discoveries: readonly Discovery[]): void {
    for (const each of discoveries) {
      if (each.kind === 'leaf') {
        const { key } = each.found;
        this.setLeaf({ ...each.found, changedMs: this.find(key)?.leaf?.changedMs ?? 0 });
      } else {
        const before = this.find(this.nameOf(each.path))?.directory;
        const entry = before ?? newEntry(each.path);
        if (each.kind === 'counted') {
          this.#count(entry, each.count);
        } else {
          this.setDirectory({ ...entry, count: each.count, drift: 0 });
        }
      }
    }
  }
}

export function withChildren(directory: Directory, draft: ChildrenDraft): Directory {
  return { ...directory, children: draft.finish(), leaves: draft.leaves, isOutdated: false };
}
