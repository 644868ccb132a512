import { cacheLast } from '../../../base/cache-last.js';
import { formatAge, hourMs, shortDuration } from '../../../base/text/quantities.js';
import { estimateQuantile, type Histogram } from '../../../etcd/metrics/histogram.js';
import type { MemberMetrics, Timing, TimingFigures } from '../../../etcd/metrics/member-metrics.js';
import type { ClusterEvidence, MemberEvidence } from './evidence.js';
import { memberLabel } from './responding-members.js';

export interface MeasuredMember {
  readonly member: MemberEvidence;
  readonly name: string;
  readonly metrics: MemberMetrics;
}

export const findMeasuredMembers = cacheLast(({ members }: ClusterEvidence): readonly MeasuredMember[] => {
  return members.flatMap((member) =>
    member.metrics.known ? [{ member, name: memberLabel(member), metrics: member.metrics.value }] : [],
  );
});

/** The metrics of a member, also if its status has timed out. */
export function findMetrics({ load }: ClusterEvidence, member: MemberEvidence): MemberMetrics | undefined {
  return member.metrics.known
    ? member.metrics.value
    : load?.members.find(({ name }) => name === memberLabel(member))?.metrics;
}

/** True if the member responds, and its metrics were read or are still awaited. */
export const isMeasurable = ({ status, metrics }: MemberEvidence): boolean =>
  status.known && (metrics.known || metrics.why.reason === 'not-asked');

/**
 * Names the members that still receive Raft messages from the unresponsive member `id`, by the last two readings of
 * their metrics since it stopped responding.
 */
export function findMembersInContact(evidence: ClusterEvidence, id: bigint | undefined): readonly string[] {
  const { memberChanges, sinceMs } = evidence.history;
  const silentSinceMs =
    memberChanges.findLast((change) => change.id === id && change.what === 'lost')?.atMs ?? sinceMs;
  return findMeasuredMembers(evidence)
    .filter(({ metrics }) => {
      const received = metrics.readings
        .filter(({ atMs }) => atMs >= silentSinceMs)
        .map(({ peers }) => peers.find((peer) => peer.id === id)?.receivedBytes ?? 0);
      return received.length > 1 && (received.at(-1) ?? 0) > (received.at(-2) ?? 0);
    })
    .map(({ name }) => name);
}

/** The time that a figure covers: the last minutes of this session, or all since the member was started. */
export type Period = 'recent' | 'since-start';

export interface CurrentFigures extends TimingFigures {
  readonly period: Period;
}

/** A shorter time or fewer samples say nothing about a disk or a network. */
const recentMinMs = 9_000;
const recentMinCount = 5;

/** The figures of the last minutes, or the figures since the start if too little happened in that time. */
export function chooseFigures(
  { recentMs = 0 }: MemberMetrics,
  timing: Timing | undefined,
): CurrentFigures | undefined {
  const { recent, sinceStart } = timing ?? {};
  if (recent !== undefined && recentMs >= recentMinMs && recent.count >= recentMinCount) {
    return { ...recent, period: 'recent' };
  }
  return sinceStart && { ...sinceStart, period: 'since-start' };
}

/** The totals of a member that has run for longer may come from a fault that is over. */
const presentUptimeMs = 3 * hourMs;

/**
 * What other observations say about a figure that looks bad.
 * - `confirmed`: the fault is seen now.
 * - `over`: the present was measured and is fine, or a known outage explains the figure.
 * - `pending`: the inspector is about to measure the present. A command waits for that measurement.
 */
export type PresentState = 'confirmed' | 'over' | 'pending' | 'unknown';

/** Decides for all rules whether a bad figure is a problem. Otherwise it is a remark that names its period. */
export function describesPresent(
  { uptimeMs = Infinity }: Pick<MemberMetrics, 'uptimeMs'>,
  period: Period,
  state: PresentState,
): boolean {
  return state === 'unknown' ? period === 'recent' || uptimeMs <= presentUptimeMs : state === 'confirmed';
}

/** With a shorter uptime, the totals are dominated by the member's start, and say little about its disk. */
const uptimeMinMs = 10 * 60_000;

/**
 * True when the p99 is above the limit, and at least `slowMin` samples are. A few slow samples prove nothing,
 * and neither does the start of a member.
 */
export function areSlow(
  { uptimeMs = 0 }: MemberMetrics,
  { period, histogram, count }: CurrentFigures,
  limitMs: number,
  slowMin: number,
): boolean {
  const share = Math.min(0.99, 1 - slowMin / count);
  const seconds = share < 0 ? undefined : estimateQuantile(histogram, share);
  const isMeaningful = period === 'recent' || uptimeMs >= uptimeMinMs;
  return isMeaningful && seconds !== undefined && seconds * 1000 > limitMs;
}

export const estimateMs = (histogram: Histogram, share: number): number =>
  1000 * (estimateQuantile(histogram, share) ?? 0);

/** The p99 of each timing that has figures: `WAL fsync 4.1 ms, commit 2.0 ms in the last 5 m`. */
export function formatTimings(
  metrics: MemberMetrics,
  timings: readonly { readonly name: string; readonly figures: CurrentFigures | undefined }[],
): string {
  const known = timings.flatMap(({ name, figures }) => (figures === undefined ? [] : { name, ...figures }));
  const periods = [...Map.groupBy(known, ({ period }) => period)].map(
    ([period, all]) =>
      `${all.map(({ name, p99Ms }) => `${name} ${shortDuration(p99Ms)}`).join(', ')} ${formatPeriod(metrics, period)}`,
  );
  return periods.join(', ');
}

/** `in the last 5 m`, `since its start 19 d ago`. */
export function formatPeriod({ recentMs, uptimeMs }: MemberMetrics, period: Period): string {
  if (period === 'recent') {
    return `in the last ${formatAge(recentMs ?? 0)}`;
  }
  return uptimeMs === undefined ? 'since its start' : `since its start ${formatAge(uptimeMs)} ago`;
}
