/** Finds the parts of this host whose changes may explain a finding, and the time at which they last worked. */

import { distributionOf } from '../../../etcd/distributions/registry.js';
import { type Finding, isAbout } from '../../result/finding.js';
import { isProblem } from '../../result/severity.js';
import { hasTrait } from '../../result/traits.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { memberLabel } from '../cluster/responding-members.js';
import { findDownMember, isDamaged } from '../host/down-member.js';
import { findHostEtcd, findServingOnHost } from '../host/own-member.js';
import type { KubernetesEvidence, LeaseEvidence } from '../kubernetes/evidence.js';
import {
  findComponent,
  findHostname,
  findOwnNodeName,
  findUnit,
  isHostApiServerDown,
} from '../kubernetes/host-state.js';
import { thisHost } from '../kubernetes/names.js';
import { isControllerSilent } from '../kubernetes/silent-controllers.js';
import { hasCauseTrait } from '../start/cause.js';
import { isStaticPod, type Part } from './evidence.js';

export interface Observed {
  readonly etcd: ClusterEvidence;
  readonly kubernetes: KubernetesEvidence | undefined;
}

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

/** True if the part passes its own checks, whatever it does to the others. */
export function isReady(part: Part, { etcd, kubernetes }: Observed): boolean {
  if (part === 'etcd') {
    const status = findServingOnHost(etcd)?.status;
    return status?.known === true && status.value.leader !== undefined;
  }
  if (kubernetes === undefined) {
    return false;
  }
  return part === 'kube-apiserver'
    ? kubernetes.hostApiServer?.readiness.kind === 'ready' && !isHostApiServerDown(kubernetes)
    : findComponent(kubernetes, part)?.state === 'healthy' && !isControllerSilent(part, kubernetes);
}

/** Leases are renewed every 2 to 10 s. */
const staleMs = 20_000;

/** Returns the last renewal of the part's lease, or else of a lease that depends on the part. Undefined if all are fresh. */
export function findLastRenewal(part: Part, kubernetes: KubernetesEvidence | undefined): number | undefined {
  if (kubernetes === undefined) {
    return undefined;
  }
  const { systemLeases, nodeLeases, host, probedAtMs } = kubernetes;
  const ofNode = nodeLeases.items.filter(({ name }) => name === findOwnNodeName(kubernetes));
  const named = (name: string) => systemLeases.items.filter((lease) => lease.name === name);
  const ofApiServer = systemLeases.items.filter(
    ({ hostname }) => hostname.toLowerCase() === findHostname(host),
  );
  const lists: readonly (readonly LeaseEvidence[])[] =
    part === 'etcd' || part === 'kube-apiserver'
      ? [named('kube-controller-manager'), ofApiServer, ofNode]
      : [isStaticPod(part) ? named(part) : ofNode];
  return lists
    .map((leases) => Math.max(...leases.map(({ renewedAtMs }) => renewedAtMs)))
    .find((atMs) => Number.isFinite(atMs) && probedAtMs - atMs > staleMs);
}
