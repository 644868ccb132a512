/** Reads keys at a past revision, so that deleted keys can be restored. */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  fromBytes,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../base/bytes/byte-string.js';
import { ResponseSize } from '../../etcd/client/response-size.js';
import { KeysAt, type KeyVersion, type SortedKeys } from '../../keyspace/history/keys-diff.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';

/** A key with the value that it had at some moment. */
export interface StoredKey {
  readonly key: ByteString;
  /** The bytes that etcd had. Only these may be written to etcd. */
  readonly value: Uint8Array;
  /** The decrypted value, or `value` itself. */
  readonly content: Uint8Array;
  /** 0 without a lease. */
  readonly lease: bigint;
  readonly createRevision: number;
  readonly modRevision: number;
}

/**
 * The keys as they were at one moment. Here that is a revision of a live cluster. A backup can stand behind the
 * same interface.
 */
export interface PastKeys {
  /** The revision of this state. */
  readonly revision: number;
  /** Counts the keys of all prefixes together. */
  countKeys(prefixes: readonly ByteString[], signal: AbortSignal): Promise<number>;
  /** Opens the keys of each prefix, in the same order. */
  openKeys(prefixes: readonly ByteString[], signal: AbortSignal): Promise<readonly SortedKeys[]>;
  /** Reads keys in this order, in bounded pages, as `readStoredKeys` does. */
  readKeys(
    keys: readonly ByteString[],
    signal: AbortSignal,
    options?: KeyOptions,
  ): AsyncIterable<readonly StoredKey[]>;
}

type KeyOptions = Pick<RangeRequest, 'keysOnly'>;

/** A state without any key. Compared with it, each key is deleted. */
export function createEmptyKeys(revision: number): PastKeys {
  const none: SortedKeys = {
    requests: 0,
    keysRead: 0,
    peek: () => Promise.resolve(undefined),
    advance: () => undefined,
  };
  return {
    revision,
    countKeys: () => Promise.resolve(0),
    openKeys: (prefixes) => Promise.resolve(prefixes.map(() => none)),
    async *readKeys() {
      yield [];
    },
  };
}

/** Directories with no more keys are listed together, because a request costs as much as many keys. */
const listedTogetherMax = 200;

/** A revision that the cluster still has. Reads are rate-limited, and reject with an EtcdError. */
export class KeysAtRevision implements PastKeys {
  readonly revision: number;
  readonly #reads: ListingPorts;
  readonly #counts = new Map<ByteString, number>();
  /** Keys that were listed together with others. */
  readonly #listed = new Map<ByteString, readonly KeyVersion[]>();

  constructor(revision: number, reads: ListingPorts) {
    this.revision = revision;
    this.#reads = reads;
  }

  async countKeys(prefixes: readonly ByteString[], signal: AbortSignal): Promise<number> {
    const unknown = prefixes.filter((prefix) => !this.#counts.has(prefix));
    const responses = await this.#readPrefixes(unknown, { countOnly: true }, signal);
    for (const [index, prefix] of unknown.entries()) {
      this.#counts.set(prefix, responses[index]?.count ?? 0);
    }
    return prefixes.reduce((sum, prefix) => sum + (this.#counts.get(prefix) ?? 0), 0);
  }

  async openKeys(prefixes: readonly ByteString[], signal: AbortSignal): Promise<readonly SortedKeys[]> {
    await this.countKeys(prefixes, signal);
    const small = prefixes.filter((prefix) => {
      const count = this.#counts.get(prefix) ?? 0;
      return count > 0 && count <= listedTogetherMax && !this.#listed.has(prefix);
    });
    const responses = await this.#readPrefixes(small, { keysOnly: true }, signal);
    for (const [index, prefix] of small.entries()) {
      this.#listed.set(prefix, responses[index]?.kvs.map(toKeyVersion) ?? []);
    }
    return prefixes.map((prefix) =>
      (this.#counts.get(prefix) ?? 0) > listedTogetherMax
        ? new KeysAt({ prefix, revision: this.revision, withValues: false }, this.#reads)
        : new ListedKeys(this.#listed.get(prefix) ?? []),
    );
  }

  readKeys(
    keys: readonly ByteString[],
    signal: AbortSignal,
    options?: KeyOptions,
  ): AsyncIterable<readonly StoredKey[]> {
    const { revision } = this;
    return readStoredKeys(
      keys.map((key) => ({ key, revision })),
      this.#reads,
      signal,
      options,
    );
  }

  async #readPrefixes(
    prefixes: readonly ByteString[],
    options: Pick<RangeRequest, 'countOnly' | 'keysOnly'>,
    signal: AbortSignal,
  ) {
    const requests = prefixes.map((prefix) => ({
      key: rangeStart(prefix),
      rangeEnd: rangeEnd(prefixEnd(prefix)),
      revision: this.revision,
      ...options,
    }));
    const responses = await readRanges(requests, this.#reads, signal);
    this.#reads.budget.countKeysVisited(responses.reduce((sum, { count }) => sum + count, 0));
    return responses;
  }
}

const toKeyVersion = ({ key, createRevision, modRevision, version }: KeyValue): KeyVersion => ({
  key: fromBytes(key),
  createRevision,
  modRevision,
  version,
});

/** Keys that were read already. */
class ListedKeys implements SortedKeys {
  readonly requests = 0;
  readonly keysRead = 0;
  readonly #keys: readonly KeyVersion[];
  #at = 0;

  constructor(keys: readonly KeyVersion[]) {
    this.#keys = keys;
  }

  async peek(): Promise<KeyVersion | undefined> {
    return this.#keys[this.#at];
  }

  advance(): void {
    this.#at += 1;
  }
}

/** A key at a revision; 0 is the current revision. */
export interface KeyAt {
  readonly key: ByteString;
  readonly revision: number;
}

type RangeRequest = Parameters<ListingPorts['range']>[0];

/** Reads several ranges, in one request if the ports can do that. */
export async function readRanges(
  requests: readonly RangeRequest[],
  { range, batch, budget }: ListingPorts,
  signal: AbortSignal,
) {
  const most = batch?.most ?? 1;
  const responses = [];
  for (let at = 0; at < requests.length; at += most) {
    await budget.waitForRequest(signal);
    const some = requests.slice(at, at + most).map((request) => ({ ...request, serializable: true }));
    const [first] = some;
    if (batch !== undefined) {
      responses.push(...(await batch.readRanges(some, { signal })));
    } else if (first !== undefined) {
      responses.push(await range(first, { signal }));
    }
  }
  return responses;
}

/** Limits for the number of values in one request. etcd allows 128 operations in a transaction. */
const valuesFirst = 16;
const valuesMost = 128;

/** Reads each key at its own revision. Keys that did not exist are left out, and so are values that the WAL lacks. */
export async function* readStoredKeys(
  wanted: readonly KeyAt[],
  reads: ListingPorts,
  signal: AbortSignal,
  options: KeyOptions = {},
): AsyncGenerator<readonly StoredKey[], void> {
  const size = new ResponseSize(valuesFirst, valuesMost);
  for (let at = 0; at < wanted.length;) {
    const responses = await size.request(wanted.length - at, (values) => {
      const requests = wanted
        .slice(at, at + values)
        .map(({ key, revision }) => ({ key: toBytes(key), revision, ...options }));
      return readRanges(requests, reads, signal);
    });
    const kvs = responses.flatMap((response) => response.kvs);
    size.recordResponse(
      responses.length,
      kvs.reduce((sum, { value }) => sum + value.length, 0),
    );
    at += responses.length;
    yield kvs.map(({ key, value, lease, createRevision, modRevision }) => ({
      key: fromBytes(key),
      value: storedBytesOf(value),
      content: value,
      lease,
      createRevision,
      modRevision,
    }));
  }
}

/** Like `readStoredKeys`, but returns a map by key. */
export async function readStoredMap(
  ...reading: Parameters<typeof readStoredKeys>
): Promise<ReadonlyMap<ByteString, StoredKey>> {
  const found = new Map<ByteString, StoredKey>();
  for await (const page of readStoredKeys(...reading)) {
    for (const stored of page) {
      found.set(stored.key, stored);
    }
  }
  return found;
}
