import type { Environment } from '../../../../host/credentials/caller-kubeconfig.js';
import type { HostFiles } from '../../../../host/host-files.js';
import type { ClusterEvidence } from '../../../evidence/cluster/evidence.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { findUpgrade } from '../../../evidence/kubernetes/upgrade/state.js';
import { readKubernetesHost } from '../host/read-host.js';
import { omitObjects } from '../observe.js';
import { readHostUpgrade } from './read-host.js';

/**
 * Collects the evidence about an upgrade for a diagnosis that reads no objects. Undefined unless this host is being
 * upgraded.
 */
export async function observeUpgradingHost(
  etcd: ClusterEvidence,
  files: HostFiles,
  environment: Environment,
  nowMs: number,
): Promise<KubernetesEvidence | undefined> {
  const own = await readKubernetesHost(files);
  if (own?.evidence.node === undefined) {
    return undefined;
  }
  const hostUpgrade = await readHostUpgrade(own, { environment, nowMs });
  const evidence = omitObjects({ host: own.evidence, etcd, hostUpgrade }, 'only etcd was checked', nowMs);
  return findUpgrade(evidence).activity && evidence;
}
