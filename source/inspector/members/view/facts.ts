import { formatList } from '../../../base/text/format-list.js';
import { formatCount } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import { findFailure } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { measureMargin } from '../../../triage/evidence/cluster/margin.js';
import { isMeasurable } from '../../../triage/evidence/cluster/measured-members.js';
import { isUnprobed } from '../../../triage/evidence/cluster/member-state.js';
import { describeResponding } from '../../../triage/evidence/cluster/responding-members.js';
import type { RuleId } from '../../../triage/result/finding.js';
import { type Finding, findSign } from '../../../triage/result/finding.js';
import { chooseEvents } from '../../../triage/result/recent/choose-events.js';
import { eventRow, isOfMembers } from '../../components/event-row.js';
import type { PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import type { OwnState } from '../own-cluster.js';
import { findSelectedMember, type MembersState } from '../reduce.js';
import { detailRows } from './details.js';
import { loadRows } from './load/rows.js';
import { laneRows } from './past/lanes.js';
import { peerRows } from './peers.js';

/** The events have rows of their own as far as the graphs keep this many. */
const graphRowsMin = 12;
const eventRowsMax = 3;
/** With fewer samples, the graphs are mostly empty, and the events get their rows. */
const samplesMin = 15;

/** Draws the last hour, the findings, and the graphs of the selected member in the remaining rows. */
export function factRows(state: MembersState, evidence: ClusterEvidence, size: PaneSize): readonly Row[] {
  const { columns } = size;
  const findings = [
    ...silenceRows(evidence, columns),
    ...joinPassed(findingRows(state.findings, evidence), columns),
  ];
  const lanes = pastRows(state, { columns, rows: size.rows - findings.length });
  const room = size.rows - findings.length - lanes.length;
  const selected = findSelectedMember(state);
  const paths = peerRows(evidence, columns);
  // Some rows are kept free, so that an event does not resize the graphs. A proxy has no graphs.
  const keptRows = Math.max(0, Math.min(eventRowsMax, room - graphRowsMin));
  const isEarly =
    selected !== undefined && isMeasurable(selected) && (selected.loadSamples?.length ?? 0) < samplesMin;
  const events = eventRows(
    state,
    evidence.isProxied === true || (isEarly && paths.length === 0) ? room : keptRows,
  );
  const gap = Array.from({ length: lanes.length === 0 ? 0 : keptRows - events.length }, () => []);
  const rows = room - events.length - gap.length;
  const peers = paths.slice(0, Math.max(0, rows));
  const graphs =
    selected === undefined || peers.length > 0 ? [] : loadRows(evidence, selected, { columns, rows });
  // A member without metrics leaves the rows of its graphs to its details, which say why.
  const hasNoLoad =
    selected !== undefined && graphs.length > 0 && !isMeasurable(selected) && !selected.loadSamples?.length;
  const details = hasNoLoad ? detailRows(evidence, selected, columns, evidence.probedAtMs) : [];
  return [...lanes, ...events, ...gap, ...findings, ...peers, ...graphs, ...details].map((row) =>
    cutRow(row, columns),
  );
}

/** Draws the lanes, unless the members are hidden. */
export const pastRows = ({ recent, cursor }: MembersState, size: PaneSize): readonly Row[] =>
  recent === undefined || recent.members.length === 0 ? [] : laneRows(recent, cursor, size);

/** Draws the most important events of the members, the newest first. */
export const eventRows = ({ recent }: MembersState, rows: number): readonly Row[] =>
  chooseEvents((recent?.events ?? []).filter(isOfMembers), rows)
    .toReversed()
    .map((event) => eventRow(event, recent?.toMs ?? 0));

/** Says why no member can be asked, if that is so. Members with the same reason share a line. */
function silenceRows({ members, membership, isProxied }: ClusterEvidence, width: number): readonly Row[] {
  if (isProxied === true) {
    return paragraph(findFailure(membership) ?? '', width, 'dim');
  }
  if (!members.every(isUnprobed)) {
    return [];
  }
  const reasons = new Set(members.map(({ status }) => findFailure(status) ?? ''));
  return [...reasons].flatMap((reason) => paragraph(reason, width, 'warning'));
}

const shownRules: readonly RuleId[] = ['split-brain', 'same-cluster', 'quorum', 'alarms', 'certificates'];

interface FindingRow {
  readonly severity: Finding['severity'];
  readonly row: Row;
}

/** Draws the first finding of each rule. Passed checks are dimmed. */
function findingRows(findings: readonly Finding[], evidence: ClusterEvidence): readonly FindingRow[] {
  const { voters, spare } = measureMargin(evidence);
  return shownRules.flatMap((rule) => {
    const finding = findings.find((each) => each.rule === rule);
    if (finding === undefined) {
      return [];
    }
    // The quorum check passes without a spare member, because another rule warns of the cause.
    const isAtRisk = rule === 'quorum' && finding.severity === 'ok' && voters > 1 && spare === 0;
    const severity = isAtRisk ? 'warning' : finding.severity;
    const { text, tone } = isAtRisk ? severitySign(severity) : findSign(finding);
    const title = finding.severity === 'unknown' ? `${finding.title}: not known` : finding.title;
    return [{ severity, row: [span(`${text} `, tone), span(title, severity === 'ok' ? 'dim' : tone)] }];
  });
}

/** Makes room for the graphs: passed checks share one row, as far as they fit. */
function joinPassed(all: readonly FindingRow[], width: number): readonly Row[] {
  let passed: Row = [];
  for (const { row } of all.filter(({ severity }) => severity === 'ok')) {
    const longer = passed.length === 0 ? row : [...passed, span('  '), ...row];
    passed = passed.length === 0 || rowWidth(longer) <= width ? longer : passed;
  }
  const others = all.filter(({ severity }) => severity !== 'ok').map(({ row }) => row);
  return passed.length === 0 ? others : [...others, passed];
}

/** Returns text such as `3 of 3 members responding`. */
export function respondingText(evidence: ClusterEvidence): string {
  if (evidence.isProxied === true) {
    return 'hidden by a gRPC proxy';
  }
  return describeResponding(evidence, formatCount(evidence.members.length, 'member'));
}

/** Says between which members the network is cut. Each cut is named once. */
export function cutRows(own: OwnState | undefined, width: number): readonly Row[] {
  const members = own?.members ?? [];
  return members.flatMap(({ name, cutFrom }, at) => {
    const later = cutFrom.filter((other) => members.findIndex((each) => each.name === other) > at);
    return later.length === 0
      ? []
      : paragraph(`▲ no network between ${name} and ${formatList(later)}`, width, 'warning');
  });
}
