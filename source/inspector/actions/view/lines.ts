import { listUndoCommands } from '../../../actions/plans/plan-sections.js';
import { keepsMostHistory } from '../../../actions/plans/space-estimate.js';
import { cellWidth, cutMiddle, fit } from '../../../base/text/cells.js';
import { clockTime, formatCount } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, rowWidth, span, spreadRow } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import { wrapCommand } from '../../../base/text/wrap-command.js';
import { describeMissingMembers, listStatuses } from '../../../triage/evidence/cluster/responding-members.js';
import { describeSize } from '../../components/database-size.js';
import type { PaneLine } from '../../components/pane-model.js';
import { labelledMessages, labelledRows, paragraph } from '../../components/plan-rows.js';
import { withholdUndo } from '../earlier-changes.js';
import { type ActionGroup, actionItems } from '../list.js';
import { findSelectedChange } from '../session-log.js';
import { correctCurrentKeys, findCompaction } from '../space-state.js';
import type { ActionsState } from '../state.js';
import { describeOutlook } from './outlook.js';
import { spaceBarRows } from './space-bars.js';

export const toPaneLines = (name: string, rows: readonly Row[]): readonly PaneLine[] =>
  rows.map((row, index) => ({ key: `${name} ${index}`, row }));

const nameWidth = 17;
const clusterWidth = 21;
const gainWidth = 27;

/** @param layout `spaced` has a blank line between the groups, and `dense` gives their headings' rows to the changes */
export function listLines(
  state: ActionsState,
  width: number,
  layout: 'spaced' | 'headed' | 'dense',
): readonly PaneLine[] {
  const gap: readonly Row[] = layout === 'spaced' ? [[]] : [];
  const heading = (name: string, summary: Row = []) =>
    toPaneLines(name, [...gap, headingRow(name, summary, width)]);
  return [
    ...toPaneLines('space', [...spaceRows(state, width), ...gap]),
    ...itemLines(state, 'Space', width),
    ...toPaneLines('remark', remarkRows(state, width)),
    ...(['Recover', 'Save and test'] as const).flatMap((group) => [
      ...(layout === 'dense' ? [] : heading(group)),
      ...itemLines(state, group, width),
    ]),
    ...heading('This session', [span(`${formatCount(state.past.length, 'change')} `, 'dim')]),
    ...changeLines(state, width),
  ];
}

function headingRow(name: string, summary: Row, width: number): Row {
  const start = [span(`${name} `, 'plain', true), ...summary];
  return cutRow([...start, span('─'.repeat(Math.max(0, width - rowWidth(start))), 'dim')], width);
}

function spaceRows({ evidence, findings, space }: ActionsState, width: number): readonly Row[] {
  const { severity, text } = describeSize({ evidence, findings, file: undefined });
  const sign = severity === undefined ? [] : [severitySign(severity), span(' ')];
  const heading = headingRow('Space', [...sign, span(`${text} `)], width);
  return [
    heading,
    ...(evidence === undefined ? [] : spaceBarRows(evidence, correctCurrentKeys(space), width)),
  ];
}

function remarkRows({ evidence, space }: ActionsState, width: number): readonly Row[] {
  const currentKeys = correctCurrentKeys(space);
  if (evidence === undefined) {
    return [];
  }
  const files = listStatuses(evidence);
  if (files.length === 0) {
    return paragraph(describeMissingMembers(evidence), width, 'warning');
  }
  if (currentKeys.kind !== 'measured') {
    return currentKeys.kind === 'unknown'
      ? paragraph(`The size of the keys is unknown: ${currentKeys.reason}`, width, 'dim')
      : [];
  }
  return keepsMostHistory(files, findCompaction(space)?.kept, currentKeys.bytes)
    ? paragraph(
        '▲ The kept history fills the file. :compact keep 0 drops it, and every undo.',
        width,
        'warning',
      )
    : [];
}

function itemLines(state: ActionsState, group: ActionGroup, width: number): readonly PaneLine[] {
  return actionItems.flatMap((item, index) => {
    if (item.group !== group) {
      return [];
    }
    const { gain, cost, tone } = describeOutlook(item, state);
    const gap = ' '.repeat(Math.max(2, gainWidth - cellWidth(gain)));
    const row = [
      span(fit(item.name, nameWidth), tone === 'dim' ? 'dim' : 'key'),
      span(gain, tone),
      ...(cost === undefined ? [] : [span(gap + cost, 'dim')]),
    ];
    return [{ key: item.id, row: cutRow(row, width), selected: index === state.cursor }];
  });
}

const outcomeSigns = {
  done: span('✔', 'ok'),
  stopped: span('▲', 'warning'),
  partial: span('▲', 'warning'),
  failed: span('✖', 'critical'),
};

/** The details of the selected change follow its row. */
function changeLines(state: ActionsState, width: number): readonly PaneLine[] {
  const { past } = state;
  const selected = findSelectedChange(state);
  return past.flatMap((change, index) => {
    const { atMs, outcome, title, message, auditPath, cluster } = change;
    const { contextName, commandFlags } = cluster;
    const label =
      outcome === 'done'
        ? []
        : [span(outcome === 'partial' ? 'done in part' : outcome, outcomeSigns[outcome].tone)];
    const end = [...label, span(` ${cutMiddle(safeText(contextName), clusterWidth)}`, 'dim')];
    const start = [span(`${clockTime(atMs)} `, 'dim'), outcomeSigns[outcome]];
    const name = span(` ${cutMiddle(title, width - rowWidth([...start, ...end]) - 2)}`);
    const line = { key: `change ${past.length - index}`, row: spreadRow([...start, name], end, width) };
    if (change !== selected) {
      return [line];
    }
    const offered = withholdUndo(change, state);
    const undo = offered.undoable === undefined ? offered.undo : 'Press u for its plan, or run:';
    const details = [
      ...labelledRows('Result', [message], width - 2),
      ...labelledMessages('Undo', [undo], commandFlags, width - 2),
      ...labelledRows('', listUndoCommands(offered, commandFlags), width - 2, 'dim', wrapCommand),
      ...labelledRows('Audit log', [safeText(auditPath)], width - 2),
    ];
    return [
      { ...line, selected: true },
      ...toPaneLines(
        'details',
        details.map((row) => [span('  '), ...row]),
      ),
    ];
  });
}
