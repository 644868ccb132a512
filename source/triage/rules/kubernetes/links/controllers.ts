import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import type { Proof } from '../../../result/chain.js';
import { proven, unchecked } from '../../link.js';
import { certificateRequestsRule } from '../certificate-requests.js';
import { controllerWorkRule } from '../controller-work.js';
import { controllersRule } from '../controllers.js';
import { namespacesRule } from '../namespaces.js';
import { explainStale, explainUnread } from './unread.js';

export const controllersLink = {
  id: 'controllers',
  rules: [controllersRule, controllerWorkRule, namespacesRule, certificateRequestsRule],
  needs: ['controllers', 'controller-starting'],
  prove: proveControllers,
} as const;

function proveControllers(evidence: KubernetesEvidence): Proof {
  const { etcd, host, systemLeases, work, namespaces, certificateRequests } = evidence;
  const isOnMaster = etcd !== undefined && host?.node !== undefined && host.isMaster;
  const hasSigns = systemLeases.items.some(({ isApiServer }) => !isApiServer) || (work?.total ?? 0) > 0;
  return (
    explainUnread({
      leases: systemLeases,
      'pods and Deployments': work,
      namespaces,
      CSRs: certificateRequests,
    }) ??
    explainStale(evidence) ??
    (work?.hasUnreadEvents && unchecked('the events of some waiting pods were not read')) ??
    (isOnMaster && evidence.components === undefined ? unchecked('their health was not asked') : undefined) ??
    (hasSigns
      ? proven('no lease is overdue, and no Deployment or pod waits for a controller')
      : unchecked('no lease and no object shows their work'))
  );
}
