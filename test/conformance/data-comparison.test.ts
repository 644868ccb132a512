import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { realClock } from '../../node-core/ports/real-clock.js';
import { openBackend } from '../../node-core/storage/backend/open.js';
import {
  AlarmRequest_AlarmAction as AlarmAction,
  type AlarmRequest,
  AlarmType,
  KVService,
  MaintenanceService,
} from '../../proto/generated/etcdserverpb.js';
import { waitForSameData } from '../support/etcd/ask-members.js';
import { haveEtcd } from '../support/etcd/etcd-binaries.js';
import { joinEtcd } from '../support/etcd/join-etcd.js';
import { type NodeClusterMember, startNodeCluster } from '../support/etcd/node-cluster.js';
import { startEtcd } from '../support/etcd/start-etcd.js';
import { eventually } from '../support/eventually.js';
import { bytes } from '../support/wire/requests.js';
import { WireClient } from '../support/wire/wire-client.js';

function connect(t: TestContext, { address }: Pick<NodeClusterMember, 'address'>) {
  const client = new WireClient(address);
  t.after(() => client.close());
  return {
    put: (key: string, value: string) => client.call(KVService.put, { key: bytes(key), value: bytes(value) }),
    alarm: async (request: Partial<AlarmRequest>) => {
      const answer = await client.call(MaintenanceService.alarm, request);
      return 'response' in answer ? answer.response.alarms : undefined;
    },
    status: async () => {
      const answer = await client.call(MaintenanceService.status, {});
      return 'response' in answer ? answer.response : undefined;
    },
  };
}

/** Changes the stored value `right` of a stopped member into `wrong`, as a faulty disk or program could. */
async function damage({ dataDirectory }: NodeClusterMember): Promise<void> {
  const backend = await openBackend({
    directory: join(dataDirectory, 'member', 'backend'),
    clock: realClock,
    commitIntervalMs: 100,
    commitBytes: 1 << 20,
    onWriteError: (error) => {
      throw error;
    },
  });
  const stored = [...backend.range('key', {})].find(({ value }) => Buffer.from(value).includes('right'));
  assert.ok(stored !== undefined, 'the value is on the disk');
  const text = Buffer.from(stored.value).toString('latin1').replace('right', 'wrong');
  backend.put('key', stored.key, Buffer.from(text, 'latin1'));
  await backend.close();
}

/** Starts three members with the key `k`, and stops one that does not lead. */
async function startWithStoppedFollower(t: TestContext, flags: readonly string[]) {
  const cluster = await startNodeCluster(3, { flags });
  t.after(() => cluster.stop());
  const [first] = cluster.members;
  assert.ok(first !== undefined);
  assert.ok('response' in (await connect(t, first).put('k', 'right')));
  // A quorum acknowledges the put, and the follower that is stopped need not be part of it.
  await waitForSameData(cluster.members);
  const { leader } = (await connect(t, first).status()) ?? {};
  for (const member of cluster.members) {
    const id = (await connect(t, member).status())?.header?.memberId;
    if (id !== undefined && id !== leader) {
      await member.end('SIGTERM');
      const others = cluster.members.filter((other) => other !== member);
      return { follower: member, id, others };
    }
  }
  throw new Error('no member follows');
}

test('data that changed on the disk of a member raises the CORRUPT alarm, which stops writes', async (t) => {
  const { follower, id, others } = await startWithStoppedFollower(t, ['--corrupt-check-time=300ms']);
  const [other] = others;
  assert.ok(other !== undefined);
  const client = connect(t, other);
  await eventually('a comparison without the stopped member finds nothing', () =>
    others.some((member) => member.log().includes('finished peer corruption check')),
  );
  assert.deepEqual(await client.alarm({ action: AlarmAction.GET }), []);
  await damage(follower);
  await follower.start();
  const alarms = await eventually('an alarm is raised', async () => {
    const raised = await client.alarm({ action: AlarmAction.GET });
    return raised !== undefined && raised.length > 0 && raised;
  });
  assert.deepEqual(alarms, [{ memberID: id, alarm: AlarmType.CORRUPT }]);
  for (const member of [follower, ...others]) {
    const put = await connect(t, member).put('k', 'later');
    assert.deepEqual(put, { code: 15, message: 'etcdserver: corrupt cluster' });
    const health = await fetch(`http://${member.address}/health`);
    assert.deepEqual(await health.json(), { health: 'false', reason: 'ALARM CORRUPT' });
  }
});

test('a member with other data than its peers refuses to start if it compares before', async (t) => {
  const flags = ['--feature-gates=InitialCorruptCheck=true'];
  const { follower } = await startWithStoppedFollower(t, flags);
  await follower.start();
  assert.match(follower.log(), /initial corruption checking passed/);
  await follower.end('SIGTERM');
  await damage(follower);
  await assert.rejects(follower.start(), /found data inconsistency with peers/);
});

test('in a cluster of real etcds, the hashes of a compaction name the member with other data', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const flags = ['--feature-gates=CompactHashCheck=true', '--compact-hash-check-time=300ms'];
  const etcd = await startEtcd({ version: '3.6', members: 2, flags });
  t.after(() => etcd.stop());
  const { member, id } = await joinEtcd(t, etcd, { flags });
  await connect(t, member).put('k', 'right');
  await connect(t, member).put('other', '1');
  await member.end('SIGTERM');
  await damage(member);
  await member.start();
  await etcd.etcdctl('compact', '3');
  const seeAlarm = async (leader: string) => {
    const alarms = await eventually(
      `${leader} raises an alarm`,
      async () => (await etcd.etcdctl('alarm', 'list')) || undefined,
    );
    assert.equal(alarms, `memberID:${BigInt(`0x${id}`)} alarm:CORRUPT \n`);
  };
  await seeAlarm('a real etcd');
  await eventually('the member leads', () => etcd.etcdctl('move-leader', id).catch(() => undefined));
  await etcd.etcdctl('alarm', 'disarm');
  await seeAlarm('the member itself');
  assert.match(member.log(), /Detected compaction hash mismatch/);
});
