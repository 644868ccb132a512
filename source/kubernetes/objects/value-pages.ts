import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  fromBytes,
  keyAfter,
  prefixEnd,
  rangeEnd,
  rangeStart,
} from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { ResponseSize } from '../../etcd/client/response-size.js';

/** A first screen of rows comes with the first response. Later responses grow to a few megabytes, unless etcd is far away. */
const firstPageValues = 100;
const pageValuesMax = 5_000;
const bulkPages = { bytes: 4_000_000, growth: 4 };

/**
 * With each request that has a limit, etcd visits all keys of the range to count them. Where more keys than this follow,
 * many are listed at once, and values are then read between keys that are known. Pages do not wait for a list: until it
 * is there, they end with their namespace.
 */
const countedKeysMax = 20_000;
const listedKeysMax = 10_000;
const listedKeysMin = 8_000;

export interface ValueRange {
  readonly from: ByteString;
  readonly to: ByteString;
  /** 0 for the current revision. */
  readonly revision: number;
  readonly limit: number;
}

interface ValuePage {
  readonly kvs: readonly KeyValue[];
  readonly revision: number;
  /** The number of keys in the whole range. */
  readonly total: number;
}

/**
 * Reads the values of a range in key order, in pages of one revision. Unlike `KeyScan` it is not rate-limited
 * and lists keys only for huge ranges: 5,000 pods take 6 requests instead of 40.
 */
export class ValuePages {
  readonly #kv: Pick<EtcdClient['kv'], 'range'>;
  readonly #to: ByteString;
  readonly #limit: number;
  readonly #isOneKey: boolean;
  readonly #size = new ResponseSize(firstPageValues, pageValuesMax, bulkPages);
  #next: ByteString;
  #revision: number;
  #read = 0;
  /** How many keys follow; not known before the first response. */
  #left: number | undefined;
  /** Keys that follow, as far as they were listed. */
  #listed: readonly ByteString[] = [];
  #isListing = false;
  /** The end of a namespace that was read. */
  #readUntil: ByteString | undefined;

  constructor(kv: Pick<EtcdClient['kv'], 'range'>, { from, to, revision, limit }: ValueRange) {
    this.#kv = kv;
    this.#next = from;
    this.#to = to;
    this.#isOneKey = to === keyAfter(from);
    this.#revision = revision;
    this.#limit = limit;
  }

  get isDone(): boolean {
    return this.#left === 0 || this.#read >= this.#limit;
  }

  /** Reads the next page. One call at a time. */
  async read(signal: AbortSignal): Promise<ValuePage> {
    const startMs = performance.now();
    void this.#listAhead(signal);
    const { kvs, count } = await this.#size.request(this.#limit - this.#read, (wanted) =>
      this.#readValues(wanted, signal),
    );
    const last = kvs.at(-1);
    this.#left = last === undefined ? 0 : count - kvs.length;
    this.#read += kvs.length;
    this.#next = last === undefined ? this.#to : keyAfter(fromBytes(last.key));
    this.#dropRead();
    this.#size.recordResponse(
      kvs.length,
      kvs.reduce((sum, { value }) => sum + value.length, 0),
      performance.now() - startMs,
    );
    return { kvs, revision: this.#revision, total: this.#read + this.#left };
  }

  async #listAhead(signal: AbortSignal): Promise<void> {
    const known = this.#listed.length;
    const wanted = Math.min(listedKeysMax, this.#limit - this.#read - known);
    const hasMany = (this.#left ?? 0) - known > countedKeysMax;
    if (this.#isListing || known >= listedKeysMin || wanted <= 0 || !hasMany) {
      return;
    }
    this.#isListing = true;
    try {
      const last = this.#listed.at(-1);
      const from = last === undefined ? this.#next : keyAfter(last);
      const { kvs } = await this.#range(from, this.#to, { limit: wanted, keysOnly: true }, signal);
      this.#listed = [...this.#listed, ...kvs.map(({ key }) => fromBytes(key))];
      this.#dropRead();
    } catch {
      // Pages with a limit do without the list. If etcd is unreachable, they report it.
    } finally {
      this.#isListing = false;
    }
  }

  /** Removes keys that were read from the list. */
  #dropRead(): void {
    const unread = this.#listed.findIndex((key) => key >= this.#next);
    this.#listed = unread < 0 ? [] : this.#listed.slice(unread);
  }

  /** `count` has the keys of the range from the first value on. */
  async #readValues(
    wanted: number,
    signal: AbortSignal,
  ): Promise<{ readonly kvs: readonly KeyValue[]; readonly count: number }> {
    for (;;) {
      const end = this.#listed[wanted - 1] ?? this.#listed.at(-1);
      const directoryEnd = end === undefined ? this.#findDirectoryEnd() : undefined;
      if (end !== undefined) {
        const { kvs } = await this.#range(this.#next, keyAfter(end), {}, signal);
        return { kvs, count: this.#left ?? kvs.length };
      }
      if (directoryEnd === undefined) {
        return await this.#range(this.#next, this.#to, { limit: wanted }, signal);
      }
      const { kvs, more } = await this.#range(this.#next, directoryEnd, { limit: wanted }, signal);
      this.#readUntil = more ? undefined : directoryEnd;
      if (kvs.length > 0) {
        return { kvs, count: this.#left ?? kvs.length };
      }
    }
  }

  /**
   * The end of the namespace that is being read, which has few keys to count. Undefined when there is no need for it, and
   * when the namespace is read.
   */
  #findDirectoryEnd(): ByteString | undefined {
    if ((this.#left ?? 0) <= countedKeysMax) {
      return undefined;
    }
    const end = prefixEnd(this.#next.slice(0, this.#next.lastIndexOf('/') + 1));
    return end < this.#to && end !== this.#readUntil ? end : undefined;
  }

  async #range(
    from: ByteString,
    to: ByteString,
    options: { readonly limit?: number; readonly keysOnly?: boolean },
    signal: AbortSignal,
  ) {
    const request = {
      key: rangeStart(from),
      // One object is asked for as one key: the read then fails if the write-ahead log lacks its value.
      ...(this.#isOneKey ? {} : { rangeEnd: rangeEnd(to) }),
      revision: this.#revision,
      serializable: true,
      ...options,
    };
    const response = await this.#kv.range(request, { signal });
    this.#revision ||= response.header?.revision ?? 0;
    return response;
  }
}
