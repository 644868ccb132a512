import { fromBytes, toBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { formatCount } from '../../../base/text/quantities.js';
import type { Moment } from '../../../keyspace/history/moment.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { decodeRelease } from '../../../kubernetes/codec/helm-release.js';
import { removeManagedFields } from '../../../kubernetes/codec/managed-fields.js';
import { maskSecrets } from '../../../kubernetes/codec/mask.js';
import { unmaskedMessageAt } from '../../../kubernetes/codec/message.js';
import { type KubeMap, textAt } from '../../../kubernetes/codec/tree.js';
import { UnreadableTally } from '../../../kubernetes/codec/unreadable-tally.js';
import { KindCatalog } from '../../../kubernetes/objects/catalog.js';
import { type DescribedPart, describeObject } from '../../../kubernetes/objects/describe-object.js';
import { EtcdObjects, placeOf } from '../../../kubernetes/objects/etcd-objects.js';
import { describeHelmHistory } from '../../../kubernetes/objects/helm-history.js';
import type { ObjectKind } from '../../../kubernetes/objects/kind.js';
import { readStoredObject } from '../../../kubernetes/objects/read-stored-object.js';
import {
  type EventSubject,
  eventSource,
  eventTable,
  isEventAbout,
  readEventTimes,
} from '../../../kubernetes/objects/tables/events.js';
import { isOfHelm } from '../../../kubernetes/objects/tables/helm.js';
import { ageSince } from '../../../kubernetes/objects/tables/read-fields.js';
import { changeFeed } from '../../effects/change-feed.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';
import { type DescribedObject, type ObjectsEvent, shownTimeMs } from '../state.js';

interface DescribedKey extends DescribedObject {
  readonly kind: ObjectKind;
  readonly moment: Moment | undefined;
}

/**
 * The events are read up to this number. In a namespace with more, only the events that are named after the
 * object are read.
 */
const eventsMax = 2_000;

const events = new KindCatalog().findServed('', 'events');

/** The least time between two descriptions of an object that keeps changing, in milliseconds. */
const updateMs = 250;
const retryMs = 3_000;

/** Describes an object, and again after each change. Ends with the signal, or if the first read fails. */
export async function followDescription(
  services: Services,
  described: DescribedKey,
  signal: AbortSignal,
  dispatch: (event: ObjectsEvent) => void,
): Promise<void> {
  const { key, root, kind, moment } = described;
  const { namespace, name } = placeOf(key, root, kind);
  const text = `${kind.singular} ${namespace === '' ? '' : `${namespace}/`}${name}`;
  let isStale = false;
  let hasFailed = false;
  let shown: readonly DescribedPart[] | undefined;
  const show = (parts: readonly DescribedPart[]): void =>
    dispatch({ type: 'object-described', description: { text, parts } });
  const describe = async (): Promise<boolean> => {
    [isStale, hasFailed] = [false, false];
    const parts = await describeKey(services, described, signal).catch((error: unknown) => {
      hasFailed = true;
      return explainError(error);
    });
    if (typeof parts !== 'string') {
      shown = parts;
      show(parts);
    } else if (shown === undefined) {
      dispatch({ type: 'page-failed', reason: parts });
    } else {
      show([{ title: '', rows: [['', `▲ ${parts} This description is outdated.`]] }, ...shown]);
    }
    return shown !== undefined;
  };
  if (moment !== undefined) {
    await describe();
    return;
  }
  const stopListening = changeFeed(services).listen((message) => {
    isStale ||=
      message.kind === 'hole' ||
      message.kind === 'reset' ||
      (message.kind === 'events' &&
        message.events.some(({ kv }) => kv?.key.length === key.length && fromBytes(kv.key) === key));
  });
  try {
    const isOpen = await describe();
    while (isOpen && !signal.aborted) {
      await createSleep(services)(hasFailed ? retryMs : updateMs, signal);
      if (isStale || hasFailed) {
        await describe();
      }
    }
  } finally {
    stopListening();
  }
}

/** Reads an object and its events, and says in words how it is. Returns a sentence if it cannot be described. */
async function describeKey(
  services: Services,
  described: DescribedKey,
  signal: AbortSignal,
): Promise<readonly DescribedPart[] | string> {
  const { key, kind, root, moment } = described;
  const request = { key: toBytes(key), serializable: true, revision: moment?.revision ?? 0 };
  const client = getDecryptingClient(services);
  const { kvs } = await client.kv.range(request, { signal });
  const value = kvs[0] && describeValue(kvs[0].value);
  if (value === undefined) {
    return 'The object does not exist any more.';
  }
  if (value.kind !== 'object') {
    return 'The value cannot be read as an object. y shows it.';
  }
  const nowMs = shownTimeMs(moment, services.nowMs());
  const object = isOfHelm(kind) ? decodeRelease(value, true) : value;
  if (typeof object === 'string') {
    return `The value is damaged: ${object}.`;
  }
  const parts = describeObject(kind, removeManagedFields(maskSecrets(object).tree), nowMs);
  const source = new EtcdObjects(client, root, moment?.revision);
  const about = { ...placeOf(key, root, kind), kind: kind.kind, uid: textAt(value.tree, 'metadata', 'uid') };
  if (isOfHelm(kind)) {
    return insertEvents(parts, ...(await describeHelmHistory(source, about, signal)));
  }
  const found = await readEvents(source, about, signal);
  return insertEvents(parts, { title: 'Events', rows: describeEvents(found, nowMs) });
}

/** Events say why something happens, so they come before the long parts in YAML. */
function insertEvents(
  parts: readonly DescribedPart[],
  ...added: readonly DescribedPart[]
): readonly DescribedPart[] {
  const first = parts.findIndex(({ title }) => !['', 'Containers', 'Conditions'].includes(title));
  const at = first < 0 ? parts.length : first;
  return [...parts.slice(0, at), ...added, ...parts.slice(at)];
}

interface Subject extends EventSubject {
  readonly namespace: string;
}

interface FoundEvents {
  readonly about: readonly KubeMap[];
  /** Says which events were not checked, one clause each. */
  readonly gaps: readonly string[];
}

async function readEvents(source: EtcdObjects, subject: Subject, signal: AbortSignal): Promise<FoundEvents> {
  if (events === undefined) {
    return { about: [], gaps: [] };
  }
  // Events about objects without a namespace are in `default`.
  const range = { kind: events, namespace: subject.namespace || 'default' };
  const isLarge = (await source.count(range, signal)) > eventsMax;
  const found: KubeMap[] = [];
  const unreadable = new UnreadableTally();
  // An event's name begins with its object's name.
  const start = `${source.root}events/${range.namespace}/${subject.name}.`;
  const options = isLarge ? { signal, limit: eventsMax, after: start } : { signal };
  for await (const { objects } of source.readPages(range, options)) {
    for (const stored of objects) {
      const event = readStoredObject(events, stored, eventTable.selection);
      if (event.object === undefined) {
        unreadable.add(event.problem);
      } else if (isEventAbout(event.object.tree, subject)) {
        found.push(event.object.tree);
      }
    }
    await new Promise((resolve) => setImmediate(resolve));
    if (isLarge && objects.some(({ key }) => !key.startsWith(start))) {
      break;
    }
  }
  const gaps = [
    ...(isLarge ? ['this namespace has many events: only those named after the object were read'] : []),
    ...(unreadable.count === 0 ? [] : [unreadable.describe('event')]),
  ];
  return { about: found, gaps };
}

/** The latest event first. */
function describeEvents({ about, gaps }: FoundEvents, nowMs: number): DescribedPart['rows'] {
  if (about.length === 0 && gaps.length === 0) {
    return [['', 'none are stored; API servers drop events after an hour']];
  }
  const rows = about
    .map((event) => ({ event, times: readEventTimes(event) }))
    .toSorted((one, other) => Date.parse(other.times.last) - Date.parse(one.times.last))
    .map(({ event, times: { first, last, count } }) => {
      const often = count > 1 ? ` (${formatCount(count, 'time')} since ${ageSince(first, nowMs)})` : '';
      const message = unmaskedMessageAt(event).trim().replace(/\s+/gu, ' ');
      const type = textAt(event, 'type') === 'Warning' ? '▲ ' : '';
      return [
        `${ageSince(last, nowMs)} ago`,
        `${type}${textAt(event, 'reason')}: ${message}${often} · ${eventSource(event)}`,
      ] as const;
    });
  return [...rows, ...gaps.map((gap) => ['', `▲ ${gap}`] as const)];
}
