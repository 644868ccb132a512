import { safeText } from '../../../../base/text/safe-text.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import type { Proof } from '../../../result/chain.js';
import { proven, unchecked } from '../../link.js';

/** This link has no rule of its own, because the released finding code for its faults belongs to the rule `api-server`. */
export const endpointLink = { id: 'endpoint', rules: [], prove: proveEndpoint } as const;

function proveEndpoint({ endpoint }: KubernetesEvidence): Proof {
  switch (endpoint?.state) {
    case undefined:
      return { state: 'not-applicable', detail: 'it is asked only on a kubeadm host, while etcd serves' };
    case 'own':
      return { state: 'not-applicable', detail: 'it is the API server of this host' };
    case 'works':
      return proven(`${safeText(endpoint.server)} leads to an API server of this cluster`);
    case 'unknown':
      return unchecked(endpoint.detail);
    case 'broken':
      return unchecked('no API server is ready behind it');
  }
}
