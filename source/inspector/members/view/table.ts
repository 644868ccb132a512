import {
  byteSize,
  duration,
  formatAge,
  formatNumber,
  percent,
  shortDuration,
  unknownText,
} from '../../../base/text/quantities.js';
import type { Span } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import type { MemberMetrics, Timing } from '../../../etcd/metrics/member-metrics.js';
import type {
  ClusterEvidence,
  MemberEvidence,
  MemberStatus,
} from '../../../triage/evidence/cluster/evidence.js';
import { type CurrentFigures, chooseFigures } from '../../../triage/evidence/cluster/measured-members.js';
import {
  type Difference,
  findSettingValue,
  findVersion,
  listDifferences,
  type SettingId,
} from '../../../triage/evidence/cluster/member-settings.js';
import {
  isOfOtherCluster,
  isUnstarted,
  mayBeHealthy,
} from '../../../triage/evidence/cluster/member-state.js';
import { raftLag, raftLagWarning } from '../../../triage/evidence/cluster/raft-lag.js';
import {
  findRespondingLeader,
  findRole,
  memberLabel,
} from '../../../triage/evidence/cluster/responding-members.js';
import { measureQuotaUse } from '../../../triage/evidence/cluster/storage.js';
import { findLocalOf } from '../../../triage/evidence/host/own-member.js';
import { roundTripGuidanceMs } from '../../../triage/evidence/load/slow-reads.js';
import type { Finding } from '../../../triage/result/finding.js';
import { memberSeverity } from '../../../triage/result/member-severity.js';
import { type Column, columnWidth } from '../../components/table.js';
import { describeProcess, type OwnState } from '../own-cluster.js';

export interface MemberCells {
  readonly columns: readonly Column[];
  /** One row of cells per member, in the list's order. */
  readonly rows: readonly (readonly Span[])[];
}

/**
 * The evidence that is shown. Shortly after new evidence came, `before` has the previous evidence, to mark
 * what changed.
 */
export interface MembersStyle {
  readonly evidence: ClusterEvidence;
  readonly before: ClusterEvidence | undefined;
  readonly findings: readonly Finding[];
  /** Set if this program has started the members. */
  readonly own?: OwnState | undefined;
}

type ListTimings = (metrics: MemberMetrics) => readonly (Timing | undefined)[];

interface MemberColumn {
  readonly heading: string;
  readonly width: number;
  readonly align: 'left' | 'right';
  /** Set for values that seldom change. Others would only flicker. */
  readonly marksChange?: true;
  /** Set for a figure from the metrics. The column is left out when no member has it. */
  readonly timing?: ListTimings;
  cell(member: MemberEvidence, status: MemberStatus | undefined, evidence: ClusterEvidence): Span;
}

/** The most important columns first. Columns that do not fit are left out from the end. */
const columnsByWorth: readonly MemberColumn[] = [
  { heading: 'ROLE', width: 8, align: 'left', marksChange: true, cell: roleCell },
  createStatusColumn('DB (IN USE)', 15, sizeText),
  { heading: 'LAG', width: 4, align: 'right', cell: (_, status, evidence) => lagCell(status, evidence) },
  { heading: 'QUOTA', width: 5, align: 'right', cell: quotaCell },
  { heading: 'VERSION', width: 7, align: 'left', marksChange: true, cell: versionCell },
  createStatusColumn('LATENCY', 7, ({ latencyMs }) => duration(latencyMs)),
  createTimingColumn('FSYNC', 6, ({ walFsync }) => [walFsync]),
  createTimingColumn('COMMIT', 6, ({ backendCommit }) => [backendCommit]),
  createTimingColumn(
    'ROUND TRIP',
    10,
    ({ peers }) => peers.map(({ roundTrip }) => roundTrip),
    roundTripGuidanceMs,
  ),
  { ...createStatusColumn('TERM', 6, ({ term }) => formatNumber(term)), marksChange: true },
  createStatusColumn('INDEX', 13, ({ raftIndex }) => formatNumber(raftIndex)),
  createStatusColumn('APPLIED', 13, ({ appliedIndex }) => formatNumber(appliedIndex)),
];

/** These settings get a column only while the members differ in them. The version always has one. */
const settingHeadings: Readonly<Partial<Record<SettingId, string>>> = {
  quota: 'QUOTA SIZE',
  'client-scheme': 'CLIENTS',
  'peer-scheme': 'PEERS',
  'client-issuer': 'CLIENT CA',
  'peer-issuer': 'PEER CA',
};

/** The order from left to right. */
const shownOrder = [
  'ROLE',
  'VERSION',
  'DB (IN USE)',
  'QUOTA',
  ...Object.values(settingHeadings),
  'LAG',
  'LATENCY',
  'FSYNC',
  'COMMIT',
  'ROUND TRIP',
  'TERM',
  'INDEX',
  'APPLIED',
];

const columnGap = 2;
const nameWidthMax = 24;
const settingWidthMax = 26;

export function memberCells({ evidence, before, findings, own }: MembersStyle, width: number): MemberCells {
  const labels = evidence.members.map((member) => `● ${memberLabel(member)}`);
  const name: Column = { heading: '  NAME', width: columnWidth(labels, 6, nameWidthMax) };
  const shown = columnsFor(width - name.width, evidence);
  return {
    columns: [name, ...shown],
    rows: evidence.members.map((member) => [
      nameCell(member, findings),
      ...shown.map((column) =>
        column.heading === 'ROLE'
          ? (processCell(member, own) ?? markChange(column, member, evidence, before))
          : markChange(column, member, evidence, before),
      ),
    ]),
  };
}

function markChange(
  column: MemberColumn,
  member: MemberEvidence,
  evidence: ClusterEvidence,
  before: ClusterEvidence | undefined,
): Span {
  const cell = cellOf(column, member, evidence);
  const earlier = before?.members.find(({ id }) => id !== undefined && id === member.id);
  if (!column.marksChange || before === undefined || earlier === undefined) {
    return cell;
  }
  return cellOf(column, earlier, before).text === cell.text ? cell : { ...cell, tone: 'changed' };
}

function cellOf(column: MemberColumn, member: MemberEvidence, evidence: ClusterEvidence): Span {
  return column.cell(member, member.status.known ? member.status.value : undefined, evidence);
}

function columnsFor(room: number, evidence: ClusterEvidence): readonly MemberColumn[] {
  const fitting: MemberColumn[] = [];
  let left = room;
  const usual = columnsByWorth
    .filter((each) => hasFigures(each, evidence))
    .map((each) => fitPeriods(each, evidence));
  // A difference matters more than any figure, and less than the role.
  for (const column of usual.toSpliced(1, 0, ...listDifferences(evidence).flatMap(createSettingColumn))) {
    left -= column.width + columnGap;
    if (left < 0) {
      break;
    }
    fitting.push(column);
  }
  return fitting.toSorted((a, b) => shownOrder.indexOf(a.heading) - shownOrder.indexOf(b.heading));
}

function createSettingColumn(difference: Difference): readonly MemberColumn[] {
  const heading = settingHeadings[difference.setting];
  if (heading === undefined) {
    return [];
  }
  const values = difference.groups.map(({ value }) => value);
  const cell = (member: MemberEvidence): Span => {
    const value = findSettingValue(difference, member);
    return value === undefined ? nothing : span(value, value === values.at(-1) ? 'plain' : 'accent');
  };
  return [{ heading, width: columnWidth(values, heading.length, settingWidthMax), align: 'left', cell }];
}

function versionCell(member: MemberEvidence, _: MemberStatus | undefined, evidence: ClusterEvidence): Span {
  const version = findVersion(evidence, member);
  return version === undefined ? nothing : span(version);
}

function createStatusColumn(
  heading: string,
  width: number,
  format: (status: MemberStatus) => string,
): MemberColumn {
  return { heading, width, align: 'right', cell: (_, status) => (status ? span(format(status)) : nothing) };
}

/**
 * A p99 from the metrics, on the slowest path.
 * @param usualMs a longer time names its period, because it may be from an outage that is over
 */
function createTimingColumn(
  heading: string,
  width: number,
  timing: ListTimings,
  usualMs = Infinity,
): MemberColumn {
  return { heading, width, align: 'right', timing, cell: (member) => timingCell(member, timing, usualMs) };
}

function fitPeriods(column: MemberColumn, evidence: ClusterEvidence): MemberColumn {
  const texts = column.timing ? evidence.members.map((member) => cellOf(column, member, evidence).text) : [];
  return { ...column, width: Math.max(column.width, ...texts.map(({ length }) => length)) };
}

function hasFigures({ timing }: MemberColumn, evidence: ClusterEvidence): boolean {
  return (
    timing === undefined ||
    evidence.members.some(({ metrics }) => metrics.known && findSlowest(metrics.value, timing) !== undefined)
  );
}

const findSlowest = (metrics: MemberMetrics, timing: ListTimings): CurrentFigures | undefined =>
  timing(metrics)
    .flatMap((each) => chooseFigures(metrics, each) ?? [])
    .toSorted((one, other) => other.p99Ms - one.p99Ms)[0];

function timingCell({ metrics }: MemberEvidence, timing: ListTimings, usualMs: number): Span {
  const slowest = metrics.known ? findSlowest(metrics.value, timing) : undefined;
  if (!metrics.known || slowest === undefined) {
    return nothing;
  }
  const periodMs = slowest.period === 'recent' ? metrics.value.recentMs : metrics.value.uptimeMs;
  const period = periodMs === undefined ? 'since start' : `last ${formatAge(periodMs)}`;
  return span(`${shortDuration(slowest.p99Ms)}${slowest.p99Ms > usualMs ? ` (${period})` : ''}`);
}

function nameCell(member: MemberEvidence, findings: readonly Finding[]): Span {
  const { text, tone } = severitySign(memberSeverity(member, findings));
  return span(`${text} ${memberLabel(member)}`, tone);
}

function roleCell(member: MemberEvidence, status: MemberStatus | undefined, evidence: ClusterEvidence): Span {
  if (evidence.isProxied === true && status !== undefined) {
    return span('proxy', 'dim');
  }
  if (status === undefined) {
    if (isUnstarted(member)) {
      return span('added', 'warning');
    }
    if (isOfOtherCluster(member)) {
      return span('foreign', 'critical');
    }

    const role = findRole(evidence, member);
    if (role !== undefined) {
      return span(role, 'dim');
    }
    return mayBeHealthy(member)
      ? span('unknown', 'dim')
      : span(describeSilence(member, evidence), 'critical');
  }
  if (status.leader === status.memberId) {
    return span('leader', 'accent');
  }
  return member.isLearner ? span('learner', 'dim') : span('follower');
}

/** The column has eight cells. */
const containerStates = { running: 'silent', restarting: 'restarts', paused: 'paused', stopped: 'stopped' };

const describeSilence = (member: MemberEvidence, evidence: ClusterEvidence): string =>
  containerStates[findLocalOf(evidence, member)?.etcd?.container?.state ?? 'running'];

/** Says what this program has done to a member, which explains its silence. */
function processCell({ name }: MemberEvidence, own: OwnState | undefined): Span | undefined {
  const member = own?.members.find((each) => each.name === name);
  return member === undefined || member.state === 'running'
    ? undefined
    : span(describeProcess(member), 'warning');
}

const nothing = span(unknownText, 'dim');

function sizeText({ dbSize, dbSizeInUse }: MemberStatus): string {
  const inUse = dbSizeInUse === undefined || dbSize === 0 ? unknownText : percent(dbSizeInUse / dbSize);
  return `${byteSize(dbSize)} (${inUse})`;
}

/** Shows `~20 %` if the quota is only assumed to be etcd's default. */
function quotaCell(member: MemberEvidence, status: MemberStatus | undefined): Span {
  const use = status === undefined ? undefined : measureQuotaUse({ member, status });
  if (use === undefined) {
    return nothing;
  }
  const tone = use.ratio >= 0.95 ? 'critical' : use.ratio >= 0.8 ? 'warning' : 'plain';
  return span(`${use.assumed ? '~' : ''}${percent(use.ratio)}`, tone);
}

function lagCell(status: MemberStatus | undefined, evidence: ClusterEvidence): Span {
  if (status === undefined || findRespondingLeader(evidence)?.status === status) {
    return nothing;
  }
  const entries = raftLag(evidence, status);
  if (entries === undefined) {
    return nothing;
  }
  return span(lagText(entries), entries >= raftLagWarning ? 'warning' : 'plain');
}

/** Formats a lag in at most four cells: `999`, `9k`, `41k`, `12M`. */
function lagText(entries: number): string {
  if (entries < 1_000) {
    return formatNumber(entries);
  }
  return entries < 1_000_000 ? `${Math.floor(entries / 1_000)}k` : `${Math.floor(entries / 1_000_000)}M`;
}
