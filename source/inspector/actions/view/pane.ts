import { confirmationFor } from '../../../actions/plans/confirmation.js';
import { formatList } from '../../../base/text/format-list.js';
import { listWindow } from '../../../base/text/list-window.js';
import { byteSize, formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { message, type Text } from '../../../messages/message.js';
import { renderText } from '../../../messages/render.js';
import { onExamined, withoutCluster } from '../../../messages/typed-command.js';
import { wrapText } from '../../../messages/wrap-text.js';
import type { AlarmEvidence, ClusterEvidence, SqlStoreEvidence } from '../../../triage/etcd/evidence.js';
import {
  describeMissingMembers,
  findRespondingMembers,
  labelOf,
  mayBeHealthy,
  memberLabel,
} from '../../../triage/etcd/responding-members.js';
import { alarmsOf } from '../../../triage/etcd/rules/alarms.js';
import { reclaimableBytes } from '../../../triage/etcd/rules/storage.js';
import type { PaneContent, PaneLine, PaneModel, PaneSize } from '../../components/pane-model.js';
import { labelledRows, paragraph, resultRows } from '../../components/plan-rows.js';
import { createTypingHandler, type TypingHandler } from '../../components/text-field.js';
import type { Binding, ShortcutRefusal } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { explainNoPlan, writesForbiddenText } from '../../state/session.js';
import { type ActionId, actionItems } from '../list.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { asksForName } from '../submit.js';
import { detailsKey } from './bindings.js';
import { dialogView } from './dialog.js';

const fileReason = message`A file cannot be changed, so it has no actions. To run a cluster with this data: ${withoutCluster('snapshot', 'restore', 'FILE')}`;

const explainSqlStore = ({ name }: SqlStoreEvidence): Text =>
  message`etcdscope only reads ${name}, so there are no actions. Change objects with kubectl; for a support report, run ${onExamined('triage', '--report', 'FILE')}`;

function explainDisabled({
  isPast,
  isFile,
  cursor,
  evidence,
  commandFlags,
}: ActionsState): ShortcutRefusal | undefined {
  if (isFile) {
    return renderText(fileReason, commandFlags);
  }
  if (evidence?.sqlStore !== undefined) {
    return renderText(explainSqlStore(evidence.sqlStore), commandFlags);
  }
  return actionItems[cursor]?.isChange === false ? undefined : explainNoPlan({ isFile, isPast });
}

const bindings: readonly Binding<ActionsState, ActionsEvent>[] = [
  ...listBindings<ActionsState, ActionsEvent>('actions', { move: (by) => ({ type: 'cursor-moved', by }) }),
  {
    keys: ['return'],
    action: 'actions.plan',
    changes: 'cluster',
    description: 'show the plan of an action; nothing is done before its confirmation',
    hint: ({ cursor }) => (actionItems[cursor]?.isChange === false ? 'open' : 'plan'),
    disabled: explainDisabled,
    run: () => [{ type: 'action-chosen' }],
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
  const listLines = (isSpaced: boolean) => [
    ...modeLines(state, columns),
    ...itemLines(state, columns, isSpaced),
    ...pastLines(state, columns),
  ];
  const spaced = listLines(true);
  const lines = spaced.length <= rows ? spaced : listLines(false);
  const selected = lines.findIndex((line) => line.selected);
  const { top, end } = listWindow(0, selected, lines.length, rows);
  return {
    title: state.isWritable ? [span('changes allowed', 'warning')] : [span('read-only', 'dim')],
    lines: lines.slice(top, end),
  };
}

const toPaneLines = (name: string, rows: readonly Row[]): readonly PaneLine[] =>
  rows.map((row, index) => ({ key: `${name} ${index}`, row }));

function modeLines(
  { isWritable, forbidsWrites, contextName, evidence }: ActionsState,
  width: number,
): readonly PaneLine[] {
  const name = safeText(evidence === undefined ? contextName : confirmationFor(contextName, evidence));
  const text = isWritable
    ? `Every change shows its plan and checks, asks for the name ${name}, and is written to the audit log.`
    : `This session is read-only. You can see every plan, and save a snapshot or a report. ${forbidsWrites ? writesForbiddenText : 'To change the cluster, type :write.'}`;
  return toPaneLines('mode', [...paragraph(text, width, isWritable ? 'dim' : 'warning'), []]);
}

/** @param isSpaced true for a blank line after each action */
function itemLines(state: ActionsState, width: number, isSpaced: boolean): readonly PaneLine[] {
  const remedy = state.advice !== undefined && 'title' in state.advice ? [state.advice.title] : [];
  return actionItems.flatMap(({ id, name, purpose }, index): readonly PaneLine[] => {
    const facts = state.evidence === undefined ? [] : factsOf(id, state.evidence);
    const [first = [], ...others] = labelledRows(
      name,
      [purpose, ...facts, ...(id === 'repair' ? remedy : [])],
      width,
      'plain',
    );
    return [
      { key: id, row: first, selected: index === state.cursor },
      ...toPaneLines(id, isSpaced ? [...others, []] : others),
    ];
  });
}

const actionsWithoutMembers: ReadonlySet<ActionId> = new Set(['repair', 'recover', 'rescue', 'report']);

/** Returns what the latest evidence says about an action. */
function factsOf(action: ActionId, evidence: ClusterEvidence): readonly string[] {
  const all = findRespondingMembers(evidence);
  if (all.length === 0 && !actionsWithoutMembers.has(action)) {
    return [describeMissingMembers(evidence)];
  }
  switch (action) {
    case 'members':
      return describeLostMembers(evidence);
    case 'compact':
      return [`newest revision ${formatNumber(Math.max(...all.map(({ status }) => status.revision)))}`];
    case 'defragment': {
      const freed = all.map((responding) => {
        const bytes = reclaimableBytes(responding);
        return `${memberLabel(responding.member)} ${bytes === undefined ? 'unknown' : byteSize(bytes)}`;
      });
      return [`would free at least: ${freed.join(', ')}`];
    }
    case 'disarm': {
      const alarms = alarmsOf(evidence).map(alarmText(evidence));
      return [alarms.length === 0 ? 'no alarm is raised' : alarms.join(', ')];
    }
    default:
      return [];
  }
}

function describeLostMembers({ members }: ClusterEvidence): readonly string[] {
  const lost = members.filter(({ status }) => !status.known && !mayBeHealthy(status.why)).map(memberLabel);
  return lost.length === 0 ? [] : [`${formatList(lost)} ${lost.length === 1 ? 'does' : 'do'} not respond`];
}

const alarmText =
  (evidence: ClusterEvidence) =>
  ({ alarm, memberId }: AlarmEvidence): string =>
    `${safeText(alarm)} of ${memberId === 0n ? 'the cluster' : labelOf(evidence, memberId)}`;

const pastShown = 5;

/** Draws the runs of this session, the newest first. */
function pastLines({ past }: ActionsState, width: number): readonly PaneLine[] {
  const last = past.at(-1);
  if (last === undefined) {
    return [];
  }
  const runs = past.slice(-pastShown).toReversed();
  return toPaneLines('past', [
    [span('This session', 'dim')],
    ...runs.flatMap((result) => resultRows(result, width)),
    ...labelledRows('Audit log', [safeText(last.auditPath)], width),
  ]);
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
