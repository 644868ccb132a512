import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { keyText } from '../../base/text/safe-text.js';
import { directoriesAbove } from '../../keyspace/tree/child.js';
import { countTick } from '../components/list-cursor.js';
import type { Intent } from '../state/intent.js';
import { openValue } from '../state/open-value.js';
import type { ShownFile } from '../state/session.js';
import { type Reduce, step } from '../state/step.js';
import { applyChanges } from './apply-changes.js';
import {
  cursorDirectory,
  cursorRow,
  findSelectedKey,
  type KeysStep,
  moveCursor,
  moveToEnd,
  selectedRow,
  settleCursor,
  showCursorKey,
  stopReadingToEnd,
} from './cursor.js';
import {
  addSeenDirectories,
  applyDirectoryCount,
  applyListing,
  closeAllDirectories,
  closeDirectory,
  openDirectory,
  reloadTree,
  reopenReturnedDirectory,
  reportLostMoment,
  retryFailedDirectories,
  revealKey,
  showGrantedDirectories,
  type UnsettledStep,
} from './directories.js';
import { keepVisitedChildren, withEarlyChildren } from './early-children.js';
import { updateFoundKey } from './late-look-up.js';
import { reduceComparison, reduceMarks } from './marks.js';
import { followSelectedDirectory, readPreviewedDirectory } from './preview.js';
import { readAgain } from './read-again.js';
import { findUsagePlace, reduceUsage } from './reduce-usage.js';
import { findKindAt } from './registries.js';
import { type ChildName, narrowToChoice, rowIndex, rowName, type TreeRow } from './rows.js';
import { followMatch, type KeysSearch, moveMatchSelection, newSearch, updateMatches } from './search.js';
import { applyGuessedSeparator, changeSeparator } from './separator.js';
import { openSingleRoot } from './single-root.js';
import { dropOutdatedSizes, reduceSizing } from './sizing.js';
import type { EventOf, KeysEffect, KeysEvent, KeysState, SoughtRow } from './state.js';
import { directoryName, withDirectory } from './tree.js';
import { followVisibleValues } from './visible-values.js';
import {
  enterSearch,
  reduceWideSearch,
  repeatSearch,
  resumeWideSearch,
  searchLoadedKeys,
  switchSearch,
} from './wide-search.js';

export { initialKeys, type KeysEffect, type KeysEvent, type KeysState } from './state.js';

const stopSearch: KeysEffect = { type: 'stop-search' };

function settleStep(before: KeysState, { state, effects }: UnsettledStep): KeysStep {
  return settleCursor(before, state, effects);
}

/**
 * Takes a new state of the live feed. The root is first read after the feed has started or was refused, so
 * that no change falls in between.
 */
function updateFeed(state: KeysState, { feed }: EventOf<'feed-changed'>): KeysStep {
  const next = { ...state, feed };
  if (!next.tree.directories.has('')) {
    return settleStep(state, openDirectory(next, '', undefined));
  }
  const isPermitted = state.feed.kind === 'refused' && feed.kind === 'live';
  if (!isPermitted) {
    return step(next);
  }
  const isOutdated = state.moment === undefined && lacksChanges(next, feed.from);
  const read: KeysStep = isOutdated ? reloadTree(next) : step(next);
  return { ...read, intents: [...read.intents, { type: 'access-regained' }] };
}

/** True if a directory was read before the feed began, and so may be outdated, or could not be read. */
function lacksChanges({ tree }: KeysState, from: number): boolean {
  return [...tree.directories.values()].some(
    ({ reading, revision }) => reading.kind === 'failed' || revision === undefined || revision < from,
  );
}

function applyKeyChanges(state: KeysState, { changes, revision }: EventOf<'keys-changed'>): KeysStep {
  const feed = state.feed.kind === 'live' ? { ...state.feed, revision } : state.feed;
  if (state.moment !== undefined) {
    return step({ ...state, feed });
  }
  const tree = applyChanges(state.tree, changes);
  return settleCursor(state, {
    ...state,
    feed,
    search: state.search && updateMatches(state.search, changes, tree),
    tree,
  });
}

function openRow(state: KeysState, row: TreeRow | undefined): KeysStep {
  const path = row?.kind === 'child' ? row.child.directory?.path : undefined;
  if (row?.kind !== 'child' || path === undefined) {
    return step(state);
  }
  return row.isOpen
    ? moveCursor(state, 1)
    : settleStep(state, openDirectory({ ...state, cursor: rowName(row) }, path, row.parent.path));
}

function closeRow(state: KeysState, row: TreeRow | undefined): KeysStep {
  if (row === undefined) {
    return step(state);
  }
  const path = row.kind === 'child' && row.isOpen ? row.child.directory?.path : undefined;
  if (path !== undefined) {
    return settleStep(state, closeDirectory({ ...state, cursor: rowName(row) }, path));
  }
  const { path: inside, parent } = row.parent;
  if (parent === undefined) {
    return step(state);
  }
  const name = directoryName(inside, state.tree.separator);
  return settleCursor(state, { ...state, cursor: { kind: 'child', parent, name } });
}

function enterRow(state: KeysState, row: TreeRow | undefined): KeysStep {
  if (row?.kind === 'tail') {
    return retryFailedDirectories(state);
  }
  if (row?.child.directory === undefined) {
    const key = row?.child.leaf?.key;
    return step(state, [], key === undefined ? [] : openValue(toBytes(key)));
  }
  if (row.isOpen) {
    return closeRow(state, row);
  }
  const kind = findKindAt(state.tree.directories, row.child.directory.path);
  return kind === undefined ? openRow(state, row) : step(state, [], [{ type: 'kind-entered', ...kind }]);
}

/** Watches the directory of a row; for a key, the directory that contains it. */
function watchRow(state: KeysState): KeysStep {
  const place = findSelectedPlace(state);
  const path = place.isDirectory ? place.path : parentOf(place, state.tree.separator);
  return step(
    state,
    [],
    [
      { type: 'watch-prefix', prefix: toBytes(path) },
      { type: 'focus', pane: 'watch' },
    ],
  );
}

function countRow(state: KeysState, row: TreeRow | undefined): KeysStep {
  const directory = row?.kind === 'child' ? row.child.directory : undefined;
  if (directory === undefined) {
    return step(state);
  }
  const { path, changedAt } = directory;
  const now = state.feed.kind === 'live' ? state.feed.revision : undefined;
  const revision = state.moment ?? now;
  return step(state, [{ type: 'count-directory', path, changedAt, revision }]);
}

/** The selected key or directory, in the search or in the tree. */
function findSelectedPlace(state: KeysState): SoughtRow & { readonly isGone: boolean } {
  const match = state.search?.matches[state.search.selected];
  if (state.search !== undefined) {
    return { path: '', isDirectory: true, ...match, isGone: match?.absence !== undefined };
  }
  const row = selectedRow(state);
  const { leaf, directory } = row?.kind === 'child' ? narrowToChoice(row.child, state.cursor) : {};
  return {
    path: directory?.path ?? leaf?.key ?? row?.parent.path ?? '',
    isDirectory: directory !== undefined || leaf === undefined,
    isGone: state.gone !== undefined,
  };
}

/** Restores a key that is gone or is shown in the past. For a key that exists, it restores the others of its directory. */
function restoreRow(state: KeysState): KeysStep {
  const { moment } = state;
  const place = findSelectedPlace(state);
  const isKey = !place.isDirectory && (place.isGone || moment !== undefined);
  const wanted = {
    type: 'undelete-wanted',
    key: isKey || place.isDirectory ? place.path : parentOf(place, state.tree.separator),
    isDirectory: !isKey,
    deletedAt: undefined,
    revision: moment,
    value: undefined,
  } as const;
  return step(state, [], [wanted]);
}

function goToLookedUpKey(state: KeysState, { key, found }: EventOf<'looked-up'>): KeysStep {
  const current = found && updateFoundKey(state, found);
  if (current !== undefined) {
    return revealKey(state, current);
  }
  const { separator } = state.tree;
  if (separator !== '' && key.endsWith(separator)) {
    return goToDirectory(state, key);
  }
  return step(state, [], [createMissingNotice(key, state)]);
}

/**
 * Goes to a directory. If the root could not be read, the directory is shown without looking for it there.
 */
function goToDirectory(state: KeysState, path: ByteString): KeysStep {
  const isBlind = state.tree.directories.get('')?.reading.kind === 'failed';
  return isBlind
    ? showGrantedDirectories(state, [path], undefined)
    : goToRow(state, { path, isDirectory: true });
}

/** Ends every step: stops the reads of a search that was closed, and previews the selection. */
function followSelection(before: KeysState, next: KeysStep): KeysStep {
  const isClosed = before.search !== undefined && next.state.search === undefined;
  const shown =
    isClosed || next.state.search !== undefined
      ? showCursorKey(next.state)
      : { state: next.state, intents: [] };
  const { state, effects } = followSelectedDirectory(shown.state);
  return step(
    state,
    [...(isClosed ? [stopSearch] : []), ...next.effects, ...effects],
    [...next.intents, ...shown.intents],
  );
}

/** Goes to the selected match in the tree. A search without a match is closed once it has ended. */
function goToMatch(state: KeysState, search: KeysSearch): KeysStep {
  const match = search.matches[search.selected];
  const closed = { ...state, search: undefined };
  if (match === undefined) {
    return search.isInValues && search.wide === undefined
      ? enterSearch(state, search)
      : step(search.isDone ? closed : state);
  }
  return match.isDirectory
    ? showRow(state, match, directoriesAbove(match.path, state.tree.separator).slice(0, -1))
    : goToRow(closed, match);
}

/** Goes to the directory or the key of the selected usage row in the tree. */
function goToUsageRow(state: KeysState): KeysStep {
  const place = findUsagePlace(state);
  if (place === undefined) {
    return step(state);
  }
  const shown = showRow({ ...state, usage: undefined, largestKeys: undefined }, place, place.above);
  return step(shown.state, [{ type: 'stop-usage' }, ...shown.effects], shown.intents);
}

/** Opens directories and puts the cursor on a row in them, which may not be read yet. */
function showRow(
  state: KeysState,
  { path, isDirectory }: SoughtRow,
  opening: readonly ByteString[],
): KeysStep {
  const { separator } = state.tree;
  let current: UnsettledStep = openDirectory({ ...state, search: undefined }, '', undefined);
  let above = '';
  for (const each of opening) {
    const further = openDirectory(current.state, each, above);
    current = { state: further.state, effects: [...current.effects, ...further.effects] };
    above = each;
  }
  const cursor = childNameOf({ path, isDirectory }, separator);
  return settleCursor(state, { ...current.state, cursor }, current.effects);
}

/** The place of a row in the tree, whether it exists or not. */
function childNameOf({ path, isDirectory }: SoughtRow, separator: ByteString): ChildName {
  const name = isDirectory ? directoryName(path, separator) : path;
  return { kind: 'child', parent: parentOf({ path, isDirectory }, separator), name, isKey: !isDirectory };
}

function parentOf({ path, isDirectory }: SoughtRow, separator: ByteString): ByteString {
  return directoriesAbove(path, separator).at(isDirectory ? -2 : -1) ?? '';
}

/** Goes to a row, and opens it if it is a directory. The empty path is the first row of the tree. */
function goToRow(state: KeysState, row: SoughtRow): KeysStep {
  if (row.path === '') {
    return moveCursor(state, Number.MIN_SAFE_INTEGER);
  }
  const shown = showRow(state, row, directoriesAbove(row.path, state.tree.separator));
  const { cursor } = shown.state;
  const wanted = childNameOf(row, state.tree.separator);
  const isThereOrAwaited =
    cursor?.kind === 'child' && cursor.parent === wanted.parent && cursor.name === wanted.name;
  if (!isThereOrAwaited) {
    return handleMissingRow(state, row);
  }
  return { ...shown, state: { ...shown.state, sought: { row, cursor } } };
}

/** True if the row or a directory above it may come after the children that were read so far. */
function isUnread({ tree }: KeysState, { path, isDirectory }: SoughtRow): boolean {
  const above = directoriesAbove(path, tree.separator);
  const rows = isDirectory ? above : [...above, path];
  return rows.some((row, level) => {
    const parent = tree.directories.get(rows[level - 1] ?? '');
    return parent?.reading.kind === 'paused' && row >= parent.frontier;
  });
}

/**
 * Handles a row that is not in the tree. If it may not be read yet, asks the server for it. Otherwise says
 * that it does not exist, and goes to the directory above it.
 */
function handleMissingRow(state: KeysState, row: SoughtRow): KeysStep {
  if (state.isPreview || isUnread(state, row)) {
    const { path, isDirectory } = row;
    const wanted = { revision: state.moment };
    return step({ ...state, sought: undefined }, [
      isDirectory
        ? { type: 'look-for-directory', path, ...wanted }
        : { type: 'look-up', key: path, ...wanted },
    ]);
  }
  const path = parentOf(row, state.tree.separator);
  const above = goToRow({ ...state, sought: undefined }, { path, isDirectory: true });
  return { ...above, intents: [...above.intents, createMissingNotice(row.path, state)] };
}

function createMissingNotice(path: ByteString, { moment }: KeysState): Intent {
  const text = `${keyText(toBytes(path))} ${moment === undefined ? 'does not exist' : 'did not exist at this revision'}.`;
  return { type: 'notify', tone: 'warning', text };
}

/** After each step, checks whether the row that was asked for has arrived or turned out to be missing. */
function checkSoughtRow(before: KeysState, next: KeysStep): KeysStep {
  const { sought } = before;
  if (sought === undefined || next.state.sought !== sought) {
    return next;
  }
  const state = { ...next.state, sought: undefined };
  const isFound = state.gone !== undefined || rowIndex(state.tree, sought.cursor) !== undefined;
  if (isFound || before.cursor !== sought.cursor) {
    return { ...next, state };
  }
  if (state.cursor === sought.cursor) {
    return next;
  }
  const above = handleMissingRow(state, sought.row);
  return step(above.state, [...next.effects, ...above.effects], [...next.intents, ...above.intents]);
}

function reduceSearch(state: KeysState, event: KeysEvent): KeysStep | undefined {
  const { search } = state;
  if (search === undefined) {
    return undefined;
  }
  switch (event.type) {
    case 'cursor-moved':
      return step({ ...state, search: moveMatchSelection(search, event.by) });
    case 'end-wanted':
      return step({ ...state, search: moveMatchSelection(search, search.matches.length) });
    case 'row-entered':
    case 'row-opened':
      return goToMatch(state, search);
    case 'row-closed':
      return step(state);
    case 'search-entered':
      return enterSearch(state, search);
    case 'search-found':
      return step({
        ...state,
        search: { ...search, ...event.progress, ...followMatch(search, event.progress.matches) },
      });
    default:
      return undefined;
  }
}

function resumeReads(state: KeysState, { state: connection }: EventOf<'connection-changed'>): KeysStep {
  if (connection.kind !== 'ready') {
    return step(state);
  }
  const tree = retryFailedDirectories(state);
  const search = resumeWideSearch(tree.state);
  return step(search.state, [...tree.effects, ...search.effects], tree.intents);
}

/** Reads the open directories at the chosen revision. The value pane does the same for its key. */
function showMoment(state: KeysState, { moment }: EventOf<'moment-chosen'>): KeysStep {
  if (moment?.revision === state.moment) {
    return step(state);
  }
  const next = { ...state, moment: moment?.revision, isPreview: false, search: undefined };
  // Closing the search must not replace the value of a match that the user has opened.
  const keepsValue = state.search !== undefined && !state.isPreviewVisible;
  return reloadTree(keepsValue ? { ...next, shown: findSelectedKey(next) } : next);
}

/** Reads the tree again after a write from here if the user may not watch. Otherwise the feed reports it. */
function reloadAfterWrite(state: KeysState): KeysStep {
  return state.feed.kind === 'refused' && state.moment === undefined ? reloadTree(state) : step(state);
}

/** The feed only updates the matches that are listed, so a search of names would miss a key that was just restored. */
function searchAfterWrite(before: KeysStep): KeysStep {
  const { search } = before.state;
  if (search === undefined || search.isInValues || search.wide !== undefined || search.matchCount > 0) {
    return before;
  }
  const { state, effects } = repeatSearch(before.state);
  return step(state, [...before.effects, stopSearch, ...effects], before.intents);
}

/** Asks the server for the new row, because the feed may not have reported it yet. */
function goToPlacedKeys(state: KeysState, { key, isPrefix }: EventOf<'keys-placed'>): KeysStep {
  const { moment: revision, tree } = state;
  if (isPrefix && tree.separator !== '' && key.endsWith(tree.separator)) {
    return step({ ...state, search: undefined }, [{ type: 'look-for-directory', path: key, revision }]);
  }
  return step(state, [{ type: 'look-up', key, isPrefix, revision }]);
}

/** Events that stop reading a directory to its end. */
const endsWaiting: ReadonlySet<KeysEvent['type']> = new Set<KeysEvent['type']>([
  'end-given-up',
  'cursor-moved',
  'mark-toggled',
  'row-opened',
  'row-closed',
  'all-closed',
  'row-entered',
  'watch-wanted',
  'reload-wanted',
  'separator-chosen',
  'reveal-key',
  'keys-placed',
  'search-begun',
  'search-switched',
  'moment-chosen',
  'history-reset',
]);

function countTicks(state: KeysState): KeysState {
  const [search, usage] = [countTick(state.search), countTick(state.usage)];
  return search === state.search && usage === state.usage ? state : { ...state, search, usage };
}

function countLookUps({ type }: KeysEvent, next: KeysStep): KeysStep {
  const isEnded = type === 'looked-up' || type === 'directory-looked-for' || type === 'read-failed';
  const begun = next.effects.filter((each) => each.type === 'look-up' || each.type === 'look-for-directory');
  const lookUps = Math.max(0, next.state.lookUps - (isEnded ? 1 : 0)) + begun.length;
  return lookUps === next.state.lookUps ? next : { ...next, state: { ...next.state, lookUps } };
}

export const reduceKeys: Reduce<KeysState, KeysEvent, KeysEffect> = (state, event) =>
  followVisibleValues(
    state,
    event,
    dropOutdatedSizes(
      state,
      event,
      countLookUps(event, reopenReturnedDirectory(reduceSelection(state, event))),
    ),
  );

const reduceSelection: Reduce<KeysState, KeysEvent, KeysEffect> = (state, event) => {
  if (state.toEnd === undefined || !endsWaiting.has(event.type)) {
    return followSelection(state, openSingleRoot(event, checkSoughtRow(state, reduceTree(state, event))));
  }
  const given = stopReadingToEnd(state);
  const next = checkSoughtRow(given.state, reduceTree(given.state, event));
  return followSelection(state, step(next.state, [...given.effects, ...next.effects], next.intents));
};

const reduceTree: Reduce<KeysState, KeysEvent, KeysEffect> = (state, event) => {
  const searched = reduceSearch(state, event);
  if (searched !== undefined) {
    return searched;
  }
  switch (event.type) {
    case 'session-started':
      return step({ ...followFile(state, event.facts.file).state, isFile: event.facts.file !== undefined }, [
        { type: 'follow-changes' },
      ]);
    case 'history-reset':
      return readAgain(state, event.discontinuity);
    case 'connection-changed':
      return resumeReads(state, event);
    case 'file-changed':
      return followFile(state, event.file);
    case 'second-passed':
      return step(countTicks(state));
    case 'reveal-key':
      return step(state, [
        { type: 'look-up', key: fromBytes(event.key), literal: event.literal, revision: state.moment },
      ]);
    case 'row-wanted':
      return goToRow(state, event.row);
    case 'moment-chosen':
      return showMoment(state, event);
    case 'moment-previewed':
      return event.isPreview
        ? step({ ...state, isPreview: true })
        : reloadTree({ ...state, isPreview: false });
    case 'oldest-revision-read':
      return step(event.oldest === state.oldest ? state : { ...state, oldest: event.oldest });
    case 'children-listed':
      return applyGuessedSeparator(applyListing(state, event), event.path);
    case 'directories-seen':
      return addSeenDirectories(state, event);
    case 'directories-granted':
      return showGrantedDirectories(state, event.paths, state.cursor);
    case 'feed-changed':
      return updateFeed(state, event);
    case 'budget-used':
      return step({ ...state, budgetPercent: event.percent });
    case 'keys-changed':
      return applyKeyChanges(state, event);
    case 'changes-missed':
      return step({ ...state, missedTo: Math.max(state.missedTo, event.toRevision) });
    case 'looked-up':
      return goToLookedUpKey(state, event);
    case 'directory-looked-for':
      return event.isThere
        ? showGrantedDirectories(state, [event.path], undefined)
        : step(state, [], [createMissingNotice(event.path, state)]);
    case 'read-failed':
      return (
        reportLostMoment(state, event.isGone) ??
        step(state, [], [{ type: 'notify', tone: 'warning', text: event.reason }])
      );
    case 'directory-counted':
      return applyDirectoryCount(state, event);
    case 'keys-resized':
      return settleCursor(state, { ...state, rows: Math.max(1, event.rows) });
    case 'all-closed':
      return closeAllDirectories(state);
    case 'reload-wanted':
      return reloadTree(state);
    case 'write-ended':
      return searchAfterWrite(reloadAfterWrite(state));
    case 'keys-placed':
      return goToPlacedKeys(state, event);
    case 'separator-chosen':
      return changeSeparator(state, event);
    case 'sort-chosen':
      return settleCursor(state, { ...state, tree: { ...state.tree, sortedBy: event.by } });
    case 'search-begun':
      return step({ ...state, search: newSearch('', true, false) }, [stopSearch]);
    case 'search-switched':
      return switchSearch(state);
    case 'visibility-changed':
      return step({ ...state, isVisible: event.isVisible, isPreviewVisible: event.isPreviewVisible });
    case 'values-read':
      return step({ ...state, values: event.lines });
    case 'cursor-rested':
      return readPreviewedDirectory(state);
    case 'search-typed':
      return searchLoadedKeys(state, event.text, true);
    case 'search-left':
    case 'search-widened':
    case 'search-planned':
    case 'search-agreed':
    case 'search-progressed':
    case 'search-failed':
      return reduceWideSearch(state, event);
    case 'usage-wanted':
    case 'usage-progressed':
    case 'usage-measured':
    case 'usage-failed':
    case 'usage-moved':
    case 'usage-sorted':
    case 'usage-retried':
    case 'usage-opened':
    case 'usage-left':
    case 'largest-keys-wanted':
    case 'largest-keys-accepted':
    case 'largest-keys-advanced':
      return reduceUsage(state, event);
    case 'mark-toggled':
    case 'marks-cleared':
    case 'marks-used':
      return reduceMarks(state, event);
    case 'comparison-wanted':
    case 'comparison-advanced':
    case 'comparison-unmasked':
    case 'comparison-left':
      return reduceComparison(state, event);
    case 'sizes-wanted':
    case 'sizing-accepted':
    case 'sizing-advanced':
    case 'sizes-read':
    case 'sizing-left':
      return reduceSizing(state, event);
    case 'change-wanted':
      return requestChange(state, event);
    case 'usage-entered':
      return goToUsageRow(state);
    case 'end-wanted':
      return moveToEnd(state);
    case 'end-given-up':
    case 'search-entered':
    case 'search-found':
      return step(state);
    case 'cursor-moved':
      return moveCursor(state, event.by);
    case 'row-opened':
      return openRow(state, cursorRow(state));
    case 'row-closed':
      return closeRow(state, selectedRow(state));
    case 'row-entered':
      return enterRow(state, cursorRow(state));
    case 'watch-wanted':
      return watchRow(state);
    case 'count-wanted':
      return countRow(state, cursorRow(state));
    case 'restore-wanted':
      return restoreRow(state);
  }
};

/** Hands the selected row to the actions. */
function requestChange(state: KeysState, { action }: EventOf<'change-wanted'>): KeysStep {
  if (state.largestKeys !== undefined) {
    return step(state);
  }
  const row = cursorRow(state);
  const { leaf, directory } = row?.kind === 'child' ? narrowToChoice(row.child, state.cursor) : {};
  const isAnywhere = action === 'new' || action === 'import';
  const prefix = isAnywhere
    ? cursorDirectory(state)
    : state.usage
      ? findUsagePlace(state)?.path
      : directory?.path;
  const key = state.usage ? prefix : (prefix ?? leaf?.key);
  if (key === undefined) {
    return step(state);
  }
  const intent = {
    type: 'change-keys',
    action,
    key,
    isPrefix: prefix !== undefined,
    revision: state.moment,
  } as const;
  return step({ ...state, usage: undefined }, state.usage ? [{ type: 'stop-usage' }] : [], [intent]);
}

function followFile(state: KeysState, file: ShownFile | undefined): KeysStep {
  const earlyKeys = file?.kind === 'unread' ? file.newestKeys : undefined;
  if (earlyKeys === state.earlyKeys) {
    return step(state);
  }
  if (earlyKeys === undefined) {
    const { state: next, effects, intents } = reloadTree({ ...state, earlyKeys });
    return step({ ...next, tree: keepVisitedChildren(next.tree, next.cursor) }, effects, intents);
  }
  if (earlyKeys.length === 0) {
    return step({ ...state, earlyKeys });
  }
  let { tree } = state;
  for (const directory of state.tree.directories.values()) {
    tree = withDirectory(tree, withEarlyChildren(directory, earlyKeys, tree.separator));
  }
  return settleCursor(state, openDirectory({ ...state, earlyKeys, tree }, '', undefined).state);
}
