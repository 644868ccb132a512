import { type KubeMap, textAt } from '../codec/tree.js';
import { readEventTimes } from '../objects/tables/events.js';
import { briefMessageAt } from './object-facts.js';
import type { Explanation } from './pod-facts.js';

/** An event that can explain why a pod waits or died, or why a workload lacks pods. */
export interface EventFacts extends Explanation {
  readonly key: string;
  /** The `objectId` of the object that it is about. */
  readonly subject: string;
  /** Distinguishes a pod from an earlier pod with the same name. Empty if the event has none. */
  readonly uid: string;
  /** The container that it is about. Empty if it names none. */
  readonly container: string;
  /** The first and the last time of an event that repeats. */
  readonly firstMs: number;
  readonly atMs: number;
}

export const eventFields = [
  'involvedObject',
  'type',
  'reason',
  'message',
  'firstTimestamp',
  'lastTimestamp',
  'eventTime',
  'series',
];

export const objectId = (kind: string, namespace: string, name: string): string =>
  `${namespace}/${name}/${kind}`;

/** Returns undefined for an event that explains nothing. */
export function readEvent(key: string, namespace: string, event: KubeMap): EventFacts | undefined {
  const [reason, message] = [textAt(event, 'reason'), briefMessageAt(event)];
  const kind = textAt(event, 'involvedObject', 'kind');
  // The kubelet reports a kill for a failed probe as a normal event. BackOff repeats the pod's status.
  const explains =
    kind === 'Pod'
      ? (textAt(event, 'type') === 'Warning' && reason !== 'BackOff') ||
        (reason === 'Killing' && message.includes(' probe'))
      : reason === (kind === 'Node' ? 'Rebooted' : 'FailedCreate');
  if (!explains) {
    return undefined;
  }
  const { first, last } = readEventTimes(event);
  return {
    key,
    subject: objectId(kind, kind === 'Node' ? '' : namespace, textAt(event, 'involvedObject', 'name')),
    uid: textAt(event, 'involvedObject', 'uid'),
    container: /\{(.*)\}$/u.exec(textAt(event, 'involvedObject', 'fieldPath'))?.[1] ?? '',
    firstMs: Date.parse(first || last) || 0,
    atMs: Date.parse(last) || 0,
    reason,
    message,
  };
}
