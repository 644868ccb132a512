import type { Readable } from 'node:stream';
import { WatchResponse } from '../../../proto/generated/etcdserverpb.js';
import { Event } from '../../../proto/generated/mvccpb.js';
import { decodeMessage, nestedEnd } from '../../../proto/wire.js';

/** A turn of the event loop ends at this cost, in bytes. Listeners need about 2 ms for it. */
const turnCostMax = 200_000;
/** The cost of an event or a response, apart from its bytes. */
const entryCost = 1_000;

/**
 * Events that wait for a pipe outlive the young generation of the heap, which costs a tenth of a replay. So a turn waits
 * for the listener, but only briefly, because a watch that falls behind loads etcd.
 */
const paceMaxMs = 2;

const eventsTag = (11 << 3) | 2;

export interface WatchReaderParts {
  /** True for a watch that needs each response as the server sent it. */
  needsWholeResponses(watchId: bigint): boolean;
  onResponse(response: WatchResponse): void;
  /** Resolves once the listener of a watch has worked off what it got. */
  pace?(watchId: bigint): Promise<void> | undefined;
  /** Called for bytes that cannot be decoded. */
  onError(error: unknown): void;
}

interface Slice {
  readonly response: WatchResponse;
  readonly bytes: number;
}

/**
 * Decodes the responses of a watch stream, a bounded part in each turn of the event loop. A watch that has fallen
 * behind gets up to 1,000 revisions in one response, which is passed on as fragments. The stream is paused meanwhile,
 * so the server waits.
 */
export class WatchReader {
  readonly #stream: Readable;
  readonly #parts: WatchReaderParts;
  #slices: Iterator<Slice, void> | undefined;
  #turnCost = 0;
  #isClosed = false;

  constructor(stream: Readable, parts: WatchReaderParts) {
    this.#stream = stream;
    this.#parts = parts;
    stream.on('data', (bytes: Uint8Array) => {
      this.#slices = decodeInSlices(bytes, parts.needsWholeResponses);
      this.#read();
    });
  }

  /** True if responses may be waiting for their turn. */
  get isBehind(): boolean {
    return this.#slices !== undefined;
  }

  /** Drops everything that was not passed on yet. */
  close(): void {
    this.#isClosed = true;
  }

  #read(): void {
    while (this.#turnCost < turnCostMax) {
      const slice = this.#isClosed ? undefined : this.#decodeNext();
      if (slice === undefined) {
        this.#slices = undefined;
        this.#stream.resume();
        return;
      }
      if (this.#turnCost === 0) {
        setImmediate(() => void this.#beginTurn(slice.response.watchId));
      }
      this.#turnCost += slice.bytes + entryCost * Math.max(1, slice.response.events.length);
      this.#parts.onResponse(slice.response);
    }
    this.#stream.pause();
  }

  async #beginTurn(watchId: bigint): Promise<void> {
    const paced = this.#parts.pace?.(watchId);
    if (paced !== undefined) {
      const { promise: waited, resolve } = Promise.withResolvers<void>();
      const timer = setTimeout(resolve, paceMaxMs);
      await Promise.race([paced, waited]);
      clearTimeout(timer);
    }
    this.#turnCost = 0;
    this.#read();
  }

  #decodeNext(): Slice | undefined {
    try {
      return this.#slices?.next().value ?? undefined;
    } catch (error) {
      this.#parts.onError(error);
      return undefined;
    }
  }
}

/** Servers write the fields in the order of their numbers, so the first slice has all fields but the later events. */
function* decodeInSlices(
  bytes: Uint8Array,
  needsWholeResponses: WatchReaderParts['needsWholeResponses'],
): Generator<Slice, void> {
  let end = measureSlice(bytes);
  const head = WatchResponse.decode(bytes.subarray(0, end));
  if (end < bytes.length && (head.created || head.canceled || needsWholeResponses(head.watchId))) {
    yield { response: WatchResponse.decode(bytes), bytes: bytes.length };
    return;
  }
  let [start, events] = [0, head.events];
  while (end < bytes.length) {
    yield { response: { ...head, events, fragment: true }, bytes: end - start };
    start = end;
    const slice = readEvents(bytes.subarray(start));
    [end, events] = [start + slice.length, slice.events];
  }
  yield { response: { ...head, events }, bytes: end - start };
}

/** Returns the length of the first fields, up to the event that fills a turn. */
function measureSlice(bytes: Uint8Array): number {
  return decodeMessage(WatchResponse.typeName, bytes, (reader, end) => {
    let events = 0;
    while (reader.pos < end && (events === 0 || reader.pos + events * entryCost < turnCostMax)) {
      const tag = reader.uint32();
      reader.skipType(tag & 7);
      events += Number(tag === eventsTag);
    }
    return reader.pos;
  });
}

/** Decodes the next events, up to the event that fills a turn. */
function readEvents(bytes: Uint8Array): { readonly events: Event[]; readonly length: number } {
  return decodeMessage(WatchResponse.typeName, bytes, (reader, end) => {
    const events: Event[] = [];
    while (reader.pos < end && reader.pos + events.length * entryCost < turnCostMax) {
      const tag = reader.uint32();
      if (tag === eventsTag) {
        events.push(Event.read(reader, nestedEnd(reader, end)));
      } else {
        reader.skipType(tag & 7);
      }
    }
    return { events, length: reader.pos };
  });
}
