/** Reads past events, for watches that begin at an older revision. */

import { Event_EventType } from '../../../proto/generated/mvccpb.js';
import { fromBytes, toBytes } from '../../formats/schema/byte-string.js';
import type { BackendReader } from '../backend/types.js';
import type { KeyIndex } from './key-index.js';
import { contains, type KeyRange } from './key-range.js';
import type { Revision } from './key-record.js';
import { decodeKeyValue } from './key-value-decoding.js';
import { tombstoneKeyValue } from './key-value-encoding.js';
import { type LoggedChange, readChange, readChanges } from './revision-log.js';
import type { StoredEvent } from './types.js';

/** Finds the events of one key through the index. Changes of other keys cost nothing. */
export function* keyHistory(
  reader: BackendReader,
  index: KeyIndex,
  range: KeyRange,
  from: number,
  to: number,
): IterableIterator<StoredEvent> {
  const changes: (Revision & { readonly tombstone: boolean })[] = [];
  index.find(range.start)?.forEachChange(from, to, (main, sub, tombstone) => {
    changes.push({ main, sub, tombstone });
  });
  for (const { main, sub, tombstone } of changes) {
    yield tombstone ? deleteEvent(toBytes(range.start), main) : putEvent(readChange(reader, main, sub));
  }
}

/** Finds the events of a range by reading every change between the two revisions. */
export function* rangeHistory(
  reader: BackendReader,
  range: KeyRange,
  from: number,
  to: number,
): IterableIterator<StoredEvent> {
  for (const change of readChanges(reader, from, to)) {
    const event = toEvent(change);
    if (contains(range, fromBytes(event.kv.key))) {
      yield event;
    }
  }
}

function toEvent(change: LoggedChange): StoredEvent {
  return change.tombstone
    ? deleteEvent(decodeKeyValue(change.bytes).key, change.main)
    : putEvent(change.bytes);
}

function putEvent(bytes: Uint8Array): StoredEvent {
  return { type: Event_EventType.PUT, kv: decodeKeyValue(bytes) };
}

function deleteEvent(key: Uint8Array, revision: number): StoredEvent {
  return { type: Event_EventType.DELETE, kv: tombstoneKeyValue(key, revision) };
}
