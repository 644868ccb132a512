import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { ResponseSize } from '../../etcd/client/response-size.js';
import { RangeBatch } from '../../etcd/ranges/range-batch.js';
import type { KeysPorts } from './read-keys.js';

/** A key, and the revision to read it at: 0 for the newest. */
type KeyAt = readonly [key: ByteString, revision: number];

/** Reads single keys, in requests whose responses stay small. */
export class KeyReader {
  readonly #ports: KeysPorts;
  readonly #batch: RangeBatch;
  readonly #size = new ResponseSize(16, 100);

  constructor(ports: KeysPorts) {
    this.#ports = ports;
    this.#batch = new RangeBatch(ports.client.kv);
  }

  /** Yields the items in parts, each item with its key. That is undefined if it does not exist. */
  async *read<Item>(
    items: readonly Item[],
    locate: (item: Item) => KeyAt,
  ): AsyncGenerator<readonly (readonly [Item, KeyValue | undefined])[]> {
    const { reads, signal, retry = (read) => read() } = this.#ports;
    for (let at = 0; at < items.length;) {
      await reads.budget.waitForRequest(signal);
      const start = at;
      const readPart = async (count: number) => {
        const some = items.slice(start, start + count);
        const requests = some.map(locate).map(([key, revision]) => ({ key: toBytes(key), revision }));
        const responses = await this.#batch.readRanges(requests, { signal });
        return some.map((item, index) => [item, responses[index]?.kvs[0]] as const);
      };
      const part = await retry(() => this.#size.request(items.length - start, readPart));
      this.#size.recordResponse(
        part.length,
        part.reduce((sum, [, found]) => sum + (found?.value.length ?? 0), 0),
      );
      at += part.length;
      yield part;
    }
  }
}
