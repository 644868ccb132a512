/**
 * Finds packet loss between members. TCP hides a loss as a pause, so most requests are fast, and one good probe proves
 * nothing. A member that lacks CPU time or is frozen also delays its status, a slow disk shows in the metrics, and a
 * restart or the end of a partition stalls reads only once.
 */

import { sumOf } from '../../../base/collections.js';
import type { Timing } from '../../../etcd/metrics/member-metrics.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { chooseFigures, describesPresent, estimateMs, formatPeriod } from '../cluster/measured-members.js';
import { findVoters, listStatuses } from '../cluster/responding-members.js';
import { roundTripGuidanceMs, writesPerRead } from './slow-reads.js';
import type { ReadSeries, TimedRead, TimedRequest } from './stalls.js';

/** TCP often notices a loss only at the next heartbeat, which etcd sends every 100 ms. */
export const stallMinMs = 80;
const stallsMin = 5;
/** The shortest retransmission timeout of Linux. Shorter stalls alone do little harm. */
const longStallMs = 200;
const lostShareMin = 0.01;

export interface PacketLoss {
  readonly stalls: readonly TimedRead[];
  /** False if only the reads show it. */
  readonly isConfirmed: boolean;
  readonly retransmissions?: ReturnType<typeof countRetransmissions>;
  readonly roundTrip?: { readonly p99Ms: number; readonly period: string } | undefined;
  readonly slowReadIndexes?: number;
}

/** A silent voter may be the one that reads wait for. */
export function canCompareVoters(evidence: ClusterEvidence): boolean {
  const voters = findVoters(evidence);
  return evidence.isProxied !== true && voters.length > 1 && voters.every(({ status }) => status.known);
}

/** etcd counts a refused read as a client's error, so a user who may not read gets no series. */
export function canMeasureReads(evidence: ClusterEvidence): boolean {
  const { quorumRead } = evidence;
  return (
    canCompareVoters(evidence) &&
    listStatuses(evidence).every(({ leader }) => leader !== undefined) &&
    (quorumRead.known ? quorumRead.value.revision !== undefined : quorumRead.why.reason === 'timeout')
  );
}

export function findPacketLoss(evidence: ClusterEvidence): PacketLoss | undefined {
  const series = evidence.readSeries;
  if (series === undefined || !canCompareVoters(evidence)) {
    return undefined;
  }
  const retransmissions = countRetransmissions(series);
  // Retransmissions prove the loss, even if it also delays status requests, or if the host is busy too.
  const stalls = retransmissions === undefined ? listStalls(series, 'all') : listSlowReads(series);
  if (countSeparate(stalls) < stallsMin || stalls.every(({ latencyMs }) => latencyMs < longStallMs)) {
    return undefined;
  }
  if (retransmissions !== undefined) {
    return { stalls, retransmissions, isConfirmed: true };
  }
  if (series.metrics.length < findVoters(evidence).length) {
    return undefined;
  }
  const roundTrip = findSlowRoundTrip(series);
  const slowReadIndexes = sumOf(series.metrics, (each) => each.slowReadIndexes?.recent ?? 0);
  return { stalls, roundTrip, slowReadIndexes, isConfirmed: roundTrip !== undefined || slowReadIndexes > 1 };
}

/**
 * True if a short series calls for a longer series. On a busy host, a slow read says little, so the totals of the
 * kernel or the members must also show trouble with the peers.
 */
export function suggestsLoss(series: ReadSeries): boolean {
  const hasSlowPast =
    series.traffic.some(({ lost }) => lost > 0) ||
    findSlowRoundTrip(series) !== undefined ||
    series.metrics.some((each) => each.slowReadIndexes?.sinceStart);
  return (
    // A read that fills the whole series has no faster read to compare with.
    series.reads.some(
      ({ isServed, latencyMs }) => !isServed || (hasSlowPast && latencyMs >= 3 * longStallMs),
    ) || (hasSlowPast ? listSlowReads(series) : listStalls(series, 'asked')).length > 0
  );
}

/** True if each step so far had a stall or a retransmission, on average. */
export const isWorthContinuing = (series: ReadSeries, steps: number): boolean =>
  Math.max(
    listStalls(series, 'asked').length,
    sumOf(series.traffic, ({ lost }) => lost),
  ) >= steps;

export const listSlowReads = ({ reads }: Pick<ReadSeries, 'reads'>) =>
  addDelays(reads).filter(({ delayMs }) => delayMs >= stallMinMs);

/**
 * Returns the slow reads that no disk write explains.
 * @param prompt the members that must have returned their status without delay during the read
 */
function listStalls(series: ReadSeries, prompt: 'asked' | 'all'): readonly TimedRead[] {
  const writesMs = series.metrics.map(
    ({ walFsync, backendCommit }) => writesPerRead * findLongestMs(walFsync) + findLongestMs(backendCommit),
  );
  const statuses = addDelays(series.statuses);
  return listSlowReads(series).filter(({ id, atMs, latencyMs, delayMs }) => {
    if (delayMs < Math.max(...writesMs)) {
      return false;
    }
    const during = statuses.filter(
      (each) => each.atMs + each.latencyMs >= atMs && each.atMs < atMs + latencyMs,
    );
    const asked = during.filter((each) => each.id === id);
    // Unless a later request has overtaken the read, this program itself may have stalled.
    const isOvertaken = asked.some(
      (each) => each.atMs >= atMs + stallMinMs / 4 && each.atMs + each.latencyMs < atMs + latencyMs,
    );
    return isOvertaken && (prompt === 'all' ? during : asked).every((each) => each.delayMs < delayMs / 5);
  });
}

const findLongestMs = (timing: Timing | undefined): number =>
  timing?.recent === undefined ? 0 : estimateMs(timing.recent.histogram, 1);

/** The fastest response of a member shows its distance. A request that follows another can take twice as long. */
function addDelays<T extends TimedRequest>(requests: readonly T[]): readonly (T & { delayMs: number })[] {
  return [...Map.groupBy(requests, ({ id }) => id).values()].flatMap((ofMember) => {
    const fastestMs = Math.min(...ofMember.map(({ latencyMs }) => latencyMs));
    return ofMember.map((each) => ({ ...each, delayMs: each.latencyMs - 2 * fastestMs }));
  });
}

/** Reads that overlap may have waited for the same event. Failed reads do not count, because one outage fails many. */
function countSeparate(stalls: readonly TimedRead[]): number {
  const served = stalls.filter(({ isServed }) => isServed);
  let [count, endMs] = [0, -Infinity];
  for (const { atMs, latencyMs } of served.toSorted((a, b) => a.atMs + a.latencyMs - b.atMs - b.latencyMs)) {
    if (atMs >= endMs) {
      count += 1;
      endMs = atMs + latencyMs;
    }
  }
  return count;
}

/** A connection counts only if it lost segments in two steps, because it also retransmits when a partition ends. */
function countRetransmissions({ traffic }: ReadSeries) {
  const lossy = [...Map.groupBy(traffic, ({ ends }) => ends).values()]
    .filter((steps) => steps.filter(({ lost }) => lost > 0).length > 1)
    .flat();
  const [lost, segments] = [sumOf(lossy, (each) => each.lost), sumOf(lossy, (each) => each.segments)];
  return lost >= Math.max(stallsMin, lostShareMin * segments)
    ? { lost, segments, remotes: [...new Set(lossy.map(({ remote }) => remote))].toSorted() }
    : undefined;
}

/** etcd smooths its round trips, so one retransmission adds only about 25 ms. */
function findSlowRoundTrip({ metrics }: ReadSeries): PacketLoss['roundTrip'] {
  const present = metrics.flatMap((each) =>
    each.peers.flatMap(({ roundTrip }) => {
      const recent = roundTrip?.recent && { ...roundTrip.recent, period: 'recent' as const };
      const figures = recent ?? chooseFigures(each, roundTrip);
      return figures &&
        describesPresent(each, figures.period, 'unknown') &&
        figures.p99Ms > roundTripGuidanceMs / 2
        ? { p99Ms: figures.p99Ms, period: formatPeriod(each, figures.period) }
        : [];
    }),
  );
  return present.toSorted((a, b) => b.p99Ms - a.p99Ms)[0];
}

/** True if a read of the ordinary probes has failed, although it was permitted. */
export const hasFailedRead = ({ quorumRead, memberReads = [] }: ClusterEvidence): boolean =>
  [quorumRead, ...memberReads.map(({ result }) => result)].some(
    (read) => !read.known && ['timeout', 'no-leader'].includes(read.why.reason),
  );
