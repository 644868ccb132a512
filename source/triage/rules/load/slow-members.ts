import { formatList } from '../../../base/text/format-list.js';
import { duration, formatCount } from '../../../base/text/quantities.js';
import { buildSubject, defineRule, reportOk, reportUnknown, type Verdict } from '../../result/finding.js';
import type { ClusterEvidence, LatencyRound } from '../../evidence/cluster/evidence.js';
import { findRespondingLeader, findRespondingMembers, memberLabel } from '../../evidence/cluster/responding-members.js';
import { diskCheck } from '../cluster/lag.js';

/** etcd's default heartbeat interval. A leader that is this slow is close to losing its followers. */
const heartbeatMs = 100;
/** No network path takes this long, so a longer latency means that the member itself is slow. */
const longestPathMs = 400;
const timesOthers = 5;

/** The number of the latest samples that count, when there are no latency probes. */
const samplesMax = 9;
/** A member counts as slow if it stalls at least three times, and delays at least a tenth of the probes. */
const stallsMin = 3;
const slowShareMin = 0.1;

interface MemberLatency {
  readonly probes: number;
  /** The latencies of the slow probes. */
  readonly slowMs: readonly number[];
  /** Slow probes that overlap in time waited for the same stall, and count as one. */
  readonly stalls: number;
}

/** If the machine that runs etcdscope is busy, all responses of a round are late, so members are compared. */
function medianOfOthersMs({ members }: LatencyRound, id: bigint): number | undefined {
  const others = members.filter((each) => each.id !== id).map(({ latencyMs }) => latencyMs);
  return others.toSorted((a, b) => a - b)[Math.floor(others.length / 2)];
}

function measureMember(rounds: readonly LatencyRound[], id: bigint): MemberLatency {
  const probes = rounds.flatMap((round) =>
    round.members.filter((each) => each.id === id).map(({ latencyMs }) => ({ round, latencyMs })),
  );
  // The fastest response shows how long the network takes.
  const pathMs = Math.min(...probes.map(({ latencyMs }) => latencyMs));
  const slow = probes.filter(({ round, latencyMs }) => {
    const othersMs = medianOfOthersMs(round, id);
    const ownMs = latencyMs >= longestPathMs ? latencyMs : latencyMs - pathMs;
    return othersMs !== undefined && ownMs >= heartbeatMs && latencyMs >= timesOthers * othersMs;
  });
  let stalls = 0;
  let stallEndMs = Number.NEGATIVE_INFINITY;
  for (const { round, latencyMs } of slow) {
    if (round.atMs >= stallEndMs) {
      stalls += 1;
      stallEndMs = round.atMs + latencyMs;
    }
  }
  return { probes: probes.length, slowMs: slow.map(({ latencyMs }) => latencyMs), stalls };
}

/** True when a member was slow in one of the rounds. That proves nothing, but is a reason to measure longer. */
export function hasStall(rounds: readonly LatencyRound[]): boolean {
  const ids = new Set(rounds.flatMap(({ members }) => members.map(({ id }) => id)));
  return [...ids].some((id) => measureMember(rounds, id).stalls > 0);
}

/** True when no member was much later than the fastest member of the round. */
export function isEvenRound({ members }: LatencyRound): boolean {
  const latenciesMs = members.map(({ latencyMs }) => latencyMs);
  return Math.max(...latenciesMs) - Math.min(...latenciesMs) < heartbeatMs / 2;
}

export const responseTimesRule = defineRule('response-times', 'latency', ['slow-member'], judgeSlowMembers, {
  all: ['follows-slowness'],
});

/** Compares the latency of each member with the latency of the other members and with the heartbeat interval. */
function judgeSlowMembers(evidence: ClusterEvidence): readonly Verdict<'slow-member'>[] {
  const all = findRespondingMembers(evidence);
  if (all.length === 0) {
    return [reportUnknown('response times', 'no member returned its status')];
  }
  const rounds = evidence.latencyRounds ?? evidence.history.samples.slice(-samplesMax);
  const slow = all
    .map(({ member, status }) => ({ name: memberLabel(member), ...measureMember(rounds, status.memberId) }))
    .filter(({ probes, slowMs, stalls }) => stalls >= stallsMin && slowMs.length >= slowShareMin * probes);
  if (slow.length === 0) {
    return [reportOk('no member slower than the others')];
  }
  const names = slow.map(({ name }) => name);
  const leader = findRespondingLeader(evidence);
  const isLeader = leader !== undefined && names.includes(memberLabel(leader.member));
  return [
    {
      severity: 'warning',
      code: 'slow-member',
      ...buildSubject(names),
      title: `${formatList(names)} ${names.length === 1 ? 'responds' : 'respond'} much more slowly than the others`,
      why: isLeader
        ? 'every write waits for the leader. If it takes longer than the election timeout, the others elect a new leader'
        : 'clients of this member wait. When another member is down, every write waits for this member',
      evidence: slow.map(
        ({ name, probes, slowMs }) =>
          `${name} took ${duration(Math.min(...slowMs))} to ${duration(Math.max(...slowMs))} in ${slowMs.length} of ${formatCount(probes, 'probe')}`,
      ),
      next: `run triage as root on its host, where it measures CPU, memory and I/O. Or check with vmstat what keeps its host busy: I/O wait (column wa), CPU (column us) or swapping (column si)`,
      commands: [diskCheck],
    },
  ];
}
