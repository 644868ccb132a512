import type { Histogram } from './histogram.js';
import type { MetricsReading } from './reading.js';

/**
 * The figures of a member's own metrics (`/metrics`). A field is undefined when this server does not have that
 * metric.
 */
export interface MemberMetrics
  extends Pick<MetricsReading, 'residentBytes' | 'openFiles' | 'openFilesMax' | 'dbSize' | 'dbSizeInUse'> {
  /** The URL at which they were read. */
  readonly url: string;
  /** Wall time of the response, in milliseconds. Metrics are read less often than the status. */
  readonly readAtMs: number;
  /** The age of the member's process. Figures `sinceStart` cover this time. */
  readonly uptimeMs: number | undefined;
  /**
   * The time that `recent` figures cover: from an earlier reading, at most five minutes ago, to this reading.
   * Undefined when this is the first reading, or the first after a restart of the member.
   */
  readonly recentMs: number | undefined;
  /** The time to write the WAL to the disk. Each write waits for that on a majority of the members. */
  readonly walFsync: Timing | undefined;
  /** The time to write a batch of changes to the database file. */
  readonly backendCommit: Timing | undefined;
  readonly peers: readonly PeerMetrics[];
  /** Raft entries that took longer than 100 ms to apply. */
  readonly slowApplies: EventCount | undefined;
  /** Linearizable reads that waited long for the leader. */
  readonly slowReadIndexes: EventCount | undefined;
  /** Heartbeats that the leader sent too late, usually because its disk was slow. */
  readonly lateHeartbeats: EventCount | undefined;
  readonly failedProposals: EventCount | undefined;
  readonly leaderChanges: EventCount | undefined;
  readonly defragmentations: EventCount | undefined;
  /** Writes that wait to be committed. */
  readonly pendingProposals: number | undefined;
  /** Watchers that have not yet received all changes. */
  readonly slowWatchers: number | undefined;
  /** In bytes. `none` when the member runs without a quota. */
  readonly quota: number | 'none' | undefined;
  /** This reading and the readings of the previous fifteen minutes, oldest first. */
  readonly readings: readonly MetricsReading[];
}

/** How long something took. */
export interface Timing {
  /** Undefined when it has not happened since the member was started. */
  readonly sinceStart: TimingFigures | undefined;
  /** Undefined when it has not happened in that time. */
  readonly recent: TimingFigures | undefined;
}

export interface TimingFigures {
  readonly count: number;
  readonly p99Ms: number;
  readonly histogram: Histogram;
}

/** How often something happened. */
export interface EventCount {
  readonly sinceStart: number;
  readonly recent: number | undefined;
}

export interface PeerMetrics {
  readonly id: bigint;
  readonly roundTrip: Timing | undefined;
  /** False if the peer was connected neither in this reading nor in the previous reading. */
  readonly isConnected: boolean | undefined;
}
