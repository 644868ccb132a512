import type { PodRun } from '../../../host/containers/pod-runs.js';
import { describeRunEnd, type EndReason, type UnitLimit } from '../../../host/logs/run-end.js';
import type { LoadedState } from '../../../host/systemd/loaded-state.js';

/** The runs of this host's etcd, from its supervisor and its log. Times are wall times of this host. */
export interface RunRecord {
  /** Oldest first. The supervisor considers etcd stopped if the last run has an end. */
  readonly runs: readonly RecordedRun[];
  /** The automatic restarts that the kubelet or systemd has counted. */
  readonly restarts: number | undefined;
  /** Undefined unless etcd has a unit of its own, and systemd has responded. */
  readonly unit?: RecordedUnit | undefined;
}

export interface RecordedUnit extends Pick<LoadedState, 'subState' | 'type'> {
  /** Without `.service`. */
  readonly name: string;
  /** The limits that can still end the present run, with values such as `1min 30s`. */
  readonly limits: { readonly [Limit in UnitLimit]?: string | undefined };
  /** True if etcd is a process of the unit whose notifications systemd ignores. */
  readonly hasIgnoredNotification: boolean;
}

export interface RecordedRun {
  /** The member that Raft's lines name. Undefined without such a line. */
  readonly memberId: bigint | undefined;
  /** The first and the last sign of the process. */
  readonly fromMs: number;
  readonly toMs: number;
  /** True if the beginning of the run was not read, so that it started before `fromMs`. */
  readonly isCut: boolean;
  /** The time from when it began to serve until the record was read. Undefined if it has not served. */
  readonly servedMs?: number | undefined;
  /** Undefined while the run continues, and if nothing has witnessed its end. */
  readonly end: RecordedEnd | undefined;
  /** Oldest first. */
  readonly leaders: readonly LoggedLeader[];
  readonly silences?: readonly LoggedSilence[];
  /** The boot of the host, if the log is a journal. */
  readonly bootId?: string | undefined;
}

/** A time during which the member could not reach a peer, or else stalled itself. */
export interface LoggedSilence {
  readonly peerId: bigint | undefined;
  readonly fromMs: number;
  /** Infinity if it lasts. */
  readonly toMs: number;
  /** It may have begun this long before `fromMs`. Only a connection that is closed or refused shows at once. */
  readonly lateMs?: number;
}

export type RecordedEnd = EndReason | { readonly reason: 'fatal-error' };

/** A time during which the member followed a leader, or was the leader. */
export interface LoggedLeader {
  readonly id: bigint;
  readonly term: number;
  readonly fromMs: number;
  readonly toMs: number;
  /** True if the member took part in the election. Otherwise it has only learned the result at `fromMs`. */
  readonly hasVoted: boolean;
}

export const describeRecordedEnd = (end: RecordedEnd): string =>
  end.reason === 'fatal-error' ? 'it logged a fatal error' : describeRunEnd(end);

const killedExitCode = 128 + 9;

/** A runtime gives the reason `Unknown`, and the time of its own start, to the containers that a reboot has ended. */
export function findContainerEnd({ endMs, exitCode, reason }: PodRun): RecordedEnd | undefined {
  if (endMs === 0 || reason.endsWith('Unknown')) {
    return undefined;
  }
  if (reason === 'OOMKilled') {
    return { reason: 'oom-kill' };
  }
  return exitCode === killedExitCode
    ? { reason: 'signal', signal: 'KILL' }
    : { reason: 'exit', code: exitCode };
}
