import { stat } from 'node:fs/promises';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { findLockHolder } from '../../../../node-core/shared/file-lock.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { findCgroupUnit } from '../../../host/cgroups.js';
import { dropIfUnread, ignoreFailedReads } from '../../../host/failed-reads.js';
import type { HostFiles } from '../../../host/host-files.js';
import type { LimitSource } from '../../../host/load/cgroup-limits.js';
import { rankCompetitors, sampleProcesses } from '../../../host/load/competitors.js';
import { findProcessOwner } from '../../../host/load/process-owner.js';
import { measureResources, type Resource, sampleResources } from '../../../host/load/resources.js';
import { observe } from '../../../host/observe.js';
import { buildProbeFailure, findValue, type ProbeResult } from '../../../host/probe-result.js';
import { findUnitSetting } from '../../../host/systemd/find-setting.js';
import type { HostLoad, HostLoadEvidence, LimitOrigin } from '../../evidence/load/evidence.js';
import { measureClients, readConnections } from './connections.js';

/** Reading `/proc/PID/io` waits for a process that hangs. */
const scanTimeoutMs = 5_000;

/**
 * Starts to measure this host's member, and returns the function that ends the measurement. Only a thorough measurement
 * reads all processes and connections. Never rejects.
 */
export async function startHostLoad(
  host: HostFiles,
  etcd: HostEtcd,
  isThorough: boolean,
): Promise<() => Promise<HostLoadEvidence>> {
  const [finishResources, earlier] = await Promise.all([
    startResources(host, etcd, isThorough),
    isThorough ? readConnections(etcd, host) : undefined,
  ]);
  return async () => {
    const [load, later] = await Promise.all([finishResources(), earlier && readConnections(etcd, host)]);
    const problem = earlier?.problem ?? later?.problem;
    const clients = earlier && later && ({ known: true, value: measureClients(earlier, later) } as const);
    return { host: load, clients: problem === undefined ? clients : buildProbeFailure('failed', problem) };
  };
}

async function startResources(
  host: HostFiles,
  etcd: HostEtcd,
  isThorough: boolean,
): Promise<() => Promise<ProbeResult<HostLoad>>> {
  const found =
    findValue(await observe('the search for its process', findMemberProcess(host, etcd))) ??
    buildProbeFailure('timeout', 'its data directory does not respond');
  if (!found.known) {
    return () => Promise.resolve(found);
  }
  const pid = found.value;
  const sample = () =>
    Promise.all([
      // A counter that was not read would count as 0.
      dropIfUnread(() => sampleResources(pid, performance.now())),
      isThorough
        ? observe(
            'sampling',
            ignoreFailedReads(() => dropIfUnread(sampleProcesses)),
            scanTimeoutMs,
          ).then(findValue)
        : undefined,
    ]);
  const [earlier, processesBefore] = await sample();
  return async () => {
    const [later, processes] = await sample();
    if (earlier === undefined || later === undefined) {
      return buildProbeFailure('failed', `process ${pid} has ended, or cannot be read`);
    }
    const measured = measureResources(earlier, later);
    const [memory, io] = await Promise.all(
      [measured.memoryLimit, measured.ioLimit].map(
        (limit) => limit?.source && findLimitOrigin(host, limit.source),
      ),
    );
    const load = { ...measured, limitOrigins: { memory, io } };
    if (processesBefore === undefined || processes === undefined) {
      return { known: true, value: load };
    }
    const others = processes.filter((each) => each.pid !== pid && each.pid !== process.pid);
    const rank = (resource: Resource) =>
      Promise.all(
        rankCompetitors(resource, processesBefore, others, load.seconds).map(async (competitor) => ({
          ...competitor,
          owner: await findProcessOwner(competitor.pid, host),
        })),
      );
    const competitors = { cpu: await rank('cpu'), io: await rank('io'), memory: await rank('memory') };
    return { known: true, value: { ...load, competitors } };
  };
}

/** The member is the process that has locked its database. */
export async function findMemberProcess(
  host: HostFiles,
  { dataDirectory }: HostEtcd,
): Promise<ProbeResult<number>> {
  if (dataDirectory === undefined) {
    return buildProbeFailure('failed', 'its data directory is not known');
  }
  try {
    const path = await host.actualPath(`${dataDirectory}/member/snap/db`);
    // The asynchronous call comes first, so that a dead mount cannot block the thread.
    await stat(path);
    const pid = findLockHolder(path);
    return pid
      ? { known: true, value: pid }
      : buildProbeFailure('failed', 'its process is not visible from here');
  } catch (error) {
    const code = errorCode(error) ?? 'unknown error';
    return buildProbeFailure(
      'failed',
      code === 'EACCES' ? 'only root can find its process' : `its database cannot be read: ${code}`,
    );
  }
}

/** Finds the file of a unit that sets a limit. Other limits, such as a pod's, are known by the file of their cgroup. */
export async function findLimitOrigin(
  host: HostFiles,
  { directory, file, setting }: LimitSource,
): Promise<LimitOrigin> {
  const unit = findCgroupUnit(directory);
  const assignment = unit && (await findUnitSetting(host, unit, [setting]));
  return assignment
    ? { text: safeText(`the limit is ${assignment}`), property: { unit, name: setting } }
    : { text: safeText(`the limit is in ${directory}/${file}`) };
}
