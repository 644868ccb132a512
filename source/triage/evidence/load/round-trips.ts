/**
 * Decides whether the round trips that the members have counted describe the network now. A member that hangs or loses
 * its power leaves slow samples, and etcd's smoothing adds more of them for minutes after the member is back.
 */

import { sumOf } from '../../../base/collections.js';
import { formatAge, minuteMs, secondMs, shortDuration } from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import {
  areSlow,
  type CurrentFigures,
  chooseFigures,
  describesPresent,
  estimateMs,
  findMeasuredMembers,
  formatPeriod,
  type MeasuredMember,
  type PresentState,
} from '../cluster/measured-members.js';
import { findRespondingLeader, memberLabel } from '../cluster/responding-members.js';
import { canMeasureReads } from './read-stalls.js';
import { findSlowReads, roundTripGuidanceMs } from './slow-reads.js';

/**
 * The limit of etcd's own alert rules is 150 ms. This is the next bucket boundary of the histogram: values inside a
 * bucket are interpolated.
 */
const warningMs = 204.8;
/** Members measure a round trip only twice a minute. */
const slowMin = 3;

/** The round trips that one member has measured to one peer. */
interface Direction {
  readonly from: MeasuredMember;
  readonly to: MemberEvidence;
  readonly figures: CurrentFigures;
  readonly recentP99Ms: number;
}

export interface PeerPath {
  readonly names: readonly string[];
  /** Names the member that has measured it, and the period. */
  readonly source: string;
  /** The length of that period. */
  readonly periodMs: number | undefined;
  /** The p99. */
  readonly timeMs: number;
  readonly medianMs: number;
  readonly isSlow: boolean;
  readonly isPresent: boolean;
  readonly isDistant: boolean;
  /** Says why the slow round trips are over. */
  readonly whyOver: string | undefined;
}

export function listPeerPaths(evidence: ClusterEvidence): readonly PeerPath[] {
  const [all, reads] = [listDirections(evidence), findSlowReads(evidence)];
  return all.map((direction) => {
    const { from, to, figures, recentP99Ms } = direction;
    const names = [from.name, memberLabel(to)];
    const explain = (limitMs: number) =>
      explainByReads(evidence, direction, all, limitMs) ?? explainByRestart(direction, all, limitMs);
    const hasSlowReads = reads.some(
      (read) => read.timeMs > warningMs && read.names.every((each) => names.includes(each)),
    );
    const [whyOver, medianMs] = [explain(warningMs), estimateMs(figures.histogram, 0.5)];
    const findState = (): PresentState => {
      // A busy host also delays reads, so they need a second witness. The samples of an outage are no such witness.
      if (hasSlowReads && explainByRestart(direction, all, warningMs) === undefined) {
        return 'confirmed';
      }
      if (whyOver !== undefined) {
        return 'over';
      }
      if (evidence.isRepeated === true && evidence.readSeries === undefined && canMeasureReads(evidence)) {
        return 'pending';
      }
      return recentP99Ms > warningMs ? 'confirmed' : 'unknown';
    };
    return {
      names,
      source: `measured by ${from.name} ${formatPeriod(from.metrics, figures.period)}`,
      periodMs: figures.period === 'recent' ? from.metrics.recentMs : from.metrics.uptimeMs,
      timeMs: figures.p99Ms,
      medianMs,
      isSlow: isSlow(direction),
      isPresent: describesPresent(from.metrics, figures.period, findState()),
      isDistant:
        figures.count >= slowMin &&
        medianMs > roundTripGuidanceMs &&
        explain(roundTripGuidanceMs) === undefined,
      whyOver,
    };
  });
}

/** True if slow round trips are a warning unless a series of reads shows that they are over. */
export const needsReadSeries = (evidence: ClusterEvidence): boolean =>
  canMeasureReads(evidence) &&
  listPeerPaths({ ...evidence, readSeries: undefined, isRepeated: false }).some(
    (path) => path.isSlow && path.isPresent,
  );

const isSlow = ({ from, figures }: Direction): boolean => areSlow(from.metrics, figures, warningMs, slowMin);

const listDirections = (evidence: ClusterEvidence): readonly Direction[] =>
  findMeasuredMembers(evidence).flatMap((from) =>
    from.metrics.peers.flatMap(({ id, roundTrip }) => {
      const figures = chooseFigures(from.metrics, roundTrip);
      // Members that were removed stay in the metrics until a restart.
      const to = evidence.members.find((member) => member.id === id);
      return figures && to ? { from, to, figures, recentP99Ms: roundTrip?.recent?.p99Ms ?? 0 } : [];
    }),
  );

/**
 * A follower's linearizable read crosses its path to the leader. No read crosses the path between two followers. That
 * path counts as fine only if the leader's path to one of them was about as often slow, and is fine now, because the
 * cause was then at that member.
 */
function explainByReads(
  evidence: ClusterEvidence,
  direction: Direction,
  all: readonly Direction[],
  limitMs: number,
): string | undefined {
  const leader = findRespondingLeader(evidence)?.member;
  const listEnds = ({ from, to }: Direction) => [from.member, to];
  const wasAsOftenSlow = (follower: MemberEvidence): boolean =>
    all.some(
      (other) =>
        listEnds(other).every((end) => end === leader || end === follower) &&
        2 * countAbove(other, limitMs) >= countAbove(direction, limitMs),
    );
  return listEnds(direction)
    .filter((end) => end !== leader && wasAsOftenSlow(end))
    .flatMap((follower) => describeFastReads(evidence, follower, limitMs) ?? [])[0];
}

function countAbove({ figures: { histogram, count } }: Direction, limitMs: number): number {
  const bucket = histogram.bounds.findIndex((seconds) => seconds * 1000 >= limitMs);
  return count - (histogram.counts[bucket] ?? count);
}

const readsMin = 10;

/** Compares the mean with the limit, because each of etcd's samples is a moving average too. */
function describeFastReads(
  { readSeries }: ClusterEvidence,
  follower: MemberEvidence,
  limitMs: number,
): string | undefined {
  const reads = readSeries?.reads.filter(({ id }) => id === follower.id) ?? [];
  const statuses = readSeries?.statuses.filter(({ id }) => id === follower.id) ?? [];
  // The fastest status shows the distance between this program and the member.
  const [distanceMs = 0] = statuses.map(({ latencyMs }) => latencyMs).toSorted((a, b) => a - b);
  const meanMs = sumOf(reads, ({ latencyMs }) => latencyMs) / reads.length;
  return reads.length >= readsMin && reads.every(({ isServed }) => isServed) && meanMs - distanceMs < limitMs
    ? `now, linearizable reads on ${memberLabel(follower)} take ${shortDuration(meanMs)} (mean of ${reads.length})`
    : undefined;
}

/** The smoothed round trip needs this long to fall below the limit. */
const smoothingMs = 3 * minuteMs;
/** Members that were started together differ by less. */
const startGapMinMs = 30 * secondMs;

/** The peer was down within the period. Both ends measure a path, so the peer knows whether it was slow since then. */
function explainByRestart(
  { from, to, figures }: Direction,
  all: readonly Direction[],
  limitMs: number,
): string | undefined {
  const { uptimeMs = 0, recentMs = 0 } = from.metrics;
  const periodMs = figures.period === 'recent' ? Math.min(uptimeMs, recentMs + smoothingMs) : uptimeMs;
  const peerUptimeMs = findValue(to.metrics)?.uptimeMs ?? Infinity;
  const back = all.find((other) => other.from.member === to && other.to === from.member);
  // One or two slow samples are usual while a host starts, and would decide the p99 of so few.
  const isFastBack =
    back === undefined ||
    (countAbove(back, limitMs) < slowMin && estimateMs(back.figures.histogram, 0.5) <= limitMs);
  return peerUptimeMs < periodMs - startGapMinMs && isFastBack
    ? `${memberLabel(to)} started ${formatAge(peerUptimeMs)} ago, and its own round trips to ${from.name} are fast`
    : undefined;
}
