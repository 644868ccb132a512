import { minuteMs } from '../../../base/text/quantities.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import type { HostFiles } from '../../../host/host-files.js';
import { describeRunEnd, unitLimits } from '../../../host/logs/run-end.js';
import { findRuns, isServing, type Run } from '../../../host/logs/runs.js';
import { buildProbeFailure, type ProbeResult } from '../../../host/probe-result.js';
import { readUnitActivity } from '../../../host/units.js';
import {
  type FailedRun,
  failureWindowMs,
  type LogEvidence,
  slowWindowMs,
  stallWindowMs,
} from '../../evidence/logs/evidence.js';
import { describeCgroupConflict } from '../services/kubelet-files.js';
import { listClockDrifts } from './clock-drift.js';
import { explainFailure } from './etcd-causes.js';
import { readEtcdLog } from './etcd-log.js';
import { findOomKill } from './kernel-log.js';
import { readLoggedLosses, showsWipe } from './manager-log.js';
import { listLoggedRefusals } from './refusals.js';
import { findRepeatedError } from './repeated-error.js';
import { findOpenDefragmentation, listDefragmentations } from './slow/defragmentations.js';
import { listLeaderlessTimes } from './slow/leaderless-times.js';
import { parseSlowLine } from './slow/slow-line.js';
import { sumUpSlowRequests } from './slow/slow-requests.js';

/** A member calls its peers ten times a second, and some logs have only whole seconds. */
const callPauseMs = 2_000;

/** Reads the crashes, errors and slow requests of a member that runs. */
export async function readLogEvidence(
  host: HostFiles,
  etcd: HostEtcd,
  nowMs: number,
): Promise<ProbeResult<LogEvidence>> {
  const log = await readEtcdLog(host, etcd);
  const runs = findRuns(log);
  const last = runs.at(-1);
  if (last === undefined) {
    return buildProbeFailure('failed', `the log of etcd was not read: ${log.problem ?? 'it is empty'}`);
  }
  const ofPod = runs.filter((run) => run.pod === last.pod && run !== last);
  const areLogsRemoved = (ofPod[0]?.restarts ?? 0) > 0;
  // journald starts with the host.
  const bootMs = (await readUnitActivity(host, 'systemd-journald'))?.startedAtMs ?? 0;
  const endedWithHost = (run: Run): boolean =>
    run.fatal === undefined &&
    (run.endMs ?? bootMs) < bootMs &&
    (runs[runs.indexOf(run) + 1]?.startMs ?? 0) > bootMs;
  const hasFailed = (run: Run): boolean =>
    (hasCrashed(run) && !endedWithHost(run)) || (areLogsRemoved && ofPod.includes(run) && isShort(run));
  const listSince = (ageMs: number) => last.entries.filter(({ atMs = 0 }) => nowMs - atMs < ageMs);
  const listSyncsMs = (ageMs: number) =>
    listSince(ageMs)
      .flatMap((entry) => parseSlowLine(entry) ?? [])
      .flatMap(({ kind, tookMs }) => (kind === 'sync' ? [tookMs] : []));
  const recent = listSince(slowWindowMs);
  const failed = runs
    .filter((run) => (run !== last || run.fatal !== undefined) && hasFailed(run))
    // A run without times ended before the next run that has them.
    .map((run) =>
      run.endMs === undefined && run.fatal !== undefined ? { ...run, endMs: findNextStart(runs, run) } : run,
    )
    .filter(({ endMs = 0 }) => nowMs - endMs < failureWindowMs);
  const killed = failed
    .filter(({ fatal, isStopped }) => fatal === undefined && !isStopped)
    .slice(-1)
    .filter(({ end }) => end === undefined || end.reason === 'oom-kill' || end.reason === 'signal');
  const kill =
    killed.length === 0 ? undefined : await findOomKill({ host, etcd, runs }, killed, nowMs, 1_500);
  const value = {
    // The OOM killer may end the whole container, which looks like a restart of etcd-manager.
    failedRuns: failed
      .filter((run) => !run.hasEndedWithManager || run.fatal !== undefined || kill?.cause !== undefined)
      .map(describeRun),
    oomKill: kill?.cause?.evidence,
    restarts: areLogsRemoved && ofPod.every(hasFailed) ? last.restarts : undefined,
    slowRequests: sumUpSlowRequests(last.source, recent, listLeaderlessTimes(last.entries, nowMs)),
    stalledSyncsMs: listSyncsMs(minuteMs),
    earlierSyncsMs: listSyncsMs(stallWindowMs),
    repeatedError: findRepeatedError(recent, nowMs),
    refusals: listLoggedRefusals(listSince(minuteMs), nowMs),
    clockDrifts: listClockDrifts(recent, nowMs),
    defragmentations: listDefragmentations(recent),
    defragmentingSinceMs: last.fatal || last.end ? undefined : findOpenDefragmentation(recent),
    addedIds: listAddedIds(last, nowMs),
    clusterMismatch: findRepeatedError(
      listSince(callPauseMs).filter(({ message }) => message.startsWith('request cluster ID mismatch')),
      nowMs,
    ),
    controlLosses: await readLoggedLosses(
      host,
      distributionOf(etcd.installation).managedClusters ?? [],
      nowMs,
    ),
    ...(runs.slice(0, -1).some(showsWipe) && { hasLoggedWipe: true }),
    cgroupConflict: ofPod.some(isShort) ? await describeCgroupConflict(host) : undefined,
  };
  return { known: true, value };
}

/**
 * Lists the members that were added in the last minute. The lines before etcd serves are skipped, because a start logs
 * the same line for each existing member.
 */
const listAddedIds = ({ entries }: Run, nowMs: number): readonly string[] =>
  entries
    .slice(entries.findIndex(isServing) + 1)
    .filter(({ message, atMs = 0 }) => message === 'added member' && nowMs - atMs < minuteMs)
    .map(({ fields }) => String(fields?.['added-peer-id']));

const findNextStart = (runs: readonly Run[], run: Run): number | undefined =>
  runs.slice(runs.indexOf(run)).find(({ startMs }) => startMs !== undefined)?.startMs;

/**
 * True if the run failed or was killed. With a `--log-level` above info, a stop is not logged, so only a fatal line
 * counts.
 */
const hasCrashed = (run: Run): boolean =>
  run.fatal !== undefined || isEndedBySystemd(run) || (!run.isStopped && !run.isQuiet);

/** etcd logs the signal after a timeout like a requested stop. */
const isEndedBySystemd = ({ end }: Run): boolean =>
  end?.reason === 'start-timeout' || end?.reason === 'watchdog';

/** True for a run that was stopped within minutes, as the kubelet does after failed liveness probes. */
const isShort = ({ isStopped, isCut, startMs = 0, endMs = 0 }: Run): boolean =>
  isStopped && !isCut && endMs - startMs < 10 * minuteMs;

function describeRun(run: Run): FailedRun {
  const { fatal, isCut, startMs, endMs = 0, hasServed, isStopped, end } = run;
  const cause = fatal && explainFailure(run, fatal);
  return {
    startMs: isCut ? undefined : startMs,
    endMs: fatal?.atMs ?? endMs,
    hasServed,
    isStopped: isStopped && fatal === undefined && !isEndedBySystemd(run),
    limit: unitLimits.find((limit) => limit === end?.reason),
    ending: end && describeRunEnd(end),
    fatal: cause?.evidence,
    cause: cause?.concerns === 'unknown' ? undefined : cause?.title,
  };
}
