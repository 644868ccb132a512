// Applying changes from the live feed to the tree, so that it stays current without reading again.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { type ChildPath, childOf } from '../../keyspace/tree/child.js';
import type { Leaf } from './children.js';
import { ChildrenDraft, withChildren } from './children-draft.js';
import { type Directory, directoryName, type KeyChange, type KeyTree } from './tree.js';

/**
 * The maximum number of changes that are kept for children that are not read yet. Beyond it, they are dropped
 * and the listing continues at the present revision.
 */
const beyondMax = 20_000;

const difference = { created: 1, updated: 0, deleted: -1 } as const;

/**
 * Updates the count and the time of the last change of a directory in which a key changed.
 * @param isExact false if the listing may already include the change.
 * @returns true if the directory has no key left.
 */
function updateChildDirectory(
  draft: ChildrenDraft,
  path: ByteString,
  change: KeyChange,
  isExact: boolean,
): boolean {
  const name = draft.nameOf(path);
  const child = draft.find(name);
  const changed = { changedMs: change.atMs, changedAt: change.revision };
  const by = difference[change.type];
  if (child?.directory === undefined) {
    const count = by === 1 && isExact ? 1 : undefined;
    if (by >= 0) {
      draft.setDirectory({ path, count, drift: undefined, ...changed });
    }
    return false;
  }
  const { count, drift } = child.directory;
  const next = count === undefined || !isExact ? undefined : count + by;
  if (next !== undefined && next <= 0) {
    draft.set(name, child.leaf, undefined);
    return true;
  }
  const drifted = drift === undefined || !isExact ? undefined : drift + by;
  draft.setDirectory({ path, count: next, drift: drifted, ...changed });
  return false;
}

export function toChangedLeaf({ key, revision, version, lease, atMs }: KeyChange): Leaf {
  return { key, modRevision: revision, version, lease, changedMs: atMs };
}

/** Applies a change to one directory. Returns true if it removed a directory in it. */
function updateChild(
  draft: ChildrenDraft,
  directory: Directory,
  child: ChildPath,
  change: KeyChange,
): boolean {
  const isExact = change.revision > (directory.readTo ?? 0);
  if (child.directory) {
    return updateChildDirectory(draft, child.path, change, isExact);
  }
  if (change.type === 'deleted') {
    draft.set(child.path, undefined, draft.find(child.path)?.directory);
  } else {
    draft.setLeaf(toChangedLeaf(change));
  }
  return false;
}

const isBeyond = (directory: Directory, child: ChildPath): boolean =>
  directory.reading.kind !== 'done' && child.path >= directory.frontier;

/** An update below a child directory only sets the time of its last change, so the last of several is enough. */
const isSuperseded = (
  directory: Directory,
  child: ChildPath,
  change: KeyChange,
  next: KeyChange | undefined,
): boolean =>
  child.directory &&
  change.type === 'updated' &&
  next?.type === 'updated' &&
  next.revision >= change.revision &&
  change.revision > (directory.readTo ?? 0) &&
  next.key.startsWith(child.path);

/** Applies several changes to a tree, and copies each directory at most once. */
class TreeDraft {
  readonly #tree: KeyTree;
  readonly #drafts = new Map<ByteString, ChildrenDraft>();
  readonly #beyond = new Map<ByteString, KeyChange[]>();
  /** Directories whose last key was deleted. They are removed with everything below them. */
  readonly #gone: ByteString[] = [];

  constructor(tree: KeyTree) {
    this.#tree = tree;
  }

  apply(change: KeyChange, next: KeyChange | undefined): void {
    for (let path = ''; ;) {
      const directory = this.#tree.directories.get(path);
      if (directory === undefined) {
        return;
      }
      const child = childOf(path, change.key, this.#tree.separator);
      if (change.revision > (directory.revision ?? 0) && !isSuperseded(directory, child, change, next)) {
        this.#applyTo(directory, child, change);
      }
      if (!child.directory) {
        return;
      }
      path = child.path;
    }
  }

  finish(): KeyTree {
    const directories = new Map(this.#tree.directories);
    for (const [path, changes] of this.#beyond) {
      const directory = directories.get(path);
      if (directory !== undefined) {
        directories.set(path, withBeyond(directory, changes));
      }
    }
    for (const [path, draft] of this.#drafts) {
      const directory = directories.get(path);
      if (directory !== undefined) {
        directories.set(path, withChildren(directory, draft));
      }
    }
    for (const path of directories.keys()) {
      if (this.#gone.some((each) => path.startsWith(each))) {
        directories.delete(path);
      }
    }
    return { ...this.#tree, directories };
  }

  /**
   * Keeps a change of a child that is not read yet: the listing will read that child as it was before the
   * change. A child that is already shown, because something looked it up, changes at once, too.
   */
  #applyTo(directory: Directory, child: ChildPath, change: KeyChange): void {
    if (isBeyond(directory, child)) {
      const kept = this.#beyond.get(directory.path) ?? [];
      kept.push(change);
      this.#beyond.set(directory.path, kept);
      if (directory.isOutdated || !isShown(directory, child, this.#tree.separator)) {
        return;
      }
    }
    if (updateChild(this.#draftOf(directory), directory, child, change)) {
      this.#gone.push(child.path);
    }
  }

  #draftOf(directory: Directory): ChildrenDraft {
    const existing = this.#drafts.get(directory.path);
    if (existing !== undefined) {
      return existing;
    }
    const draft = new ChildrenDraft(directory, this.#tree.separator);
    this.#drafts.set(directory.path, draft);
    return draft;
  }
}

function isShown({ children }: Directory, { path, directory }: ChildPath, separator: ByteString): boolean {
  if (directory) {
    return children.find(directoryName(path, separator))?.directory !== undefined;
  }
  return children.find(path)?.leaf !== undefined;
}

function withBeyond(directory: Directory, changes: readonly KeyChange[]): Directory {
  const beyond = [...directory.beyond, ...changes];
  return beyond.length > beyondMax ? { ...directory, beyond: [], isBehind: true } : { ...directory, beyond };
}

/** Applies changes from the live feed, in order. A directory skips the changes that its own revision includes. */
export function applyChanges(tree: KeyTree, changes: readonly KeyChange[]): KeyTree {
  if (changes.length === 0) {
    return tree;
  }
  const draft = new TreeDraft(tree);
  for (const [at, change] of changes.entries()) {
    draft.apply(change, changes[at + 1]);
  }
  return draft.finish();
}

/** Applies the kept changes whose children have been read by now, and keeps the others. */
export function applyKeptChanges(directory: Directory, separator: ByteString): Directory {
  if (directory.beyond.length === 0) {
    return directory;
  }
  const draft = new ChildrenDraft(directory, separator);
  const beyond: KeyChange[] = [];
  for (const change of directory.beyond) {
    const child = childOf(directory.path, change.key, separator);
    if (isBeyond(directory, child)) {
      beyond.push(change);
    } else if (change.revision > (directory.revision ?? 0)) {
      updateChild(draft, directory, child, change);
    }
  }
  return { ...withChildren(directory, draft), beyond };
}
