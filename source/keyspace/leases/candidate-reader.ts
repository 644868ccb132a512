import { setImmediate } from 'node:timers/promises';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { bytesOfVisit, ResponseSize } from '../../etcd/client/response-size.js';
import type { RangeBatch } from '../../etcd/ranges/range-batch.js';
import { queryVisits } from '../../etcd/ranges/range-ports.js';
import type { ListingPorts } from '../tree/listing.js';

type Ports = ListingPorts & { readonly batch: RangeBatch };

interface WaitingRead {
  readonly key: Uint8Array;
  readonly revision: number;
  readonly resolve: (kv: KeyValue | undefined) => void;
}

const firstReads = 8;

/** Reads the candidates of locks, for their leases. The concurrent reads of several directories share a request. */
export class CandidateReader {
  readonly #ports: Ports;
  readonly #signal: AbortSignal;
  readonly #onRequest: (keys: number) => void;
  readonly #size: ResponseSize;
  readonly #waiting: WaitingRead[] = [];

  constructor(ports: Ports, signal: AbortSignal, onRequest: (keys: number) => void) {
    this.#ports = ports;
    this.#signal = signal;
    this.#onRequest = onRequest;
    this.#size = new ResponseSize(firstReads, ports.batch.most);
  }

  /** Resolves to undefined if the key does not exist, or the request has failed. */
  read(key: Uint8Array, revision: number): Promise<KeyValue | undefined> {
    return new Promise((resolve) => {
      if (this.#waiting.push({ key, revision, resolve }) === 1) {
        void this.#readWaiting();
      }
    });
  }

  async #readWaiting(): Promise<void> {
    await setImmediate();
    while (this.#waiting.length > 0) {
      const found = await this.#size
        .request(this.#waiting.length, (count) => this.#readSome(this.#waiting.slice(0, count)))
        .catch(() => this.#waiting.map(() => undefined));
      for (const kv of found) {
        this.#waiting.shift()?.resolve(kv);
      }
    }
  }

  async #readSome(reads: readonly WaitingRead[]): Promise<readonly (KeyValue | undefined)[]> {
    const { batch, budget } = this.#ports;
    await budget.waitForRequest(this.#signal);
    this.#onRequest(reads.length);
    const requests = reads.map(({ key, revision }) => ({ key, revision, serializable: true }));
    const found = (await batch.readRanges(requests, { signal: this.#signal })).map(({ kvs }) => kvs[0]);
    const bytes = found.reduce((sum, kv) => sum + (kv?.value.length ?? 0), 0);
    this.#size.recordResponse(found.length, bytes);
    budget.countKeysVisited(found.length * queryVisits + bytes / bytesOfVisit);
    return found;
  }
}
