/** Divides a log into the runs of a program, and says how each ended. */

import { type Entry, flagErrors, joinLongErrors, parseEntry } from './entry.js';
import { isTraceFrame, type Log, type LogPart } from './log.js';
import { findRunEnd, type RunEnd } from './run-end.js';

export interface Run extends Omit<LogPart, 'lines'> {
  readonly entries: readonly Entry[];
  /** The line with which it failed. A panic during a requested stop is no failure. */
  readonly fatal: Entry | undefined;
  /**
   * True if the run has logged that it serves. Also true if its beginning was not read or not logged, unless it still
   * waits for its cluster.
   */
  readonly hasServed: boolean;
  /** True when it was asked to stop. */
  readonly isStopped: boolean;
  /** True if kops' etcd-manager has started again without having seen etcd exit. etcd ends with its container. */
  readonly hasEndedWithManager: boolean;
  /** The reason for its end, according to systemd. */
  readonly end: RunEnd | undefined;
  readonly startMs: number | undefined;
  /** The time of the program's last line. */
  readonly endMs: number | undefined;
}

const beginsWith =
  (...heads: readonly string[]) =>
  ({ message, kind }: Entry): boolean =>
    kind !== 'other' && heads.some((head) => message.startsWith(head));

/** An error in the flags ends etcd before it writes its usual first line. */
const isStart = beginsWith(
  'Running: ',
  'etcd Version: ',
  'Starting k3s v',
  'error verifying flags, ',
  'conflicting environment variable',
  ...flagErrors,
);

export const isServing = beginsWith(
  'ready to serve client requests',
  'published local member to cluster through raft',
  'published {Name:',
  // k3s and RKE2, then the kubelet and containerd
  'ETCD server is now running',
  'etcd data store connection OK',
  'Started kubelet',
  'containerd successfully booted',
);

/** etcd repeats it every seven seconds until it has joined a quorum. */
export const isWaiting = beginsWith('failed to publish local member', 'publish error: ');

/** A member that is far behind serves only after the leader has sent it the whole database. */
export const isSnapshotStart = beginsWith('receiving database snapshot');
export const isSnapshotFailure = beginsWith(
  'failed to save incoming database snapshot',
  'failed to save KV snapshot',
);

const isSignal = beginsWith(
  'received signal; shutting down',
  'received terminated signal',
  'received interrupt signal',
);

/** etcd-manager stops etcd with SIGKILL. During a restore, a second etcd writes to the same log. */
const isPlannedEnd = beginsWith(
  'Stopping etcd for ',
  'killing etcd with datadir ',
  'starting etcd to read backup',
  'stopping etcd that was reading backup',
);

const isSeenExit = beginsWith('etcd process exited ');

/** etcd-manager logs nothing when a signal ends it. Its first line is its name. */
function findManagerRestart(entries: readonly Entry[]): number | undefined {
  const start = entries.findLastIndex((entry) => isStart(entry) || isServing(entry));
  const index = entries.findIndex(({ message }, at) => at > start && message === 'etcd-manager');
  return start < 0 || index < 0 || entries.slice(start, index).some(isSeenExit) ? undefined : index;
}

/** etcd-manager also announces the stop of an etcd that has already crashed. */
function findStopIndex(entries: readonly Entry[], end: RunEnd | undefined): number {
  const isStop = (entry: Entry) => isSignal(entry) || (end?.reason === 'planned' && entry === end.entry);
  const exit = entries.findIndex(isSeenExit);
  return entries.findIndex((entry, at) => isStop(entry) || (isPlannedEnd(entry) && (exit < 0 || at < exit)));
}

/** The oldest first. */
export function findRuns({ parts }: Log): readonly Run[] {
  return parts.flatMap(({ lines, ...part }) =>
    splitAtStarts(addTimes(joinLongErrors(lines).map(parseEntry))).map((entries, index) =>
      describeRun({ ...part, isCut: part.isCut && index === 0 }, entries),
    ),
  );
}

/** In a plain file, a panic has only the time of the line before it, and an error in the flags has none. */
function addTimes(entries: readonly Entry[]): readonly Entry[] {
  let lastMs: number | undefined;
  return entries.map((entry) => {
    lastMs = entry.atMs ?? (isStart(entry) ? undefined : lastMs);
    return entry.atMs === undefined ? { ...entry, atMs: lastMs } : entry;
  });
}

/**
 * kops, Talos, k0s and Docker append all runs to one log. etcd writes a few lines before the line that marks
 * a start.
 */
function splitAtStarts(entries: readonly Entry[]): readonly (readonly Entry[])[] {
  const runs: Entry[][] = [[]];
  let hasBegun = false;
  for (const entry of entries) {
    const isNew = isStart(entry);
    if (isNew && hasBegun) {
      runs.push([]);
    }
    hasBegun ||=
      isNew || entry.kind === 'fatal' || isServing(entry) || isSignal(entry) || isPlannedEnd(entry);
    runs.at(-1)?.push(entry);
  }
  return runs;
}

function describeRun(part: Omit<LogPart, 'lines'>, entries: readonly Entry[]): Run {
  const end = findRunEnd(entries);
  const stop = findStopIndex(entries, end);
  const served = entries.findLastIndex(isServing);
  const fatal = findFatal(entries.slice(served + 1, stop < 0 ? undefined : stop));
  const managerRestart = findManagerRestart(entries);
  const isMarkMissing =
    (part.isCut && !entries.some(isStart)) || (part.isQuiet === true && fatal === undefined);
  return {
    ...part,
    entries,
    fatal,
    hasServed: served >= 0 || (isMarkMissing && !entries.some(isWaiting)),
    isStopped: stop >= 0,
    hasEndedWithManager: managerRestart !== undefined,
    end,
    startMs: entries.find(({ atMs }) => atMs !== undefined)?.atMs,
    endMs: entries.slice(0, managerRestart).findLast(({ kind }) => kind !== 'systemd' && kind !== 'other')
      ?.atMs,
  };
}

/** Finds the first fatal line. Later fatal lines repeat it, or are failures of the clean-up. */
function findFatal(entries: readonly Entry[]): Entry | undefined {
  const unlogged = entries.slice(entries.findLastIndex(({ kind }) => kind === 'logged') + 1);
  const isExit = ({ kind, message }: Entry): boolean =>
    kind === 'systemd' &&
    /: Main process exited, code=(?:exited, status=(?!0\/|137\/|143\/)|dumped)/u.test(message);
  const exit = entries.find(isExit);
  const isInTrace = unlogged.some(({ message }) => isTraceFrame(message));
  const lastOutput = isInTrace ? undefined : unlogged.findLast(({ kind }) => kind === 'plain');
  return (
    entries.find(({ kind }) => kind === 'fatal') ??
    unlogged.find(({ kind, message }) => kind === 'plain' && /^(?:Error: |exec \S+: )/u.test(message)) ??
    // If the program never ran, the last plain line is the error of a shell, of Docker or of systemd.
    (exit && (lastOutput ?? exit))
  );
}

/** The time by which a run may outlast the failed run before it, and still be about to fail in the same way. */
const marginMs = 5_000;

/**
 * Returns the last run if it failed. Returns the previous run if that failed, and the last run is too young to have
 * passed the same point.
 */
export function findFailedRun(runs: readonly Run[]): Run | undefined {
  const [last, before] = [runs.at(-1), runs.at(-2)];
  if (last === undefined || last.fatal !== undefined) {
    return last;
  }
  const lengthMs = ({ startMs = 0, endMs = startMs }: Run): number => endMs - startMs;
  const isYoung =
    before?.fatal !== undefined &&
    before.pod === last.pod &&
    lengthMs(last) <= (before.hasServed ? 0 : lengthMs(before)) + marginMs;
  return isYoung && !last.hasServed && !last.isStopped && !last.entries.some(isWaiting) ? before : undefined;
}

/** True if a program of Kubernetes has begun to respond on its port. */
export const hasListened = ({ entries }: Run): boolean => entries.some(beginsWith('Serving securely on '));

/** The longest back-off of the kubelet is five minutes. */
const restartLoopMs = 6 * 60_000;

/**
 * True if the program has been restarted again and again, and had come up only minutes before its last start. A
 * program that has failed to start for a while, such as an API server without etcd, may have just recovered.
 */
export function keepsRestarting(runs: readonly Run[]): boolean {
  const { pod, restarts, startMs: lastMs = Number.NaN } = runs.at(-1) ?? {};
  const earlier = runs
    .slice(0, -1)
    .filter((run) => run.pod === pod && !run.isCut && !run.isStopped)
    .filter(({ startMs = 0 }) => lastMs - startMs < restartLoopMs)
    .filter((run) => run.hasServed || hasListened(run));
  // The kubelet keeps only the logs of the last two runs.
  return earlier.length > 0 && (restarts ?? earlier.length) >= 2;
}

/** The fatal line and the first frames of its trace, which say more of a runtime error than the line itself. */
export function readFailure({ entries, fatal }: Run): string {
  const from = fatal === undefined ? entries.length : entries.indexOf(fatal);
  const isTrace =
    fatal?.fields === undefined &&
    /^(?:panic: runtime|unexpected fault|fatal error)/u.test(fatal?.message ?? '');
  const lines = entries.slice(from, from + (isTrace ? 16 : 1));
  return lines.flatMap(({ kind, message }) => (kind === 'logged' ? [] : [message])).join('\n');
}
