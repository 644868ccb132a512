import assert from 'node:assert/strict';
import { copyFile, cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { bucketNames } from '../../../node-core/formats/schema/buckets.js';
import { decodeCounter, metaKeys } from '../../../node-core/formats/schema/meta.js';
import { openDatabaseFile } from '../../../node-core/offline/open/database-file.js';
import { FileBackend } from '../../../node-core/offline/open/file-backend.js';
import { readConfState, readMembers } from '../../../node-core/storage/membership/cluster.js';
import { User } from '../../../proto/generated/authpb.js';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../proto/generated/etcdserverpb.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { freePorts } from '../../support/network/free-ports.js';
import { writeHistory } from '../../support/node-core/offline-history.js';
import { startNodeCore } from '../../support/wire/subjects.js';
import { backUp, createMemberHost, type MemberHost } from './member-host.js';
import { put } from './writes.js';

/** Returns the buckets without the salted password hashes, and without the position in the log. */
function readBuckets(path: string) {
  const file = openDatabaseFile(path);
  try {
    const backend = new FileBackend(file);
    const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');
    const raw = bucketNames.map(
      (name) =>
        [name, [...backend.range(name, {})].map(({ key, value }) => `${hex(key)}=${hex(value)}`)] as const,
    );
    const compacted =
      backend.get('meta', metaKeys.scheduledCompaction) ?? assert.fail('the compaction is lost');
    return {
      ...Object.fromEntries(raw),
      // A replay only schedules a compaction, which etcd finishes at its start.
      key: [...backend.range('key', { start: compacted })].map(({ value }) => hex(value)),
      authUsers: [...backend.range('authUsers', {})].map(({ value }) =>
        hex(User.encode({ ...User.decode(value), password: new Uint8Array() })),
      ),
      members: readMembers(backend),
      meta: {
        compaction: hex(compacted),
        confState: readConfState(backend),
      },
    };
  } finally {
    file.close();
  }
}

function readStoredIndex(path: string): number {
  const file = openDatabaseFile(path);
  const index = decodeCounter(new FileBackend(file).get('meta', metaKeys.consistentIndex));
  file.close();
  return index;
}

/** Logs each kind of entry, with refused ones among them. Returns the last revision. */
async function writeEveryKind(
  { etcdctl }: MemberHost,
  client: EtcdClient,
  password: string,
): Promise<number> {
  await writeHistory(client);
  const { id } = await client.lease.grant({ ttl: 3_600 });
  await put(client, 'revoked', 'x', id);
  await client.lease.revoke(id);
  const urls = (await freePorts(4)).map((port) => `--peer-urls=http://127.0.0.1:${port}`);
  const addLearner = async (url = '') =>
    /^Member +(\w+)/u.exec(await etcdctl('member', 'add', 'm', '--learner', url))?.[1] ?? '';
  const removed = await addLearner(urls[0]);
  await etcdctl('member', 'remove', removed);
  await addLearner(urls[1]);
  await assert.rejects(addLearner(urls[2]), /too many learner/u);
  const memberID = (await client.maintenance.status()).header?.memberId ?? 0n;
  await etcdctl('member', 'update', memberID.toString(16), urls[3] ?? '');
  await client.maintenance.alarm({
    action: AlarmRequest_AlarmAction.ACTIVATE,
    memberID,
    alarm: AlarmType.NOSPACE,
  });
  await assert.rejects(put(client, 'refused', 'x'));
  await etcdctl('alarm', 'disarm');
  await etcdctl('role', 'add', 'reader');
  await etcdctl('role', 'grant-permission', 'reader', 'read', 'last');
  await etcdctl('user', 'add', `ann:${password}`);
  await etcdctl('user', 'grant-role', 'ann', 'reader');
  await etcdctl('user', 'add', 'root:old');
  await etcdctl('user', 'grant-role', 'root', 'root');
  await client.auth.userChangePassword({ name: 'root', password: 'new' });
  const revision = await put(client, 'last', 'write');
  await etcdctl('auth', 'enable');
  return revision;
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`etcd ${version}: every replay of a WAL gives the database that etcd made of it`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const host = await createMemberHost(t, version);
    const at = (name: string) => join(host.root, name);
    const asRoot = (endpoint: string) =>
      connect(t, { endpoints: [endpoint], user: { name: 'root', password: 'new' } });
    await put(await host.start(), 'first', 'write');
    await host.stop('SIGTERM');
    const database = join(host.data, 'member/snap/db');
    await copyFile(database, at('old.db'));
    // Only etcd 3.4 accepts a password of more than 72 bytes.
    const password = 'p'.repeat(version === '3.4' ? 80 : 8);
    const revision = await writeEveryKind(host, await host.start('--strict-reconfig-check=false'), password);
    const readKeys = () => host.etcdctl('get', '', '--prefix', '--user=root:new');
    const keys = await readKeys();
    const expected = readBuckets(await backUp(host, asRoot(host.endpoint), 'expected.db'));
    await host.stop();
    await copyFile(at('old.db'), database);
    await cp(host.data, at('sound'), { recursive: true });
    await cp(host.data, at('damaged'), { recursive: true });
    await writeFile(at('damaged/member/snap/db'), '');

    const assertRestores = async (snapshot: string) => {
      await host.restore(snapshot);
      assert.equal(await readKeys(), keys);
      assert.equal(await host.etcdctl('get', 'last', `--user=ann:${password}`), 'last\nwrite\n');
      await host.stop();
    };
    const sources = {
      open: ['--file', at('sound')],
      salvage: ['--file', at('damaged')],
      moment: ['--file', at('sound'), '--at', String(revision)],
    };
    for (const [name, flags] of Object.entries(sources)) {
      await t.test(name, async () => {
        const saved = at(`${name}.db`);
        const { code, stderr } = await host.run('snapshot', 'save', saved, ...flags);
        assert.equal(code, 0, stderr);
        assert.deepEqual(readBuckets(saved), expected);
        assert.ok(readStoredIndex(saved) > revision, 'the file says that it has the replayed entries');
        await assertRestores(saved);
      });
    }
    await t.test('take-over', async () => {
      const node = await startNodeCore([`--data-dir=${at('sound')}`, '--take-over', '--force-new-cluster']);
      t.after(() => node.stop());
      const saved = await backUp(host, asRoot(`http://${node.address}`), 'taken.db');
      // The bundled server removes the other members, and publishes its own name and version.
      const ignored = { members: [], members_removed: [], cluster: [], meta: [] };
      const actual = readBuckets(saved);
      assert.deepEqual({ ...actual, ...ignored }, { ...expected, ...ignored });
      assert.deepEqual(
        actual.members.map(({ id }) => id),
        expected.members.flatMap(({ id, isLearner }) => (isLearner ? [] : id)),
      );
      for (const [name, word] of [
        ['root', 'new'],
        ['ann', password],
      ] as const) {
        const { kv } = connect(t, { endpoints: [`http://${node.address}`], user: { name, password: word } });
        assert.equal((await kv.range({ key: Buffer.from('last') })).count, 1);
      }
    });
  });
}
