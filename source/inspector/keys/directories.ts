// Opening, closing and reading the directories of the tree, and putting the responses into it.

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatNumber } from '../../base/text/quantities.js';
import { directoriesAbove } from '../../keyspace/tree/child.js';
import type { Discovery, FoundKey } from '../../keyspace/tree/discovery.js';
import { step } from '../state/step.js';
import { applyKeptChanges } from './apply-changes.js';
import type { Child } from './children.js';
import { ChildrenDraft, withChildren } from './children-draft.js';
import { type KeysStep, pageSize, settleCursor } from './cursor.js';
import { withEarlyChildren } from './early-children.js';
import { hasChild } from './gone-rows.js';
import type { EventOf, KeysEffect, KeysState } from './state.js';
import {
  type Directory,
  directoryName,
  type KeyTree,
  newDirectory,
  withDirectory,
  withoutDirectory,
} from './tree.js';

/** A state and its effects, before `settleCursor` has put the cursor on a row. */
export interface UnsettledStep {
  readonly state: KeysState;
  readonly effects: readonly KeysEffect[];
}

/** True if the feed has delivered every change since the directory's listing began. */
export const hasAllChanges = ({ feed, missedTo }: KeysState, { revision, isOutdated }: Directory): boolean =>
  feed.kind === 'live' &&
  feed.isRestricted !== true &&
  revision !== undefined &&
  revision >= Math.max(feed.from, missedTo) &&
  !isOutdated;

/**
 * Number of keys in a directory, and a revision at which it is exact. Both are undefined unless the feed has
 * delivered every change since the count.
 */
function knownTotal(
  state: KeysState,
  parent: Directory | undefined,
  child: Child | undefined,
): { readonly total: number | undefined; readonly revision: number | undefined } {
  const { feed, moment } = state;
  const count = child?.directory?.count;
  const revision = parent?.revision;
  if (moment !== undefined) {
    return { total: revision === moment && !parent?.isOutdated ? count : undefined, revision: moment };
  }
  const isExact =
    feed.kind === 'live' &&
    revision !== undefined &&
    revision === parent?.readTo &&
    hasAllChanges(state, parent);
  if (count === undefined || !isExact) {
    return { total: undefined, revision: undefined };
  }
  return { total: count, revision: Math.max(revision, feed.revision) };
}

/** Listings are counted from 1. */
const noListing = 0;

/**
 * Begins to read a directory. A directory that was read before is only shown again. While a file is read, a
 * directory shows its early keys.
 */
export function openDirectory(
  state: KeysState,
  path: ByteString,
  parent: ByteString | undefined,
): UnsettledStep {
  const known = state.tree.directories.get(path);
  if (known !== undefined) {
    return { state: { ...state, tree: withDirectory(state.tree, { ...known, isOpen: true }) }, effects: [] };
  }
  if (state.earlyKeys !== undefined) {
    const early = withEarlyChildren(
      newDirectory(path, parent, noListing),
      state.earlyKeys,
      state.tree.separator,
    );
    return { state: { ...state, tree: withDirectory(state.tree, early) }, effects: [] };
  }
  const above = parent === undefined ? undefined : state.tree.directories.get(parent);
  const name = directoryName(path, state.tree.separator);
  const listing = state.nextListing;
  const effect: KeysEffect = {
    type: 'list-directory',
    path,
    separator: state.tree.separator,
    listing,
    ...knownTotal(state, above, above?.children.find(name)),
    isPast: state.moment !== undefined,
    children: pageSize(state),
  };
  const tree = withDirectory(state.tree, newDirectory(path, parent, listing));
  return { state: { ...state, tree, nextListing: listing + 1 }, effects: [effect] };
}

/** Opens a directory above a row that is gone once the directory exists again, so that the row can return. */
export function reopenReturnedDirectory(next: KeysStep): KeysStep {
  const { gone, tree } = next.state;
  const lineage = gone?.lineage ?? [];
  const depth = lineage.findIndex((each) => !hasChild(tree, each));
  const [above, missing] = [lineage[depth - 1], lineage[depth]];
  if (above === undefined || missing === undefined || tree.directories.has(missing.parent)) {
    return next;
  }
  const opened = openDirectory(next.state, missing.parent, above.parent);
  const { state, effects, intents } = settleCursor(next.state, opened.state, opened.effects);
  return step(state, [...next.effects, ...effects], [...next.intents, ...intents]);
}

export function closeDirectory(state: KeysState, path: ByteString): UnsettledStep {
  const known = state.tree.directories.get(path);
  if (known === undefined) {
    return { state, effects: [] };
  }
  const isReading = known.reading.kind === 'reading';
  const effects: readonly KeysEffect[] = isReading ? [{ type: 'stop-listing', listing: known.listing }] : [];
  return { state: { ...state, tree: withDirectory(state.tree, { ...known, isOpen: false }) }, effects };
}

/** The cursor goes to the top-level directory that it was in. */
export function closeAllDirectories(state: KeysState): KeysStep {
  const { directories, separator } = state.tree;
  let current: UnsettledStep = { state, effects: [] };
  for (const { path, isOpen } of directories.values()) {
    if (isOpen && path !== '') {
      const next = closeDirectory(current.state, path);
      current = { state: next.state, effects: [...current.effects, ...next.effects] };
    }
  }
  const [outermost] = directoriesAbove(state.cursor?.parent ?? '', separator);
  const cursor: KeysState['cursor'] =
    outermost === undefined
      ? state.cursor
      : { kind: 'child', parent: '', name: directoryName(outermost, separator) };
  return settleCursor(state, { ...current.state, cursor, sought: undefined }, current.effects);
}

/** Reads all open directories again, and forgets the closed directories. */
export function reloadTree(state: KeysState): KeysStep {
  if (state.earlyKeys !== undefined) {
    return step(state);
  }
  let current: UnsettledStep = { state, effects: [] };
  for (const directory of state.tree.directories.values()) {
    const { path, listing, isOpen } = directory;
    const isKept = isOpen && current.state.tree.directories.has(path);
    const next: UnsettledStep = isKept
      ? restartListing(current.state, directory)
      : {
          state: { ...current.state, tree: withoutDirectory(current.state.tree, path) },
          effects: [{ type: 'forget-listing', listing }],
        };
    current = { state: next.state, effects: [...current.effects, ...next.effects] };
  }
  return settleCursor(state, current.state, current.effects);
}

/** Removes the directories that a completely read parent no longer has. */
function removeMissingDirectories(tree: KeyTree, parent: Directory): KeyTree {
  let kept = tree;
  for (const { path, parent: above } of tree.directories.values()) {
    if (above !== parent.path) {
      continue;
    }
    const entry = parent.children.find(directoryName(path, tree.separator));
    if (entry?.directory === undefined) {
      kept = withoutDirectory(kept, path);
    }
  }
  return kept;
}

/** Leaves the past when the revision that is shown was compacted; undefined when it was not. */
export function reportLostMoment(state: KeysState, isGone: boolean | undefined): KeysStep | undefined {
  return isGone === true && state.moment !== undefined
    ? step(state, [], [{ type: 'moment-lost', revision: state.moment }])
    : undefined;
}

/**
 * Removes children that were shown ahead of the listing, if the listing has passed them without finding them.
 */
function removeMissingChildren(
  draft: ChildrenDraft,
  before: readonly ByteString[],
  ahead: readonly ByteString[],
  discoveries: readonly Discovery[],
): void {
  if (before.length === ahead.length) {
    return;
  }
  const found = new Set(discoveries.map((each) => (each.kind === 'leaf' ? each.found.key : each.path)));
  for (const path of before) {
    if (!ahead.includes(path) && !found.has(path)) {
      draft.remove(path);
    }
  }
}

export function applyListing(state: KeysState, event: EventOf<'children-listed'>): KeysStep {
  const directory = state.tree.directories.get(event.path);
  if (directory === undefined || directory.listing !== event.listing) {
    return step(state);
  }
  const lost = reportLostMoment(state, event.reading.kind === 'failed' && event.reading.isGone === true);
  if (lost !== undefined) {
    return lost;
  }
  // After a compaction, the listing continues at a later revision. Counts are then unknown where keys have changed.
  const hasMoved = (event.revision ?? 0) > (directory.readTo ?? Number.POSITIVE_INFINITY);
  if (directory.isBehind || (hasMoved && directory.children.length < pageSize(state))) {
    const restarted = restartListing(state, directory);
    return settleCursor(state, restarted.state, restarted.effects);
  }
  const draft = new ChildrenDraft(directory, state.tree.separator);
  const ahead = directory.ahead.filter((path) => event.reading.kind !== 'done' && path >= event.frontier);
  removeMissingChildren(draft, directory.ahead, ahead, event.discoveries);
  if (directory.isOutdated) {
    draft.copyChildren(directory.children, ahead);
  }
  if (hasMoved) {
    draft.forgetDrifts();
  }
  draft.applyDiscoveries(event.discoveries);
  const isNew =
    event.discoveries.length > 0 || event.reading.kind === 'done' || (hasMoved && !directory.isOutdated);
  const next: Directory = {
    ...(isNew ? withChildren(directory, draft) : directory),
    reading: event.reading,
    frontier: event.frontier,
    ahead,
    revision: directory.revision ?? event.revision,
    readTo: event.revision ?? directory.readTo,
    cost: event.cost,
  };
  const current = applyKeptChanges(next, state.tree.separator);
  const tree = withDirectory(state.tree, current);
  return settleCursor(state, {
    ...state,
    tree: event.reading.kind === 'done' ? removeMissingDirectories(tree, current) : tree,
  });
}

/** Reads a directory again from its start. The old children stay visible until the first response. */
function restartListing(state: KeysState, directory: Directory): UnsettledStep {
  const { path, parent, isOpen, children, leaves, listing } = directory;
  const fresh = newDirectory(path, parent, state.nextListing);
  const effects: readonly KeysEffect[] = [
    { type: 'forget-listing', listing },
    {
      type: 'list-directory',
      path,
      separator: state.tree.separator,
      listing: state.nextListing,
      total: undefined,
      revision: state.moment,
      isPast: state.moment !== undefined,
      children: Math.max(pageSize(state), children.length),
    },
  ];
  const tree = withDirectory(state.tree, { ...fresh, isOpen, children, leaves, isOutdated: true });
  return { state: { ...state, tree, nextListing: state.nextListing + 1 }, effects };
}

export function retryFailedDirectories(state: KeysState): KeysStep {
  let current = state;
  const effects: KeysEffect[] = [];
  for (const directory of state.tree.directories.values()) {
    if (directory.reading.kind !== 'failed') {
      continue;
    }
    // The listing has skipped the keys that the user could not read.
    if (directory.reading.isDenied === true) {
      const restarted = restartListing(current, directory);
      current = restarted.state;
      effects.push(...restarted.effects);
      continue;
    }
    current = {
      ...current,
      tree: withDirectory(current.tree, { ...directory, reading: { kind: 'reading' } }),
    };
    effects.push({
      type: 'read-on',
      listing: directory.listing,
      children: pageSize(state),
      catchUp: undefined,
    });
  }
  return settleCursor(state, current, effects);
}

/**
 * Shows directories at once, without a count. It skips directories that the root's listing has found or has
 * already passed.
 */
export function addSeenDirectories(
  state: KeysState,
  { listing, paths }: EventOf<'directories-seen'>,
): KeysStep {
  const root = state.tree.directories.get('');
  if (root?.listing !== listing || root.isOutdated || root.reading.kind === 'done') {
    return step(state);
  }
  const draft = new ChildrenDraft(root, state.tree.separator);
  const fresh = paths.filter(
    (path) => path >= root.frontier && draft.find(draft.nameOf(path))?.directory === undefined,
  );
  for (const path of fresh) {
    draft.addDirectory(path);
  }
  const shown = { ...withChildren(root, draft), ahead: [...root.ahead, ...fresh] };
  return settleCursor(state, { ...state, tree: withDirectory(state.tree, shown) });
}

/** Puts a key that exists, or a directory, into the tree, and opens every directory above it. */
function insertPath(state: KeysState, key: ByteString, found: FoundKey | undefined): UnsettledStep {
  let current: UnsettledStep = openDirectory(state, '', undefined);
  let parent = '';
  const leaf = found === undefined ? [] : [undefined];
  for (const path of [...directoriesAbove(key, state.tree.separator), ...leaf]) {
    const directory = current.state.tree.directories.get(parent);
    if (directory === undefined) {
      break;
    }
    const draft = new ChildrenDraft({ ...directory, isOutdated: false }, state.tree.separator);
    const shown = path ?? key;
    const isAhead = directory.reading.kind !== 'done' && shown >= directory.frontier;
    const ahead = isAhead ? [...directory.ahead, shown] : directory.ahead;
    if (path === undefined && found !== undefined) {
      const changedMs = draft.find(key)?.leaf?.changedMs ?? 0;
      draft.setLeaf({ ...found, changedMs });
    } else if (path !== undefined) {
      draft.addDirectory(path);
    }
    const { isOutdated } = directory;
    const tree = withDirectory(current.state.tree, { ...withChildren(directory, draft), isOutdated, ahead });
    const next = { ...current.state, tree };
    const further = path === undefined ? { state: next, effects: [] } : openDirectory(next, path, parent);
    current = { state: further.state, effects: [...current.effects, ...further.effects] };
    parent = path ?? parent;
  }
  return current;
}

/** Moves the cursor to a key that was found, and opens the directories above it. */
export function revealKey(state: KeysState, found: FoundKey): KeysStep {
  const { key } = found;
  const { state: next, effects } = insertPath(state, key, found);
  const parent = directoriesAbove(key, state.tree.separator).at(-1) ?? '';
  const cursor = { kind: 'child', parent, name: key, isKey: true } as const;
  const done = settleCursor(state, { ...next, cursor, search: undefined }, effects);
  return step(done.state, done.effects, [{ type: 'show-key', key: toBytes(key) }]);
}

/**
 * Shows directories that the root's listing cannot reach, because the user may not read the root. The cursor
 * goes to the first of them, unless `before` is a child.
 */
export function showGrantedDirectories(
  state: KeysState,
  paths: readonly ByteString[],
  before: KeysState['cursor'],
): KeysStep {
  let current: UnsettledStep = { state, effects: [] };
  for (const path of paths) {
    const next = insertPath(current.state, path, undefined);
    current = { state: next.state, effects: [...current.effects, ...next.effects] };
  }
  const { separator } = state.tree;
  const above = directoriesAbove(paths[0] ?? '', separator);
  const [path, parent = ''] = [above.at(-1), above.at(-2)];
  const cursor =
    path === undefined || before?.kind === 'child'
      ? before
      : ({ kind: 'child', parent, name: directoryName(path, separator) } as const);
  return settleCursor(state, { ...current.state, cursor }, current.effects);
}

/** Stores the count of a directory if nothing changed there meanwhile, because totals must be exact. */
export function applyDirectoryCount(
  state: KeysState,
  { path, count, changedAt }: EventOf<'directory-counted'>,
): KeysStep {
  const above = directoriesAbove(path, state.tree.separator).at(-2) ?? '';
  const parent = state.tree.directories.get(above);
  const entry = parent?.children.find(directoryName(path, state.tree.separator));
  if (parent === undefined || parent.isOutdated || entry?.directory === undefined) {
    return step(state);
  }
  const isLive = state.moment !== undefined || state.feed.kind === 'live';
  if (entry.directory.changedAt !== changedAt || !isLive) {
    const text = `About ${formatNumber(count)} keys. Some changed during the count; press # to count again.`;
    return step(state, [], [{ type: 'notify', tone: 'ok', text }]);
  }
  const draft = new ChildrenDraft(parent, state.tree.separator);
  draft.setDirectory({ ...entry.directory, count });
  return step({ ...state, tree: withDirectory(state.tree, withChildren(parent, draft)) });
}
