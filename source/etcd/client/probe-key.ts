import type { EtcdClient } from './api.js';
import { EtcdError } from './errors.js';

/**
 * The first key to try, which etcdctl uses for its health check. A count of one key costs the server a single
 * lookup in its index, whatever the key.
 */
const usual = new TextEncoder().encode('health');

export interface Probe {
  /** A key that this user may read. */
  readonly key: Uint8Array;
  /** The newest revision of the member that responded. */
  readonly revision: number;
}

/**
 * Finds a key that this user may read. Others are useless for a probe, because etcd checks permissions before
 * revisions.
 * @throws EtcdError when there is none, or the server does not respond.
 */
export const findProbeKey = (
  { kv }: Pick<EtcdClient, 'kv'>,
  signal: AbortSignal | undefined,
): Promise<Probe> =>
  withProbeKey(async (key) => {
    const { header } = await kv.range({ key, countOnly: true, serializable: true }, { signal });
    return { key, revision: header?.revision ?? 0 };
  });

/** Makes a read with the usual key. If this user may not read that key, repeats the read with a key of the user's roles. */
export async function withProbeKey<T>(read: (key: Uint8Array) => Promise<T>): Promise<T> {
  try {
    return await read(usual);
  } catch (error) {
    const grants = error instanceof EtcdError ? error.grants : undefined;
    const readable = grants?.find(({ mayRead, key }) => mayRead && key.length > 0);
    if (readable === undefined) {
      throw error;
    }
    return read(readable.key);
  }
}
