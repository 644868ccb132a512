import type { ByteString } from '../../base/bytes/byte-string.js';
import type { ValueSummary } from '../../keyspace/values/summary.js';

/** A change is marked for this time, in milliseconds. */
export const markedMs = 60_000;

export interface LeaseEnd {
  /** When the lease ends unless it is renewed, in wall milliseconds. */
  readonly atMs: number;
  readonly ttlMs: number;
}

export type ValueLine =
  | { readonly kind: 'reading' }
  | { readonly kind: 'unread'; readonly reason: string }
  | {
      readonly kind: 'read';
      readonly summary: ValueSummary;
      /** The previous value, if a change was seen and the value may be shown. */
      readonly was?: string | undefined;
      /** True if that change has replaced a credential. */
      readonly isRotated?: boolean | undefined;
      readonly lease?: LeaseEnd | undefined;
    };

export type ValueLines = ReadonlyMap<ByteString, ValueLine>;
