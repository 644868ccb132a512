/** Encodes a watch event once for all watchers. */

import { Event_EventType } from '../../../proto/generated/mvccpb.js';
import { newWriter } from '../../../proto/wire.js';
import { CompactedError } from '../mvcc/errors.js';
import type { RangeReader, StoredEvent, StoredKeyValue } from '../mvcc/types.js';

/** Tags of mvccpb.Event. */
const typeTag = 0x08;
const keyValueTag = 0x12;
const previousTag = 0x1a;

const nothing = new Uint8Array(0);

/** An event for any number of watchers. It is encoded once, on first use. */
export class EventFrame {
  readonly event: StoredEvent;
  readonly #reader: RangeReader;
  #plain: Uint8Array | undefined;
  #withPrevious: Uint8Array | undefined;

  constructor(event: StoredEvent, reader: RangeReader) {
    this.event = event;
    this.#reader = reader;
  }

  get revision(): number {
    return this.event.kv.modRevision;
  }

  /** @returns an encoded mvccpb.Event; equal calls return the same array */
  encode(withPrevious: boolean): Uint8Array {
    return withPrevious ? this.#encodeWithPrevious() : this.#encodePlain();
  }

  #encodePlain(): Uint8Array {
    this.#plain ??= encodeEvent(this.event, undefined);
    return this.#plain;
  }

  #encodeWithPrevious(): Uint8Array {
    if (this.#withPrevious === undefined) {
      const previous = this.#readPrevious();
      this.#withPrevious = previous === undefined ? this.#encodePlain() : encodeEvent(this.event, previous);
    }
    return this.#withPrevious;
  }

  /**
   * Returns the key-value of the previous revision; undefined for a new key, or when that revision is
   * compacted.
   */
  #readPrevious(): StoredKeyValue | undefined {
    const { type, kv } = this.event;
    if (type === Event_EventType.PUT && kv.createRevision === kv.modRevision) {
      return undefined;
    }
    const options = { revision: kv.modRevision - 1, limit: 0, countOnly: false };
    try {
      return this.#reader.range(kv.key, nothing, options).kvs[0];
    } catch (error) {
      if (error instanceof CompactedError) {
        return undefined;
      }
      throw error;
    }
  }
}

/** Encodes an mvccpb.Event. The stored KeyValue bytes are copied and not encoded again. */
function encodeEvent(event: StoredEvent, previous: StoredKeyValue | undefined): Uint8Array {
  const writer = newWriter();
  if (event.type === Event_EventType.DELETE) {
    writer.uint32(typeTag).int32(event.type);
  }
  writer.uint32(keyValueTag).bytes(event.kv.bytes);
  if (previous !== undefined) {
    writer.uint32(previousTag).bytes(previous.bytes);
  }
  return writer.finish();
}
