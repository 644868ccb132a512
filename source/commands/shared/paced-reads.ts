import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import type { EtcdClient } from '../../etcd/client/api.js';
import { Budget, ratesFor } from '../../keyspace/tree/budget.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { RangeBatch } from '../../keyspace/tree/range-batch.js';
import type { CommandIo } from './command.js';

/** Creates the reads of one command. They share one budget, so that the command does not load the cluster. */
export function createPacedReads(client: EtcdClient, io: CommandIo): ListingPorts {
  return {
    range: (request, options) => client.kv.range(request, options),
    stream: (request, options) => client.kv.rangeStream(request, options),
    batch: new RangeBatch(client.kv),
    budget: new Budget(ratesFor(client), {
      nowMs: io.now,
      sleep: (delayMs, signal) => sleep(delayMs, undefined, { signal }),
    }),
    pause: () => setImmediate(),
    nowMs: io.now,
  };
}
