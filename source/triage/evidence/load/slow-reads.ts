/**
 * Finds slow connections between members by comparing two latencies: a linearizable read waits for the peers, and a
 * status request does not. etcd's own round-trip times are smoothed, and need minutes to show that a connection has
 * become slow.
 */

import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { findRespondingLeader, findRespondingMembers, memberLabel } from '../cluster/responding-members.js';
import { findBusyMembers } from './busy-members.js';
import { estimateCommitMs, estimateFsyncMs } from './disk-delay.js';

/** Members in one region have a much shorter round-trip time. */
export const roundTripGuidanceMs = 50;
/** Other delays come and go, but the network delays every read. */
const readsMin = 3;
/** A read may wait behind a few fsyncs and commits of the leader and of the member. */
export const writesPerRead = 4;

export interface SlowLink {
  /** The leader and the follower. */
  readonly names: readonly string[];
  /** The least time that a read waited for the peers. */
  readonly timeMs: number;
  readonly count: number;
}

export function findSlowReads(evidence: ClusterEvidence): readonly SlowLink[] {
  const leader = findRespondingLeader(evidence)?.member;
  // A read also waits until its member has applied all earlier writes.
  if (leader === undefined || findBusyMembers(evidence).length > 0) {
    return [];
  }
  const responding = findRespondingMembers(evidence);
  const writesMs = responding.map(
    ({ member }) => estimateFsyncMs(evidence, member) + estimateCommitMs(evidence, member),
  );
  const diskMs = writesPerRead * Math.max(...writesMs);
  const probes = [...(evidence.latencyRounds ?? []), ...evidence.history.samples.slice(-9)].flatMap(
    ({ members }) => members,
  );
  const listStatusMs = (member: MemberEvidence) =>
    probes.flatMap(({ id, latencyMs }) => (id === member.id ? latencyMs : []));
  return responding.flatMap(({ member, status }) => {
    const { latenciesMs = [] } = evidence.memberReads?.find(({ id }) => id === member.id) ?? {};
    const pathMs = Math.min(status.latencyMs, ...listStatusMs(member));
    // A member that lacks CPU time delays its status by varying times, and a read waits for it twice.
    const cpuMs = 2 * Math.max(...[member, leader].map((each) => measureSpread(listStatusMs(each))));
    const timeMs = Math.min(...latenciesMs) - pathMs;
    // The reads of a follower also wait for the leader's majority, so they show every slow link of the leader.
    const isSlow =
      latenciesMs.length >= readsMin && timeMs >= Math.max(roundTripGuidanceMs, pathMs / 2, diskMs, cpuMs);
    return isSlow && member !== leader
      ? { names: [leader, member].map(memberLabel), timeMs, count: latenciesMs.length }
      : [];
  });
}

/** The difference between the p75 and the minimum. The slowest requests may include a handshake. */
function measureSpread(latenciesMs: readonly number[]): number {
  const sorted = latenciesMs.toSorted((a, b) => a - b);
  return (sorted[Math.floor(0.75 * (sorted.length - 1))] ?? 0) - (sorted[0] ?? 0);
}
