import { safeText } from '../../../base/text/safe-text.js';
import { locateInStore, noMarkerMessage } from '../../../etcd/distributions/manager-store.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, SeenCluster } from '../../evidence/cluster/evidence.js';
import { isRestored } from '../../evidence/data-directories/earlier-data.js';
import { findHostEtcd, findLocal } from '../../evidence/host/own-member.js';

/** Returns a step that keeps etcd-manager from emptying the cluster again. The text has no final period. */
export function explainWipe(evidence: ClusterEvidence, seen: SeenCluster): readonly string[] {
  const [cluster] = distributionOf(findHostEtcd(evidence)?.installation).managedClusters ?? [];
  const isLogged = findValue(findLocal(evidence)?.log)?.hasLoggedWipe === true;
  if (cluster === undefined || (!isLogged && isRestored(evidence, seen))) {
    return [];
  }
  const files = `the control files in ${safeText(locateInStore(cluster.store, 'control/'))}`;
  const cause = isLogged
    ? `etcd-manager started an empty cluster because ${files} were lost: ${cluster.log} says`
    : `etcd-manager starts an empty cluster if ${files} are lost. That is not proven here: see whether ${cluster.log} on any control plane host says`;
  return [
    `prevent a second wipe: check that no lifecycle rule of the bucket and no cleanup job deletes files in control/. ${cause} "${noMarkerMessage}"`,
  ];
}
