import { emptyBytes, newWriter, write64 } from '../../../../proto/wire.js';
import { runToEnd, type Steps } from '../../../ports/turns.js';
import type { WatchBatch } from '../../../storage/watch/types.js';
import type { Message } from '../transport/message.js';
import type { HeaderEncoder } from './encode-response.js';
import { spliceFields } from './splice-fields.js';

/** Tags of etcdserverpb.WatchResponse. */
const headerTag = (1 << 3) | 2;
const watchIdTag = 2 << 3;
const fragmentTag = 7 << 3;
const eventsTag = (11 << 3) | 2;

/**
 * Encodes batches of watch events. Events are copied as bytes. Watches of the same keys share their events,
 * and often the whole batch, so each is encoded once and kept as long as the batch exists.
 */
export class WatchEncoder {
  readonly #header: HeaderEncoder;
  readonly #fields = new WeakMap<readonly Uint8Array[], Uint8Array>();
  readonly #responses = new WeakMap<WatchBatch, Message>();

  constructor(header: HeaderEncoder) {
    this.#header = header;
  }

  /** Encodes the events in steps, so that `encode` has little left to do. */
  *prepare({ events }: WatchBatch): Steps<void> {
    if (!this.#fields.has(events)) {
      this.#fields.set(events, yield* spliceFields(emptyBytes, eventsTag, events, emptyBytes));
    }
  }

  encode(batch: WatchBatch): Message {
    const known = this.#responses.get(batch);
    if (known !== undefined) {
      return known;
    }
    runToEnd(this.prepare(batch));
    const response = [this.#head(batch), this.#fields.get(batch.events) ?? emptyBytes];
    this.#responses.set(batch, response);
    return response;
  }

  #head({ watchId, revision, fragment }: WatchBatch): Uint8Array {
    const head = newWriter().uint32(headerTag).bytes(this.#header(revision));
    if (watchId !== 0n) {
      write64(head.uint32(watchIdTag), watchId);
    }
    if (fragment) {
      head.uint32(fragmentTag).bool(true);
    }
    return head.finish();
  }
}
