/** Says which findings an upgrade causes. Any other finding is a fault of its own. */

import { memberLabel } from '../../../evidence/cluster/responding-members.js';
import { findMemberOnHost } from '../../../evidence/host/own-member.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { findOwnNodeName } from '../../../evidence/kubernetes/host-state.js';
import { thisHost } from '../../../evidence/kubernetes/names.js';
import type { Activity } from '../../../evidence/kubernetes/upgrade/state.js';
import type { Finding } from '../../../result/finding.js';
import { isProblem } from '../../../result/severity.js';
import { hasTrait } from '../../../result/traits.js';

const isOfStaticPods = ({ rule, subject }: Finding): boolean =>
  rule === 'system-pods' &&
  subject
    .split(/, | and /u)
    .every((name) =>
      /^(?:kube-system\/)?(?:etcd|kube-(?:apiserver|controller-manager|scheduler))-|^\d+ more$/u.test(name),
    );

/** An API server forbids every request until it has loaded the rules of RBAC. The endpoint may lead to any master. */
const isOfEndpoint = (finding: Finding): boolean =>
  finding.code === 'api-server-address-unreachable' || hasTrait(finding, 'about-authorization');

export function isSymptom(finding: Finding, activity: Activity, evidence: KubernetesEvidence): boolean {
  const { code, severity, rule } = finding;
  // kubeadm undoes a manifest whose pod fails.
  const isUndone =
    activity.kind === 'kubeadm-run' &&
    (hasTrait(finding, 'follows-new-version') || code === 'api-server-bad-flag');
  if (isProblem(severity) && isOfEndpoint(finding)) {
    return true;
  }
  if (
    !isProblem(severity) ||
    !(hasTrait(finding, 'follows-restart') || isOfStaticPods(finding) || isUndone)
  ) {
    return false;
  }
  const { etcd, nodes } = evidence;
  const member = etcd && findMemberOnHost(etcd);
  const own = [thisHost, findOwnNodeName(evidence), member && memberLabel(member)];
  const masters = [
    ...(etcd?.members.map(memberLabel) ?? []),
    ...nodes.items.filter(({ isMaster }) => isMaster).map(({ name }) => name),
  ];
  const names = finding.members ?? finding.subject.split(/, | and /u);
  const isOwn = (name: string): boolean => own.includes(name);
  if (
    nodes.items.some(({ name, isMaster }) => !isMaster && names.includes(name)) &&
    code !== 'all-nodes-not-reporting'
  ) {
    return false;
  }
  if (activity.kind !== 'cluster') {
    return (
      names.some(isOwn) || code === 'upgrade-unfinished' || !names.some((name) => masters.includes(name))
    );
  }
  // The upgrade of another master takes neither the quorum nor a program of this host.
  const isOfQuorum = rule === 'quorum' || rule === 'etcd' || code === 'no-leader';
  return !names.every(isOwn) && !isOfQuorum;
}
