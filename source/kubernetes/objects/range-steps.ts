import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { KvApi } from '../../etcd/client/api.js';

type Page = readonly KeyValue[];

/** The two steps of a decrypting client's `range`, for a reader that requests its next page between them. */
export interface RangeSteps {
  /** Delivers the stored bytes. */
  readonly kv: Pick<KvApi, 'range' | 'txn'>;
  /** Delivers a page in one part or more. */
  decrypt(kvs: Page, signal: AbortSignal): AsyncIterable<Page> | Iterable<Page>;
}

const recorded = new WeakMap<KvApi, RangeSteps>();

export function recordRangeSteps(kv: KvApi, steps: RangeSteps): void {
  recorded.set(kv, steps);
}

/** For any other client, the first step is its whole `range`. */
export const findRangeSteps = (kv: KvApi): RangeSteps => recorded.get(kv) ?? { kv, decrypt: (kvs) => [kvs] };
