/** Examines what starts and ends etcd: systemd, the kubelet, the container runtime and the kernel. */

import { minuteMs } from '../../../../base/text/quantities.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { isSnapshotStart, isWaiting, type Run } from '../../../../host/logs/runs.js';
import { readLoadedState } from '../../../../host/systemd/loaded-state.js';
import { systemdMessages } from '../../../causes/host.js';
import { citeLine } from '../../../evidence/facts.js';
import {
  createWitness,
  type Examination,
  findCause,
  type StartCause,
} from '../../../evidence/start/cause.js';
import { findOomKill } from '../../logs/kernel-log.js';
import type { SupervisorContext } from './context.js';
import { examineKubelet } from './kubelet.js';

export async function examineSupervisor(context: SupervisorContext): Promise<Examination> {
  const [kernel, kubelet, timeout] = await Promise.all([
    examineKernel(context),
    examineKubelet(context),
    findStartTimeout(context),
  ]);
  return {
    causes: [
      ...kernel.causes,
      ...kubelet.causes,
      ...findSystemdCauses(context),
      ...(timeout ? [timeout] : []),
    ],
    unchecked: [...kernel.unchecked, ...kubelet.unchecked],
  };
}

/** Finds the errors with which systemd has failed to start the unit. They follow the last line of etcd itself. */
function findSystemdCauses({ etcd, runs }: SupervisorContext): readonly StartCause[] {
  const [unit, last] = [supervisorOf(etcd).unit, runs.at(-1)];
  if (unit === undefined || last === undefined) {
    return [];
  }
  const causes = last.entries
    .slice(last.entries.findLastIndex(({ kind }) => kind !== 'systemd') + 1)
    .flatMap((entry) => findCause(systemdMessages, last.source, entry) ?? []);
  return [...new Map(causes.map((cause) => [cause.id, cause])).values()].map((cause) =>
    cause.id === 'start-limit' ? { ...cause, details: { kind: 'start-limit', unit } } : cause,
  );
}

/** The run that a kill may have ended: the last run, or the previous run while the last does not serve yet. */
function listPossiblyKilled(runs: readonly Run[]): readonly Run[] {
  const last = runs.at(-1);
  const hasEnded = ({ fatal, isStopped, end }: Run): boolean =>
    end?.reason !== 'oom-kill' && (fatal !== undefined || isStopped || end?.reason === 'start-timeout');
  const isPast = last?.hasServed === true || (last?.endMs ?? 0) - (last?.startMs ?? 0) > minuteMs;
  return last !== undefined && hasEnded(last)
    ? []
    : runs.slice(isPast ? -1 : -2).filter((run) => !hasEnded(run));
}

async function examineKernel(context: SupervisorContext): Promise<Examination> {
  const { runs, nowMs, timeoutMs } = context;
  const candidates = listPossiblyKilled(runs);
  if (runs.length > 0 && candidates.length === 0) {
    return { causes: [], unchecked: [] };
  }
  const { cause, problem } = await findOomKill(context, candidates, nowMs - 60 * minuteMs, timeoutMs);
  return {
    causes: cause === undefined ? [] : [cause],
    unchecked: problem === undefined ? [] : [`the log of the kernel: ${problem}`],
  };
}

/**
 * systemd's start timeout is a cause only if more time would help: etcd was receiving a snapshot, or was still reading
 * its data. An etcd that only waits for its peers has another fault.
 */
async function findStartTimeout({ host, etcd, runs }: SupervisorContext): Promise<StartCause | undefined> {
  const [unit, last] = [supervisorOf(etcd).unit, runs.at(-1)];
  const run = last?.end === undefined && last?.hasServed === false ? runs.at(-2) : last;
  if (unit === undefined || run?.end?.reason !== 'start-timeout' || run.fatal !== undefined) {
    return undefined;
  }
  const snapshot = run.entries.findLast(isSnapshotStart);
  if (snapshot === undefined && (run.hasServed || run.entries.some(isWaiting))) {
    return undefined;
  }
  const limit = (await readLoadedState(host, unit))?.startTimeout;
  return {
    id: 'stopped-repeatedly',
    concerns: 'host',
    title: `systemd’s start timeout ends ${snapshot === undefined ? 'it before it is ready' : 'its snapshot transfer'}`,
    evidence: [
      ...(limit === undefined ? [] : [`TimeoutStartSec is ${limit}`]),
      ...[snapshot ?? [], run.end.entry].flat().map((entry) => citeLine(run.source, entry)),
    ],
    witness: createWitness(['same-settings'], run.end.entry),
    // systemd applies the new limit to a start that is under way.
    needsNoRestart: true,
    details: { kind: 'start-timeout', unit },
  };
}
