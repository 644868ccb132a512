// Reads the selected directory for the preview. It joins the tree as a closed directory, so the feed keeps it current.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { directoriesAbove } from '../../keyspace/tree/child.js';
import { step } from '../state/step.js';
import type { Child } from './children.js';
import { cursorRow, type KeysStep } from './cursor.js';
import { openDirectory } from './directories.js';
import { orderedChildren } from './sort.js';
import type { KeysEffect, KeysState } from './state.js';
import { type Directory, newDirectory, withDirectory, withoutDirectory } from './tree.js';

/** The selected directory, unless the preview is hidden or shows a value. */
export function findPreviewedPath(state: KeysState): ByteString | undefined {
  const { isPreviewVisible, shown, search } = state;
  if (!isPreviewVisible || shown !== undefined) {
    return undefined;
  }
  if (search !== undefined) {
    const match = search.matches[search.selected];
    return match?.isDirectory === true ? match.path : undefined;
  }
  const row = cursorRow(state);
  return row?.kind === 'child' ? row.child.directory?.path : undefined;
}

/** It has no children while it is not read, or no directory is previewed. */
export function findPreviewedDirectory(state: KeysState): Directory {
  const path = findPreviewedPath(state);
  const directory = path === undefined ? undefined : state.tree.directories.get(path);
  return directory ?? newDirectory(path ?? '', undefined, 0);
}

/** The children that fit. The last row is kept for saying that there are more. */
export function listPreviewedChildren(state: KeysState, rows: number): readonly Child[] {
  const ordered = orderedChildren(findPreviewedDirectory(state).children, state.tree.sortedBy);
  return Array.from({ length: rows - 1 }, (_, at) => ordered.at(at)).filter((child) => child !== undefined);
}

/** Schedules the read of the selected directory, and drops an unfinished read that the cursor has left. */
export function followSelectedDirectory(state: KeysState): KeysStep {
  const { previewRead, tree } = state;
  const path = findPreviewedPath(state);
  const isUnread = path !== undefined && !tree.directories.has(path);
  const isForgotten = isUnread && previewRead?.listing !== undefined;
  if (previewRead === undefined ? !isUnread : previewRead.path === path && !isForgotten) {
    return step(state);
  }
  const next = { ...state, previewRead: isUnread ? { path } : undefined };
  const effects: readonly KeysEffect[] = isUnread ? [{ type: 'schedule-preview' }] : [];
  const left = previewRead && tree.directories.get(previewRead.path);
  if (left?.reading.kind !== 'reading' || left.isOpen || left.listing !== previewRead?.listing) {
    return step(next, effects);
  }
  return step({ ...next, tree: withoutDirectory(tree, left.path) }, [
    { type: 'forget-listing', listing: left.listing },
    ...effects,
  ]);
}

export function readPreviewedDirectory(state: KeysState): KeysStep {
  const path = state.previewRead?.path;
  if (path === undefined || state.tree.directories.has(path)) {
    return step({ ...state, previewRead: undefined });
  }
  const parent = directoriesAbove(path, state.tree.separator).at(-2) ?? '';
  const { state: opened, effects } = openDirectory(state, path, parent);
  const directory = opened.tree.directories.get(path);
  const tree = directory ? withDirectory(opened.tree, { ...directory, isOpen: false }) : opened.tree;
  return step({ ...opened, tree, previewRead: { path, listing: directory?.listing } }, effects);
}
