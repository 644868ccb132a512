import { nothingToCheck, type Proof, proven } from '../../chain/chain.js';
import type { KubernetesEvidence } from '../evidence.js';
import { apiServicesRule } from '../rules/api-services.js';
import { essentialsRule } from '../rules/essentials.js';
import { nodesRule } from '../rules/nodes.js';
import { podNetworkRule } from '../rules/pod-network.js';
import { systemPodsRule } from '../rules/system-pods.js';
import { workloadsRule } from '../rules/workloads.js';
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
