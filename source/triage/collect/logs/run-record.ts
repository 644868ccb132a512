/** Joins etcd's log with the records of systemd and containerd. */

import { parseHexId } from '../../../../node-core/shared/hex-id.js';
import { hourMs } from '../../../base/text/quantities.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import { type PodRun, readPodRuns } from '../../../host/containers/pod-runs.js';
import { ignoreFailedReads } from '../../../host/failed-reads.js';
import type { HostFiles } from '../../../host/host-files.js';
import type { Entry } from '../../../host/logs/entry.js';
import { findRuns, isServing, type Run } from '../../../host/logs/runs.js';
import { ignoreGaps } from '../../../host/probe-budget.js';
import { buildProbeFailure, type ProbeResult } from '../../../host/probe-result.js';
import { hasIgnoredNotifier } from '../../../host/systemd/ignored-notifier.js';
import { readLoadedState } from '../../../host/systemd/loaded-state.js';
import {
  findContainerEnd,
  type LoggedLeader,
  type RecordedEnd,
  type RecordedRun,
  type RecordedUnit,
  type RunRecord,
} from '../../evidence/logs/runs.js';
import { readEtcdLog } from './etcd-log.js';
import { findOomKill } from './kernel-log.js';
import { readSilences } from './logged-silences.js';

/** Works whether etcd runs or not. */
export async function readRunRecord(
  host: HostFiles,
  etcd: HostEtcd,
  nowMs: number,
): Promise<ProbeResult<RunRecord>> {
  const log = await readEtcdLog(host, etcd);
  const runs = findRuns(log);
  if (runs.length === 0) {
    return buildProbeFailure('failed', `the log of etcd was not read: ${log.problem ?? 'it is empty'}`);
  }
  const containers = runs.some(({ pod }) => pod)
    ? await ignoreFailedReads(() => readPodRuns(host, 'etcd'))
    : [];
  const recorded = runs.map((run) => recordRun(run, containers, nowMs, run === runs.at(-1)));
  const killedAt = recorded.findLastIndex(
    (run, at) => run !== undefined && nowMs - run.toMs < hourMs && mayBeOomKill(run, at === runs.length - 1),
  );
  const kill =
    killedAt < 0
      ? undefined
      : await ignoreGaps(() =>
          findOomKill({ host, etcd, runs }, runs.slice(killedAt, killedAt + 1), nowMs, 500),
        );
  const explained = recorded.flatMap((run, at): RecordedRun | [] =>
    run && at === killedAt && kill?.cause ? { ...run, end: { reason: 'oom-kill' } } : (run ?? []),
  );
  const unit = await recordUnit(host, etcd, runs);
  return { known: true, value: { runs: explained, restarts: countRestarts(runs), unit } };
}

async function recordUnit(
  host: HostFiles,
  etcd: HostEtcd,
  runs: readonly Run[],
): Promise<RecordedUnit | undefined> {
  const name = supervisorOf(etcd).etcdUnit;
  const state = name === undefined ? undefined : await readLoadedState(host, name);
  if (name === undefined || state === undefined) {
    return undefined;
  }
  const { subState, type, activity, startTimeout, watchdog, runtimeMax, notifierPid } = state;
  const hasStarted = /^(?:running|exited|reload)/u.test(subState ?? '');
  const limits = {
    'start-timeout': hasStarted ? undefined : startTimeout,
    watchdog,
    'time-limit': runtimeMax,
  };
  const isLogged = (runs.findLast(({ hasServed }) => hasServed)?.entries ?? []).some(
    ({ kind, message }) => kind === 'systemd' && message.includes('but reception only permitted for'),
  );
  // Newer versions of systemd write that line only at the debug level.
  const hasIgnoredNotification =
    isLogged ||
    (!hasStarted && notifierPid !== undefined && (await hasIgnoredNotifier(host, name, notifierPid)));
  return { name, subState, type, limits: activity === 'stopped' ? {} : limits, hasIgnoredNotification };
}

/** With cgroup v1, and if the whole host lacks memory, only the kernel's log names the OOM killer. */
const mayBeOomKill = ({ end }: RecordedRun, isLast: boolean): boolean =>
  end === undefined ? !isLast : end.reason === 'signal' && end.signal === 'KILL';

function countRestarts(runs: readonly Run[]): number | undefined {
  const counts = runs
    .slice(-2)
    .flatMap(({ entries }) => entries.filter(({ kind }) => kind === 'systemd'))
    .flatMap(({ message }) => /restart counter is at (\d{1,9})\b/u.exec(message)?.[1] ?? []);
  return runs.at(-1)?.restarts ?? (counts.length === 0 ? undefined : Number(counts.at(-1)));
}

/** The runtime may note a start after the first line of the process. */
const startSlackMs = 1_000;

/** Returns undefined for lines without a time, and for lines of systemd about a process that never ran. */
function recordRun(
  run: Run,
  containers: readonly PodRun[],
  nowMs: number,
  isLast: boolean,
): RecordedRun | undefined {
  const { startMs, endMs, isCut, entries, bootId } = run;
  if (startMs === undefined || endMs === undefined) {
    return undefined;
  }
  const container = containers
    .filter((each) => each.startMs > 0 && each.startMs - startSlackMs <= startMs)
    .find((each) => startMs <= (each.endMs || Infinity));
  const ofContainer = container && findContainerEnd(container);
  const toMs = Math.max(endMs, (ofContainer ? container?.endMs : run.end?.entry.atMs) ?? 0);
  const end = findEnd(run, ofContainer);
  return {
    fromMs: container?.startMs ?? startMs,
    toMs,
    isCut: isCut && container === undefined,
    servedMs: run.hasServed ? nowMs - (entries.find(isServing)?.atMs ?? startMs) : undefined,
    end,
    bootId,
    silences: readSilences(entries, isLast && end === undefined ? Infinity : toMs),
    ...readLeaderLines(entries, toMs),
  };
}

function findEnd(
  { end, fatal, isStopped }: Run,
  ofContainer: RecordedEnd | undefined,
): RecordedEnd | undefined {
  if (end !== undefined && end.reason !== 'exit') {
    const { entry: _, ...reason } = end;
    return reason;
  }
  if (ofContainer?.reason === 'oom-kill') {
    return ofContainer;
  }
  if (isStopped) {
    return { reason: 'planned' };
  }
  if (end !== undefined) {
    return { reason: 'exit', code: end.code };
  }
  return ofContainer ?? (fatal && { reason: 'fatal-error' });
}

// Source: node.go and raft.go of etcd-io/raft. The patterns match whole lines, because other lines quote requests.
const raftPrefix = /^raft\S+ \S+ INFO: /u;
const leaderLine =
  /^raft\.node: ([\da-f]+) (?:(?:elected leader|changed leader from \w+ to) ([\da-f]+)|lost leader \w+) at term (\d{1,15})$/u;
const voteLine =
  /^[\da-f]+ (?:became candidate|\[logterm: [^\]]*\] (?:cast MsgVote for|rejected MsgVote from) \w+ \[[^\]]*\]) at term (\d{1,15})$/u;

/** A candidate that was cut off learns the result of its term much later. */
const electionMaxMs = 5_000;

/**
 * Reads from Raft's lines which leaders a member has seen.
 * @param endMs the last sign of the run
 */
export function readLeaderLines(
  entries: readonly Entry[],
  endMs: number,
): Pick<RecordedRun, 'memberId' | 'leaders'> {
  const votesMs = new Map<number, number>();
  const changes: (Omit<LoggedLeader, 'id' | 'toMs'> & { readonly id: bigint | undefined })[] = [];
  let memberId: bigint | undefined;
  for (const { message, atMs } of entries) {
    const text = message.replace(raftPrefix, '');
    const [, votedTerm] = voteLine.exec(text) ?? [];
    const [, own, leader, term] = leaderLine.exec(text) ?? [];
    if (atMs !== undefined && votedTerm !== undefined) {
      votesMs.set(Number(votedTerm), atMs);
    }
    if (atMs !== undefined && own !== undefined) {
      memberId = parseHexId(own);
      const hasVoted = leader === own || atMs - (votesMs.get(Number(term)) ?? 0) < electionMaxMs;
      changes.push({ id: parseHexId(leader), term: Number(term), fromMs: atMs, hasVoted });
    }
  }
  const leaders = changes.flatMap(({ id, ...change }, index) =>
    id === undefined ? [] : { ...change, id, toMs: changes[index + 1]?.fromMs ?? endMs },
  );
  return { memberId, leaders };
}
