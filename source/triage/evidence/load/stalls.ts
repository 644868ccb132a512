import type { MemberMetrics } from '../../../etcd/metrics/member-metrics.js';

/** A request to the member `id` that was sent at the wall time `atMs`. */
export interface TimedRequest {
  readonly id: bigint;
  readonly atMs: number;
  readonly latencyMs: number;
}

export interface TimedRead extends TimedRequest {
  readonly isServed: boolean;
}

/** Linearizable reads, which wait for the peers, next to status requests, which do not. */
export interface ReadSeries {
  readonly reads: readonly TimedRead[];
  readonly statuses: readonly TimedRequest[];
  /** One entry for each voter whose metrics were read. The `recent` figures cover the series. */
  readonly metrics: readonly MemberMetrics[];
  /** One entry for each step of the series and each peer connection of this host that delivered data in that step. */
  readonly traffic: readonly PeerTraffic[];
}

/** The TCP segments with data that this host sent on one connection, as its kernel counts them. */
export interface PeerTraffic {
  /** The addresses and ports of both ends. */
  readonly ends: string;
  /** The IP address of the other end. */
  readonly remote: string;
  readonly segments: number;
  /** Retransmissions, except for segments that the other end has reported as duplicates. */
  readonly lost: number;
}

/** Clients with the usual timeouts notice a stall of this length. */
export const stallMinMs = 2_000;

/** A period of one diagnosis in which the member `id` did not respond. */
export interface Stall {
  readonly id: bigint;
  /** Wall times. */
  readonly startMs: number;
  readonly endMs: number;
  /** The part of the period in which etcdscope itself ran, and would have read a response. */
  readonly silentMs: number;
  /** False if the stall may have begun before the diagnosis. */
  readonly hasRespondedBefore: boolean;
  readonly isOver: boolean;
  /** True if requests failed at once, as they do during a restart. */
  readonly wasRefused: boolean;
  readonly haveOthersResponded: boolean;
}

/** etcd's default heartbeat interval. A leader that is this slow is close to losing its followers. */
const heartbeatMs = 100;
/** No network path takes this long, so a longer latency means that the member itself is slow. */
const longestPathMs = 400;
const timesOthers = 5;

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

export function measureMember(rounds: readonly LatencyRound[], id: bigint): MemberLatency {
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

/** The latencies of requests that were sent to all members at `atMs`. */
export interface LatencyRound {
  readonly atMs: number;
  readonly members: readonly Pick<MemberSample, 'id' | 'latencyMs'>[];
}

export interface MemberSample {
  readonly id: bigint;
  readonly atMs: number;
  /** The member's response time. */
  readonly latencyMs: number;
  readonly raftIndex: number;
  readonly dbSize: number;
}
