/** Marks are names and never positions, so a row that vanishes passes its mark to no other row. They do not overlap. */

import type { Intent, Mark } from '../state/intent.js';
import { step } from '../state/step.js';
import { type KeysStep, moveCursor, selectedRow } from './cursor.js';
import { narrowToChoice } from './rows.js';
import { moveMatchSelection } from './search.js';
import type { ComparisonEvent, KeysState, MarksEvent } from './state.js';

/** Each mark costs requests in a plan, and is an operand of the undo command. */
export const marksMax = 200;

export const isSameMark = (one: Mark, other: Mark): boolean =>
  one.path === other.path && one.isDirectory === other.isDirectory;

export const covers = (outer: Mark, inner: Mark): boolean =>
  outer.isDirectory ? inner.path.startsWith(outer.path) : isSameMark(outer, inner);

/** The selected row, even if it is gone. A row that is both a key and a directory counts as the directory. */
export function findSelectedMark(state: KeysState): Mark | undefined {
  if (state.search !== undefined) {
    const match = state.search.matches[state.search.selected];
    return match && { path: match.path, isDirectory: match.isDirectory };
  }
  const row = selectedRow(state);
  const { leaf, directory } = row?.kind === 'child' ? narrowToChoice(row.child, state.cursor) : {};
  const path = directory?.path ?? leaf?.key;
  return path === undefined ? undefined : { path, isDirectory: directory !== undefined };
}

/** Moves on to the next row, unless that row is inside the marked directory. */
function toggleMark(state: KeysState): KeysStep {
  const mark = findSelectedMark(state);
  if (mark === undefined) {
    return step(state);
  }
  const others = state.marks.filter((each) => !covers(mark, each));
  const marks = state.marks.some((each) => isSameMark(each, mark)) ? others : [...others, mark];
  if (state.search !== undefined) {
    return step({ ...state, marks, search: moveMatchSelection(state.search, 1) });
  }
  const row = selectedRow(state);
  return row?.kind === 'child' && row.isOpen ? step({ ...state, marks }) : moveCursor({ ...state, marks }, 1);
}

export function reduceMarks(state: KeysState, event: MarksEvent): KeysStep {
  if (event.type !== 'marks-used') {
    return event.type === 'mark-toggled' ? toggleMark(state) : step({ ...state, marks: [] });
  }
  const { marks, moment: revision } = state;
  const { action, bypasses = false } = event;
  const selected = findSelectedMark(state);
  const intents = marks.slice(0, 1).map(
    ({ path, isDirectory }): Intent => ({
      type: 'change-keys',
      action,
      key: path,
      isPrefix: isDirectory,
      marks,
      hasUnselectedMarks: selected === undefined || marks.some((mark) => !isSameMark(mark, selected)),
      revision,
      bypasses,
    }),
  );
  return step(state, [], intents);
}

export function reduceComparison(state: KeysState, event: ComparisonEvent): KeysStep {
  const { comparison, marks, moment } = state;
  const [first, second] = marks;
  if (event.type === 'comparison-wanted' && first !== undefined && second !== undefined) {
    const sides = [first, second] as const;
    const stage = { kind: 'reading', progress: 'Counting the keys' } as const;
    return step({ ...state, comparison: { sides, stage, showsSecrets: false } }, [
      { type: 'compare-marks', sides, revision: moment, isAgreed: comparison?.stage.kind === 'offered' },
    ]);
  }
  if (comparison === undefined) {
    return step(state);
  }
  switch (event.type) {
    case 'comparison-advanced':
      return step({ ...state, comparison: { ...comparison, stage: event.stage } });
    case 'comparison-unmasked':
      return step({ ...state, comparison: { ...comparison, showsSecrets: !comparison.showsSecrets } });
    default:
      return step({ ...state, comparison: undefined }, [{ type: 'stop-comparison' }]);
  }
}
