import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectMarked, selectPrefix } from '../../../source/actions/edit/selection.js';
import { connect } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { rootUser } from '../../support/etcd/logins.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { startGrpcProxy } from '../../support/etcd/start-proxy.js';
import { testSeed } from '../../support/seeded-random.js';
import {
  createPorts,
  listNumbered,
  performKeys,
  planKeys,
  playDeletions,
  putAll,
} from '../../support/undo/play-deletion.js';
import { openUndoStage } from '../../support/undo/stage.js';

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`etcd ${version}: a deletion guards ranges`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const stage = openUndoStage(t, etcd.endpoints.join());
    const { client, put, change, run, read } = stage;

    await t.test('generated deletions end as in the model', () => playDeletions(stage, testSeed(), 6));

    await t.test('also behind the gRPC proxy', async (each) => {
      const proxy = await startGrpcProxy(version, etcd.endpoints);
      each.after(() => proxy.end('SIGKILL'));
      await playDeletions(openUndoStage(each, proxy.endpoint), testSeed() + 100, 2, { undoes: false });
    });

    await t.test('undo and undelete find all keys in the WAL after a compaction', async () => {
      await putAll(client, listNumbered('/logged/', 750));
      for (const isUndo of [true, false]) {
        const undo = await change('del /logged/ --prefix --yes');
        await client.kv.compact({ revision: await put('/other', '1') });
        const said = await run(isUndo ? undo : 'undelete /logged/ --prefix --yes');
        assert.equal(Object.keys(await read('/logged/')).length, 750, said);
      }
    });

    await t.test('a run lists keys again whose names are too large to keep', async () => {
      const keys = listNumbered('/long/', 1_100).map((key) => key.padEnd(30_000, 'x'));
      await putAll(client, keys);
      const plan = await planKeys(
        createPorts(client, (_, send) => send()),
        selectPrefix('/long/'),
      );
      await put('/long/new', 'theirs');
      assert.equal((await performKeys(plan)).keys.changed, keys.length);
      assert.deepEqual(await read('/long/'), { '/long/new': 'theirs' });
    });

    await t.test('a server that takes few operations gets smaller transactions', async () => {
      await putAll(client, listNumbered('/few/', 1_000));
      await etcd.terminate();
      await etcd.restart(['--max-txn-ops=36']);
      const said = await run('del /few/ --prefix --yes');
      assert.deepEqual(await read('/few/'), {}, said);
    });
  });

  test(`etcd ${version}: a user deletes marked directories around keys that are not theirs`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, auth: { rootPassword: rootUser.password } });
    t.after(etcd.stop);
    const own = ['/app/a/', '/app/c/'];
    await etcd.etcdctl('user', 'add', 'app:hush');
    await etcd.etcdctl('role', 'add', 'app');
    await etcd.etcdctl('user', 'grant-role', 'app', 'app');
    const { client, put, read } = openUndoStage(t, etcd.endpoints.join(), rootUser);
    for (const prefix of own) {
      await etcd.etcdctl('role', 'grant-permission', 'app', 'readwrite', prefix, '--prefix');
      await putAll(client, listNumbered(prefix, 1_150));
    }
    await put('/app/b', 'theirs');
    const limited = connect(t, { endpoints: etcd.endpoints, user: { name: 'app', password: 'hush' } });
    let guards = 0;
    const ports = createPorts(limited, (request, send) => {
      guards += request.compare?.length ?? 0;
      return send();
    });
    const { outcome, message } = await performKeys(
      await planKeys(ports, selectMarked(own.map(selectPrefix))),
    );
    assert.deepEqual([outcome, await read('/app/')], ['done', { '/app/b': 'theirs' }], String(message));
    assert.ok(guards > 0);
  });
}
