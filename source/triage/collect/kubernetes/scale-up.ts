/** Finds out whether pods without a node may get a node from an autoscaler. */

import { minuteMs } from '../../../base/text/quantities.js';
import { findOldLeases } from '../../evidence/kubernetes/cluster-time.js';
import type { BlockedGroup, KubernetesEvidence, PodTally } from '../../evidence/kubernetes/evidence.js';
import { eventNamespacesMax, readPodEvents } from './pod-events.js';
import type { ObjectReader } from './read-objects.js';

/** The cluster autoscaler and Karpenter both give up on a new node after this time. */
export const scaleUpMaxMs = 15 * minuteMs;

/** The API server keeps an event for this time by default. */
const eventLifeMs = 60 * minuteMs;

const autoscalerLeases = ['cluster-autoscaler', 'karpenter-leader-election'];

export async function readLastScaleUp(
  reader: ObjectReader,
  { items }: PodTally,
  nowMs: number,
): Promise<number | undefined> {
  const namespaces = items
    .filter(({ first, oldestMs }) => first.stage === 'pending' && nowMs - oldestMs <= eventLifeMs)
    .map(({ first }) => first.namespace);
  const { events } = await readPodEvents(reader, [...new Set(namespaces)].slice(0, eventNamespacesMax));
  return events.findLast(({ meaning }) => meaning === 'node-ordered')?.lastAtMs;
}

/** An autoscaler outside `kube-system` shows only in its events. */
export function hasAutoscaler({ oldestMs }: BlockedGroup, evidence: KubernetesEvidence): boolean {
  const leases = evidence.systemLeases.items.filter(({ name }) => autoscalerLeases.includes(name));
  return (evidence.scaledUpAtMs ?? 0) >= oldestMs || findOldLeases(leases, evidence).length < leases.length;
}
