import type { EtcdClient } from '../../etcd/client/api.js';
import { collectEvidence } from '../collect/evidence.js';
import { addHostReport, type ReadHost } from '../collect/host-report.js';
import type { ClusterEvidence } from '../etcd/evidence.js';
import { probeReadiness } from './host/api-server/readiness.js';

/** The probes that only make sense for a running cluster as it is now: not for a file, and not for the past. */
export interface LivePorts {
  readonly probeEtcd: () => Promise<ClusterEvidence | undefined>;
  readonly probeReadiness: typeof probeReadiness;
}

export async function probeEtcd(
  client: EtcdClient,
  readHost: ReadHost | undefined,
  nowMs: () => number,
  signal: AbortSignal,
): Promise<ClusterEvidence> {
  return addHostReport(await collectEvidence(client, undefined, nowMs, signal), undefined, readHost);
}

export const createLivePorts = (...ports: Parameters<typeof probeEtcd>): LivePorts => ({
  probeEtcd: () => probeEtcd(...ports),
  probeReadiness,
});

/** For a caller that has just probed etcd itself. */
export const reuseProbe = (etcd: ClusterEvidence): LivePorts => ({
  probeEtcd: async () => etcd,
  probeReadiness,
});
