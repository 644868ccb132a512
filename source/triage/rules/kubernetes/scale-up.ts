import { minuteMs } from '../../../base/text/quantities.js';
import { findOldLeases } from '../../evidence/kubernetes/cluster-time.js';
import type { BlockedGroup, KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';

/** The cluster autoscaler and Karpenter both give up on a new node after this time. */
export const scaleUpMaxMs = 15 * minuteMs;

const autoscalerLeases = ['cluster-autoscaler', 'karpenter-leader-election'];

/** An autoscaler outside `kube-system` shows only in its events. */
export function hasAutoscaler({ oldestMs }: BlockedGroup, evidence: KubernetesEvidence): boolean {
  const leases = evidence.systemLeases.items.filter(({ name }) => autoscalerLeases.includes(name));
  return (evidence.scaledUpAtMs ?? 0) >= oldestMs || findOldLeases(leases, evidence).length < leases.length;
}
