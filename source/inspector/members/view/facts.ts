import { wrap } from '../../../base/text/cells.js';
import {
  byteSize,
  clockTime,
  formatAge,
  formatCount,
  perSecond,
  sparkline,
} from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import type { ClusterEvidence } from '../../../triage/etcd/evidence.js';
import type { EtcdRule } from '../../../triage/etcd/judge.js';
import { measureMargin } from '../../../triage/etcd/margin.js';
import { findFailure } from '../../../triage/etcd/probe-result.js';
import { describeResponding, isInconclusive, labelOf } from '../../../triage/etcd/responding-members.js';
import { type Finding, findSign } from '../../../triage/finding.js';
import type { PaneSize } from '../../components/pane-model.js';
import { revisionRates } from '../../state/summary.js';
import { changeTexts, findSelectedMember, type MembersState } from '../reduce.js';
import { loadRows } from './load/rows.js';

const sparklineWidth = 8;

/** Fewer rows are left to the findings and the history. */
const graphRowsMin = 6;
/** Rows for the history below the graphs, if the pane has `roomyRows` for both. */
const historyRows = 4;
const roomyRows = 20;

/** Draws the findings, the graphs of the selected member, and as much of the history as fits. */
export function factRows(state: MembersState, evidence: ClusterEvidence, size: PaneSize): readonly Row[] {
  const { columns } = size;
  const selected = size.rows < graphRowsMin ? undefined : findSelectedMember(state);
  const findings = findingRows(state.findings, evidence);
  const above = [
    ...silenceRows(evidence, columns),
    ...(selected === undefined ? findings.map(({ row }) => row) : joinPassed(findings, columns)),
  ];
  const below = [...changeRows(evidence), rateRow(evidence)];
  const room = size.rows - above.length;
  // The history has its rows from the start, so that an event does not resize the graphs.
  const rows = room - (room >= roomyRows ? historyRows : 1);
  const graphs = selected === undefined ? [] : loadRows(evidence, selected, { columns, rows });
  return [...above, ...graphs, ...below].map((row) => cutRow(row, columns));
}

/** Says why no member can be asked, if that is so. Members with the same reason share a line. */
function silenceRows({ members, membership, isProxied }: ClusterEvidence, width: number): readonly Row[] {
  if (isProxied === true) {
    return wrap(findFailure(membership) ?? '', width).map((text) => [span(text, 'dim')]);
  }
  if (members.some(({ status }) => status.known || !isInconclusive(status.why))) {
    return [];
  }
  const reasons = new Set(members.map(({ status }) => findFailure(status) ?? ''));
  return [...reasons].flatMap((reason) => wrap(reason, width).map((text) => [span(text, 'warning')]));
}

function rateRow({ history }: ClusterEvidence): Row {
  const rates = revisionRates(history);
  const last = rates.at(-1);
  const sizes = history.samples.map(({ members }) => Math.max(0, ...members.map(({ dbSize }) => dbSize)));
  const size = sizes.at(-1);
  const least = Math.min(...sizes);
  return [
    ...trendSpans('revisions', rates, last === undefined ? '–' : perSecond(last), 9),
    ...trendSpans(
      '  size',
      sizes.map((each) => each - least),
      size === undefined ? '–' : byteSize(size),
      7,
    ),
  ];
}

function trendSpans(label: string, values: readonly number[], text: string, textWidth: number): Row {
  const line = sparkline(values, sparklineWidth).padStart(sparklineWidth);
  return [span(`${label} `, 'dim'), span(line, 'accent'), span(` ${text.padStart(textWidth)}`)];
}

const shownRules: readonly EtcdRule[] = ['split-brain', 'same-cluster', 'quorum', 'alarms', 'certificates'];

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

/** Draws changes of leader and members, the newest first. */
function changeRows(evidence: ClusterEvidence): readonly Row[] {
  const { history, probedAtMs } = evidence;
  if (history.samples.length === 0) {
    return [];
  }
  const changes = [
    ...history.leaderChanges.map(({ atMs, from, to }) => ({
      atMs,
      text:
        from === to
          ? `${labelOf(evidence, to)} was elected again`
          : `leadership moved from ${labelOf(evidence, from)} to ${labelOf(evidence, to)}`,
    })),
    ...history.memberChanges.map(({ atMs, name, what }) => ({ atMs, text: `${name} ${changeTexts[what]}` })),
  ].toSorted((a, b) => b.atMs - a.atMs);
  if (changes.length === 0) {
    const seenMs = probedAtMs - (history.leader?.sinceMs ?? probedAtMs);
    return seenMs <= 0
      ? []
      : [
          [
            span(
              `same ${evidence.isProxied === true ? 'leader' : 'leader and members'} for ${formatAge(seenMs)}`,
              'dim',
            ),
          ],
        ];
  }
  return changes.map(({ atMs, text }) => [span(`${clockTime(atMs)}  `, 'dim'), span(text, 'changed')]);
}

/** Returns text such as `3 of 3 members responding`. */
export function respondingText(evidence: ClusterEvidence): string {
  if (evidence.isProxied === true) {
    return 'hidden by a gRPC proxy';
  }
  return describeResponding(evidence, formatCount(evidence.members.length, 'member'));
}
