import type { CallOptions, EtcdClient } from './api.js';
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
export async function findProbeKey(
  { kv }: Pick<EtcdClient, 'kv'>,
  signal: AbortSignal | undefined,
): Promise<Probe> {
  const options: CallOptions = { signal };
  const probeWith = async (key: Uint8Array): Promise<Probe> => {
    const { header } = await kv.range({ key, countOnly: true, serializable: true }, options);
    return { key, revision: header?.revision ?? 0 };
  };
  try {
    return await probeWith(usual);
  } catch (error) {
    const grants = error instanceof EtcdError ? error.grants : undefined;
    const readable = grants?.find(({ mayRead, key }) => mayRead && key.length > 0);
    if (readable === undefined) {
      throw error;
    }
    return probeWith(readable.key);
  }
}
