/** Finds the links whose failure is seen to reach a problem of Kubernetes. Only their faults can have caused it. */

import { findDownMember } from '../../evidence/host/down-member.js';
import { isHalted } from '../../evidence/kubernetes/etcd-outage.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { findOwnNodeName, isHostApiServerDown } from '../../evidence/kubernetes/host-state.js';
import { thisHost } from '../../evidence/kubernetes/names.js';
import type { Finding } from '../../result/finding.js';
import { isKubernetesLink, type LinkId } from '../../result/links.js';
import { judgeRestarts } from './api-server.js';
import { hasOtherApiServer } from './host/api-server-fault.js';
import { judgeAccess } from './host/kubeconfigs.js';

export function addSuspects<Found extends Finding>(finding: Found, evidence: KubernetesEvidence): Found {
  if (!isKubernetesLink(finding.link) || isCutOff(finding, evidence)) {
    return finding;
  }
  const suspects: readonly LinkId[] = [
    ...(isOnHost(finding, evidence) ? (['host'] as const) : []),
    // A fault of the endpoint is always a request that has failed.
    'endpoint',
    ...(needsControllers(finding, evidence) ? (['controllers'] as const) : []),
  ];
  return { ...finding, suspects };
}

/** True if the subject of the finding is seen to lack etcd or an API server. Any earlier link can cause that. */
function isCutOff(finding: Finding, evidence: KubernetesEvidence): boolean {
  const { etcd, kubeconfigs = [] } = evidence;
  const isOwnServerFailing =
    isHostApiServerDown(evidence) ||
    [...judgeRestarts(evidence), ...judgeAccess(evidence)].some(({ severity }) => severity === 'critical');
  const needsOwnServer =
    isOnHost(finding, evidence) || finding.rule === 'api-server' || !hasOtherApiServer(evidence);
  const client =
    finding.subject === findOwnNodeName(evidence) ? 'kubelet' : (finding.program ?? finding.subject);
  return (
    isHalted(evidence) ||
    (isOwnServerFailing && needsOwnServer) ||
    (finding.program === 'etcd' && etcd !== undefined && findDownMember(etcd) !== undefined) ||
    kubeconfigs.some(({ user, outcome }) => user === client && outcome !== 'works' && outcome !== 'not-tried')
  );
}

function isOnHost(finding: Finding, evidence: KubernetesEvidence): boolean {
  const own = findOwnNodeName(evidence);
  return (
    finding.subject === thisHost ||
    finding.program !== undefined ||
    (findNodeOfPod(finding, evidence) || finding.subject) === own ||
    evidence.nodeLeases.items.every(({ name }) => name === own)
  );
}

const findNodeOfPod = ({ object }: Finding, { pods }: KubernetesEvidence): string | undefined =>
  pods.items.find(
    ({ namespace, name }) =>
      object?.kind === 'pods' && object.namespace === namespace && object.name === name,
  )?.node;

/** A node, its network and the pods that it already has work without a controller. No controller restores an add-on. */
function needsControllers(finding: Finding, evidence: KubernetesEvidence): boolean {
  const { rule, program, severity } = finding;
  const isOfNode = rule === 'nodes' || rule === 'pod-network' || Boolean(findNodeOfPod(finding, evidence));
  const isOfController = program === 'kube-scheduler' || program === 'kube-controller-manager';
  return isOfController || !(isOfNode || (rule === 'essentials' && severity === 'critical'));
}
