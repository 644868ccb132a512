import type { Environment } from '../../../../host/credentials/caller-kubeconfig.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { observe } from '../../../../host/observe.js';
import { collectGaps } from '../../../../host/probe-budget.js';
import type { WorkerEvidence } from '../../../evidence/kubernetes/worker/evidence.js';
import { probeKubernetesHost, runFollowUpProbes } from '../collect.js';
import { createLivePorts } from '../live-ports.js';
import { omitObjects } from '../observe.js';
import { listDiskShortages, readNetworkConfiguration } from './resources.js';

interface WorkerPorts {
  readonly host: HostFiles;
  readonly environment: Environment;
  readonly nowMs: () => number;
  readonly signal: AbortSignal;
}

/** @param scale multiplies the timeouts of the probes */
export async function observeWorker(ports: WorkerPorts, scale: number): Promise<WorkerEvidence> {
  const { value, gaps } = await collectGaps(() => probeWorker(ports), scale);
  return { ...value, gaps };
}

async function probeWorker({ host, environment, nowMs, signal }: WorkerPorts) {
  const ports = { host, isHostOfCluster: true, nowMs, signal };
  const [hostObservations, network, shortages] = await Promise.all([
    probeKubernetesHost(undefined, { ...ports, live: createLivePorts(undefined, environment) }),
    observe({ probe: 'reading the CNI directory', hides: 'host' }, readNetworkConfiguration(host)),
    observe({ probe: 'measuring the kubelet’s disks', hides: 'host' }, listDiskShortages(host)),
  ]);
  const evidence = omitObjects(hostObservations, 'this host is a worker', nowMs());
  return { kubernetes: { ...evidence, ...(await runFollowUpProbes(evidence, ports)) }, network, shortages };
}
