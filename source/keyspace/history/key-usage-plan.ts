import type { ByteString } from '../../base/bytes/byte-string.js';
import { isLargeRead } from '../../base/large-read.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findBytesInUse } from '../../etcd/client/capabilities.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import { ignoreDenied, isDenied } from '../../etcd/client/read-failure.js';
import { limitEstimate } from '../search/database-bytes.js';
import { describeReadingCost } from '../search/describe-usage.js';
import { estimateValueBytes } from '../search/key-search.js';
import { surveyUsage, type UsagePorts } from '../search/usage.js';
import { unaskedKeysMax } from '../tree/budget.js';
import { countKeys } from '../tree/count.js';
import { noSeparator } from '../tree/separator.js';
import { findReplayLimit, type ReplayLimit, unaskedChangesMax } from './replay-limit.js';
import type { RevisionSpan } from './replay-revisions.js';

export interface KeyUsagePorts extends UsagePorts {
  /** Delivers the values as they are stored, and nothing from the WAL. */
  readonly client: EtcdClient;
  readonly signal: AbortSignal;
}

/** The reads of `du --by key`. */
export interface KeyUsagePlan {
  readonly prefix: ByteString;
  readonly oldest: number;
  readonly newest: number;
  /** The limits of the replay. */
  readonly revisionsMax: number;
  readonly bytesMax: number;
  readonly changesMax: number;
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

  const { hasRaft, replayRevisionsMax = Number.POSITIVE_INFINITY } = await client.readCapabilities({
    signal,
  });
  const status = await client.maintenance.status({ signal }).catch(ignoreDenied);
  const usedBytes = (status && findBytesInUse(status, hasRaft)) || Number.POSITIVE_INFINITY;
  const isWhole = isExact || !budget.isPaced;
  const kept = newest - oldest;
  const bytesMax = isWhole || usedBytes <= unaskedBytesMax ? Number.POSITIVE_INFINITY : unaskedBytesMax;
  // Small recent revisions can hide large older revisions, so the mean size of a revision limits the replay too.
  const historyShare = Number.isFinite(usedBytes) ? bytesMax / Math.max(1, usedBytes - bytes) : 1;
  const affordable = Math.min(unaskedChangesMax, Math.ceil(kept * Math.min(1, historyShare)));
  const span = { after: newest - affordable, newest };
  const limit = await limitReplay(span, prefix, hasRaft, ports);
  const revisionsMax = Math.min(replayRevisionsMax, isWhole ? kept : newest - limit.after);

  const history = describeShare(revisionsMax, kept);
  const bound = Math.min(bytesMax, usedBytes);
  const size = revisionsMax > 0 && Number.isFinite(bound) ? ` (up to about ${byteSize(bound)})` : '';
  const isHeavy = budget.isPaced && isExact && (limit.after > oldest || usedBytes > unaskedBytesMax);
  const risk = isHeavy
    ? ' The history is not rate-limited: etcd loads it into memory repeatedly, and writes can wait for seconds each time.'
    : '';
  const omission =
    isWhole || limit.reason === undefined ? '' : ` Older history is left out: ${limit.reason}.`;
  return {
    prefix,
    oldest,
    newest,
    revisionsMax,
    bytesMax,
    changesMax: isWhole ? Number.POSITIVE_INFINITY : unaskedChangesMax,
    cost: `Reading ${history}${size}, and every value: ${describeReadingCost(larger.keys, values, budget)}.${risk}${omission}`,
    isLarge: isHeavy || omission !== '' || isLargeRead({ keys: larger.keys, bytes }),
    needsConsent: isHeavy || (budget.isPaced && (larger.keys > unaskedKeysMax || bytes > unaskedBytesMax)),
  };
}

/** etcd loads the changes of other keys too, so they are counted if the user may read them. */
async function limitReplay(
  span: RevisionSpan,
  prefix: ByteString,
  hasRaft: boolean,
  ports: KeyUsagePorts,
): Promise<ReplayLimit> {
  const findBelow = (counted: ByteString) =>
    findReplayLimit(span, (revision) => countKeys(counted, revision, ports, ports.signal));
  return hasRaft && ports.budget.isPaced
    ? findBelow('').catch((error) => (isDenied(error) ? findBelow(prefix) : Promise.reject(error)))
    : { after: span.after };
}

function describeShare(replayed: number, kept: number): string {
  const all = `${formatCount(kept, 'revision')} of history`;
  if (replayed >= kept) {
    return all;
  }
  return replayed === 0 ? `none of the ${all}` : `the newest ${formatNumber(replayed)} of ${all}`;
}
