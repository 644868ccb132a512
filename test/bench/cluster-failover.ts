import { setTimeout as pause } from 'node:timers/promises';
import { KVService, PutRequest } from '../../proto/generated/etcdserverpb.js';
import type { BulkConnection } from '../../source/etcd/client/api.js';
import type { Bench, Goal } from './bench.js';
import { type ClusterTarget, portOf, startClusters, stopClusters } from './support/clusters.js';
import { alternate } from './support/compare.js';
import { connectBulk } from './support/connect-bulk.js';
import { median } from './support/statistics.js';

const goal: Goal = { must: 1.2, aim: 1 };
const rounds = 9;
const putEveryMs = 10;

/** The leader gets a SIGKILL. Clients of the other two members put keys all the time. */
export const clusterFailover: Bench = {
  name: 'cluster-failover',
  summary: 'time without service after the leader of three members is killed',
  async run(report) {
    const pair = await startClusters();
    try {
      const { ours, peer } = await alternate(pair, rounds, measureOutage);
      const rows = [
        ['median', median],
        ['longest', (outages: readonly number[]) => Math.max(...outages)],
      ] as const;
      for (const [name, of] of rows) {
        report({
          what: `from the kill to the first put, ${name} of ${rounds}`,
          ours: of(ours),
          peer: of(peer),
          peerName: pair.peer.name,
          unit: 'ms',
          better: 'less',
          goal,
        });
      }
    } finally {
      await stopClusters(pair);
    }
  },
};

async function measureOutage(target: ClusterTarget): Promise<number> {
  await target.settle();
  const { cluster, leader } = target;
  const others = cluster.members.filter((member) => member !== leader);
  const callers = await Promise.all(others.map((member) => connectBulk(portOf(member))));
  const killedMs = performance.now();
  await leader.end('SIGKILL');
  // Nothing can commit a put that begins now but a new leader. Puts that the old one would get are lost.
  const servedMs = await firstPut(callers);
  for (const caller of callers) {
    caller.close();
  }
  await leader.start();
  return servedMs - killedMs;
}

/** Resolves with the time of the first response. */
async function firstPut(callers: readonly BulkConnection[]): Promise<number> {
  const body = PutRequest.encode({ key: Buffer.from('/failover'), value: Buffer.from('v') });
  let servedMs: number | undefined;
  const end = (isOk: boolean): void => {
    servedMs ??= isOk ? performance.now() : undefined;
  };
  while (servedMs === undefined) {
    for (const caller of callers) {
      caller.call(KVService.put.path, body, end);
    }
    await pause(putEveryMs);
  }
  return servedMs;
}
