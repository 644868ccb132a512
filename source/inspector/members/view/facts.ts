import { wrap } from '../../../base/text/cells.js';
import {
  byteSize,
  clockTime,
  duration,
  formatCount,
  perSecond,
  shortDuration,
  sparkline,
} from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, rowWidth, span } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import type { Histogram } from '../../../etcd/metrics/histogram.js';
import type { MemberMetrics, Timing } from '../../../etcd/metrics/member-metrics.js';
import type { MetricsReading } from '../../../etcd/metrics/reading.js';
import { joinTrends, measureTrend } from '../../../etcd/metrics/trend.js';
import type { ClusterEvidence } from '../../../triage/etcd/evidence.js';
import type { RuleId } from '../../../triage/etcd/judge.js';
import { chooseFigures, findMeasuredMembers } from '../../../triage/etcd/measured-members.js';
import {
  describeMissingResponse,
  describeResponding,
  isInconclusive,
  labelOf,
} from '../../../triage/etcd/responding-members.js';
import { measureMargin } from '../../../triage/etcd/rules/quorum.js';
import type { Finding } from '../../../triage/finding.js';
import { changeTexts, type MembersState, revisionRates } from '../reduce.js';

const sparklineWidth = 16;

export function factRows(state: MembersState, evidence: ClusterEvidence, width: number): readonly Row[] {
  const rows = [
    ...silenceRows(evidence, width),
    ...findingRows(state.findings, evidence),
    rateRow(evidence),
    ...timingRows(evidence, width),
    ...changeRows(evidence),
  ];
  return rows.map((row) => cutRow(row, width));
}

/** Says why no member can be asked, if that is so. Members with the same reason share a line. */
function silenceRows({ members, membership, isProxied }: ClusterEvidence, width: number): readonly Row[] {
  if (isProxied === true) {
    return wrap(describeMissingResponse(membership) ?? '', width).map((text) => [span(text, 'dim')]);
  }
  if (members.some(({ status }) => status.known || !isInconclusive(status.why))) {
    return [];
  }
  const reasons = new Set(members.map(({ status }) => describeMissingResponse(status) ?? ''));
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

interface TimingTrend {
  readonly label: string;
  /** Healthy members stay below this. */
  readonly usualMs: number;
  readonly timings: (metrics: MemberMetrics) => readonly (Timing | undefined)[];
  readonly histograms: (reading: MetricsReading) => readonly (Histogram | undefined)[];
}

const timingTrends: readonly TimingTrend[] = [
  {
    label: 'fsync',
    usualMs: 10,
    timings: ({ walFsync }) => [walFsync],
    histograms: ({ walFsync }) => [walFsync],
  },
  {
    label: '  commit',
    usualMs: 25,
    timings: ({ backendCommit }) => [backendCommit],
    histograms: ({ backendCommit }) => [backendCommit],
  },
  {
    label: '  round trip',
    usualMs: 50,
    timings: ({ peers }) => peers.map(({ roundTrip }) => roundTrip),
    histograms: ({ peers }) => peers.map(({ roundTrip }) => roundTrip),
  },
];

/** Draws how long disks and the network take, on the slowest member. A narrow pane gets the figures without trends. */
function timingRows(evidence: ClusterEvidence, width: number): readonly Row[] {
  const all = findMeasuredMembers(evidence).map(({ metrics }) => metrics);
  const row = timingTrends.flatMap(({ label, usualMs, timings, histograms }) => {
    const times = all.flatMap((metrics) =>
      timings(metrics).flatMap((timing) => chooseFigures(metrics, timing)?.p99Ms ?? []),
    );
    const trends = all.map(({ readings }) => measureTrend(readings, sparklineWidth / 2, histograms));
    return times.length === 0
      ? []
      : trendSpans(label, joinTrends(trends), shortDuration(Math.max(...times)), 6, usualMs);
  });
  return row.length === 0 ? [] : [rowWidth(row) > width ? row.filter(({ tone }) => tone !== 'accent') : row];
}

function trendSpans(
  label: string,
  values: readonly number[],
  text: string,
  textWidth: number,
  usual?: number,
): Row {
  const line = sparkline(values, sparklineWidth / 2, usual).padStart(sparklineWidth / 2);
  return [span(`${label} `, 'dim'), span(line, 'accent'), span(` ${text.padStart(textWidth)}`)];
}

const shownRules: readonly RuleId[] = ['split-brain', 'same-cluster', 'quorum', 'alarms', 'certificates'];

/** Draws the first finding of each rule. Passed checks are dimmed. */
function findingRows(findings: readonly Finding[], evidence: ClusterEvidence): readonly Row[] {
  const { voters, spare } = measureMargin(evidence);
  return shownRules.flatMap((rule) => {
    const finding = findings.find((each) => each.rule === rule);
    if (finding === undefined) {
      return [];
    }
    // The quorum check passes without a spare member, because another rule warns of the cause.
    const isAtRisk = rule === 'quorum' && finding.severity === 'ok' && voters > 1 && spare === 0;
    const severity = isAtRisk ? 'warning' : finding.severity;
    const { text, tone } = severitySign(severity);
    const title = finding.severity === 'unknown' ? `${finding.title}: not known` : finding.title;
    return [[span(`${text} `, tone), span(title, severity === 'ok' ? 'dim' : tone)]];
  });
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
              `same ${evidence.isProxied === true ? 'leader' : 'leader and members'} for ${duration(seenMs)}`,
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
