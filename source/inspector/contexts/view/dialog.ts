import { cellWidth, cutMiddle, fit } from '../../../base/text/cells.js';
import { listWindow } from '../../../base/text/list-window.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import { createTypingHandler, type TypingHandler } from '../../components/text-field.js';
import type { Binding } from '../../keymap/binding.js';
import { unescapePress } from '../../keymap/key-press.js';
import { listBindings } from '../../keymap/list-bindings.js';
import {
  type ClusterChoice,
  type ContextsDialog,
  type ContextsEvent,
  type ContextsState,
  urlIdPrefix,
} from '../state.js';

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
      return choosingView(dialog, state.facts?.contextName ?? '', size);
    case 'connecting':
      return {
        ...choiceView(dialog.choice, size.columns, [
          [span('Connecting … The current session continues until that cluster responds.')],
        ]),
        bindings: [createLeaveBinding('stop')],
      };
    case 'permission':
      return permissionView(dialog, state.facts?.endpoints ?? [], size.columns);
    case 'user':
      return userView(dialog, size.columns);
    case 'password':
      return passwordView(dialog, size.columns);
    case 'failed':
      return {
        title: titleOf(dialog.choice),
        tone: 'warning',
        lines: [
          ...paragraph(safeText(dialog.reason), size.columns, 'warning'),
          ...(dialog.choice.id.startsWith(`${urlIdPrefix}https`)
            ? paragraph(noCertificateText, size.columns)
            : []),
          [],
          [span('The current session continues.', 'dim')],
        ],
        bindings: [
          createChooseBinding('try again'),
          createLeaveBinding(dialog.choice.isCurrent === true ? 'close' : 'other clusters'),
        ],
      };
  }
}

const noCertificateText =
  'A URL is opened without certificates. To use certificates, save a context: see etcdscope context save --help';

const titleOf = ({ name }: ClusterChoice): Row => [span('Cluster '), span(name, 'plain', true)];

/** Names the cluster above the lines. */
const choiceView = (choice: ClusterChoice, columns: number, lines: readonly Row[]) => ({
  title: titleOf(choice),
  tone: 'plain' as const,
  lines: [...paragraph(safeText(choice.detail), columns, 'dim'), [], ...lines],
});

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

const createEnterBinding = (hint: string): ContextsBinding => ({
  ...createChooseBinding(hint),
  description: hint,
  run: () => [{ type: 'text-entered' }],
});

const otherUser: ContextsBinding = {
  keys: ['tab'],
  action: 'contexts.other-user',
  description: 'log in as another user',
  hint: 'other user',
  run: () => [{ type: 'other-user-wanted' }],
};

function permissionView(
  { name, typed, isMistyped }: Extract<ContextsDialog, { kind: 'permission' }>,
  endpoints: readonly string[],
  columns: number,
): ContextsDialogView {
  const text =
    'This allows changes until you quit, log in or switch clusters. Each change still shows its plan, and asks for your confirmation.';
  return {
    title: [span('Allow changes to '), span(name, 'plain', true)],
    tone: 'warning',
    lines: [
      ...paragraph(safeText(endpoints.join(', ')), columns, 'dim'),
      [],
      ...paragraph(text, columns),
      ...(isMistyped ? paragraph('That was not the name of this cluster.', columns, 'warning') : []),
    ],
    prompt: { label: `Type ${safeText(name)} to allow changes:`, text: typed, syntax: "the cluster's name" },
    bindings: [createEnterBinding('allow'), createLeaveBinding('stay read-only')],
  };
}

function userView(
  { choice, typed }: Extract<ContextsDialog, { kind: 'user' }>,
  columns: number,
): ContextsDialogView {
  return {
    ...choiceView(choice, columns, paragraph('Type the name of an etcd user to log in.', columns)),
    prompt: { label: 'User:', text: typed },
    bindings: [createEnterBinding('next'), createLeaveBinding('cancel')],
  };
}

const bullet = '•';

function passwordView(
  { choice, user, cause, typed }: Extract<ContextsDialog, { kind: 'password' }>,
  columns: number,
): ContextsDialogView {
  const note =
    cause === 'refused'
      ? paragraph('The user or the password is wrong. Try again.', columns, 'warning')
      : paragraph('The password is used to log in, and is not stored.', columns, 'dim');
  return {
    ...choiceView(choice, columns, note),
    prompt: {
      label: `Password of ${safeText(user)}:`,
      text: bullet.repeat(Array.from(typed).length),
      isSecret: true,
    },
    bindings: [createEnterBinding('log in'), otherUser, createLeaveBinding('stop')],
  };
}

/** Handles key presses in a text field. It leaves tab to the bindings. */
export function findContextsTypingHandler({ dialog }: ContextsState): TypingHandler<ContextsEvent> | null {
  if (dialog === undefined || !('typed' in dialog)) {
    return null;
  }
  const { typed } = dialog;
  const field = createTypingHandler<ContextsEvent>(typed, {
    onText: (text) => [{ type: 'text-typed', text }],
    onEnter: () => [{ type: 'text-entered' }],
    onLeave: () => [{ type: 'dialog-left' }],
  });
  // Backspace does not close the empty field: the user cannot see how many characters are left.
  return (key) =>
    key.name === 'tab' || (key.name === 'backspace' && typed === '')
      ? undefined
      : field(dialog.kind === 'password' ? unescapePress(key) : key);
}
