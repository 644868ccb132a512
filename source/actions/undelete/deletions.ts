import type { ByteString } from '../../base/bytes/byte-string.js';
import { KeysDiff } from '../../keyspace/history/keys-diff.js';
import type { KeyRanges } from '../../keyspace/history/replay-revisions.js';
import type { PastKeys, StoredKey } from './past-keys.js';

/**
 * Finds the keys of one moment that were deleted by a later moment, even if they exist again. Rejects with an
 * EtcdError.
 */
export async function compareMoments(
  past: PastKeys,
  later: PastKeys,
  { prefixes, keys }: KeyRanges,
  signal: AbortSignal,
): Promise<readonly ByteString[]> {
  const deleted: ByteString[] = [];
  const judge = (key: ByteString, before: Life | undefined, after: Life | undefined): void => {
    if (before !== undefined && before.createRevision !== after?.createRevision) {
      deleted.push(key);
    }
  };
  const [before, after] = await Promise.all([readAll(past, keys, signal), readAll(later, keys, signal)]);
  for (const key of keys) {
    judge(key, before.get(key), after.get(key));
  }
  const [old, present] = await Promise.all([
    past.openKeys(prefixes, signal),
    later.openKeys(prefixes, signal),
  ]);
  for (const [index, existed] of old.entries()) {
    const exist = present[index];
    if (exist === undefined) {
      break;
    }
    const diff = new KeysDiff(existed, exist);
    const next = () => diff.next(Number.POSITIVE_INFINITY, signal);
    for (let change = await next(); change !== undefined; change = await next()) {
      judge(change.key, change.before, change.after);
    }
  }
  return deleted;
}

type Life = Pick<StoredKey, 'createRevision'>;

async function readAll(
  state: PastKeys,
  keys: readonly ByteString[],
  signal: AbortSignal,
): Promise<ReadonlyMap<ByteString, StoredKey>> {
  const found = new Map<ByteString, StoredKey>();
  for await (const page of state.readKeys(keys, signal, { keysOnly: true })) {
    for (const stored of page) {
      found.set(stored.key, stored);
    }
  }
  return found;
}
