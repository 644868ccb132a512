/** Grades the disk of each member, from its metrics and from the log of this host's member. */

import { cacheLast } from '../../../base/cache-last.js';
import { sumOf } from '../../../base/collections.js';
import { formatAge, formatCount, minuteMs, shortDuration } from '../../../base/text/quantities.js';
import type { MemberMetrics, Timing } from '../../../etcd/metrics/member-metrics.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import {
  areSlow,
  type CurrentFigures,
  chooseFigures,
  describesPresent,
  estimateMs,
  findMetrics,
  formatTimings,
  type PresentState,
} from '../cluster/measured-members.js';
import { memberLabel } from '../cluster/responding-members.js';
import { findMemberOnHost, findOwnLog } from '../host/own-member.js';
import { stallWindowMs } from '../logs/evidence.js';
import { isFailing } from './failing-members.js';

/** The p99 that etcd's documentation asks of a disk. */
export const diskGuidanceMs = { walFsync: 10, backendCommit: 25 } as const;
/**
 * The limits of etcd's own alert rules (500, 250 and 1,000 ms, for the p99), moved to the next bucket boundary of
 * the histogram: values inside a bucket are interpolated.
 */
export const diskWarningMs = { walFsync: 512, backendCommit: 256 } as const;
const stallMs = 1_024;

export const diskWrites = ['walFsync', 'backendCommit'] as const;
const writeNames = { walFsync: 'WAL fsync', backendCommit: 'backend commit' } as const;

/** Fewer slow writes than this may be one hiccup of the disk. */
const slowMin = 5;
/**
 * Fewer slow writes are enough if the member fails requests, because it completes few writes, and the failures are
 * evidence too.
 */
const stallsMin = 2;
/** A slow disk is only critical when it stays slow. */
const lastingMs = 4 * minuteMs;

/**
 * Worst first. A `stalled` member fails requests. The next grades after `warning` are below the limits of the alert
 * rules, or not confirmed by a recent write: most writes miss etcd's guidance, or only some writes do. `past`: only the
 * totals are above those limits, and the latest writes are not, or are about to be measured.
 */
const grades = ['stalled', 'critical', 'warning', 'most-writes', 'some-writes', 'past'] as const;
export type DiskGrade = (typeof grades)[number];

export interface DiskDelay {
  readonly member: MemberEvidence;
  readonly grade: DiskGrade;
  readonly figures: string;
  /** True if no figure shows that the disk is slow now. */
  readonly isSinceStart?: boolean;
}

/** Returns the members whose disks miss etcd's guidance, the worst first. */
export const findDiskDelays = cacheLast((evidence: ClusterEvidence): readonly DiskDelay[] => {
  const byGrade = (one: DiskDelay, other: DiskDelay) =>
    grades.indexOf(one.grade) - grades.indexOf(other.grade);
  return evidence.members
    .flatMap((member) =>
      [...gradeMetrics(evidence, member), ...gradeLog(evidence, member)]
        .toSorted(
          (a, b) => byGrade(a, b) || Number(a.isSinceStart ?? false) - Number(b.isSinceStart ?? false),
        )
        .slice(0, 1),
    )
    .toSorted(byGrade);
});

/** A disk can be so slow that its member serves neither its status nor its metrics. */
function gradeLog(evidence: ClusterEvidence, member: MemberEvidence): readonly DiskDelay[] {
  const syncsMs = listLoggedSyncsMs(evidence, member);
  const isStalled = isFailing(evidence, member);
  if (syncsMs.length < (isStalled ? stallsMin : slowMin)) {
    const longMs = listLongStallsMs(evidence, member);
    const figures = `its log has ${formatCount(longMs.length, 'stalled fdatasync')} in the last ${formatAge(stallWindowMs)}, up to ${shortDuration(Math.max(0, ...longMs))}`;
    return longMs.length === 0 ? [] : [{ member, grade: 'warning', figures }];
  }
  const figures = `its log has ${formatCount(syncsMs.length, 'slow fdatasync')} in the last minute, up to ${shortDuration(Math.max(...syncsMs))}`;
  return [{ member, grade: isStalled ? 'stalled' : 'warning', figures }];
}

/** etcd's request timeout: 5 s and two election timeouts. */
const requestTimeoutMs = 7_000;

/** Lists the recent syncs that outlasted the request timeout. A process that was frozen once logs one, which does not count. */
export function listLongStallsMs(evidence: ClusterEvidence, member: MemberEvidence): readonly number[] {
  const syncsMs = (member === findMemberOnHost(evidence) && findOwnLog(evidence)?.earlierSyncsMs) || [];
  const longMs = syncsMs.filter((ms) => ms > requestTimeoutMs);
  return longMs.length < stallsMin ? [] : longMs;
}

const listLoggedSyncsMs = (evidence: ClusterEvidence, member: MemberEvidence): readonly number[] =>
  (member === findMemberOnHost(evidence) && findOwnLog(evidence)?.stalledSyncsMs) || [];

function gradeMetrics(evidence: ClusterEvidence, member: MemberEvidence): readonly DiskDelay[] {
  const metrics = findMetrics(evidence, member);
  if (metrics === undefined) {
    return [];
  }
  const isOnHost = member === findMemberOnHost(evidence);
  const disk = { evidence, member, metrics };
  const writes = diskWrites.map((write) => gradeWrites(disk, write));
  const isHarmful = isOnHost && hasSlowRequests(evidence) && isFarTooSlow(disk);
  const isSlowNow = writes.some(({ grade, figures }) => grade === 'warning' && figures?.period === 'recent');
  const isStalled = isFailing(evidence, member) && (isSlowNow || hasStalled(metrics));
  const grade = isStalled
    ? 'stalled'
    : grades.find((each) => writes.some((of) => of.grade === each) || (isHarmful && each === 'warning'));
  const isSinceStart = writes.every(
    (write) => write.grade === undefined || write.figures?.period === 'since-start',
  );
  // Slow writes do not explain why a member is silent, unless they have stalled.
  return grade === undefined || !(member.status.known || isStalled)
    ? []
    : [
        {
          member,
          grade,
          isSinceStart,
          figures: `p99 of ${memberLabel(member)}: ${formatTimings(metrics, writes)}`,
        },
      ];
}

interface Disk {
  readonly evidence: ClusterEvidence;
  readonly member: MemberEvidence;
  readonly metrics: MemberMetrics;
}

type Write = (typeof diskWrites)[number];

/** Ten times etcd's guidance is below the limits of the alert rules, so only slow requests make it a warning. */
const isFarTooSlow = (disk: Disk): boolean =>
  diskWrites.some((write) => {
    const { metrics } = disk;
    const periods = [chooseFigures(metrics, metrics[write]), chooseLatest(metrics[write])];
    const limitMs = 10 * diskGuidanceMs[write];
    return periods.some((each) => each && areStillSlow(disk, write, each, limitMs));
  });

const areStillSlow = (disk: Disk, write: Write, figures: CurrentFigures, limitMs: number): boolean =>
  areSlow(disk.metrics, figures, limitMs, slowMin) &&
  describesPresent(disk.metrics, figures.period, findPresentState(disk, write, limitMs));

/** The time that shows whether slow totals are over. A monitor may give the whole check only 10 s. */
export const totalsWindowMs = 5_000;

/** A read waits for no write, so only the writes of the member's clients show the present. */
function findPresentState({ evidence, member, metrics }: Disk, write: Write, limitMs: number): PresentState {
  const { recentMs, [write]: timing } = metrics;
  if ((timing?.recent?.p99Ms ?? 0) > limitMs || listLoggedSyncsMs(evidence, member).length > 0) {
    return 'confirmed';
  }
  if ((recentMs ?? 0) >= totalsWindowMs && (timing?.recent?.count ?? 0) >= latestMin) {
    return 'over';
  }
  if (evidence.isRepeated === true && recentMs === undefined) {
    return 'pending';
  }
  const hasLoggedSync =
    member === findMemberOnHost(evidence) && (findOwnLog(evidence)?.slowRequests?.syncsMs.length ?? 0) > 0;
  return hasLoggedSync ? 'confirmed' : 'unknown';
}

/** True if a disk gets a warning that a longer measurement may show to be over. */
export const hasUncheckedTotals = (evidence: ClusterEvidence): boolean =>
  findDiskDelays(evidence).some(
    ({ member, grade, isSinceStart }) =>
      isSinceStart === true &&
      (grade === 'warning' || grade === 'critical') &&
      listLoggedSyncsMs(evidence, member).length === 0 &&
      (findMetrics(evidence, member)?.recentMs ?? 0) < totalsWindowMs,
  );

const hasSlowRequests = (evidence: ClusterEvidence): boolean =>
  sumOf(findOwnLog(evidence)?.slowRequests?.groups ?? [], ({ count }) => count) >= slowMin;

interface GradedWrites {
  readonly name: string;
  readonly grade?: DiskGrade;
  readonly figures: CurrentFigures | undefined;
}

/** Slow totals are reported also when later figures have replaced them, unless those figures miss the guidance too. */
function gradeWrites(disk: Disk, write: Write): GradedWrites {
  const { evidence, member, metrics } = disk;
  const [current, limitMs] = [gradeCurrentWrites(disk, write), diskWarningMs[write]];
  const sinceStart = metrics[write]?.sinceStart;
  const figures = sinceStart && ({ ...sinceStart, period: 'since-start' } as const);
  const isProblem = current.grade === 'warning' || current.grade === 'critical';
  if (isProblem || figures === undefined || !areSlow(metrics, figures, limitMs, slowMin)) {
    return current;
  }
  if (listLoggedSyncsMs(evidence, member).length > 0) {
    return { ...current, figures, grade: 'warning' };
  }
  const isSlowNow = current.grade !== undefined && current.figures?.period === 'recent';
  const isPast = !isSlowNow && ['over', 'pending'].includes(findPresentState(disk, write, limitMs));
  return isPast ? { ...current, figures, grade: 'past' } : current;
}

function gradeCurrentWrites(disk: Disk, write: Write): GradedWrites {
  const { metrics } = disk;
  const [name, guidanceMs] = [writeNames[write], diskGuidanceMs[write]];
  const [figures, latest] = [chooseFigures(metrics, metrics[write]), chooseLatest(metrics[write])];
  if (figures === undefined || latest === undefined) {
    return { name, figures };
  }
  if (areStillSlow(disk, write, figures, diskWarningMs[write])) {
    const isLasting = figures.period === 'since-start' || (metrics.recentMs ?? 0) >= lastingMs;
    const isCritical = write === 'walFsync' && isLasting && figures.p99Ms > stallMs;
    return { name, figures, grade: isCritical ? 'critical' : 'warning' };
  }
  if (latest.count >= latestMin && estimateMs(latest.histogram, 0.5) > guidanceMs) {
    return { name, figures: latest, grade: 'most-writes' };
  }
  // The p99 of a member that has just started says little, so the p90 counts too.
  const isTenthSlow = figures.count >= 10 * slowMin && estimateMs(figures.histogram, 0.9) > guidanceMs;
  return isTenthSlow || areSlow(metrics, figures, guidanceMs, slowMin)
    ? { name, figures, grade: 'some-writes' }
    : { name, figures };
}

const latestMin = 3;

/**
 * Like `chooseFigures`, but a few recent writes are enough, because an `ok` finding needs less evidence than a warning.
 */
function chooseLatest(timing: Timing | undefined): CurrentFigures | undefined {
  const { recent, sinceStart } = timing ?? {};
  return recent !== undefined && (recent.count >= latestMin || recent.p99Ms > stallMs)
    ? { ...recent, period: 'recent' }
    : sinceStart && { ...sinceStart, period: 'since-start' };
}

function hasStalled(metrics: MemberMetrics): boolean {
  const stalled = diskWrites
    .flatMap((write) => metrics[write]?.recent ?? [])
    .filter(({ histogram }) => estimateMs(histogram, 0.5) > stallMs);
  return sumOf(stalled, ({ count }) => count) >= stallsMin;
}

/** True if a write has ever stalled since the member was started. */
export const hasEverStalled = (metrics: MemberMetrics): boolean =>
  diskWrites.some((write) => {
    const all = metrics[write]?.sinceStart;
    return all !== undefined && estimateMs(all.histogram, 1) > stallMs;
  });

/** The current median time of a member's backend commits. 0 if that is not known. */
export function estimateCommitMs(evidence: ClusterEvidence, member: MemberEvidence): number {
  const latest = chooseLatest(findMetrics(evidence, member)?.backendCommit);
  return latest === undefined ? 0 : estimateMs(latest.histogram, 0.5);
}

/** The current median time of a member's WAL fsyncs. 0 if that is not known. */
export function estimateFsyncMs(evidence: ClusterEvidence, member: MemberEvidence): number {
  const latest = chooseLatest(findMetrics(evidence, member)?.walFsync);
  const logged = listLoggedSyncsMs(evidence, member);
  return latest?.period !== 'recent' && logged.length >= stallsMin
    ? Math.min(...logged)
    : ((latest && estimateMs(latest.histogram, 0.5)) ?? 0);
}
