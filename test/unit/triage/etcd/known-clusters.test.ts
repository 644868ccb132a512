import assert from 'node:assert/strict';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { type KnownCluster, KnownClusters } from '../../../../source/etcd/connect/members/known-clusters.js';
import { setMemoryScope } from '../../../../source/etcd/connect/members/memory-scope.js';
import { findReplacement } from '../../../../source/triage/evidence/data-directories/earlier-data.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';
import { clusterId, clusterOf, membersOf, withStatus } from '../../../support/triage/cluster-evidence.js';
import { containerOf } from '../../../support/triage/local-containers.js';

const cluster = (host: number, change: Partial<KnownCluster> = {}): KnownCluster => ({
  peers: [`10.0.0.${host}:2380`],
  endpoints: ['127.0.0.1:2379'],
  backups: undefined,
  clusterId: BigInt(host),
  revision: 9,
  seenAtMs: host * 1_000,
  ...change,
});

test('clusters are found by any of their members, also when many programs write at once', async (t) => {
  const directory = temporaryDirectory(t);
  const hosts = Array.from({ length: 30 }, (_, index) => index + 1);
  await Promise.all(hosts.map((host) => new KnownClusters(directory).remember(cluster(host))));
  const clusters = new KnownClusters(directory);
  const findId = async (wanted: KnownCluster) => (await clusters.find(wanted))?.clusterId;
  for (const host of hosts) {
    const grown = cluster(host, { peers: ['10.0.0.99:2380', `10.0.0.${host}:2380`], clusterId: 7_000n });
    assert.equal(await findId(grown), BigInt(host));
  }
  const elsewhere = cluster(1, { clusterId: 7_000n, endpoints: ['tunnel:2379'] });
  assert.equal(await findId(elsewhere), undefined, 'another network has the same addresses');
  await clusters.remember(cluster(2, { backups: '/backups', endpoints: ['10.0.0.2:2379'] }));
  const rebuilt = cluster(50, { peers: ['10.0.0.1:2380', '10.0.0.2:2380'] });
  await clusters.remember(rebuilt);
  assert.deepEqual(await clusters.find(cluster(1, { clusterId: 7_000n })), {
    ...(await clusters.find(rebuilt)),
    clusterId: 50n,
    backups: '/backups',
  });
});

test('at most a hundred clusters are kept, and damaged files are ignored', async (t) => {
  const directory = temporaryDirectory(t);
  await mkdir(join(directory, 'clusters'));
  for (const text of ['', 'null', '[]', '{"peers":["10.0.0.1:2380"]}', '{"peers":']) {
    await writeFile(join(directory, 'clusters', `${text.length}.json`), text);
  }
  const clusters = new KnownClusters(directory);
  assert.equal(await clusters.find(cluster(1)), undefined);
  for (let host = 1; host <= 103; host += 1) {
    await clusters.remember(cluster(host));
  }
  assert.equal(await clusters.find(cluster(3)), undefined);
  assert.notEqual(await clusters.find(cluster(4)), undefined);
  assert.ok((await readdir(join(directory, 'clusters'))).length <= 105);
});

test('a cluster is another one by its id, or when its revision went far back with a quorum', () => {
  const evidence = clusterOf([1, 2, 3].map((ordinal) => withStatus(ordinal, { revision: 50_000 })));
  const seen = (revision: number, id = clusterId) => ({ clusterId: id, revision });
  assert.equal(findReplacement(evidence, seen(40_000)), undefined);
  assert.equal(findReplacement(evidence, seen(50_900)), undefined, 'a member may lag');
  assert.equal(findReplacement(evidence, seen(90_000)), 'older');
  assert.equal(findReplacement(evidence, seen(1, 5n)), 're-initialized');
  const why = { reason: 'timeout', message: 'no response' } as const;
  const silent = clusterOf(membersOf(3), { quorumRead: { known: false, why } });
  assert.equal(findReplacement(silent, seen(90_000_000)), undefined);
});

test('two Compose projects with the same peer URLs and cluster id are remembered apart', async (t) => {
  const clusters = new KnownClusters(temporaryDirectory(t));
  t.after(() => setMemoryScope([]));
  const connect = (...ordinals: number[]) =>
    setMemoryScope(ordinals.map((each) => containerOf(each, 'running')));
  connect(1, 2);
  await clusters.remember(cluster(1, { revision: 5_000 }));
  connect(3, 4);
  assert.equal(await clusters.find(cluster(1)), undefined);
  assert.equal(await clusters.findByPeer(cluster(1).peers), undefined);
  await clusters.remember(cluster(1, { revision: 7 }));
  assert.equal((await clusters.find(cluster(1)))?.revision, 7);
  connect(2);
  assert.equal((await clusters.find(cluster(1)))?.revision, 5_000);
  const etcd = containerOf(2, 'running');
  const compose = { project: 'later', service: 'm2', files: [], directory: '', environmentFiles: [] };
  setMemoryScope([{ ...etcd, container: { ...(etcd.container ?? assert.fail()), compose } }]);
  assert.equal(await clusters.find(cluster(1)), undefined, 'another project has a container of that name');
});
