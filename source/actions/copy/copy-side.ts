import { type ByteString, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { hasSameValue, KeysAt, type KeyVersion, type SortedKeys } from '../../keyspace/history/keys-diff.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { markName } from './copy-mark.js';

/** The source or the target of a copy. */
export interface CopySide {
  readonly client: EtcdClient;
  readonly reads: ListingPorts;
  readonly prefix: ByteString;
}

export function rangeOf({ prefix }: Pick<CopySide, 'prefix'>): {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
} {
  return { key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)) };
}

/** A key that expires on the target is no copy of a permanent key. */
export const isCopied = (onSource: KeyVersion, onTarget: KeyVersion): boolean =>
  hasSameValue(onSource, onTarget) && (Boolean(onSource.lease) || !onTarget.lease);

/** Reads the cluster's newest revision, with a quorum. */
export async function readRevision(side: Omit<CopySide, 'reads'>): Promise<number> {
  const { key } = rangeOf(side);
  const { header } = await side.client.kv.range({ key, keysOnly: true });
  return header?.revision ?? 0;
}

/**
 * The keys of one side at a revision, with their values. Their names are without the prefix, so that two sides with
 * other prefixes can be compared. The mark is left out.
 */
export class NamesAt implements SortedKeys {
  readonly #keys: KeysAt;
  readonly #prefix: ByteString;

  /** @param from the first name */
  constructor({ prefix, reads }: CopySide, revision: number, from: ByteString, withValues = true) {
    this.#prefix = prefix;
    this.#keys = new KeysAt({ prefix, from: prefix + from, revision, withValues }, reads);
  }

  get requests(): number {
    return this.#keys.requests;
  }

  get keysRead(): number {
    return this.#keys.keysRead;
  }

  async peek(signal: AbortSignal | undefined): Promise<KeyVersion | undefined> {
    let next = await this.#keys.peek(signal);
    if (next?.key === this.#prefix + markName) {
      this.#keys.advance();
      next = await this.#keys.peek(signal);
    }
    return next && { ...next, key: next.key.slice(this.#prefix.length) };
  }

  advance(): void {
    this.#keys.advance();
  }
}
