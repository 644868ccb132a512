import type { ManagedCluster } from '../../../etcd/distributions/manager-store.js';
import type { UnitLimit } from '../../../host/logs/run-end.js';
import type { Facts } from '../facts.js';

/** The recent past of this host's running member, from its log. Its text has no values. */
export interface LogEvidence {
  /** The runs of the last `failureWindowMs` that failed, the oldest first. */
  readonly failedRuns: readonly FailedRun[];
  /** The kernel's line, if the OOM killer has ended the last of the runs that failed without a message. */
  readonly oomKill?: Facts | undefined;
  /** The kubelet's count of restarts. Only set when it has removed logs, and all earlier runs that are left failed. */
  readonly restarts: number | undefined;
  /** Undefined when no request of the last `slowWindowMs` was slow. */
  readonly slowRequests: SlowRequests | undefined;
  /** The durations of the last minute's WAL syncs that took over a second. */
  readonly stalledSyncsMs?: readonly number[];
  /** The same for `stallWindowMs`. */
  readonly earlierSyncsMs?: readonly number[];
  readonly repeatedError?: RepeatedError | undefined;
  /** The hexadecimal ids of the members that were added within the last minute. */
  readonly addedIds?: readonly string[];
  /** Set while a member of another cluster keeps calling. */
  readonly clusterMismatch?: RepeatedError | undefined;
  /** Names the cgroup drivers of the kubelet and of containerd if they differ. Only read after a short run was stopped. */
  readonly cgroupConflict?: string | undefined;
  readonly controlLosses?: readonly LoggedLoss[];
  /** True if etcd-manager has missed its control files during an earlier run. */
  readonly hasLoggedWipe?: boolean;
  readonly refusals?: readonly LoggedRefusal[];
  readonly clockDrifts?: readonly ClockDrift[];
  /** The defragmentations that ended in the last `slowWindowMs`, the oldest first. */
  readonly defragmentations?: readonly Defragmentation[];
  /** The wall time at which the present run began a defragmentation whose end it has not logged. */
  readonly defragmentingSinceMs?: number | undefined;
}

export interface Defragmentation {
  readonly endMs: number;
  readonly tookMs: number;
}

/** The part of a client's request because of which etcd refuses it. */
export type ClientFault = 'token' | 'password' | 'permission' | 'argument' | 'revision' | 'lease';

export interface LoggedRefusal {
  readonly fault: ClientFault;
  readonly reason: string;
  /** In the last minute. */
  readonly count: number;
  /** True if it was logged again and again in the last seconds. */
  readonly isRepeating: boolean;
  /** The users with the most refusals first. Missing if the lines name neither a user nor a key. */
  readonly users?: readonly RefusedUser[] | undefined;
}

/** The names are escaped and masked. */
export interface RefusedUser {
  /** Undefined for requests without a login. */
  readonly name: string | undefined;
  readonly count: number;
  /** The most frequent keys. The log does not say which key of a transaction was refused. */
  readonly keys: readonly string[];
  readonly keyCount: number;
}

/** This host's clock is ahead of a peer's clock. etcd does not log the opposite. */
export interface ClockDrift {
  /** Hexadecimal. */
  readonly peerId: string;
  readonly aheadMs: number;
}

/** An etcd-manager on this host keeps logging that its store has no cluster spec. */
export interface LoggedLoss extends ManagedCluster {
  /** True if it also logs that it takes the cluster for new. */
  readonly lacksMarker: boolean;
}

export interface RepeatedError {
  /** It has no secrets. */
  readonly line: string;
  readonly count: number;
}

export const failureWindowMs = 24 * 3_600_000;
export const slowWindowMs = 10 * 60_000;
/** The kubelet restarts a program that a stall has ended within this time. */
export const stallWindowMs = 5 * 60_000;
/**
 * etcd logs requests from 100 ms on, and healthy clusters have such requests. This is slow enough for clients
 * to notice.
 */
export const verySlowMs = 500;
/** A response that takes noticeable time to read and to encode. */
export const largeResponseBytes = 1_000_000;

export interface FailedRun {
  /** Wall times. The start is undefined when that part of the log was not read. */
  readonly startMs: number | undefined;
  readonly endMs: number;
  readonly hasServed: boolean;
  /** True for a short run that was asked to stop, and that the kubelet restarted. A probe or an operator may do that. */
  readonly isStopped: boolean;
  /** The fatal line with its place and time. Undefined when the run was killed or stopped. */
  readonly fatal: Facts | undefined;
  /** The reason for its end, according to systemd. */
  readonly ending?: string | undefined;
  /** Set if systemd has ended it at a limit of the unit. */
  readonly limit?: UnitLimit | undefined;
  /** The title of the cause, if the line is known. */
  readonly cause: string | undefined;
}

/** The main cause of a request's delay. `agreement` is the wait for a quorum of members. */
export type Delay = 'disk' | 'agreement' | 'size' | 'lease' | 'authentication' | 'unknown';

export interface SlowRequests {
  readonly source: string;
  /** By their total time, the largest first. They lack the requests of `inOutages`, and so may be empty. */
  readonly groups: readonly SlowGroup[];
  /** The requests that took `verySlowMs` or longer, and the number of different minutes in which they ended. */
  readonly verySlow: { readonly count: number; readonly minutes: number };
  /** The durations of WAL syncs that took over a second. */
  readonly syncsMs: readonly number[];
  /** The requests that an outage has delayed, and those outages. Undefined without such requests. */
  readonly inOutages?: { readonly count: number; readonly times: readonly LeaderlessTime[] } | undefined;
}

/** Wall times. It ends at the reading of the log if the member still has no leader. */
export interface LeaderlessTime {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Slow requests of one kind, prefix and delay. */
export interface SlowGroup {
  /** Such as `range /registry/pods/`. */
  readonly request: string;
  readonly delay: Delay;
  readonly count: number;
  readonly totalMs: number;
  readonly longestMs: number;
  readonly largestBytes: number;
  /** Addresses without ports, the most frequent first. etcd logs them from 300 ms on. */
  readonly clients: readonly string[];
}
