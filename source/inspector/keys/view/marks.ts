import { formatNumber } from '../../../base/text/quantities.js';
import type { Row, Span } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import type { PaneContent, PaneLine, PaneSize } from '../../components/pane-model.js';
import type { Binding, ShortcutRefusal } from '../../keymap/binding.js';
import { advise } from '../../keymap/refusal.js';
import { cursorRefusals } from '../../keymap/subject.js';
import type { Mark } from '../../state/intent.js';
import { explainNoPlan } from '../../state/session.js';
import type { Child } from '../children.js';
import { covers, findSelectedMark, isSameMark, marksMax } from '../marks.js';
import type { KeysEvent, KeysState } from '../state.js';
import { bytesText } from './rows.js';
import { findKeysSubject } from './subject.js';

/** A line of Keys, with the directory and the key that it stands for. The directory comes first. */
export interface MarkableLine extends PaneLine {
  readonly places?: readonly Mark[];
}

export const listPlaces = ({ directory, leaf }: Child): readonly Mark[] => [
  ...(directory === undefined ? [] : [{ path: directory.path, isDirectory: true }]),
  ...(leaf === undefined ? [] : [{ path: leaf.key, isDirectory: false }]),
];

const gutterWidth = 2;

/** `✔` for a row that an action would take whole, and `·` for a directory with marks inside. */
function drawGutter(marks: readonly Mark[], [place, key]: readonly Mark[]): Span {
  const outer = place && marks.find((mark) => covers(mark, place));
  if (place !== undefined && outer !== undefined) {
    return isSameMark(outer, place) ? span('✔ ', 'accent', true) : span('✔ ', 'dim');
  }
  const hasMarks = marks.some((mark) => (place && covers(place, mark)) || (key && covers(key, mark)));
  return span(hasMarks ? '· ' : '  ', 'accent');
}

/** While rows are marked, draws the pane with a gutter, and counts the marks in its border. */
export function drawWithMarks(
  { marks }: KeysState,
  size: PaneSize,
  draw: (size: PaneSize) => Omit<PaneContent, 'lines'> & { readonly lines: readonly MarkableLine[] },
): PaneContent {
  if (marks.length === 0) {
    return draw(size);
  }
  const content = draw({ ...size, columns: size.columns - gutterWidth });
  const places = content.lines.flatMap((line) => line.places ?? []);
  const hidden = marks.filter((mark) => !places.some((place) => isSameMark(mark, place))).length;
  const count = `${formatNumber(marks.length)} marked${hidden === 0 ? '' : `, ${formatNumber(hidden)} out of sight`}`;
  const own: Row = [span(count, 'accent', true)];
  const both = [...own, span(' · ', 'dim'), ...(content.note ?? [])];
  return {
    ...content,
    note: content.note?.length && rowWidth(both) <= size.columns - gutterWidth ? both : own,
    lines: content.lines.map((line) => ({
      ...line,
      row: [drawGutter(marks, line.places ?? []), ...line.row],
    })),
  };
}

const hasMarks = ({ marks }: KeysState): boolean => marks.length > 0;

function isSelectionMarked(state: KeysState): boolean {
  const selected = findSelectedMark(state);
  return selected !== undefined && state.marks.some((mark) => isSameMark(mark, selected));
}

function explainNoMark(state: KeysState): ShortcutRefusal | undefined {
  const selected = findSelectedMark(state);
  if (selected === undefined || isSelectionMarked(state)) {
    return selected ? undefined : 'Select a key or a directory first.';
  }
  const cursor = findKeysSubject(state)?.cursor;
  if (cursor === 'gone' || cursor === 'similar') {
    return cursorRefusals[cursor];
  }
  if (cursor === 'pending') {
    return 'The row is not read yet.';
  }
  const outer = state.marks.find((mark) => covers(mark, selected));
  if (outer !== undefined) {
    return `All of ${bytesText(outer.path)} is marked. Unmark that directory first.`;
  }
  return state.marks.filter((mark) => !covers(selected, mark)).length < marksMax
    ? undefined
    : `At most ${marksMax} rows can be marked. Mark a directory instead.`;
}

const explainNoPair = ({ marks }: KeysState): ShortcutRefusal | undefined =>
  marks.length === 2 && marks[0]?.isDirectory === marks[1]?.isDirectory
    ? undefined
    : [
        'A comparison needs two marked keys, or two marked directories.',
        advise('space', 'in Keys to mark a row'),
      ];

/** The hints that come first while rows are marked. */
export const marksFooter = ['d', 'delete', 'E', 'escape', 'space'];

/** They precede the actions on the selected row, which have the same shortcuts. */
export const marksBindings: readonly Binding<KeysState, KeysEvent>[] = [
  {
    keys: ['space'],
    action: 'keys.mark',
    description: 'mark or unmark the row; marked rows are deleted, exported or compared together',
    hint: (state) => (isSelectionMarked(state) ? 'unmark' : 'mark'),
    disabled: explainNoMark,
    run: () => [{ type: 'mark-toggled' }],
  },
  {
    keys: ['delete'],
    action: 'keys.delete-marked',
    changes: 'cluster',
    target: 'none',
    description: 'delete the marked rows; shows one plan first',
    hint: 'delete marked',
    isOffered: hasMarks,
    // Escape would clear the marks.
    disabled: ({ isFile, moment }) =>
      explainNoPlan({ isFile, isPast: false }) ??
      (moment === undefined ? undefined : 'The screen shows the past: return to now first, with :at now.'),
    run: () => [{ type: 'marks-used', action: 'delete' }],
  },
  {
    keys: ['E'],
    action: 'keys.export-marked',
    changes: 'this-host',
    target: 'none',
    description: 'export the marked rows to one file',
    hint: 'export',
    isOffered: hasMarks,
    run: () => [{ type: 'marks-used', action: 'export' }],
  },
  {
    keys: ['d'],
    action: 'keys.compare',
    description: 'compare two marked keys or directories; asks first if that is expensive',
    hint: 'compare',
    isOffered: ({ marks }) => marks.length === 2,
    disabled: explainNoPair,
    run: () => [{ type: 'comparison-wanted' }],
  },
];
