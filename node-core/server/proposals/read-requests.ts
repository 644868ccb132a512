/** Holds reads back until the leader has confirmed them and this member has caught up. */

import { fromBytes } from '../../formats/schema/byte-string.js';
import type { Clock } from '../../ports/clock.js';
import type { RaftNode, ReadState } from '../../raft/types.js';
import { RequestError, type RequestFailure } from '../errors.js';
import type { RequestIds } from './request-ids.js';

interface Reader {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/** Reads that share one request to Raft. */
interface ReadBatch {
  readonly readers: readonly Reader[];
  readonly expiresAtMs: number;
  readonly retryAtMs: number;
  /** Set when Raft has responded. The reads resolve when this entry is applied. */
  readonly index: number | undefined;
}

/** Time after which a request without a response is resent, as in etcd. */
const retryAfterMs = 500;

/** Linearizable reads (Raft thesis §6.4). All reads that arrive before the next request to Raft share it. */
export class ReadRequests {
  readonly #ids: RequestIds;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #arriving: Reader[] = [];
  #timedOutCount = 0;
  #failedCount = 0;
  readonly #batches = new Map<string, ReadBatch>();

  constructor(ids: RequestIds, clock: Clock, timeoutMs: number) {
    this.#ids = ids;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  /** Number of requests to Raft that timed out. */
  get timedOutCount(): number {
    return this.#timedOutCount;
  }

  /** Number of requests that Raft could not accept. */
  get failedCount(): number {
    return this.#failedCount;
  }

  /** Resolves when this member's state includes every write acknowledged before the call. */
  request(): Promise<void> {
    return new Promise((resolve, reject) => this.#arriving.push({ resolve, reject }));
  }

  /** Sends one request to Raft for all reads that have arrived. */
  submit(node: RaftNode): void {
    if (this.#arriving.length > 0) {
      const readers = this.#arriving;
      this.#arriving = [];
      this.#request(node, readers, this.#clock.monotonicMs() + this.#timeoutMs);
    }
  }

  /** Records Raft's responses. A response for a batch that was given up is ignored. */
  confirm(states: readonly ReadState[]): void {
    for (const { index, context } of states) {
      const key = fromBytes(context);
      const batch = this.#batches.get(key);
      if (batch !== undefined) {
        this.#batches.set(key, { ...batch, index });
      }
    }
  }

  /** Resolves the reads that waited for an entry up to `index`. */
  releaseReads(index: number): void {
    for (const [key, batch] of this.#batches) {
      if (batch.index !== undefined && batch.index <= index) {
        this.#batches.delete(key);
        for (const reader of batch.readers) {
          reader.resolve();
        }
      }
    }
  }

  /** Resends requests without a response, and fails the requests that have timed out. */
  tick(node: RaftNode): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, batch] of [...this.#batches]) {
      if (batch.expiresAtMs <= nowMs) {
        this.#batches.delete(key);
        this.#timedOutCount += 1;
        rejectAll(batch.readers, 'timeout');
      } else if (batch.index === undefined && batch.retryAtMs <= nowMs) {
        this.#batches.delete(key);
        this.#request(node, batch.readers, batch.expiresAtMs);
      }
    }
  }

  /** Resends the requests without a response, because the leader that had them may be gone. */
  resend(node: RaftNode): void {
    for (const [key, { index, readers, expiresAtMs }] of [...this.#batches]) {
      if (index === undefined) {
        this.#batches.delete(key);
        this.#request(node, readers, expiresAtMs);
      }
    }
  }

  failAll(failure: RequestFailure): void {
    const batches = [...this.#batches.values()];
    this.#batches.clear();
    for (const { readers } of batches) {
      rejectAll(readers, failure);
    }
    const arriving = this.#arriving;
    this.#arriving = [];
    rejectAll(arriving, failure);
  }

  #request(node: RaftNode, readers: readonly Reader[], expiresAtMs: number): void {
    const context = Buffer.alloc(8);
    context.writeBigUInt64BE(this.#ids.next());
    // Without a leader the request is retried until there is one.
    if (node.readIndex(context) === 'no-leader') {
      this.#failedCount += 1;
    }
    const retryAtMs = this.#clock.monotonicMs() + retryAfterMs;
    this.#batches.set(fromBytes(context), { readers, expiresAtMs, retryAtMs, index: undefined });
  }
}

function rejectAll(readers: readonly Reader[], failure: RequestFailure): void {
  for (const reader of readers) {
    reader.reject(new RequestError(failure));
  }
}
