import type { Environment } from '../../../host/credentials/caller-kubeconfig.js';
import { connectPort } from '../../../host/network/connect-port.js';
import { scaleTimeout } from '../../../host/probe-budget.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { probeReadiness } from './host/api-server/readiness.js';
import { observeHost } from './host/observe-host.js';
import type { HostProbeOptions } from './host/read-host.js';

/** The probes that only make sense for a running cluster as it is now: not for a file, and not for the past. */
export interface LivePorts extends Pick<HostProbeOptions, 'timeoutMs' | 'environment'> {
  readonly etcd: ClusterEvidence | undefined;
  readonly probeReadiness: typeof probeReadiness;
  readonly connectPort: typeof connectPort;
  readonly observeHost: typeof observeHost;
}

/** The API server's own check of etcd gives up after 2 s. */
const probeTimeoutMs = 3_000;

export function createLivePorts(etcd: ClusterEvidence | undefined, environment: Environment): LivePorts {
  return {
    etcd,
    probeReadiness,
    connectPort,
    observeHost,
    timeoutMs: scaleTimeout(probeTimeoutMs),
    environment,
  };
}
