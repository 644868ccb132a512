import { distributionOf } from '../../../etcd/distributions/registry.js';
import { isStaticPod, type Part } from '../../evidence/changes/evidence.js';
import type { Observed } from '../../evidence/changes/parts.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findDownMember, isDamaged } from '../../evidence/host/down-member.js';
import { findHostEtcd, findServingOnHost } from '../../evidence/host/own-member.js';
import { findUnit } from '../../evidence/kubernetes/host-state.js';
import { thisHost } from '../../evidence/kubernetes/names.js';
import { hasCauseTrait } from '../../evidence/start/cause.js';
import { type Finding, isAbout } from '../../result/finding.js';
import { isProblem } from '../../result/severity.js';
import { hasTrait } from '../../result/traits.js';

const nodeServices = ['kubelet', 'runtime'] as const;

/** Lists the part that fails, and then the parts that it depends on. Empty if the fault is not on this host. */
export function listPartsToCompare(finding: Finding, observed: Observed): readonly Part[] {
  const parts = listFailingParts(finding, observed);
  // No file explains a unit that somebody has stopped.
  return findUnit(observed.kubernetes?.host, parts[0] ?? '')?.end?.reason === 'planned' ? [] : parts;
}

function listFailingParts(finding: Finding, observed: Observed): readonly Part[] {
  const { severity, rule, code, cause, program } = finding;
  const { etcd, kubernetes } = observed;
  if (
    kubernetes?.host === undefined ||
    distributionOf(kubernetes.host).isManaged ||
    !isProblem(severity) ||
    hasTrait(finding, 'blames-no-file') ||
    hasCauseTrait(cause, 'blames-no-file')
  ) {
    return [];
  }
  if (hasCauseTrait(cause, 'about-runtime')) {
    return ['runtime', 'kubelet'];
  }
  if (hasCauseTrait(cause, 'about-kubelet')) {
    return nodeServices;
  }
  if (rule === 'host-services' || code === 'pods-not-started') {
    return [...nodeServices, 'kube-apiserver'];
  }
  if (isStaticPod(program) && program !== 'kube-apiserver') {
    return [program, ...(program === 'etcd' ? [] : (['kube-apiserver'] as const)), ...nodeServices];
  }
  return listPartsOfLink(finding, etcd);
}

function listPartsOfLink(finding: Finding, etcd: ClusterEvidence): readonly Part[] {
  const { severity, link, program, subject } = finding;
  const isHere = subject === thisHost || severity === 'critical';
  switch (link) {
    case undefined:
    case 'endpoint':
      return [];
    case 'essentials':
      return program === undefined ? [] : ['kube-apiserver', ...nodeServices];
    case 'controllers':
      return isHere ? ['kube-controller-manager', 'kube-scheduler', 'kube-apiserver', ...nodeServices] : [];
    case 'api-server':
      return isHere ? ['kube-apiserver', 'etcd', ...nodeServices] : [];
    default:
      return isOfOwnMember(finding, etcd) && !isDamaged(findDownMember(etcd))
        ? ['etcd', ...nodeServices]
        : [];
  }
}

function isOfOwnMember(finding: Finding, etcd: ClusterEvidence): boolean {
  const serving = findServingOnHost(etcd);
  if (serving === undefined) {
    // A manifest that is lost or invalid describes no member.
    return findHostEtcd(etcd) !== undefined || finding.severity === 'critical';
  }
  return (
    isAbout(finding, memberLabel(serving)) || (finding.severity === 'critical' && etcd.members.length === 1)
  );
}
