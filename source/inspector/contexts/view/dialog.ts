import { cellWidth, cutMiddle, fit } from '../../../base/text/cells.js';
import { listWindow } from '../../../base/text/list-window.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import { createTypingHandler } from '../../components/text-field.js';
import type { Binding, KeyPress } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import type { ClusterChoice, ContextsDialog, ContextsEvent, ContextsState } from '../reduce.js';

type ContextsDialogView = DialogModel<ContextsState, ContextsEvent>;
type ContextsBinding = Binding<ContextsState, ContextsEvent>;

const createLeaveBinding = (hint: string): ContextsBinding => ({
  keys: ['escape'],
  action: 'contexts.leave',
  description: 'back; the current session continues',
  hint,
  run: () => [{ type: 'dialog-left' }],
});

const createChooseBinding = (hint: string): ContextsBinding => ({
  keys: ['return'],
  action: 'contexts.choose',
  description: 'connect to the selected cluster',
  hint,
  run: () => [{ type: 'cluster-chosen' }],
});

const choosingBindings: readonly ContextsBinding[] = [
  createChooseBinding('connect'),
  ...listBindings<ContextsState, ContextsEvent>('contexts', { move: (by) => ({ type: 'cursor-moved', by }) }),
  createLeaveBinding('stay here'),
];

/** The open dialog; undefined while there is none. */
export function contextsDialog(state: ContextsState, size: PaneSize): ContextsDialogView | undefined {
  const { dialog } = state;
  switch (dialog?.kind) {
    case undefined:
      return undefined;
    case 'listing':
      return {
        title: [span('Clusters')],
        tone: 'plain',
        lines: [[span('Reading the saved contexts and the files of this host …')]],
        bindings: [createLeaveBinding('stay here')],
      };
    case 'choosing':
      return choosingView(dialog, state.currentName, size);
    case 'connecting':
      return {
        title: titleOf(dialog.choice),
        tone: 'plain',
        lines: [
          ...detailRows(dialog.choice, size.columns),
          [],
          [span('Connecting … The current session continues until that cluster responds.')],
        ],
        bindings: [createLeaveBinding('stop')],
      };
    case 'password':
      return passwordView(dialog, size.columns);
    case 'failed':
      return {
        title: titleOf(dialog.choice),
        tone: 'warning',
        lines: [
          ...paragraph(safeText(dialog.reason), size.columns, 'warning'),
          [],
          [span('The current session continues.', 'dim')],
        ],
        bindings: [createChooseBinding('try again'), createLeaveBinding('other clusters')],
      };
  }
}

const titleOf = ({ name }: ClusterChoice): Row => [span('Cluster '), span(safeText(name), 'plain', true)];

const detailRows = ({ detail }: ClusterChoice, columns: number): readonly Row[] =>
  paragraph(safeText(detail), columns, 'dim');

const nameColumnsMax = 24;
const sourceColumns = 12;
/** Rows reserved for problems below the list. */
const problemRows = 4;

function choosingView(
  { choices, problems, cursor }: Extract<ContextsDialog, { kind: 'choosing' }>,
  currentName: string,
  { columns, rows }: PaneSize,
): ContextsDialogView {
  const problemLines = problems.flatMap((problem) => paragraph(safeText(problem), columns, 'warning'));
  const room = Math.max(1, rows - Math.min(problemLines.length, problemRows) - 1);
  const { top, end } = listWindow(0, cursor, choices.length, room);
  const widths = choices.map(({ name }) => cellWidth(safeText(name)));
  const nameColumns = Math.min(nameColumnsMax, Math.max(4, ...widths));
  const listed = choices
    .slice(top, end)
    .map((choice, index) =>
      choiceRow(choice, { nameColumns, columns }, top + index === cursor, choice.name === currentName),
    );
  const none: readonly Row[] = choices.length > 0 ? [] : [[span('No other cluster was found.')]];
  return {
    title: [span('Clusters')],
    tone: 'plain',
    lines: [...listed, ...none, ...(problemLines.length === 0 ? [] : [[], ...problemLines])],
    bindings: choices.length === 0 ? [createLeaveBinding('stay here')] : choosingBindings,
  };
}

function choiceRow(
  { name, source, detail }: ClusterChoice,
  { nameColumns, columns }: { readonly nameColumns: number; readonly columns: number },
  isSelected: boolean,
  isCurrent: boolean,
): Row {
  const label = fit(cutMiddle(safeText(name), nameColumns), nameColumns);
  const room = columns - 4 - nameColumns - sourceColumns - 4;
  return [
    span(isSelected ? '❯ ' : '  ', 'accent', true),
    span(isCurrent ? '● ' : '  ', 'ok'),
    span(label, isSelected ? 'accent' : 'plain', isSelected),
    span(`  ${fit(safeText(source), sourceColumns)}  `, 'dim'),
    span(cutMiddle(safeText(detail), Math.max(0, room)), 'dim'),
  ];
}

const bullet = '•';

function passwordView(
  { choice, user, typed }: Extract<ContextsDialog, { kind: 'password' }>,
  columns: number,
): ContextsDialogView {
  return {
    title: titleOf(choice),
    tone: 'plain',
    lines: [
      ...detailRows(choice, columns),
      [],
      ...paragraph('The password is used to log in, and is not stored.', columns, 'dim'),
    ],
    prompt: {
      label: `Password of ${safeText(user)}:`,
      text: bullet.repeat(Array.from(typed).length),
    },
    bindings: [
      { ...createChooseBinding('log in'), run: () => [{ type: 'password-entered' }] },
      createLeaveBinding('stop'),
    ],
  };
}

/** Handles key presses in the password field, where every key but return and escape is text. */
export function findContextsTypingHandler({
  dialog,
}: ContextsState): ((key: KeyPress) => readonly ContextsEvent[]) | null {
  if (dialog?.kind !== 'password') {
    return null;
  }
  const { typed } = dialog;
  const field = createTypingHandler<ContextsEvent>(typed, {
    onText: (text) => [{ type: 'password-typed', text }],
    onEnter: () => [{ type: 'password-entered' }],
    onLeave: () => [{ type: 'dialog-left' }],
  });
  // Backspace does not close the empty field: the user cannot see how many characters are left.
  return (key) => (key.name === 'backspace' && typed === '' ? [] : field(key));
}
