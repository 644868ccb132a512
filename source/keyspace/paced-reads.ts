import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import type { EtcdClient } from '../etcd/client/api.js';
import { RangeBatch } from '../etcd/ranges/range-batch.js';
import { readDatabaseBytes } from './search/database-bytes.js';
import { Budget, ratesFor } from './tree/budget.js';
import type { ListingPorts } from './tree/listing.js';

/** Creates the reads of one command. They share one budget, so that the command does not load the cluster. */
export function createPacedReads(
  client: EtcdClient,
  { now }: { readonly now: () => number },
): ListingPorts & { readonly batch: RangeBatch } {
  return {
    range: (request, options) => client.kv.range(request, options),
    stream: (request, options) => client.kv.rangeStream(request, options),
    batch: new RangeBatch(client.kv),
    budget: new Budget(ratesFor(client), {
      nowMs: now,
      sleep: (delayMs, signal) => sleep(delayMs, undefined, { signal }),
    }),
    readDatabaseBytes: (signal) => readDatabaseBytes(client, signal),
    pause: () => setImmediate(),
    nowMs: now,
  };
}
