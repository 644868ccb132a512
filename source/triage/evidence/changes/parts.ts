/** Says whether the parts of this host work, and when they last worked. */

import type { ClusterEvidence } from '../cluster/evidence.js';
import { findServingOnHost } from '../host/own-member.js';
import type { KubernetesEvidence, LeaseEvidence } from '../kubernetes/evidence.js';
import {
  findComponent,
  findHostname,
  findOwnNodeName,
  isHostApiServerDown,
} from '../kubernetes/host-state.js';
import { isControllerSilent } from '../kubernetes/silent-controllers.js';
import { isStaticPod, type Part } from './evidence.js';

export interface Observed {
  readonly etcd: ClusterEvidence;
  readonly kubernetes: KubernetesEvidence | undefined;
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
