/** Measures disks and network during a load test. */

import { estimateQuantile, type Histogram, subtractHistogram } from '../../../etcd/metrics/histogram.js';
import type { MetricsReading } from '../../../etcd/metrics/reading.js';
import type { ClusterEvidence, MemberEvidence } from '../../../triage/evidence/cluster/evidence.js';
import {
  findLeader,
  findRespondingMembers,
  findVoters,
  memberLabel,
  quorumSize,
} from '../../../triage/evidence/cluster/responding-members.js';
import type { MemberSpeed, WritePath } from './find-limit.js';

/** Reads from the metrics of two probes how fast the members were between them. */
export function measureSpeeds(before: ClusterEvidence, after: ClusterEvidence): readonly MemberSpeed[] {
  return findRespondingMembers(before).map(({ member, status }) => ({
    name: memberLabel(member),
    ...measureBetween(...findReadings(before, after, member.id)),
    idleMs: status.latencyMs,
  }));
}

/**
 * Measures what the median write waited for: a write is committed when a majority of the voters have it in their
 * logs. Undefined when the leader shows no metrics.
 */
export function measureWritePath(before: ClusterEvidence, after: ClusterEvidence): WritePath | undefined {
  const leader = findLeader(findRespondingMembers(after).map(({ status }) => status));
  const path = measurePathFrom(leader?.id, before, after);
  const others = findVoters(after).flatMap((member) => {
    const other = member.id === leader?.id ? undefined : measurePathFrom(member.id, before, after);
    return other === undefined ? [] : [{ name: memberLabel(member), roundTripMs: other.roundTripMs }];
  });
  const [nearest] = others.toSorted((one, other) => one.roundTripMs - other.roundTripMs);
  return path && { ...path, nearest };
}

/** The path of a write if this member were the leader. */
function measurePathFrom(
  leaderId: bigint | undefined,
  before: ClusterEvidence,
  after: ClusterEvidence,
): Omit<WritePath, 'nearest'> | undefined {
  const [first, last] = findReadings(before, after, leaderId);
  if (last === undefined) {
    return undefined;
  }
  const voters = findVoters(after);
  const paths = voters.flatMap(({ id }) => {
    const [then, now] = findReadings(before, after, id);
    const logMs = measureTime(then?.walFsync, now?.walFsync, 0.5) ?? 0;
    const roundTripMs = id === leaderId ? 0 : measureRoundTrip(first, last, id, 0.5);
    return roundTripMs === undefined ? [] : [{ logMs, roundTripMs, sumMs: logMs + roundTripMs }];
  });
  return paths.toSorted((one, other) => one.sumMs - other.sumMs)[quorumSize(voters.length) - 1];
}

type Readings = readonly [first: MetricsReading | undefined, last: MetricsReading | undefined];

function findReadings(before: ClusterEvidence, after: ClusterEvidence, id: bigint | undefined): Readings {
  const latest = ({ members }: ClusterEvidence): MetricsReading | undefined => {
    const metrics: MemberEvidence['metrics'] | undefined = members.find((each) => each.id === id)?.metrics;
    return metrics?.known === true ? metrics.value.readings.at(-1) : undefined;
  };
  return [latest(before), latest(after)];
}

function measureBetween(
  first: MetricsReading | undefined,
  last: MetricsReading | undefined,
): Omit<MemberSpeed, 'name' | 'idleMs'> {
  const roundTrips = (last?.peers ?? []).flatMap(({ id }) => measureRoundTrip(first, last, id, 0.99) ?? []);
  return {
    logMs: measureTime(first?.walFsync, last?.walFsync, 0.99),
    logBeforeMs: measureTime(undefined, first?.walFsync, 0.99),
    databaseMs: measureTime(first?.backendCommit, last?.backendCommit, 0.99),
    roundTripMs: roundTrips.length === 0 ? undefined : Math.max(...roundTrips),
    processors: measureCpu(first, last),
    elections: Math.max(0, (last?.leaderChanges ?? 0) - (first?.leaderChanges ?? last?.leaderChanges ?? 0)),
  };
}

/** Members measure a round trip twice a minute. So a short test may have seen none, and all since the start count. */
function measureRoundTrip(
  first: MetricsReading | undefined,
  last: MetricsReading | undefined,
  id: bigint | undefined,
  share: number,
): number | undefined {
  const find = (reading: MetricsReading | undefined) =>
    reading?.peers.find((peer) => peer.id === id)?.roundTrip;
  return measureTime(find(first), find(last), share) ?? measureTime(undefined, find(last), share);
}

function measureCpu(first: MetricsReading | undefined, last: MetricsReading | undefined): number | undefined {
  const [before, after] = [first?.cpuSeconds, last?.cpuSeconds];
  const seconds = first === undefined || last === undefined ? 0 : (last.atMs - first.atMs) / 1_000;
  return before === undefined || after === undefined || seconds <= 0 || after < before
    ? undefined
    : (after - before) / seconds;
}

/** The time in milliseconds that this share of the events after `then` did not exceed. */
function measureTime(
  then: Histogram | undefined,
  now: Histogram | undefined,
  share: number,
): number | undefined {
  const between = then === undefined ? now : now && subtractHistogram(now, then);
  const seconds = between && estimateQuantile(between, share);
  return seconds === undefined ? undefined : seconds * 1_000;
}
