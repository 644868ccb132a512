import type { ByteString } from '../../base/bytes/byte-string.js';
import type { ValueSummary } from '../../keyspace/values/summary.js';
import type { ChangeWords } from '../../keyspace/watch/log-entry.js';

/** A change is marked for this time, in milliseconds. */
export const markedMs = 60_000;

export interface LeaseEnd {
  /** When the lease ends unless it is renewed, in wall milliseconds. */
  readonly atMs: number;
  readonly ttlMs: number;
}

/** A text, divided at the part that a search has found. */
export interface Excerpt {
  readonly before: string;
  readonly found: string;
  readonly after: string;
}

export type ValueLine =
  | { readonly kind: 'reading' }
  | { readonly kind: 'unread'; readonly reason: string }
  | {
      readonly kind: 'read';
      readonly summary: ValueSummary;
      /** The last change in the words of Watch, if it was seen and both values may be shown. */
      readonly change?: ChangeWords | undefined;
      /** The text that a search in values has found. `masked`: it is in a part that may not be shown. */
      readonly excerpt?: Excerpt | 'masked' | undefined;
      /** 0 for no lease. The row's own id is not enough, because listings of etcd 3.7 have none. */
      readonly leaseId: bigint;
      readonly lease?: LeaseEnd | undefined;
    };

export type ValueLines = ReadonlyMap<ByteString, ValueLine>;
