import { messageAt, unmaskedMessageAt } from '../../codec/message.js';
import { type KubeMap, textAt } from '../../codec/tree.js';
import { defineTable, nameOf, type ObjectTable } from './object-table.js';
import { ageSince, numberAt } from './read-fields.js';

/** When something was seen, and how often. Events of the older and of the newer API keep it in different fields. */
export interface EventTimes {
  /** RFC 3339; empty when it is not known. */
  readonly first: string;
  readonly last: string;
  readonly count: number;
}

export function readEventTimes(event: KubeMap): EventTimes {
  const first = textAt(event, 'firstTimestamp') || textAt(event, 'eventTime');
  const series = textAt(event, 'series', 'lastObservedTime');
  return {
    first,
    last: series || textAt(event, 'lastTimestamp') || first,
    count: series === '' ? numberAt(event, 'count') || 1 : numberAt(event, 'series', 'count'),
  };
}

/** `kubelet, node-a` */
export function eventSource(event: KubeMap): string {
  const component = textAt(event, 'source', 'component') || textAt(event, 'reportingComponent');
  const instance = textAt(event, 'source', 'host') || textAt(event, 'reportingInstance');
  return instance === '' ? component : `${component}, ${instance}`;
}

export interface EventSubject {
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
}

export function isEventAbout(event: KubeMap, { kind, name, uid }: EventSubject): boolean {
  const about = textAt(event, 'involvedObject', 'uid');
  return (
    textAt(event, 'involvedObject', 'kind') === kind &&
    textAt(event, 'involvedObject', 'name') === name &&
    // Kubelets name a node in place of its uid.
    (about === '' || about === uid || about === name)
  );
}

/** The table for events in the form of the core group, in which they are stored. */
export const eventTable: ObjectTable = defineTable({
  columns: 'Last Seen, Type, Reason, Object, +Subobject, +Source, Message, +First Seen, +Count, +Name',
  reads: [
    'involvedObject',
    'type',
    'reason',
    'message',
    'source',
    'firstTimestamp',
    'lastTimestamp',
    'eventTime',
    'count',
    'series',
    'reportingComponent',
    'reportingInstance',
  ],
  cells: (event, nowMs, showsSecrets) => {
    const { first, last, count } = readEventTimes(event);
    const [kind, name] = [textAt(event, 'involvedObject', 'kind'), textAt(event, 'involvedObject', 'name')];
    return [
      ageSince(last, nowMs),
      textAt(event, 'type'),
      textAt(event, 'reason'),
      name === '' ? kind.toLowerCase() : `${kind.toLowerCase()}/${name}`,
      textAt(event, 'involvedObject', 'fieldPath'),
      eventSource(event),
      (showsSecrets ? unmaskedMessageAt(event) : messageAt(event)).trim(),
      ageSince(first, nowMs),
      count,
      nameOf(event),
    ];
  },
  isHealthy: (event) => textAt(event, 'type') !== 'Warning',
});
