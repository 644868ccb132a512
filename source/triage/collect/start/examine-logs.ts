import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import type { HostFiles } from '../../../host/host-files.js';
import { findRuns } from '../../../host/logs/runs.js';
import { observeOrDefault } from '../../../host/observe.js';
import { findLogLine } from '../../evidence/facts.js';
import type { Examination, LastRun, StartCause } from '../../evidence/start/cause.js';
import { describeLastRun, findEtcdCauses, isKill } from '../logs/etcd-causes.js';
import { readEtcdLog } from '../logs/etcd-log.js';
import { findMemoryLimit } from '../logs/kernel-log.js';
import { dropUnreadCauses } from './drop-unread-causes.js';
import { examineSupervisor } from './supervisor/examine-supervisor.js';

/** A cause in etcd's own log must not wait for the journals of others, which can be slow to open. */
const timeoutsMs = { withCause: 500, withoutCause: 2_000 };

/** Finds why etcd does not serve: in its own log, and in the layer that starts it. Never rejects. */
export async function examineLogs(
  host: HostFiles,
  etcd: HostEtcd,
  { nowMs }: { readonly nowMs: number },
): Promise<Examination & { readonly lastRun: LastRun | undefined }> {
  const log = await readEtcdLog(host, etcd);
  const runs = findRuns(log);
  const own = findEtcdCauses(runs, nowMs);
  const timeoutMs = own.length > 0 ? timeoutsMs.withCause : timeoutsMs.withoutCause;
  const below = await observeOrDefault(
    { probe: 'the examination of the services that start etcd', hides: 'host' },
    dropUnreadCauses(() => examineSupervisor({ host, etcd, runs, nowMs, timeoutMs })),
    { causes: [], unchecked: ['what starts etcd: reading its files and logs takes too long'] },
    timeoutMs + 250,
  );
  const unread = log.problem === undefined ? [] : [`the log of etcd: ${log.problem}`];
  const memoryLimit = runs.some(({ end }) => isKill(end)) ? await findMemoryLimit(host, etcd) : undefined;
  return {
    causes: [...own, ...below.causes],
    unchecked: [...unread, ...below.unchecked].map((text) => safeText(text)),
    lastRun: describeLastRun(runs, memoryLimit),
  };
}

/** Corrects a logged denial that concerns the parent of the wal-dir, and not the data directory (etcd: wal.Create). */
export function explainWalCreation(logged: StartCause): StartCause {
  const wal = /mkdir (\/[^:]+)\.tmp: permission denied/u.exec(findLogLine(logged.evidence))?.[1];
  return wal === undefined || wal.endsWith('/member/wal') || logged.concerns !== 'host'
    ? logged
    : {
        ...logged,
        title: 'it may not write to the parent of its wal-dir',
        details: { kind: 'wal-parent', wal },
      };
}

/** Corrects systemd's status 200/CHDIR, whose message names the program and not the directory that is at fault. */
export function explainWorkingDirectory(logged: StartCause, etcd: HostEtcd): StartCause {
  const { unit } = supervisorOf(etcd);
  const line = findLogLine(logged.evidence);
  if (unit === undefined || logged.concerns !== 'host' || !line.includes('at step CHDIR')) {
    return logged;
  }
  const isMissing = line.includes('No such file or directory');
  return {
    ...logged,
    title: `the WorkingDirectory of its unit ${isMissing ? 'is missing' : 'cannot be entered'}`,
    details: { kind: 'working-directory', unit, isMissing },
  };
}
