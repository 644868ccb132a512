/** Tells settled nodes from the nodes that join, leave or reboot on purpose. */

import { hourMs, minuteMs } from '../../../base/text/quantities.js';
import { findClusterTime, findOldLeases } from './cluster-time.js';
import {
  type CertificateRequestEvidence,
  type ConditionEvidence,
  isComplete,
  type KubernetesEvidence,
  type LeaseEvidence,
  type NodeEvidence,
} from './evidence.js';
import { findOwnNodeName, hasJustStarted, leaseTakeoverMs } from './host-state.js';

/** Autoscalers, the handlers of spot instances and operators set these taints on a node that is going away. */
const removalTaint =
  /^(?:ToBeDeletedByClusterAutoscaler|karpenter\.sh\/disrupt(?:ed|ion)|aws-node-termination-handler\/.+|cloud\.google\.com\/impending-node-termination|node\.kubernetes\.io\/out-of-service)$/u;

/** The controller manager adds it to a cordoned node, with the time. */
export const cordonTaint = 'node.kubernetes.io/unschedulable';

/** A removal or a reboot that takes longer has failed. */
export const absenceMaxMs = hourMs;

/** A node that joins is not ready until its network plugin runs. */
export const nodeStartMs = 3 * minuteMs;

/** A kubelet renews its lease and checks its status every 10 s. */
const reportMaxMs = 20_000;

const findReady = ({ conditions }: NodeEvidence): ConditionEvidence | undefined =>
  conditions.find(({ type }) => type === 'Ready');

export const isNodeReady = (node: NodeEvidence): boolean => findReady(node)?.status === 'True';

/** False for a node whose kubelet has said since the registration that it is not ready. */
export function hasBeenReady(node: NodeEvidence): boolean {
  const ready = findReady(node);
  return ready?.status !== 'False' || ready.sinceMs - node.createdAtMs > reportMaxMs;
}

export const isLeaving = ({ isDeleted, taints = [] }: NodeEvidence): boolean =>
  isDeleted === true || taints.some(({ key }) => removalTaint.test(key));

/** A cordon that has followed the failure is a reaction, and no plan. */
function isInMaintenance(node: NodeEvidence, downAtMs: number): boolean {
  const cordonedAtMs = node.taints?.find(({ key }) => key === cordonTaint)?.addedAtMs || 0;
  return (
    (node.isCordoned === true && cordonedAtMs <= downAtMs + reportMaxMs) ||
    findReady(node)?.message.includes('node is shutting down') === true
  );
}

/** The names of the workers that are silent or not ready, because they are being removed or maintained. A master is always missed. */
export function findPlannedAbsences(evidence: KubernetesEvidence): ReadonlySet<string> {
  const { nodes, nodeLeases } = evidence;
  const { judgedAtMs } = findClusterTime(evidence);
  const silent = new Map(
    findOldLeases(nodeLeases.items, evidence).map(({ name, renewedAtMs }) => [name, renewedAtMs]),
  );
  const down = nodes.items.filter((node) => silent.has(node.name) || !isNodeReady(node));
  const all = Math.max(nodes.total, nodeLeases.total);
  const planned = down.filter((node) => {
    const unreadyAtMs = (!isNodeReady(node) && findReady(node)?.sinceMs) || judgedAtMs;
    const downAtMs = Math.min(silent.get(node.name) ?? judgedAtMs, unreadyAtMs);
    // An autoscaler may remove all workers, but maintenance of half of the nodes is an outage.
    const isPlanned = isLeaving(node)
      ? down.length < all
      : 2 * down.length < all && isInMaintenance(node, downAtMs);
    return isPlanned && !node.isMaster && judgedAtMs - downAtMs <= absenceMaxMs;
  });
  return new Set(planned.map(({ name }) => name));
}

/** The names of the new nodes. Empty unless an older node is ready, because a new cluster may never have worked. */
export function findJoiningNodes(evidence: KubernetesEvidence, maxMs = nodeStartMs): ReadonlySet<string> {
  const { judgedAtMs } = findClusterTime(evidence);
  const { items } = evidence.nodes;
  const isNew = ({ createdAtMs }: NodeEvidence): boolean => judgedAtMs - createdAtMs <= maxMs;
  const isEstablished = items.some((node) => !isNew(node) && isNodeReady(node));
  return new Set(items.filter((node) => isEstablished && isNew(node)).map(({ name }) => name));
}

/** The names of the workers that have just become ready, as after a reboot. */
export function findReturnedNodes(evidence: KubernetesEvidence, maxMs: number): ReadonlySet<string> {
  const { judgedAtMs } = findClusterTime(evidence);
  const returned = evidence.nodes.items.filter(
    (node) =>
      !node.isMaster && isNodeReady(node) && Math.abs(judgedAtMs - (findReady(node)?.sinceMs ?? 0)) < maxMs,
  );
  return new Set(returned.map(({ name }) => name));
}

/** Returns a predicate for the names that certainly have neither a Node nor its lease. */
export function findRemovedNodes({ nodes, nodeLeases }: KubernetesEvidence): (name: string) => boolean {
  const names = new Set([...nodes.items, ...nodeLeases.items].map(({ name }) => name));
  return (name) => names.size > 0 && isComplete(nodes) && isComplete(nodeLeases) && !names.has(name);
}

/** The lease of a removed node stays for a while. If the nodes were read, only leases that have a node count. */
export function findSilentNodes(evidence: KubernetesEvidence): readonly LeaseEvidence[] {
  const starting = hasJustStarted(evidence, 'kubelet', leaseTakeoverMs)
    ? findOwnNodeName(evidence)
    : undefined;
  const silent = findOldLeases(evidence.nodeLeases.items, evidence).filter(({ name }) => name !== starting);
  const names = new Set(evidence.nodes.items.map(({ name }) => name));
  return isComplete(evidence.nodes) ? silent.filter(({ name }) => names.has(name)) : silent;
}

/** A kubelet renews its lease every 10 s. */
const renewalMaxMs = 20_000;

/** A new node may wait for its serving certificate, or for a tunnel to the API server. */
const joinMs = 60_000;

const servingSigner = 'kubernetes.io/kubelet-serving';

/** The leases that prove a running kubelet. */
function listRenewedLeases(evidence: KubernetesEvidence): readonly LeaseEvidence[] {
  const { judgedAtMs, halt } = findClusterTime(evidence);
  return evidence.nodeLeases.items.filter(
    ({ renewedAtMs }) => halt === undefined && judgedAtMs - renewedAtMs <= renewalMaxMs,
  );
}

/**
 * Lists the nodes whose kubelet must be reachable. Leaves out nodes that are silent, not ready, cordoned or new. For an
 * unread Node, its lease decides.
 */
export function listSettledNodes(evidence: KubernetesEvidence): readonly string[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const nodes = new Map(evidence.nodes.items.map((node) => [node.name, node]));
  return listRenewedLeases(evidence).flatMap(({ name, createdAtMs }) => {
    const node = nodes.get(name);
    const isReady = node?.conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
    const isOld = judgedAtMs - (node?.createdAtMs ?? createdAtMs) > joinMs;
    return isOld && isReady !== false && node?.isCordoned !== true ? [name] : [];
  });
}

/** The node's newest request for a serving certificate, if it waits for approval. The kubelet no longer waits for older ones. */
export function findServingRequest(
  node: string,
  { certificateRequests }: KubernetesEvidence,
): CertificateRequestEvidence | undefined {
  const [newest] = certificateRequests.items
    .filter(({ signer, requester }) => signer === servingSigner && requester === `system:node:${node}`)
    .toSorted((a, b) => b.createdAtMs - a.createdAtMs);
  return newest?.approvedAtMs === undefined ? newest : undefined;
}
