import { listWindow } from '../../../base/text/list-window.js';
import { span } from '../../../base/text/rows.js';
import { message, type Text } from '../../../messages/message.js';
import { renderText } from '../../../messages/render.js';
import { onExamined, withoutCluster } from '../../../messages/typed-command.js';
import { wrapText } from '../../../messages/wrap-text.js';
import type { SqlStoreEvidence } from '../../../triage/evidence/cluster/evidence.js';
import type { PaneContent, PaneModel, PaneSize } from '../../components/pane-model.js';
import { createTypingHandler, type TypingHandler } from '../../components/text-field.js';
import type { Binding, ShortcutRefusal } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { explainNoPlan } from '../../state/session.js';
import { withholdUndo } from '../earlier-changes.js';
import { actionItems } from '../list.js';
import { findSelectedChange } from '../session-log.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { asksForName } from '../submit.js';
import { detailsKey } from './bindings.js';
import { dialogView } from './dialog.js';
import { listLines, toPaneLines } from './lines.js';

const fileReason = message`A file cannot be changed, so it has no actions. To run a cluster with this data: ${withoutCluster('snapshot', 'restore', 'FILE')}`;

const explainSqlStore = ({ name }: SqlStoreEvidence): Text =>
  message`etcdscope only reads ${name}, so there are no actions. Change objects with kubectl; for a support report, run ${onExamined('triage', '--report', 'FILE')}`;

function explainDisabled(state: ActionsState): ShortcutRefusal | undefined {
  const { isFile, cursor, evidence, commandFlags } = state;
  if (isFile) {
    return renderText(fileReason, commandFlags);
  }
  if (evidence?.sqlStore !== undefined) {
    return renderText(explainSqlStore(evidence.sqlStore), commandFlags);
  }
  return actionItems[cursor]?.isChange === false ? undefined : explainNoPlan(state);
}

function explainNoUndo(state: ActionsState): ShortcutRefusal | undefined {
  const change = findSelectedChange(state);
  if (change === undefined) {
    return 'Select a change under "This session" first.';
  }
  const { undoable, undo, cluster } = withholdUndo(change, state);
  return undoable ? explainNoPlan(state) : renderText(undo, cluster.commandFlags);
}

const bindings: readonly Binding<ActionsState, ActionsEvent>[] = [
  ...listBindings<ActionsState, ActionsEvent>('actions', { move: (by) => ({ type: 'cursor-moved', by }) }),
  {
    keys: ['return'],
    action: 'actions.plan',
    changes: 'cluster',
    description: 'show the plan of an action; nothing is done before its confirmation',
    hint: ({ cursor }) => actionItems[cursor] && (actionItems[cursor].isChange ? 'plan' : 'open'),
    disabled: explainDisabled,
    run: () => [{ type: 'action-chosen' }],
  },
  {
    keys: ['u'],
    action: 'actions.undo-change',
    changes: 'cluster',
    description: 'plan to undo the selected change of this session; :my-changes lists them',
    hint: 'undo',
    disabled: explainNoUndo,
    run: () => [{ type: 'change-undo-wanted' }],
  },
];

export const actionsPane: PaneModel<ActionsState, ActionsEvent> = {
  id: 'actions',
  name: 'Actions',
  bindings,
  view: actionsContent,
  dialog: dialogView,
  typing: findTypingHandler,
};

/** The list scrolls this far past the details of the selected change. */
const olderChangesShown = 3;

function actionsContent(state: ActionsState, { columns, rows }: PaneSize): PaneContent {
  const toRows = (text: Text) =>
    wrapText(text, columns, state.commandFlags, true).map((line) => [span(line)]);
  if (state.isFile) {
    return { title: [span('a file', 'dim')], lines: toPaneLines('file', toRows(fileReason)) };
  }
  if (state.evidence?.sqlStore !== undefined) {
    const reason = explainSqlStore(state.evidence.sqlStore);
    return { title: [span('none', 'dim')], lines: toPaneLines('store', toRows(reason)) };
  }
  const spaced = listLines(state, columns, 'spaced');
  const headed = spaced.length <= rows ? spaced : listLines(state, columns, 'headed');
  const lines =
    headed.length <= rows || state.past.length === 0 ? headed : listLines(state, columns, 'dense');
  const selected = lines.findIndex((line) => line.selected);
  const lastDetail = lines.findLastIndex(({ key }) => key.startsWith('details'));
  const last = lastDetail < 0 ? selected : Math.min(lines.length - 1, lastDetail + olderChangesShown);
  const { top, end } = listWindow(listWindow(0, last, lines.length, rows).top, selected, lines.length, rows);
  const item = actionItems[state.cursor];
  const note = [
    ...(item?.group === 'Space' ? [item.purpose] : []),
    ...(end < lines.length ? [`↓ ${lines.length - end} more`] : []),
  ];
  return {
    title: state.isWritable
      ? [span('changes allowed', 'warning')]
      : [span(state.forbidsWrites ? 'read-only' : 'read-only: plans only, until you type :write', 'dim')],
    note: note.length === 0 ? [] : [span(note.join(' ─ '), 'dim')],
    lines: lines.slice(top, end),
  };
}

/**
 * Returns the key handler of the open text field, if there is one. Return enters the text, escape leaves it.
 */
function findTypingHandler(state: ActionsState): TypingHandler<ActionsEvent> | null {
  const { dialog } = state;
  switch (dialog?.kind) {
    case 'target':
    case 'snapshot':
    case 'member':
    case 'load':
    case 'report-file':
    case 'way-field':
      return handleTyping(dialog.text);
    case 'keys-form':
      if (dialog.field === 'value') {
        return (key) => handleTyping(dialog.text)({ ...key, text: key.pasted ?? key.unescaped ?? key.text });
      }
      return dialog.field === undefined || dialog.progress !== undefined ? null : handleTyping(dialog.text);
    case 'confirm':
      return asksForName(state, dialog.plan) && dialog.showsDetails !== true
        ? (key) => (key.name === detailsKey ? [{ type: 'details-toggled' }] : handleTyping(dialog.typed)(key))
        : null;
    default:
      return null;
  }
}

/** Backspace in an empty field does not close the dialog, because the answers so far would be lost. */
const handleTyping =
  (text: string): TypingHandler<ActionsEvent> =>
  (key) =>
    key.name === 'tab'
      ? [{ type: 'secrets-toggled' }]
      : createTypingHandler<ActionsEvent>(text, {
          onText: (typed) => [{ type: 'text-typed', text: typed }],
          onEnter: () => [{ type: 'text-entered' }],
          onLeave: () => (key.name === 'escape' ? [{ type: 'dialog-left' }] : []),
        })(key);
