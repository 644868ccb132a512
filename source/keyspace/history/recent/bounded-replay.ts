/** Replays etcd's newest history without being asked to, so it reads less rather than delay a writer. */

import { allKeys } from '../../../base/bytes/byte-string.js';
import { formatNumber } from '../../../base/text/quantities.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { findBytesInUse } from '../../../etcd/client/capabilities.js';
import type { KeySpan } from '../../../etcd/client/granted-keys.js';
import { ignoreDenied } from '../../../etcd/client/read-failure.js';
import { findReplayLimit, type ReplayLimit, unaskedChangesMax } from '../replay-limit.js';
import { replayRecent } from '../replay-recent.js';
import type { RevisionSpan } from '../replay-revisions.js';
import { ChangeCollector } from '../timeline/replayed-history.js';

export interface ReplayPorts {
  /** Delivers values as they are stored. */
  readonly client: EtcdClient;
  /** The keys that the user may read, unless that is all keys. */
  readonly spans?: readonly KeySpan[] | undefined;
  /** The current number of keys, if the metrics have it. */
  readonly knownKeys?: number | undefined;
  readonly signal: AbortSignal;
}

/** `reason` is a clause. It is set unless the whole span was replayed. */
export interface BoundedReplay extends ReplayLimit {
  readonly changes: ChangeCollector;
}

interface Allowance {
  readonly revisionsMax: number;
  /** Undefined if all revisions are replayed at once. */
  readonly stepMax?: number;
}

/** etcd loads all changes of such a database in less than 100 ms. */
const tinyBytes = 4_000_000;
const largeBytes = 100_000_000;
const bytesMax = 8_000_000;

/** A revision has up to 1.5 MB, and its size is known only after etcd has loaded it. */
function chooseAllowance(usedBytes: number, isPrivate: boolean): Allowance {
  if (usedBytes <= tinyBytes) {
    return { revisionsMax: unaskedChangesMax };
  }
  return usedBytes <= largeBytes || isPrivate
    ? { revisionsMax: 8_000, stepMax: 2_000 }
    : { revisionsMax: 1_000, stepMax: 128 };
}

/**
 * @param span etcd must still have its revisions
 * @throws EtcdError
 */
export async function replayBounded(span: RevisionSpan, ports: ReplayPorts): Promise<BoundedReplay> {
  const { client, spans, signal } = ports;
  const { newest } = span;
  const { hasRaft } = await client.readCapabilities({ signal });
  const status = await client.maintenance.status({ signal, unexplained: true }).catch(ignoreDenied);
  const usedBytes = (status && findBytesInUse(status, hasRaft)) || Number.POSITIVE_INFINITY;
  const { revisionsMax, stepMax } = chooseAllowance(usedBytes, client.isPrivate === true);
  const allowed = { after: Math.max(span.after, newest - revisionsMax), newest };
  const hasWriters = hasRaft && client.isPrivate !== true;
  const limit = stepMax !== undefined && hasWriters ? await limitByKeys(allowed, usedBytes, ports) : allowed;
  const { tally, after } = await replayRecent(
    {
      after: limit.after,
      newest,
      ranges: spans === undefined ? { prefixes: [''], keys: [] } : { prefixes: [], keys: [], spans },
      bytesMax,
      ...(stepMax === undefined
        ? { changesMax: Number.POSITIVE_INFINITY }
        : { changesMax: unaskedChangesMax, stepMax }),
    },
    ports,
    () => new ChangeCollector(() => true),
  );
  if (after <= span.after) {
    return { changes: tally, after };
  }
  const reason = after === limit.after && 'reason' in limit ? limit.reason : undefined;
  const usual = `a replay of more than ${formatNumber(newest - after)} revisions ${client.isPrivate ? 'takes long' : 'may delay writes'}`;
  return { changes: tally, after, reason: reason ?? usual };
}

/** etcd loads the changes of all keys, also for a watch on a few of them. */
async function limitByKeys(span: RevisionSpan, usedBytes: number, ports: ReplayPorts): Promise<ReplayLimit> {
  const { client, spans, knownKeys, signal } = ports;
  if (spans !== undefined) {
    return { after: span.newest, reason: 'a replay may delay writes, and this user may not check that' };
  }
  const countKeys = async (revision: number) =>
    (await client.kv.range({ ...allKeys, countOnly: true, serializable: true, revision }, { signal })).count;
  return await findReplayLimit(span, countKeys, {
    keys: knownKeys,
    usedBytes,
    areReadsCostly: client.areReadsCostly(),
  });
}
