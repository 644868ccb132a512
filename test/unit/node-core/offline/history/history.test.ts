import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { fromBytes } from '../../../../../node-core/formats/schema/byte-string.js';
import { createLogHistory } from '../../../../../node-core/offline/history/history.js';
import type { LogHistory } from '../../../../../node-core/offline/history/log-history.js';
import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmType,
  AuthUserAddRequest,
  Compare,
  Compare_CompareTarget,
  DeleteRangeRequest,
  LeaseGrantRequest,
  PutRequest,
  RequestOp,
  ResponseHeader,
  TxnRequest,
} from '../../../../../proto/generated/etcdserverpb.js';
import { seededRandom } from '../../../../support/seeded-random.js';
import { auditChanges, everything } from './audit.js';
import { Clients, kubernetesHabits } from './clients.js';
import { RecordedCluster, RecordedLog } from './recorded-cluster.js';

const directory = mkdtempSync(join(tmpdir(), 'etcdscope-history-'));
const alarm = { memberID: 1n, alarm: AlarmType.NOSPACE };
const clusters: RecordedCluster[] = [];
after(async () => {
  rmSync(directory, { recursive: true });
  await Promise.all(clusters.map((cluster) => cluster.close()));
});

function createCluster(): RecordedCluster {
  const cluster = new RecordedCluster();
  clusters.push(cluster);
  return cluster;
}

const put = (cluster: RecordedCluster, key: string, value: string) =>
  cluster.apply({ put: PutRequest.create({ key: Buffer.from(key), value: Buffer.from(value) }) });

const compact = (cluster: RecordedCluster) =>
  cluster.apply({ compaction: { revision: cluster.revision, physical: false } });

const work = (cluster: RecordedCluster, count: number) =>
  new Clients(cluster, seededRandom(count), { ...kubernetesHabits, keys: 10, leases: 0 }).send(count);

const open = (cluster: RecordedCluster, log: RecordedLog, backups: string[] = []): LogHistory =>
  createLogHistory(log, cluster.ports, backups, { leastEntries: 500 });

/** The key `/rest` is written before the log begins, and deleted at its end. */
async function deleteKeyAtRest(value: string, backup: string) {
  const cluster = createCluster();
  put(cluster, '/rest', value);
  put(cluster, '/kept', value);
  await cluster.saveBackup(backup);
  put(cluster, '/purged', '');
  put(cluster, '/purged', '');
  work(cluster, 100);
  const revision = cluster.revision - 10;
  const key = Buffer.from('/rest');
  const compare = [Compare.create({ key, target: Compare_CompareTarget.MOD, modRevision: 2 })];
  const success = [RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key }) })];
  cluster.apply({ txn: { compare, success, failure: [] } });
  const read = async (backups: string[]) => {
    const result = await open(cluster, new RecordedLog(cluster, 5), backups).range({ key, revision });
    return {
      values: result?.response.kvs.map((kv) => fromBytes(kv.value)),
      withoutValue: result?.gaps.withoutValue.map((name) => fromBytes(name)),
    };
  };
  return { cluster, read };
}

describe('a value from before the log', () => {
  test('comes from the cluster until it is compacted, and is then missing by name', async () => {
    const { cluster, read } = await deleteKeyAtRest('ours', join(directory, 'unused.db'));
    assert.deepEqual(await read([]), { values: ['ours'], withoutValue: [] });
    compact(cluster);
    assert.deepEqual(await read([]), { values: [], withoutValue: ['/rest'] });
  });

  test('comes from an older backup, but not from that of a twin cluster', async () => {
    const ours = join(directory, 'ours.db');
    const twins = join(directory, 'twins.db');
    const { cluster, read } = await deleteKeyAtRest('ours', ours);
    await deleteKeyAtRest('of the twin', twins);
    compact(cluster);
    assert.deepEqual(await read([ours]), { values: ['ours'], withoutValue: [] });
    assert.deepEqual(await read([twins]), { values: [], withoutValue: ['/rest'] });
  });

  test('is missing if any bit of its backup is flipped, or comes from the next backup', async () => {
    const [sound, flipped] = [join(directory, 'sound.db'), join(directory, 'flipped.db')];
    const { cluster, read } = await deleteKeyAtRest('ours', sound);
    compact(cluster);
    appendFileSync(sound, hash('sha256', readFileSync(sound), 'buffer'));
    const stored = readFileSync(sound).indexOf('/rest');
    for (let offset = stored - 24; offset < stored + 48; offset += 1) {
      const bytes = readFileSync(sound);
      bytes.writeUInt8(bytes.readUInt8(offset) ^ (1 << (offset % 8)), offset);
      writeFileSync(flipped, bytes);
      assert.deepEqual(await read([flipped]), { values: [], withoutValue: ['/rest'] });
      assert.deepEqual(await read([flipped, sound]), { values: ['ours'], withoutValue: [] });
    }
  });

  test('is not taken from a backup that was overwritten after its check', async () => {
    const path = join(directory, 'overwritten.db');
    const { cluster } = await deleteKeyAtRest('ours', path);
    compact(cluster);
    utimesSync(path, 0, 0);
    const history = open(cluster, new RecordedLog(cluster, 5), [path]);
    const request = { key: Buffer.from('/rest'), revision: cluster.revision - 10 };
    assert.equal((await history.range(request))?.response.kvs.length, 1);
    writeFileSync(path, readFileSync(path, 'latin1').replace('ours', 'ourS'), 'latin1');
    assert.equal((await history.range(request))?.gaps.withoutValueCount, 1);
  });
});

describe('a backup of a history that a restore has discarded', () => {
  const key = Buffer.from('/config');
  const guarded = (cluster: RecordedCluster, modRevision: number, operation: Partial<RequestOp>) => {
    const compare = [Compare.create({ key, target: Compare_CompareTarget.MOD, modRevision })];
    cluster.apply({ txn: { compare, success: [RequestOp.create(operation)], failure: [] } });
  };

  /** Both histories write `/config` at revision 4, with entry 3. This one deletes it later. */
  async function fork(name: string) {
    const lost = join(directory, `${name}.db`);
    const [former, cluster] = [createCluster(), createCluster()];
    for (const [each, value] of [
      [former, 'lost'],
      [cluster, 'ours'],
    ] as const) {
      put(each, '/kept', 'in both');
      put(each, '/config', 'in both');
      guarded(each, 3, { requestPut: PutRequest.create({ key, value: Buffer.from(value) }) });
    }
    await former.saveBackup(lost);
    work(cluster, 100);
    const revision = cluster.revision - 10;
    guarded(cluster, 4, { requestDeleteRange: DeleteRangeRequest.create({ key }) });
    compact(cluster);
    const read = async (log: RecordedLog) => {
      const history = open(cluster, log, [lost]);
      const result = await history.range({ key, revision });
      const { base } = await history.reach(0);
      return [
        base,
        result?.response.kvs.map(({ value }) => fromBytes(value)),
        result?.gaps.withoutValueCount,
      ];
    };
    return { cluster, read };
  }

  test('gives no value to a key with the same revision', async () => {
    const { cluster, read } = await fork('older');
    assert.deepEqual(await read(new RecordedLog(cluster, 6)), [undefined, [], 1]);
  });

  test('is no base, although it has the index and the revision of an entry', async () => {
    const { cluster, read } = await fork('inside');
    assert.deepEqual(await read(new RecordedLog(cluster, 2)), [undefined, [], 1]);
  });

  test('is not taken for the restored one, although the replay fits if the first write fails', async () => {
    const { cluster, read } = await fork('restored');
    const log = Object.assign(new RecordedLog(cluster, 3), { beginsWithRestore: true });
    const [base, values] = await read(log);
    assert.equal(base, undefined);
    assert.notDeepEqual(values, ['lost']);
  });
});

describe('a backup right after the beginning of the log', () => {
  const other = PutRequest.create({ key: Buffer.from('/rest'), value: Buffer.from('other') });
  const compare = [Compare.create({ key: other.key, target: Compare_CompareTarget.MOD, modRevision: 2 })];
  for (const [name, before, failing] of [
    ['an alarm refused', { alarm: { ...alarm, action: AlarmAction.ACTIVATE } }, { put: other }],
    [
      'lost a race',
      {},
      { txn: TxnRequest.create({ compare, success: [RequestOp.create({ requestPut: other })] }) },
    ],
  ] as const) {
    test(`is a base although the log has a put that ${name}`, async () => {
      const cluster = createCluster();
      const backup = join(directory, `${name}.db`);
      put(cluster, '/rest', 'first');
      put(cluster, '/rest', 'old');
      cluster.apply(before);
      cluster.apply(failing);
      const index = cluster.entries.length;
      cluster.apply({ alarm: { ...alarm, action: AlarmAction.DEACTIVATE } });
      await cluster.saveBackup(backup);
      put(cluster, '/rest', 'new');
      compact(cluster);
      const result = await open(cluster, new RecordedLog(cluster, index), [backup]).range({
        key: other.key,
        revision: 3,
      });
      assert.deepEqual(
        result?.response.kvs.map(({ value }) => fromBytes(value)),
        ['old'],
      );
    });
  }
});

test("a value that is compared after a base is the backup's, although it is older than the log", async () => {
  const cluster = createCluster();
  const backup = join(directory, 'compared.db');
  const key = Buffer.from('/rest');
  const keepValue = () => cluster.apply({ put: PutRequest.create({ key, ignoreValue: true }) });
  put(cluster, '/rest', 'old');
  keepValue();
  compact(cluster);
  await cluster.saveBackup(backup);
  const { revision } = cluster;
  keepValue();
  const compare = [Compare.create({ key, target: Compare_CompareTarget.VALUE, value: Buffer.from('old') })];
  const [success = [], failure = []] = ['same', 'other'].map((value) => [
    RequestOp.create({ requestPut: PutRequest.create({ key, value: Buffer.from(value) }) }),
  ]);
  cluster.apply({ txn: { compare, success, failure } });
  put(cluster, '/rest', 'new');
  compact(cluster);
  const history = open(cluster, new RecordedLog(cluster, 2), [backup]);
  const request = { ...everything, fromRevision: revision + 1, toRevision: cluster.revision };
  assert.deepEqual((await auditChanges(history, cluster, { ...request, values: 'both' })).inexact, []);
});

describe('a backup of etcd 3.4, whose index lags,', () => {
  test('lies before a later change of users, although it has the alarms of the entries after that', async () => {
    const cluster = createCluster();
    const backup = join(directory, 'users.db');
    cluster.apply({
      authUserAdd: AuthUserAddRequest.create({ name: 'root', options: { noPassword: true } }),
    });
    cluster.apply({ authRoleAdd: { name: 'root' } });
    cluster.apply({ authUserGrantRole: { user: 'root', role: 'root' } });
    put(cluster, '/rest', 'old');
    await cluster.saveBackup(backup);
    cluster.apply({ alarm: { ...alarm, action: AlarmAction.ACTIVATE } });
    cluster.apply({ authEnable: {} });
    cluster.apply({ alarm: { ...alarm, action: AlarmAction.DEACTIVATE } });
    put(cluster, '/rest', 'refused');
    const { base } = await open(cluster, new RecordedLog(cluster, 4), [backup]).reach(0);
    assert.deepEqual(base, { revision: 2, backup });
  });

  for (const [name, before, lease, after] of [
    ['grant of a lease', { leaseRevoke: { id: 7n } }, 7n, { leaseGrant: { id: 7n, ttl: 60 } }],
    [
      'end of an alarm',
      { alarm: { ...alarm, action: AlarmAction.ACTIVATE } },
      0n,
      { alarm: { ...alarm, action: AlarmAction.DEACTIVATE } },
    ],
  ] as const) {
    test(`is a base although it has the later ${name}`, async () => {
      const cluster = createCluster();
      const backup = join(directory, `${name}.db`);
      put(cluster, '/rest', 'old');
      put(cluster, '/other', '');
      cluster.apply(before);
      const { revision } = cluster;
      const index = cluster.entries.length;
      cluster.apply({ put: PutRequest.create({ key: Buffer.from('/refused'), lease }) });
      cluster.apply(after);
      await cluster.saveBackup(backup, index);
      put(cluster, '/rest', 'new');
      compact(cluster);
      const history = open(cluster, new RecordedLog(cluster, index), [backup]);
      assert.deepEqual((await history.reach(0)).base, { revision, backup });
      const request = { ...everything, fromRevision: revision + 1, toRevision: cluster.revision };
      assert.deepEqual((await auditChanges(history, cluster, { ...request, values: 'both' })).inexact, []);
    });
  }
});

describe('a history', () => {
  test('reads only the end of the log for recent changes', async () => {
    const cluster = createCluster();
    work(cluster, 2_000);
    const log = new RecordedLog(cluster, 100);
    const request = { ...everything, fromRevision: cluster.revision - 50, toRevision: cluster.revision };
    const { inexact } = await auditChanges(open(cluster, log), cluster, { ...request, values: 'new' });
    assert.deepEqual(inexact, []);
    assert.ok(log.firstIndex > 1_000);
  });

  test('reads no older entries for the gaps of a preview', async () => {
    const cluster = createCluster();
    cluster.apply({ leaseGrant: LeaseGrantRequest.create({ id: 7n, ttl: 60 }) });
    cluster.apply({ put: PutRequest.create({ key: Buffer.from('/leased'), lease: 7n }) });
    work(cluster, 2_000);
    const request = { key: Buffer.from('/leased'), countOnly: true, revision: cluster.revision };
    cluster.apply({ leaseRevoke: { id: 7n } });
    work(cluster, 50);
    const log = new RecordedLog(cluster, 1);
    const history = open(cluster, log);
    const preview = await history.range({ ...request, isPreview: true });
    assert.deepEqual([preview?.gaps.unnamedDeletions, preview?.isPartial], [1, true]);
    assert.ok(log.firstIndex > 1_000);
    assert.equal((await history.range(request))?.response.count, 1);
    assert.equal((await history.range({ ...request, isPreview: true }))?.isPartial, undefined);
  });

  test('has the plain puts of one key without a base', async () => {
    const cluster = createCluster();
    for (let count = 0; count < 40; count += 1) {
      put(cluster, '/counter', `${count}`);
    }
    const request = { ...everything, fromRevision: 12, toRevision: cluster.revision, values: 'new' } as const;
    assert.equal(
      (await auditChanges(open(cluster, new RecordedLog(cluster, 11)), cluster, request)).found,
      30,
    );
  });

  test('shows nothing of a log that the live keys contradict', async () => {
    const [logged, live] = [createCluster(), createCluster()];
    for (let count = 0; count < 40; count += 1) {
      put(logged, `/logged/${count}`, '');
      put(live, `/live/${count}`, '');
    }
    const request = { ...everything, fromRevision: 2, toRevision: 41, values: 'new' } as const;
    const { revisions, holes } = await open(live, new RecordedLog(logged, 1)).changes(request);
    assert.deepEqual({ revisions, holes }, { revisions: [], holes: [{ fromRevision: 2, toRevision: 41 }] });
  });

  test('refuses the log of another cluster', async () => {
    const cluster = createCluster();
    const header = ResponseHeader.create({ clusterId: 0xbadn });
    const readLive = async () => ({ header, kvs: [], more: false, count: 0 });
    const history = createLogHistory(new RecordedLog(cluster, 1), { ...cluster.ports, readLive }, []);
    await assert.rejects(history.reach(0), /belongs to cluster 7, and the endpoint to cluster bad/);
  });

  test('can be used after a cancelled call', async () => {
    const cluster = createCluster();
    work(cluster, 50);
    const history = open(cluster, new RecordedLog(cluster, 1));
    const controller = new AbortController();
    const cancelled = history.reach(0, { signal: controller.signal });
    queueMicrotask(() => controller.abort());
    await assert.rejects(cancelled, { name: 'AbortError' });
    assert.equal((await history.reach(0)).newestRevision, cluster.revision);
  });
});

describe('a history with a limit of bytes', () => {
  /** In a recorded log, an entry counts as one byte. */
  function openLimited(bytesMax: number) {
    const cluster = createCluster();
    for (let count = 0; count < 3_000; count += 1) {
      put(cluster, `/${count % 7}`, `${count}`);
    }
    return {
      cluster,
      history: createLogHistory(new RecordedLog(cluster, 1), cluster.ports, [], { bytesMax }),
    };
  }

  test('has the changes within the limit, and says that older ones are unread', async () => {
    const { cluster, history } = openLimited(400);
    const { oldestRevision, isAtLimit, isWhole } = await history.reach(0);
    assert.deepEqual([cluster.revision - oldestRevision, isAtLimit, isWhole], [400, true, false]);
    const request = { ...everything, fromRevision: 2, toRevision: cluster.revision, values: 'new' } as const;
    assert.equal((await auditChanges(history, cluster, request)).found, 400);
  });

  test('reads a smaller WAL whole', async () => {
    const { oldestRevision, isAtLimit, isWhole } = await openLimited(5_000).history.reach(0);
    assert.deepEqual([oldestRevision, isAtLimit, isWhole], [1, undefined, true]);
  });

  test('solves later entries only for a request that names them', async () => {
    const { cluster, history } = openLimited(400);
    const { newestRevision } = await history.reach(0);
    put(cluster, '/later', '');
    assert.equal((await history.reach(0)).newestRevision, newestRevision);
    const range = { fromRevision: cluster.revision, toRevision: cluster.revision };
    assert.equal((await auditChanges(history, cluster, { ...everything, ...range, values: 'new' })).found, 1);
  });
});
