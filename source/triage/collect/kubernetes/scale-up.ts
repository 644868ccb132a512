/** Finds out whether pods without a node may get a node from an autoscaler. */

import { minuteMs } from '../../../base/text/quantities.js';
import type { PodTally } from '../../evidence/kubernetes/evidence.js';
import { eventNamespacesMax, readPodEvents } from './pod-events.js';
import type { ObjectReader } from './read-objects.js';

/** The API server keeps an event for this time by default. */
const eventLifeMs = 60 * minuteMs;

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
