import { type ByteString, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { hasSameValue, KeysAt, type KeyVersion, type SortedKeys } from '../../keyspace/history/keys-diff.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { markName } from './copy-mark.js';
import { isLeaseCopy } from './lease-id.js';

/** The source or the target of a copy. */
export interface CopySide {
  readonly client: EtcdClient;
  readonly reads: ListingPorts;
  readonly prefix: ByteString;
}

export function rangeOf({ prefix }: Pick<CopySide, 'prefix'>): Record<'key' | 'rangeEnd', Uint8Array> {
  return { key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)) };
}

/** True if a copy with any handling of leases can have written the target's key. A permanent key never gets a lease. */
export const isCopied = (onSource: KeyVersion, onTarget: KeyVersion): boolean =>
  hasSameValue(onSource, onTarget) && (Boolean(onSource.lease) || !onTarget.lease);

/** Decides which lease a key gets on the target. */
export interface LeaseRule {
  readonly target: Pick<CopySide, 'prefix'>;
  /** True to make all keys permanent. */
  readonly dropsLeases: boolean;
}

export const hasCopiedLease = (onSource: KeyVersion, onTarget: KeyVersion, { target }: LeaseRule): boolean =>
  Boolean(onSource.lease) && isLeaseCopy(onTarget.lease ?? 0n, onSource.lease ?? 0n, target.prefix);

/** True if the target's key has the value and the lease that this copy would give it. */
export function isInSync(onSource: KeyVersion, onTarget: KeyVersion, rule: LeaseRule): boolean {
  const isPermanent = rule.dropsLeases || !onSource.lease;
  return (
    hasSameValue(onSource, onTarget) &&
    (isPermanent ? !onTarget.lease : hasCopiedLease(onSource, onTarget, rule))
  );
}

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
