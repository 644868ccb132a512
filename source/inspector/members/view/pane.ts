import { listWindow } from '../../../base/text/list-window.js';
import { duration, formatAge, unknownText } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { ClusterEvidence, MemberEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { chooseFigures } from '../../../triage/evidence/cluster/measured-members.js';
import { labelOf, memberLabel } from '../../../triage/evidence/cluster/responding-members.js';
import { describeNoMembers } from '../../../triage/evidence/sql-store/store.js';
import { markGone, withGoneRow } from '../../components/list-cursor.js';
import type { PaneContent, PaneLine, PaneModel, PaneSize, ViewContext } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import { tableHeading, tableRow } from '../../components/table.js';
import type { Binding } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import type { ShownFile } from '../../state/session.js';
import { findReplacingCluster, findSelectedMember, type MembersEvent, type MembersState } from '../reduce.js';
import { addBinding, explainNoMembers } from './changes.js';
import { detailRows } from './details.js';
import { cutRows, eventRows, factRows, pastRows, respondingText } from './facts.js';
import { drillsBinding } from './own/bindings.js';
import { ownDialog } from './own/dialogs.js';
import { describeDrillKey, drillRows } from './own/drill.js';
import { formatSince } from './past/lanes.js';
import { memberCells } from './table.js';

const bindings: readonly Binding<MembersState, MembersEvent>[] = [
  ...listBindings<MembersState, MembersEvent>('members', { move: (by) => ({ type: 'cursor-moved', by }) }),
  {
    keys: ['return'],
    action: 'members.details',
    description: 'show or hide the details of the selected member',
    disabled: explainNoMembers,
    hint: (state) => describeDrillKey(state) ?? (state.showsDetails ? 'overview' : 'details'),
    run: ({ own }) => [{ type: own?.drill === undefined ? 'details-toggled' : 'drill-advanced' }],
  },
  {
    keys: ['escape'],
    action: 'members.close-details',
    description: 'hide the details',
    isOffered: ({ showsDetails }) => showsDetails,
    run: () => [{ type: 'details-toggled' }],
  },
  drillsBinding,
  {
    keys: ['r'],
    action: 'members.refresh',
    description: 'refresh the status of all members',
    hint: 'refresh',
    run: () => [{ type: 'refresh-members' }],
  },
  addBinding,
];

export const membersPane: PaneModel<MembersState, MembersEvent> = {
  id: 'members',
  name: 'Members',
  bindings,
  subject: ({ cursor, gone }) => (gone === undefined ? { member: cursor } : { member: -1, cursor: 'gone' }),
  footer: ['return', 'D', 's', 'K', 'space', 'x'],
  close: ({ showsDetails }) => (showsDetails ? { type: 'details-toggled' } : undefined),
  view,
  dialog: ownDialog,
  typing: () => null,
};

function view(state: MembersState, size: PaneSize, context: ViewContext): PaneContent {
  const { evidence, file } = state;
  if (file !== undefined) {
    return { title: [span('a file', 'dim')], lines: fileLines(file, eventRows(state, size.rows)) };
  }
  if (evidence === undefined) {
    return { title: [span('loading', 'dim')], lines: [] };
  }
  if (evidence.sqlStore !== undefined) {
    const rows = paragraph(`${describeNoMembers(evidence.sqlStore)}. Triage shows its health.`, size.columns);
    return { title: [span('none', 'dim')], lines: rows.map((row, at) => ({ key: `store ${at}`, row })) };
  }
  const subject = findReplacingCluster(state) === undefined ? '' : 'of the earlier cluster: ';
  return {
    title: titleRow(subject + respondingText(evidence), state, evidence, size.columns),
    note: noteRow(evidence, describePeriod(findSelectedMember(state)), context.nowMs),
    lines: paneLines(state, evidence, size, context),
  };
}

/** The name of the pane and the ends of the border. */
const borderWidth = 12;

/** The leader's name is left out where it would cut the time. */
function titleRow(
  responding: string,
  { recent }: MembersState,
  evidence: ClusterEvidence,
  width: number,
): Row {
  if (recent?.leader === undefined) {
    return [span(responding, 'dim')];
  }
  const start = span(`${responding}; `, 'dim');
  const since = `leader ${formatSince(recent.leader.since, recent.toMs)}`;
  const named = [start, span(`${labelOf(evidence, recent.leader.id)} ${since}`)];
  return rowWidth(named) <= width - borderWidth ? named : [start, span(since)];
}

/** The table's FSYNC covers more time than the newest value of its graph, so the two can differ much. */
function describePeriod(member: MemberEvidence | undefined): string {
  const metrics = member?.metrics.known === true ? member.metrics.value : undefined;
  const period = metrics && chooseFigures(metrics, metrics.walFsync)?.period;
  const time = period === 'recent' ? `of the last ${formatAge(metrics?.recentMs ?? 0)}` : 'since the start';
  return period === undefined ? '' : `FSYNC is the p99 ${time}; `;
}

/** Names the members of the file's cluster, which show what the file is a backup of. */
function fileLines({ members }: ShownFile, events: readonly Row[]): readonly PaneLine[] {
  const names = members.map(({ name, peerUrls }) => [
    span(`  ${safeText(name === '' ? unknownText : name)}  `),
    span(peerUrls.join(', '), 'dim'),
  ]);
  const text =
    members.length === 0 ? 'A file has no members to query.' : 'The cluster of this file had these members:';
  const past = events.length === 0 ? [] : [[], [span('Their last events, the newest first:')], ...events];
  return [[span(text)], ...names, ...past].map((row, at) => ({ key: `file ${at}`, row }));
}

function noteRow({ durationMs, probedAtMs }: ClusterEvidence, period: string, nowMs: number): Row {
  const ageMs = Math.max(0, nowMs - probedAtMs - durationMs);
  const age = ageMs < 5_000 ? 'just now' : `${formatAge(ageMs)} ago`;
  return [span(`${period}probed ${age}, responded in ${duration(durationMs)}`, 'dim')];
}

const headingRows = 1;
/** Rows kept free below a long table for details or facts. */
const belowMin = 4;

function paneLines(
  state: MembersState,
  evidence: ClusterEvidence,
  { columns, rows }: PaneSize,
  { nowMs }: ViewContext,
): readonly PaneLine[] {
  const tableRoom = Math.max(1, rows - headingRows - belowMin);
  const table = tableLines(state, evidence, nowMs, columns, tableRoom);
  const below = belowRows(state, evidence, { columns, rows: rows - table.length }, nowMs);
  return [...table, ...below.map((row, index) => ({ key: `below-${index}`, row }))];
}

/** The longest step of a drill has this many rows. */
const drillRowsMax = 16;

function belowRows(
  state: MembersState,
  evidence: ClusterEvidence,
  { columns, rows }: PaneSize,
  nowMs: number,
): readonly Row[] {
  const selected = findSelectedMember(state);
  if (state.own?.drill !== undefined) {
    const lanes = pastRows(state, { columns, rows: rows - drillRowsMax });
    return [...lanes, ...drillRows(state.own.drill, { columns, rows: rows - lanes.length })];
  }
  if (state.showsDetails && selected !== undefined) {
    return detailRows(evidence, selected, columns, nowMs);
  }
  const cuts = cutRows(state.own, columns);
  return [...cuts, ...factRows(state, evidence, { columns, rows: rows - cuts.length })];
}

const changeShownMs = 1_000;

function tableLines(
  state: MembersState,
  evidence: ClusterEvidence,
  nowMs: number,
  width: number,
  room: number,
): readonly PaneLine[] {
  const isFresh = nowMs - evidence.probedAtMs - evidence.durationMs < changeShownMs;
  const before = isFresh ? state.previous : undefined;
  const cells = memberCells({ evidence, before, findings: state.findings, own: state.own }, width);
  const gone = state.gone && {
    key: 'gone',
    row: markGone([span(`  ${memberLabel(state.gone)}`)], width, 'unlisted'),
  };
  const listed = cells.rows.map((row, at) => ({ key: `member-${at}`, row: tableRow(cells.columns, row) }));
  const lines = withGoneRow(listed, { cursor: state.cursor, gone });
  const { top, end } = listWindow(0, state.cursor, lines.length, room);
  const members = lines
    .slice(top, end)
    .map((line, index) => ({ ...line, selected: top + index === state.cursor }));
  return [{ key: 'heading', row: tableHeading(cells.columns) }, ...members];
}
