import { safeText } from '../../../base/text/safe-text.js';
import type { Entry } from '../../../host/logs/entry.js';
import { quoteLine } from '../../../host/logs/quote.js';
import { describeRunEnd, type RunEnd } from '../../../host/logs/run-end.js';
import {
  findFailedRun,
  isServing,
  isSnapshotFailure,
  isSnapshotStart,
  type Run,
  readFailure,
} from '../../../host/logs/runs.js';
import { fatalMessages, waitingMessages } from '../../causes/etcd.js';
import { matchesMessage } from '../../causes/known-cause.js';
import { citeLine } from '../../evidence/facts.js';
import { findCause, type LastRun, type StartCause } from '../../evidence/start/cause.js';
import { listLastDistinct } from './repeated-error.js';

export const isKill = (end: RunEnd | undefined): boolean => end?.reason === 'signal' && end.signal === 'KILL';

/** @param memoryLimit the setting of the unit, because a host may have no kernel log that names the OOM killer */
export function describeLastRun(runs: readonly Run[], memoryLimit: string | undefined): LastRun | undefined {
  const run = findFailedRun(runs) ?? runs.at(-1);
  if (run === undefined) {
    return undefined;
  }
  const upToIt = runs.slice(0, runs.indexOf(run) + 1);
  const failed = upToIt.slice(upToIt.findLastIndex(({ fatal }) => fatal === undefined) + 1);
  const end = run.end ?? (run.hasServed ? undefined : runs.at(-2)?.end);
  const transfer = run.entries.findLast((entry) => isSnapshotStart(entry) || isSnapshotFailure(entry));
  const isReceiving = !run.hasServed && transfer !== undefined && isSnapshotStart(transfer);
  const guess = memoryLimit && isKill(end) ? `, perhaps because it reached ${memoryLimit}` : '';
  return {
    source: safeText(run.source),
    fatal: run.fatal && { text: quoteLine(run.fatal), atMs: run.fatal.atMs },
    failures: { count: failed.length, sinceMs: failed[0]?.fatal?.atMs },
    restarts: countRestarts(runs),
    ending: end && describeRunEnd(end) + guess,
    lastLines: listLastDistinct(run.entries).map((entry) => `"${quoteLine(entry)}"`),
    snapshotTransfer: isReceiving ? citeLine(run.source, transfer) : undefined,
    ...(runs.some(({ entries }) => entries.some(isServing)) && { hasEverServed: true }),
    ...(run === runs.at(-1) ? {} : { isRetried: true }),
  };
}

/** The count of the kubelet or of systemd. It includes runs whose logs are gone. */
function countRestarts(runs: readonly Run[]): number | undefined {
  const counted = runs
    .slice(-2)
    .flatMap(({ entries }) => entries.filter(({ kind }) => kind === 'systemd'))
    .flatMap(({ message }) => /restart counter is at (\d{1,9})/u.exec(message)?.[1] ?? [])
    .at(-1);
  return runs.at(-1)?.restarts ?? (counted === undefined ? undefined : Number(counted));
}

/** The cause of a failed run. `unknown` if its fatal line is in no catalogue. */
export function explainFailure(run: Run, fatal: Entry): StartCause {
  // A runtime error in bbolt shows damage at the start. Later it may as well be a bug.
  const failure =
    run.hasServed && fatal.message.startsWith('panic: runtime') ? fatal.message : readFailure(run);
  return (
    findCause(fatalMessages, run.source, fatal, failure) ?? {
      id: 'unknown-failure',
      title: 'it exits with an error that etcdscope does not know',
      evidence: citeLine(run.source, fatal),
      concerns: 'unknown',
      details: { kind: 'unknown-message' },
    }
  );
}

export function findEtcdCauses(runs: readonly Run[], nowMs: number): readonly StartCause[] {
  const failed = findFailedRun(runs);
  if (failed?.fatal !== undefined) {
    return [explainFailure(failed, failed.fatal)];
  }
  const [last, before] = [runs.at(-1), runs.at(-2)];
  const causes = last === undefined ? [] : explainWaiting(last, nowMs);
  // A start timeout or a probe ends a waiting etcd, and the next run has not met its peers yet.
  const isRepeated = last?.hasServed === false && before?.hasServed === false && before.pod === last.pod;
  const isYoung = (last?.endMs ?? 0) - (last?.startMs ?? 0) < 1_000;
  return causes.length === 0 && isRepeated && isYoung ? explainWaiting(before, nowMs) : causes;
}

/** A member that has written nothing for so long no longer waits: it was stopped. */
const silenceMs = 60_000;

/** Finds why a run that has not failed does not serve, for example because it has no quorum. */
function explainWaiting(run: Run, nowMs: number): readonly StartCause[] {
  const entries = run.entries
    .slice(run.entries.findLastIndex(isServing) + 1)
    .filter(({ kind }) => kind === 'logged' || kind === 'plain');
  const candidates = (id: string): readonly Entry[] => {
    if (id === 'not-a-member') {
      // k3s logs this message even while etcd serves.
      return entries.slice(-200);
    }
    if (id === 'database-locked') {
      return run.hasServed ? [] : entries.slice(-1);
    }
    const isOver = id === 'no-quorum' && nowMs - (run.endMs ?? 0) > silenceMs;
    return run.hasServed || isOver ? [] : entries.filter(isOfEtcd).slice(-1_000);
  };
  for (const [id, known] of Object.entries(waitingMessages)) {
    const entry = candidates(id).findLast(({ message }) => matchesMessage(known, message));
    const cause = entry && findCause({ [id]: known }, run.source, entry);
    if (cause !== undefined) {
      return [cause];
    }
  }
  return [];
}

/** True for a line of the etcd server. The other parts of k3s write TLS errors into the same log. */
const isOfEtcd = ({ message, fields }: Entry): boolean =>
  fields === undefined
    ? /^(?:rejected connection|health check for peer|request (?:sent|cluster)|publish error|failed to dial)/u.test(
        message,
      )
    : fields['logger'] !== 'etcd-client';
