/** One of three node-core members has wrong data. It is refused or repaired, and the others continue. */
import assert from 'node:assert/strict';
import { cp, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { KVService } from '../../../proto/generated/etcdserverpb.js';
import { askMember, findLeader, waitForSameData } from '../../support/etcd/ask-members.js';
import { type NodeClusterMember, startNodeCluster } from '../../support/etcd/node-cluster.js';
import { eventually } from '../../support/eventually.js';
import { bytes } from '../../support/wire/requests.js';

async function start(t: TestContext) {
  const cluster = await startNodeCluster(3);
  t.after(() => cluster.stop());
  const { members } = cluster;
  const leader = await findLeader(members);
  const follower = members.find((member) => member !== leader);
  assert.ok(follower !== undefined);
  return { members, leader, follower };
}

const put = (member: NodeClusterMember, key: string) =>
  eventually(`${key} is written`, () => askMember(member, KVService.put, { key: bytes(key) }));

test('a member on an old copy of its data says how to replace it, or catches up', async (t) => {
  const { members, leader, follower } = await start(t);
  const { dataDirectory } = follower;
  await follower.end('SIGTERM');
  await cp(dataDirectory, `${dataDirectory}-copy`, { recursive: true });
  await follower.start();
  for (const key of ['a', 'b', 'c']) {
    await put(follower, key);
  }
  await follower.end('SIGTERM');
  await rm(dataDirectory, { recursive: true });
  await rename(`${dataDirectory}-copy`, dataDirectory);
  const refusal = await follower.start().catch(String);
  // Only a leader that has seen the member with more entries can notice it. A new one sends them again.
  await eventually('the member is refused, or has the writes', async () => {
    const isRefused = /may be an old copy: .*`etcdctl member remove/u.test(refusal ?? follower.log());
    return isRefused || (await askMember(follower, KVService.range, { key: bytes('c') }))?.count === 1;
  });
  await put(leader, 'afterwards');
  await waitForSameData(members.filter((member) => member !== follower));
});

test('a member with a damaged log is refused, and the others continue', async (t) => {
  const { leader, follower } = await start(t);
  for (const key of ['in the middle', 'at the end']) {
    await put(follower, key);
  }
  await follower.end('SIGKILL');
  const directory = join(follower.dataDirectory, 'member', 'wal');
  const segment = join(directory, (await readdir(directory)).find((name) => name.endsWith('.wal')) ?? '');
  await using file = await open(segment, 'r+');
  await file.write('X', (await readFile(segment)).indexOf('in the middle'));
  await assert.rejects(follower.start(), /\.wal is damaged at offset \d+: .*replace this member/u);
  await put(leader, 'afterwards');
});

test('a member on a copy of the data of another one is refused', async (t) => {
  const { members, leader, follower } = await start(t);
  await Promise.all(members.map((member) => member.end('SIGTERM')));
  await rm(follower.dataDirectory, { recursive: true });
  await cp(leader.dataDirectory, follower.dataDirectory, { recursive: true });
  await assert.rejects(
    follower.start(),
    new RegExp(`has the data of ${leader.name} at ${leader.peerUrl}, not of ${follower.name}`, 'u'),
  );
  await follower.start('--force-new-cluster');
  await put(follower, 'a copy may continue alone');
});
