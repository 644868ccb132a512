import { findOldLeases } from '../cluster-time.js';
import { listCutOff } from '../endpoint/state.js';
import { isEtcdOut } from '../etcd-outage.js';
import type { HostComponent, KubernetesEvidence, PendingWork } from '../evidence.js';
import {
  findComponent,
  findOwnNodeName,
  hasJustStarted,
  isHostApiServerDown,
  leaseTakeoverMs,
} from '../host-state.js';
import { hasBeenReady } from '../node-lifecycle.js';
import { listUnstartedPods } from '../overdue-work.js';
import { type BrokenKubeconfig, listBrokenKubeconfigs, listLockedOut } from './kubeconfigs.js';

/** A kubelet that reaches the API server, and does not do its work. */
type KubeletStall =
  | { readonly kind: 'no-lease' }
  | { readonly kind: 'not-ready'; readonly node: string; readonly message: string; readonly reason: string }
  | { readonly kind: 'unstarted-pods'; readonly pods: readonly PendingWork[] };

export type KubeletFault =
  | KubeletStall
  | {
      readonly kind: 'renamed';
      readonly name: string;
      readonly hostname: string;
      readonly isStalled: boolean;
    }
  | { readonly kind: 'kubeconfig'; readonly config: BrokenKubeconfig; readonly isStalled: boolean }
  | { readonly kind: 'unhealthy'; readonly kubelet: HostComponent }
  | { readonly kind: 'next-start'; readonly problem: string };

/** Says how a kubelet that runs on this host fails at its work. */
export function findKubeletFault(evidence: KubernetesEvidence): KubeletFault | undefined {
  const kubelet = findComponent(evidence, 'kubelet');
  if (kubelet === undefined || evidence.downServices?.length) {
    return undefined;
  }
  // A kubelet cannot report or receive pods without the API server.
  const hasApi =
    !isEtcdOut(evidence) &&
    !isHostApiServerDown(evidence) &&
    listLockedOut(evidence).length === 0 &&
    !listCutOff(evidence).some(({ user }) => user === 'kubelet');
  const stall = hasApi ? findStall(evidence) : undefined;
  const renaming = findRenaming(evidence);
  if (renaming !== undefined) {
    return { kind: 'renamed', ...renaming, isStalled: stall !== undefined };
  }
  const config = listBrokenKubeconfigs(evidence).find(({ user }) => user === 'kubelet');
  if (config !== undefined) {
    return { kind: 'kubeconfig', config, isStalled: stall !== undefined || kubelet.state !== 'healthy' };
  }
  if (kubelet.state !== 'healthy') {
    return { kind: 'unhealthy', kubelet };
  }
  const problem = kubelet.nextStartFault;
  return stall ?? (problem === undefined ? undefined : { kind: 'next-start', problem });
}

/** The kubelet takes the host name at its start, and its certificate only permits the Node of its old name. */
function findRenaming(evidence: KubernetesEvidence) {
  const { host, nodeLeases, kubeconfigs = [] } = evidence;
  const { name = '', hostname = name, usesHostname } = host?.node ?? {};
  const hasLease = (node: string): boolean => nodeLeases.items.some((lease) => lease.name === node);
  // A worker reads no leases, but the kubelet's kubeconfig was tried with a read of its Node.
  const hasNode = kubeconfigs.some(
    ({ identity, outcome, isNotFound }) =>
      identity === `system:node:${name}` && outcome === 'works' && !isNotFound,
  );
  const isRenamed =
    usesHostname === true && hostname !== name && (hasLease(name) || hasNode) && !hasLease(hostname);
  return isRenamed ? { name, hostname } : undefined;
}

/** A kubelet reports the status of its node every 10 s. */
const notReadyMaxMs = 20_000;

function findStall(evidence: KubernetesEvidence): KubeletStall | undefined {
  const name = findOwnNodeName(evidence);
  const node = evidence.nodes.items.find((each) => each.name === name);
  if (node === undefined || hasJustStarted(evidence, 'kubelet', notReadyMaxMs)) {
    return undefined;
  }
  const leases = evidence.nodeLeases.items.filter((lease) => lease.name === name);
  if (findOldLeases(leases, evidence).length > 0 && !hasJustStarted(evidence, 'kubelet', leaseTakeoverMs)) {
    return { kind: 'no-lease' };
  }
  const ready = node.conditions.find(({ type }) => type === 'Ready');
  // A new node has never been ready, and waits for its network plugin.
  if (
    hasBeenReady(node) &&
    ready?.status === 'False' &&
    evidence.probedAtMs - ready.sinceMs > notReadyMaxMs
  ) {
    return { kind: 'not-ready', node: node.name, message: ready.message, reason: ready.reason };
  }
  const pods = ready?.status === 'True' ? listUnstartedPods(evidence).filter((pod) => pod.node === name) : [];
  return pods.length === 0 ? undefined : { kind: 'unstarted-pods', pods };
}
