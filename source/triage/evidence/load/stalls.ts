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
