import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';

/** A key without its value, from a keys-only range. */
export interface FoundKey {
  readonly key: ByteString;
  readonly createRevision?: number;
  readonly modRevision: number;
  /** Number of changes since it was created, including its creation. */
  readonly version: number;
  /** 0: no lease, or not known, because etcd leaves it out of a keys-only range from 3.7 on. */
  readonly lease: bigint;
  /** True when the request for the lease of a lock's candidate failed. */
  readonly isLeaseUnknown?: boolean;
}

export function toFoundKey({ key, createRevision, modRevision, version, lease }: KeyValue): FoundKey {
  return { key: fromBytes(key), createRevision, modRevision, version, lease };
}

/** A result of a listing: a new child, in byte order, or the count of a child that was reported before. */
export type Discovery =
  | { readonly kind: 'leaf'; readonly found: FoundKey }
  /** `count` is undefined while it is not known. `firstKey` is there when the listing was asked for it. */
  | {
      readonly kind: 'directory';
      readonly path: ByteString;
      readonly count: number | undefined;
      readonly firstKey?: ByteString;
    }
  | { readonly kind: 'counted'; readonly path: ByteString; readonly count: number };
