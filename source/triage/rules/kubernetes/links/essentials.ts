import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import type { Proof } from '../../../result/chain.js';
import { nothingToCheck, proven } from '../../link.js';
import { apiServicesRule } from '../api-services.js';
import { essentialsRule } from '../essentials.js';
import { podNetworkRule } from '../host/pod-network.js';
import { nodesRule } from '../nodes.js';
import { systemPodsRule } from '../system-pods.js';
import { workloadsRule } from '../workloads.js';
import { explainStale, explainUnread } from './unread.js';

export const essentialsLink = {
  id: 'essentials',
  rules: [podNetworkRule, nodesRule, essentialsRule, workloadsRule, systemPodsRule, apiServicesRule],
  prove: proveEssentials,
} as const;

function proveEssentials(evidence: KubernetesEvidence): Proof {
  const { nodeLeases, nodes, pods, workloads, apiServices, essentials, work } = evidence;
  return (
    explainUnread({
      'node leases': nodeLeases,
      nodes,
      'system pods': pods,
      'system workloads': workloads,
      APIServices: apiServices,
      'pods and Deployments': work,
      ...(evidence.unreadWorkloads && { workloads: evidence.unreadWorkloads }),
      ...(essentials?.unread && { 'installed objects': essentials.unread }),
    }) ??
    explainStale(evidence) ??
    (essentials?.isKnown === true
      ? proven('the nodes report, the system pods run, and no installed object is missing')
      : nothingToCheck('what was installed is not known'))
  );
}
