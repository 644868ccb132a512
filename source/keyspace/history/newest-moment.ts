import type { EtcdClient } from '../../etcd/client/api.js';
import { findMoment } from './find-moment.js';
import type { Moment } from './moment.js';

/**
 * Reads the newest revision and its time, which is known if a Kubernetes keeps its Leases here. It takes a few small
 * reads. Rejects as the client does.
 */
export async function readNewestMoment(client: Pick<EtcdClient, 'kv'>, nowMs: number): Promise<Moment> {
  const found = await findMoment({ kind: 'back', revisions: 0 }, { client, clock: [], nowMs });
  return found.kind === 'moment' ? found.moment : { revision: found.newest, time: undefined };
}
