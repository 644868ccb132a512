/** Finds out whether systemd ends etcd before it can finish its start. */

import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { isSnapshotStart, isWaiting } from '../../../../host/logs/runs.js';
import { readLoadedState } from '../../../../host/systemd/loaded-state.js';
import { citeLine } from '../../../evidence/facts.js';
import { createWitness, type StartCause } from '../../../evidence/start/cause.js';
import type { SupervisorContext } from './context.js';

/**
 * The timeout is a cause only if more time would help: etcd was receiving a snapshot, or was still reading its data.
 * An etcd that only waits for its peers has another fault.
 */
export async function findStartTimeout({
  host,
  etcd,
  runs,
}: SupervisorContext): Promise<StartCause | undefined> {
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
