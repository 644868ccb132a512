/** Reads the events that say why a pod waits. Events are many, so they are read in a few namespaces only. */

import { minuteMs } from '../../../base/text/quantities.js';
import { messageAt } from '../../../kubernetes/codec/message.js';
import { type KubeMap, textAt } from '../../../kubernetes/codec/tree.js';
import { readEventTimes } from '../../../kubernetes/objects/tables/events.js';
import { isReadInFull, type ObjectName, type PodTally } from '../../evidence/kubernetes/evidence.js';
import { timeAt } from './parse-objects.js';
import { type ObjectReader, rangeOf } from './read-objects.js';

export const eventNamespacesMax = 3;
const eventsMax = 2_000;

/** The kubelet turns to the images only when the sandbox exists. `Nominated` comes from Karpenter. */
const meanings = new Map<string, PodEvent['meaning']>([
  ['FailedCreatePodSandBox', 'sandbox-failed'],
  ['Pulling', 'sandbox-created'],
  ['Pulled', 'sandbox-created'],
  ['TriggeredScaleUp', 'node-ordered'],
  ['Nominated', 'node-ordered'],
]);

/** The namespace and the name belong to the pod. */
export interface PodEvent extends ObjectName {
  readonly meaning: 'sandbox-failed' | 'sandbox-created' | 'node-ordered';
  readonly message: string;
  readonly count: number;
  /** By the clock of an API server. */
  readonly createdAtMs: number;
  /** By the clock of the event's source. 0 without any time. */
  readonly lastAtMs: number;
}

const fields = [
  'metadata.creationTimestamp',
  'involvedObject.name',
  'reason',
  'message',
  'count',
  'firstTimestamp',
  'lastTimestamp',
  'eventTime',
  'series',
];

function readPodEvent(event: KubeMap, { namespace }: ObjectName): readonly PodEvent[] {
  const meaning = meanings.get(textAt(event, 'reason'));
  if (meaning === undefined) {
    return [];
  }
  const { last, count } = readEventTimes(event);
  const [name, message] = [textAt(event, 'involvedObject', 'name'), messageAt(event)];
  const createdAtMs = timeAt(event, 'metadata', 'creationTimestamp');
  const lastAtMs = Date.parse(last) || createdAtMs || 0;
  return [{ namespace, name, meaning, message, count, createdAtMs, lastAtMs }];
}

/** Returns the oldest event first. `whole` has the namespaces whose events were all read. */
export async function readPodEvents(
  reader: ObjectReader,
  namespaces: readonly string[],
): Promise<{ readonly events: readonly PodEvent[]; readonly whole: readonly string[] }> {
  const readings = await Promise.all(
    namespaces.map((namespace) => reader.read(rangeOf('events', fields, eventsMax, namespace), readPodEvent)),
  );
  return {
    events: readings.flatMap(({ items }) => items).toSorted((a, b) => a.lastAtMs - b.lastAtMs),
    whole: namespaces.filter((_, at) => readings[at] !== undefined && isReadInFull(readings[at])),
  };
}

/** The API server keeps an event for this time by default. */
const eventLifeMs = 60 * minuteMs;

/** Finds out whether pods without a node may get a node from an autoscaler. */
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
