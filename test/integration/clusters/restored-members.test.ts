import assert from 'node:assert/strict';
import { cp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { ClusterService, KVService } from '../../../proto/generated/etcdserverpb.js';
import { findLeader, waitForSameData } from '../../support/etcd/ask-members.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import {
  type NodeCluster,
  type NodeClusterMember,
  startNodeCluster,
} from '../../support/etcd/node-cluster.js';
import { eventually } from '../../support/eventually.js';
import { runProgram } from '../../support/program/run-program.js';
import { bytes } from '../../support/wire/requests.js';
import { fill, read, restoreWithEtcd, saveWithEtcdctl } from '../../support/wire/snapshot-contents.js';
import { startNodeCore, startSubject } from '../../support/wire/subjects.js';
import { WireClient } from '../../support/wire/wire-client.js';

/** Starts a cluster that will be lost. Its flags and ports stay. */
async function startLostCluster(t: TestContext): Promise<NodeCluster> {
  const cluster = await startNodeCluster(3);
  t.after(() => cluster.stop());
  return cluster;
}

async function connect<T>(address: string, use: (client: WireClient) => Promise<T>): Promise<T> {
  const client = new WireClient(address);
  try {
    return await use(client);
  } finally {
    client.close();
  }
}

const put = (address: string, key: string) =>
  connect(address, async (client) => {
    const answer = await client.call(KVService.put, { key: bytes(key), value: bytes('v') });
    assert.ok('response' in answer, inspect(answer));
  });

/** The flags that each host gets, apart from its name. */
const describeCluster = ({ members }: NodeCluster) => [
  `--initial-cluster=${members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()}`,
];

const describeMember = ({ name, peerUrl }: NodeClusterMember) => [
  `--name=${name}`,
  `--initial-advertise-peer-urls=${peerUrl}`,
];

/** Replaces the data of a member that does not run. */
async function restore(
  cluster: NodeCluster,
  member: NodeClusterMember,
  snapshot: string,
  ...flags: string[]
): Promise<void> {
  await rm(member.dataDirectory, { recursive: true, force: true });
  // The other members may have later data.
  const bump = flags.includes('--mark-compacted') ? [] : ['--bump-revision=0'];
  const args = [...describeMember(member), ...describeCluster(cluster), ...flags, ...bump];
  const restored = ['snapshot', 'restore', snapshot, `--data-dir=${member.dataDirectory}`, ...args];
  const { code, stderr } = await runProgram(restored);
  assert.equal(code, 0, stderr);
}

for (const [source, tool, flags] of [
  ['3.4', '3.4', []],
  ['3.6', '3.6', []],
  ['node-core', '3.6', ['--bump-revision=1000', '--mark-compacted']],
] as const) {
  test(`a snapshot of ${source} is restored for three members, with the data that etcd restores`, async (t) => {
    if (!haveEtcd(t, tool) || !haveEtcd(t, '3.6')) {
      return;
    }
    const cluster = await startLostCluster(t);
    const [first, second, third] = cluster.members;
    assert.ok(first !== undefined && second !== undefined && third !== undefined);
    await Promise.all(cluster.members.map((member) => member.end('SIGKILL')));
    const directory = dirname(first.dataDirectory);
    const snapshot = join(directory, 'snapshot.db');
    const subject = await startSubject(source, []);
    t.after(() => subject.stop());
    await connect(subject.address, fill);
    await saveWithEtcdctl('3.6', snapshot, subject.address);

    await restore(cluster, first, snapshot, ...flags);
    await restore(cluster, second, snapshot, ...flags);
    await rm(third.dataDirectory, { recursive: true });
    const ofEtcd = [...describeMember(third), ...describeCluster(cluster), ...flags];
    await restoreWithEtcd(tool, snapshot, third.dataDirectory, ofEtcd);
    const single = await restoreWithEtcd(tool, snapshot, join(directory, 'single'), flags);
    const etcd = await startSubject(tool, [`--data-dir=${single}`]);
    t.after(() => etcd.stop());
    const expected = await connect(etcd.address, read);

    await Promise.all(cluster.members.map((member) => member.start()));
    for (const { address } of cluster.members) {
      assert.deepEqual(await connect(address, read), expected);
    }
  });
}

test('restored members form a cluster that outlives one of them, and takes in others', async (t) => {
  const cluster = await startLostCluster(t);
  const [first, second, third] = cluster.members;
  assert.ok(first !== undefined && second !== undefined && third !== undefined);
  const snapshot = join(dirname(first.dataDirectory), 'snapshot.db');
  await put(first.address, 'saved');
  const saved = await runProgram(['snapshot', 'save', snapshot, '--endpoints', first.address]);
  assert.equal(saved.code, 0, saved.stderr);
  await put(first.address, 'lost');
  await Promise.all(cluster.members.map((member) => member.end('SIGKILL')));
  for (const member of cluster.members) {
    await restore(cluster, member, snapshot);
  }
  await Promise.all(cluster.members.map((member) => member.start()));
  const keys = await connect(second.address, (client) =>
    client.call(KVService.range, { key: bytes('a'), rangeEnd: bytes('z') }),
  );
  assert.ok('response' in keys);
  assert.deepEqual(
    keys.response.kvs.map(({ key }) => Buffer.from(key).toString()),
    ['saved'],
  );
  await third.end('SIGKILL');
  await eventually('the others take a write', () =>
    put(first.address, 'later').then(
      () => true,
      () => false,
    ),
  );
  await third.start();
  await waitForSameData(cluster.members);

  const prepared = await cluster.prepareMember('m4');
  await eventually('the members are connected for long enough', () =>
    connect(first.address, async (client) => {
      const added = await client.call(ClusterService.memberAdd, { peerURLs: [prepared.peerUrl] });
      return 'response' in added;
    }),
  );
  const names = cluster.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`);
  const joined = await prepared.join([...names, `m4=${prepared.peerUrl}`].join());
  await waitForSameData([...cluster.members, joined]);
  await joined.end('SIGTERM');
  await joined.start();
  await put(joined.address, 'at the new one');
  await waitForSameData([...cluster.members, joined]);
});

test('a member without the data of the restored cluster is refused in a sentence', async (t) => {
  const cluster = await startLostCluster(t);
  const [first, second, third] = cluster.members;
  assert.ok(first !== undefined && second !== undefined && third !== undefined);
  const snapshots: string[] = [];
  for (const key of ['one', 'two']) {
    await put(first.address, key);
    const snapshot = join(dirname(first.dataDirectory), `${key}.db`);
    const saved = await runProgram(['snapshot', 'save', snapshot, '--endpoints', first.address]);
    assert.equal(saved.code, 0, saved.stderr);
    snapshots.push(snapshot);
  }
  const [one = '', two = ''] = snapshots;
  await Promise.all(cluster.members.map((member) => member.end('SIGTERM')));
  await restore(cluster, first, one);
  await rm(second.dataDirectory, { recursive: true });
  await cp(first.dataDirectory, second.dataDirectory, { recursive: true });
  await assert.rejects(second.start(), /has the data of m1 at .*, not of m2/u, 'one restore was copied');
  await restore(cluster, second, one);
  await Promise.all([first.start(), second.start()]);
  const refused = new RegExp(
    `${third.dataDirectory} does not have the data of its cluster: other data was restored or initialized for m1 at ${first.peerUrl}, m2 at`,
    'u',
  );
  await assert.rejects(third.start(), refused, 'it has the old data');
  await restore(cluster, third, two);
  await assert.rejects(third.start(), refused, 'another snapshot was restored');
  await restore(cluster, third, one, '--initial-cluster-token=other');
  await assert.rejects(third.start(), refused, 'it belongs to another cluster');
  await rm(third.dataDirectory, { recursive: true });
  await assert.rejects(third.start(), refused, 'it is empty');
  await put(first.address, 'three');
  await restore(cluster, third, one);
  await third.start();
  await waitForSameData(cluster.members);

  await second.end('SIGKILL');
  await restore(cluster, second, one);
  await assert.rejects(second.start(), /m2 has run in this cluster before, .*`etcdctl member remove/u);
  await assert.rejects(
    startNodeCore([`--data-dir=${second.dataDirectory}`]),
    /was restored for a cluster of 3 members: start each with the --initial-cluster of the restore/u,
  );
  const alone = await startNodeCore([`--data-dir=${second.dataDirectory}`, '--force-new-cluster']);
  t.after(() => alone.stop());
  await put(alone.address, 'alone');
  // If m2 was the leader, a write that m1 forwards to it before the election is lost.
  await findLeader([first, third]);
  await put(first.address, 'four');
});

test('members that were restored from different snapshots do not form a cluster', async (t) => {
  const cluster = await startLostCluster(t);
  const [first] = cluster.members;
  assert.ok(first !== undefined);
  const snapshots: string[] = [];
  for (const { name } of cluster.members) {
    await put(first.address, name);
    const snapshot = join(dirname(first.dataDirectory), `${name}.db`);
    const saved = await runProgram(['snapshot', 'save', snapshot, '--endpoints', first.address]);
    assert.equal(saved.code, 0, saved.stderr);
    snapshots.push(snapshot);
  }
  await Promise.all(cluster.members.map((member) => member.end('SIGTERM')));
  for (const [position, member] of cluster.members.entries()) {
    await restore(cluster, member, snapshots[position] ?? '');
  }
  // The last member may keep waiting, because the others have ended before it has asked both.
  const starts = cluster.members.map((member) => member.start());
  await assert.rejects(Promise.race(starts), /does not have the data of its cluster/);
  const write = { key: bytes('k'), value: bytes('v') };
  for (const { address } of cluster.members) {
    const answer = await connect(address, (client) => client.call(KVService.put, write));
    assert.ok('code' in answer, 'no two of them accept a write');
  }
});
