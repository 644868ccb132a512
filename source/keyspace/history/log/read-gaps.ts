import {
  type ByteString,
  fromBytes,
  keyAfter,
  rangeEnd,
  rangeStart,
} from '../../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import type { Span } from '../../tree/partition.js';
import { GapTally } from './gap-tally.js';
import type { OpenHistory } from './open-history.js';
import { createPastClient } from './past-client.js';

export interface PastSpan extends Span {
  readonly revision: number;
}

const pageKeys = 200;

/**
 * Finds what the WAL lacks of some keys, for a reader that must say so before its first key. Undefined while
 * etcd has the revision. Rejects as a read of the keys does.
 */
export async function readGaps(
  storedClient: EtcdClient,
  openHistory: OpenHistory | undefined,
  { from, to, revision }: PastSpan,
  signal: AbortSignal,
): Promise<GapTally | undefined> {
  const first = { key: rangeStart(from), revision, serializable: true };
  if (
    !(await storedClient.kv.range({ ...first, countOnly: true }, { signal }).then(() => false, isCompacted))
  ) {
    return undefined;
  }
  const tally = new GapTally();
  const { kv } = createPastClient(storedClient, openHistory, { onGaps: (gaps) => tally.add(gaps) });
  for (let next: ByteString | undefined = from; next !== undefined;) {
    const request = { ...first, key: rangeStart(next), rangeEnd: rangeEnd(to), limit: pageKeys };
    const { kvs, more } = await kv.range(request, { signal });
    const last = more ? kvs.at(-1) : undefined;
    next = last && keyAfter(fromBytes(last.key));
  }
  return tally;
}
