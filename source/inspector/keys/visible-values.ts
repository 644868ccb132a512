// The values of the keys that are on the screen, in the tree, among the matches and in the preview of a directory.

import { step } from '../state/step.js';
import type { Leaf } from './children.js';
import { type KeysStep, shownTree } from './cursor.js';
import { findPreviewedDirectory, listPreviewedChildren } from './preview.js';
import { rowAt } from './rows.js';
import { listVisibleMatches } from './search.js';
import type { KeysEvent, KeysState } from './state.js';

/** Leaves out the rows of an earlier listing, because their revisions may belong to another history. */
function listVisibleLeaves(state: KeysState): readonly Leaf[] {
  if (!state.isVisible || state.isPreview || state.earlyKeys !== undefined) {
    return [];
  }
  const previewed = findPreviewedDirectory(state).isOutdated ? [] : listPreviewedChildren(state, state.rows);
  const leaves = previewed.flatMap(({ leaf }) => leaf ?? []);
  if (state.search !== undefined) {
    const matches = listVisibleMatches(state.search, state.rows);
    return [...leaves, ...matches.flatMap(({ leaf, absence }) => (absence === undefined && leaf) || [])];
  }
  const rows = state.tree.sortedBy === 'name' ? state.rows : 0;
  for (let index = state.top; index < state.top + rows; index += 1) {
    const row = rowAt(shownTree(state), index);
    const leaf = row?.kind === 'child' && !row.parent.isOutdated ? row.child.leaf : undefined;
    if (leaf !== undefined) {
      leaves.push(leaf);
    }
  }
  return leaves;
}

const findSoughtText = ({ search }: KeysState): string | undefined => search?.wide?.search.value;

/** Ends every step: asks for the values if other keys or revisions are on the screen. */
export function followVisibleValues(before: KeysState, { type }: KeysEvent, next: KeysStep): KeysStep {
  const { state, effects, intents } = next;
  if (state === before) {
    return next;
  }
  const leaves = listVisibleLeaves(state);
  const isSame =
    state.moment === before.moment &&
    (leaves.length === 0 || findSoughtText(state) === findSoughtText(before)) &&
    leaves.length === state.visibleLeaves.length &&
    state.visibleLeaves.every(
      ({ key, modRevision }, at) => key === leaves[at]?.key && modRevision === leaves[at].modRevision,
    );
  if (isSame) {
    return next;
  }
  const show = {
    type: 'show-values',
    leaves,
    separator: state.tree.separator,
    moment: state.moment,
    isSearch: state.search !== undefined,
    sought: findSoughtText(state),
    isScrolling: type === 'cursor-moved' || type === 'search-found',
  } as const;
  return step({ ...state, visibleLeaves: leaves }, [...effects, show], intents);
}
