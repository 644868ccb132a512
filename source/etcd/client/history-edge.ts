import type { EtcdClient } from './api.js';
import { EtcdError } from './errors.js';
import { findProbeKey } from './probe-key.js';

/**
 * Finds the oldest revision that can still be read: the last compaction, or 1. etcd reports it only after
 * reading its whole history, so this is a binary search with about 25 reads of a single key. `known` is the
 * result of the last search: if it still holds, one read is enough.
 * @throws EtcdError when the server refuses or does not respond.
 */
export async function findOldestReadableRevision(
  client: Pick<EtcdClient, 'kv'>,
  newest: number,
  signal?: AbortSignal,
  known = 1,
): Promise<number> {
  const { key } = await findProbeKey(client, signal);
  if (await isReadable(client, { key, revision: known }, signal)) {
    return known;
  }
  let compacted = known;
  let readable = newest;
  while (readable - compacted > 1) {
    const middle = compacted + Math.floor((readable - compacted) / 2);
    if (await isReadable(client, { key, revision: middle }, signal)) {
      readable = middle;
    } else {
      compacted = middle;
    }
  }
  return readable;
}

async function isReadable(
  { kv }: Pick<EtcdClient, 'kv'>,
  asked: { readonly key: Uint8Array; readonly revision: number },
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const request = { ...asked, countOnly: true, serializable: true };
  try {
    await kv.range(request, { signal });
    return true;
  } catch (error) {
    if (error instanceof EtcdError && error.kind === 'compacted') {
      return false;
    }
    throw error;
  }
}
