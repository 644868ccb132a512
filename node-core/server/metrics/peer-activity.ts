import { Histogram, roundTripBoundsSeconds } from './histogram.js';

/** Counts of the traffic with one other member, since the start of this process. */
export interface PeerCounts {
  readonly id: bigint;
  readonly isActive: boolean;
  readonly disconnects: number;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** Messages that were lost in transit to the peer, or before they left. */
  readonly sendFailures: number;
  readonly roundTrips: Histogram;
}

type Counts = { -readonly [Name in keyof PeerCounts]: PeerCounts[Name] } & {
  lastHeartbeatMs: number | undefined;
};

/** Counts the traffic between this member and the others, for `/metrics`. */
export class PeerActivity {
  readonly #peers = new Map<bigint, Counts>();
  readonly #longestHeartbeatMs: number;
  /** Learners that became voters while this member led. */
  promotions = 0;
  #lateHeartbeats = 0;

  /** @param heartbeatMs time between the heartbeats of a leader */
  constructor(heartbeatMs: number) {
    // As in etcd, a heartbeat that comes twice as late as it should shows an overloaded leader.
    this.#longestHeartbeatMs = 2 * heartbeatMs;
  }

  /** Peers that were connected, or that this member has sent something. */
  list(): readonly PeerCounts[] {
    return [...this.#peers.values()];
  }

  get lateHeartbeats(): number {
    return this.#lateHeartbeats;
  }

  countBytes(id: bigint, direction: 'sent' | 'received', bytes: number): void {
    this.#of(id)[direction === 'sent' ? 'sentBytes' : 'receivedBytes'] += bytes;
  }

  countFailure(id: bigint): void {
    this.#of(id).sendFailures += 1;
  }

  setActive(id: bigint, isActive: boolean): void {
    const counts = this.#of(id);
    counts.isActive = isActive;
    counts.disconnects += isActive ? 0 : 1;
  }

  observeRoundTrip(id: bigint, durationMs: number): void {
    this.#of(id).roundTrips.observeMs(durationMs);
  }

  countHeartbeat(id: bigint, nowMs: number): void {
    const counts = this.#of(id);
    if (nowMs - (counts.lastHeartbeatMs ?? nowMs) > this.#longestHeartbeatMs) {
      this.#lateHeartbeats += 1;
    }
    counts.lastHeartbeatMs = nowMs;
  }

  /** Forgets when the last heartbeats were sent. Call it when the leader has changed. */
  endHeartbeats(): void {
    for (const counts of this.#peers.values()) {
      counts.lastHeartbeatMs = undefined;
    }
  }

  #of(id: bigint): Counts {
    let counts = this.#peers.get(id);
    if (counts === undefined) {
      counts = {
        id,
        isActive: false,
        disconnects: 0,
        sentBytes: 0,
        receivedBytes: 0,
        sendFailures: 0,
        roundTrips: new Histogram(roundTripBoundsSeconds),
        lastHeartbeatMs: undefined,
      };
      this.#peers.set(id, counts);
    }
    return counts;
  }
}
