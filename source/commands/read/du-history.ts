import { byteSize, formatCount, formatNumber, percent } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import { countChanges } from '../watch/count-changes.js';
import { nameBytes } from '../watch/top-options.js';

/** kine keeps at least this many revisions. */
const sampledRevisions = 1_000;
const namedKindsMax = 3;

/**
 * Describes the history of a SQL store, which is what usually fills it. Reads the newest revisions, to name the kinds
 * that write most. @throws EtcdError
 */
export async function describeStoredHistory(
  client: EtcdClient,
  newest: number,
  signal: AbortSignal,
): Promise<string> {
  const oldest = await findOldestReadableRevision(client, newest, signal);
  const after = Math.max(oldest, newest - sampledRevisions);
  const request = { prefix: new Uint8Array(), after, newest, by: 'kind', sortBy: 'bytes' } as const;
  const { totals, isComplete } = await countChanges(client, request, signal);
  const { rows, bytesPerSecond: bytes } = totals;
  const kinds = rows
    .slice(0, namedKindsMax)
    .map((row) => `${percent(row.bytesPerSecond / bytes)} ${safeText(nameBytes(row, 'kind'))}`);
  return bytes === 0 || !isComplete
    ? ''
    : `The store keeps ${formatCount(newest - oldest, 'revision')} of history, each with its new and its previous value. The last ${formatNumber(newest - after)} wrote ${byteSize(bytes)} of new values: ${kinds.join(', ')}.\n`;
}
