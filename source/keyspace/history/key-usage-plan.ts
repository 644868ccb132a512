import type { ByteString } from '../../base/bytes/byte-string.js';
import { isLargeRead } from '../../base/large-read.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import { limitEstimate } from '../search/database-bytes.js';
import { describeReadingCost } from '../search/describe-usage.js';
import { estimateValueBytes } from '../search/key-search.js';
import { surveyUsage, type UsagePorts } from '../search/usage.js';
import { unaskedKeysMax } from '../tree/budget.js';
import { noSeparator } from '../tree/separator.js';
import { planReplay, type ReplayPlan } from './replay/plan-replay.js';

export interface KeyUsagePorts extends UsagePorts {
  /** Delivers the values as they are stored, and nothing from the WAL. */
  readonly client: EtcdClient;
  readonly signal: AbortSignal;
}

/** The reads of `du --by key`. */
export interface KeyUsagePlan {
  readonly prefix: ByteString;
  readonly oldest: number;
  readonly replay: ReplayPlan;
  /** The cost in whole sentences. */
  readonly cost: string;
  /** True if the operator has to accept the cost. */
  readonly needsConsent: boolean;
  /** True if the cost is worth showing before the read. */
  readonly isLarge: boolean;
}

const unaskedBytesMax = 100_000_000;

/**
 * Counts the keys and revisions, and reads a few values.
 * @param isExact replays the whole history, whatever its size
 * @throws EtcdError
 */
export async function planKeyUsage(
  prefix: ByteString,
  isExact: boolean,
  ports: KeyUsagePorts,
): Promise<KeyUsagePlan> {
  const { client, signal, budget } = ports;
  const query = { by: 'prefix', prefix, separator: noSeparator, depth: 1 } as const;
  const now = await surveyUsage(query, ports);
  const newest = now.revision;
  const oldest = await findOldestReadableRevision(client, newest, signal);
  // Keys that were deleted since the compaction are read too.
  const then = await surveyUsage({ ...query, revision: oldest }, ports);
  const larger = then.keys > now.keys ? then : now;
  const sampled = await estimateValueBytes({ prefix, revision: larger.revision }, false, ports);
  const values = await limitEstimate(sampled, ports, signal);
  const { bytes } = values;

  const purpose = isExact || !budget.isPaced ? 'largest-keys-exact' : 'largest-keys';
  const known = { liveBytes: bytes, ownKeys: [prefix] };
  const replay = await planReplay(purpose, { after: oldest, newest }, ports, known);
  const { after, reason, bytesMax, isCostly } = replay;

  const history = describeShare(newest - after, newest - oldest);
  const size = after < newest && bytesMax !== 'unknown' ? ` (up to about ${byteSize(bytesMax)})` : '';
  const omission = reason === undefined ? '' : ` Older history is left out: ${reason}.`;
  return {
    prefix,
    oldest,
    replay,
    cost: `Reading ${history}${size}, and every value: ${describeReadingCost(larger.keys, values, budget)}.${omission}`,
    isLarge: isCostly || omission !== '' || isLargeRead({ keys: larger.keys, bytes }),
    needsConsent: isCostly || (budget.isPaced && (larger.keys > unaskedKeysMax || bytes > unaskedBytesMax)),
  };
}

function describeShare(replayed: number, kept: number): string {
  const all = `${formatCount(kept, 'revision')} of history`;
  if (replayed >= kept) {
    return all;
  }
  return replayed === 0 ? `none of the ${all}` : `the newest ${formatNumber(replayed)} of ${all}`;
}
