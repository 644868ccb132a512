/**
 * Finds the nodes whose kubelet must be reachable: not those that are joining or leaving, or have a finding of their
 * own.
 */

import { findClusterTime } from './cluster-time.js';
import type { CertificateRequestEvidence, KubernetesEvidence, LeaseEvidence } from './evidence.js';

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

/** Leaves out nodes that are silent, not ready, cordoned or new. For an unread Node, its lease decides. */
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
