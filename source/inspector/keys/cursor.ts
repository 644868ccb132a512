// Cursor and scrolling of the tree. Every step that may move rows ends in `settleCursor`.

import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { clampIndex, listWindow } from '../../base/text/list-window.js';
import { directoriesAbove } from '../../keyspace/tree/child.js';
import { type Step, step } from '../state/step.js';
import { findGoneRows } from './gone-rows.js';
import { type RowName, rowAt, rowCount, rowIndex, rowName, type TreeRow } from './rows.js';
import { isBySize, orderedChildren } from './sort.js';
import type { KeysEffect, KeysState } from './state.js';
import { type Directory, type KeyTree, withDirectory } from './tree.js';

export type KeysStep = Step<KeysState, KeysEffect>;

/** Number of children to read at once: a few screens full. */
export function pageSize(state: KeysState): number {
  return Math.max(100, 3 * state.rows);
}

/** The tree whose rows are on the screen. */
export const shownTree = ({ gone, tree }: KeysState): KeyTree => gone?.tree ?? tree;

/** The row under the cursor, even if it is gone. */
export function selectedRow(state: KeysState): TreeRow | undefined {
  const index = state.cursor === undefined ? undefined : rowIndex(shownTree(state), state.cursor);
  return index === undefined ? undefined : rowAt(shownTree(state), index);
}

/** The row under the cursor, if it exists. */
export const cursorRow = (state: KeysState): TreeRow | undefined =>
  state.gone === undefined ? selectedRow(state) : undefined;

export function findSelectedKey(state: KeysState): ByteString | undefined {
  if (state.search !== undefined) {
    const match = state.search.matches[state.search.selected];
    return match?.isDirectory === false ? match.path : undefined;
  }
  const row = cursorRow(state);
  return row?.kind === 'child' ? row.child.leaf?.key : undefined;
}

/** The open directory under the cursor, or else the directory that contains the cursor's row. */
export function cursorDirectory(state: KeysState): ByteString {
  const row = selectedRow(state);
  if (row?.kind === 'child' && row.isOpen) {
    return row.child.directory?.path ?? '';
  }
  return row?.parent.path ?? '';
}

/** Moves a cursor that waits on the last row of a directory to the first child that arrives there. */
function followArrivals(before: KeysState, state: KeysState): KeysState {
  const { cursor, toEnd } = state;
  if (toEnd !== undefined) {
    return finishMoveToEnd(state, toEnd);
  }
  if (cursor?.kind !== 'tail' || cursor !== before.cursor) {
    return state;
  }
  const waitedFor = before.tree.directories.get(cursor.parent);
  if (waitedFor?.reading.kind !== 'reading') {
    return state;
  }
  const children = state.tree.directories.get(cursor.parent)?.children;
  const came = children && orderedChildren(children, state.tree.sortedBy).at(waitedFor.children.length);
  return came === undefined
    ? state
    : { ...state, cursor: { kind: 'child', parent: cursor.parent, name: came.name } };
}

/**
 * Keeps the cursor below the children of a directory until all are read, then moves it to the last of them.
 */
function finishMoveToEnd(state: KeysState, path: ByteString): KeysState {
  const directory = state.tree.directories.get(path);
  if (directory?.reading.kind === 'reading' || directory?.reading.kind === 'paused') {
    return state;
  }
  const last =
    directory?.reading.kind === 'done'
      ? orderedChildren(directory.children, state.tree.sortedBy).at(directory.children.length - 1)
      : undefined;
  const cursor: RowName | undefined =
    last === undefined ? state.cursor : { kind: 'child', parent: path, name: last.name };
  return { ...state, toEnd: undefined, cursor };
}

/**
 * True if the cursor's row is missing but may still arrive, for example after a change to another revision.
 */
function isAwaited({ cursor, tree }: KeysState): boolean {
  if (cursor?.kind !== 'child' || rowIndex(tree, cursor) !== undefined) {
    return false;
  }
  return ['', ...directoriesAbove(cursor.name, tree.separator)].some(
    (path) => tree.directories.get(path)?.reading.kind === 'reading',
  );
}

/**
 * True if the cursor is still on the first row while the root is first read. Rows can then arrive above it,
 * and the cursor stays on the first row.
 */
function isAtStart(before: KeysState, { cursor, tree }: KeysState): boolean {
  const { reading } = tree.directories.get('') ?? {};
  return (
    cursor?.kind === 'child' &&
    cursor === before.cursor &&
    before.singleRoot === '' &&
    rowIndex(before.tree, cursor) === 0 &&
    (reading?.kind === 'reading' || before.tree.directories.get('')?.reading.kind === 'reading')
  );
}

/** A row that a past revision lacks is not gone: the operator has left it by choosing that revision. */
function keepGoneRows(before: KeysState, state: KeysState): KeysState {
  const { cursor, moment, tree } = state;
  const isKept = cursor?.kind === 'child' && moment === undefined && !isAtStart(before, state);
  const gone = isKept ? findGoneRows(shownTree(before), tree, cursor) : undefined;
  return gone === state.gone ? state : { ...state, gone };
}

/** Keeps the cursor on its row. If that row was never shown, or was no key or directory, it takes the nearest row. */
function placeCursor(before: KeysState, after: KeysState): KeysState {
  const state = keepGoneRows(before, followArrivals(before, after));
  const tree = shownTree(state);
  const count = rowCount(tree);
  if (state.gone === undefined && isAwaited(state)) {
    return { ...state, top: clampIndex(state.top, count) };
  }
  if (count === 0) {
    return { ...state, cursor: undefined, top: 0 };
  }
  const indexBefore = before.cursor === undefined ? 0 : (rowIndex(shownTree(before), before.cursor) ?? 0);
  const found = state.cursor === undefined ? undefined : rowIndex(tree, state.cursor);
  const index = isAtStart(before, state) ? 0 : (found ?? Math.min(indexBefore, count - 1));
  const row = rowAt(tree, index);
  if (state.cursor === undefined && row?.kind === 'tail') {
    return state;
  }
  const isSameRow = index === found && !isAtStart(before, state);
  const isMoved = before.cursor !== state.cursor;
  const stays = isMoved ? state.top : index - (indexBefore - before.top);
  return {
    ...state,
    cursor: row === undefined ? undefined : rowName(row, isSameRow ? state.cursor : undefined),
    top: listWindow(stays, index, count, state.rows).top,
  };
}

/** A directory that is sorted by size is listed to its end, because any of its keys may be the largest. */
const isSized = ({ sortedBy }: KeyTree, { path }: Directory): boolean =>
  isBySize(sortedBy) && path.startsWith(sortedBy.prefix);

/** Reads on in partly read directories whose last row is visible or within a screen of it. */
function continueVisibleListings(state: KeysState): KeysStep {
  let { tree } = state;
  const effects: KeysEffect[] = [];
  const end = Math.min(rowCount(tree), state.top + 2 * state.rows);
  const unread = new Set<Directory>();
  for (let index = state.top; index < end; index += 1) {
    const row = rowAt(tree, index);
    if (row?.parent.reading.kind === 'paused' && (row.kind === 'tail' || isSized(tree, row.parent))) {
      unread.add(row.parent);
    }
  }
  for (const directory of unread) {
    const { path, listing, isBehind } = directory;
    const revision = state.feed.kind === 'live' ? state.feed.revision : undefined;
    const catchUp = isBehind ? { revision } : undefined;
    const isWhole = path === state.toEnd || isSized(tree, directory);
    const children = isWhole ? Number.POSITIVE_INFINITY : pageSize(state);
    effects.push({ type: 'read-on', listing, children, catchUp });
    tree = withDirectory(tree, { ...directory, reading: { kind: 'reading' }, isBehind: false });
  }
  return step(effects.length === 0 ? state : { ...state, tree }, effects);
}

/**
 * Asks the value pane to show the selected key. A match is shown only in the preview, because a better match
 * can arrive at any time, and must not replace a value that the user has opened.
 */
export function showCursorKey(state: KeysState): Pick<KeysStep, 'state' | 'intents'> {
  const { search } = state;
  if (search === undefined ? cursorRow(state) === undefined : !state.isPreviewVisible) {
    return { state, intents: [] };
  }
  const shown = findSelectedKey(state);
  if (shown === state.shown) {
    return { state, intents: [] };
  }
  const key = shown === undefined ? undefined : toBytes(shown);
  return { state: { ...state, shown }, intents: [{ type: 'show-key', key }] };
}

/**
 * Ends every step that may move rows: puts the cursor on a visible row, reads what has become visible, and
 * shows the cursor's key in the value pane. When the cursor's row was deleted, the value pane keeps it: the
 * value of a neighbour must not hide the deletion.
 */
export function settleCursor(
  before: KeysState,
  state: KeysState,
  effects: readonly KeysEffect[] = [],
): KeysStep {
  const wanted = continueVisibleListings(placeCursor(before, state));
  const isLost = state.cursor?.kind === 'child' && rowIndex(state.tree, state.cursor) === undefined;
  const shown = isLost ? { state: wanted.state, intents: [] } : showCursorKey(wanted.state);
  return step(shown.state, [...effects, ...wanted.effects], shown.intents);
}

/** Moves the cursor to the row at an index, or to the nearest row. */
export function moveCursorTo(state: KeysState, index: number): KeysState {
  const row = rowAt(shownTree(state), clampIndex(index, rowCount(shownTree(state))));
  return row === undefined ? state : { ...state, cursor: rowName(row) };
}

export function moveCursor(state: KeysState, by: number): KeysStep {
  const index = state.cursor === undefined ? 0 : (rowIndex(shownTree(state), state.cursor) ?? 0);
  return settleCursor(state, moveCursorTo(state, index + by));
}

/**
 * Moves to the end of the cursor's directory and reads it up to there. If it is read, moves to the last row
 * of the tree.
 */
export function moveToEnd(state: KeysState): KeysStep {
  const last = rowAt(state.tree, rowCount(state.tree) - 1);
  const directories = [state.tree.directories.get(cursorDirectory(state)), last?.parent];
  const unread = directories.find((each) => each !== undefined && each.reading.kind !== 'done');
  if (unread === undefined) {
    return settleCursor(state, moveCursorTo({ ...state, gone: undefined }, Number.POSITIVE_INFINITY));
  }
  return settleCursor(state, { ...state, cursor: { kind: 'tail', parent: unread.path }, toEnd: unread.path });
}

/** Stops reading a directory to its end. Scrolling reads on. */
export function stopReadingToEnd(state: KeysState): Pick<KeysStep, 'state' | 'effects'> {
  const directory = state.toEnd === undefined ? undefined : state.tree.directories.get(state.toEnd);
  if (directory === undefined) {
    return { state, effects: [] };
  }
  const { listing, reading } = directory;
  const effects: readonly KeysEffect[] =
    reading.kind === 'reading' ? [{ type: 'stop-listing', listing }] : [];
  return { state: { ...state, toEnd: undefined }, effects };
}
