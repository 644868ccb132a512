import { safeText } from '../../../../base/text/safe-text.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { serviceText } from '../../../evidence/kubernetes/names.js';
import type { Proof } from '../../../result/chain.js';
import type { RuleId } from '../../../result/rule-id.js';
import { proven, unchecked } from '../../link.js';
import type { Rule } from '../../rule.js';
import { apiServerRule } from '../api-server.js';
import { isHostApiServerWaitingForLists } from '../host/api-server.js';
import { hostCertificatesRule } from '../host/certificates.js';
import { credentialsRule } from '../host/credentials.js';
import { staticPodsRule } from '../host/static-pods.js';
import { valuesRule } from '../storage/damage.js';
import { encryptionRule } from '../storage/encryption.js';
import { floodsRule } from '../storage/floods.js';
import { storedVersionsRule } from '../storage/versions.js';
import { webhooksRule } from '../webhooks.js';
import { explainUnread } from './unread.js';

/** A warning about stored values becomes the likely cause when an API server is not ready for no other known reason. */
const promoteWhenListsFail = <Id extends RuleId, Code extends string>(
  rule: Rule<KubernetesEvidence, Id, Code>,
  otherwise: 'api-server' | 'none',
): Rule<KubernetesEvidence, Id, Code> => ({
  ...rule,
  judge: (evidence) =>
    rule
      .judge(evidence)
      .map((verdict) =>
        verdict.severity === 'warning' && isHostApiServerWaitingForLists(evidence)
          ? { ...verdict, severity: 'critical' }
          : { ...verdict, link: otherwise },
      ),
});

export const apiServerLink = {
  id: 'api-server',
  rules: [
    staticPodsRule,
    hostCertificatesRule,
    credentialsRule,
    encryptionRule,
    promoteWhenListsFail(storedVersionsRule, 'api-server'),
    valuesRule,
    promoteWhenListsFail(floodsRule, 'none'),
    apiServerRule,
    webhooksRule,
  ],
  needs: ['api-server', 'credentials'],
  prove: proveApiServer,
} as const;

function explainUnreadBackend({ backends }: KubernetesEvidence): Proof | undefined {
  const unread = backends.find(({ state }) => state === 'unknown');
  return unread && unchecked(`the endpoints of ${safeText(serviceText(unread.service))} were not read`);
}

function proveApiServer(evidence: KubernetesEvidence): Proof {
  const { etcd, host, hostApiServer, aliveApiServers, systemLeases, webhooks, conversions } = evidence;
  const unread =
    explainUnread({ 'master leases': aliveApiServers, leases: systemLeases, webhooks, CRDs: conversions }) ??
    explainUnreadBackend(evidence);
  if (unread !== undefined) {
    return unread;
  }
  // A file and the past have only objects.
  if (etcd === undefined && hostApiServer === undefined) {
    return proven('its leases were renewed');
  }
  if (evidence.isHostPending === true) {
    return unchecked('this host is still being examined');
  }
  const readiness = hostApiServer?.readiness;
  if (readiness === undefined) {
    // The demo has no host.
    const scope = etcd?.hostFiles === undefined ? 'nothing' : 'other-host';
    return { ...unchecked('none runs on this host'), ...(etcd?.hostFiles?.known !== false && { scope }) };
  }
  if (readiness.kind !== 'ready') {
    return unchecked(readiness.kind === 'unchecked' ? safeText(readiness.reason) : 'it is not ready');
  }
  const unlisted = evidence.kubeconfigs?.find(
    ({ outcome, listFailure }) => outcome === 'works' && listFailure,
  );
  if (unlisted !== undefined) {
    return unchecked(`a list request with ${safeText(unlisted.path)} failed with ${unlisted.listFailure}`);
  }
  return host?.node !== undefined && (evidence.kubeconfigs === undefined || evidence.keyFaults === undefined)
    ? unchecked('the kubeconfigs and keys of this host were not tried')
    : proven('it is ready, and renews its lease');
}
