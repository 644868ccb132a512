import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { prefixRange } from '../../../source/commands/shared/key-range.js';
import { bytes } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { rootUser } from '../../support/etcd/logins.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { testSeed } from '../../support/seeded-random.js';
import { playHistory } from '../../support/undo/play-history.js';
import { openUndoStage, type UndoStage } from '../../support/undo/stage.js';

const warning = /▲ only contents are compared/u;

/** Their deletion is one revision with more changes than a replay may load. */
async function createManyKeys({ client }: UndoStage): Promise<void> {
  for (let batch = 0; batch < 25; batch += 1) {
    const success = Array.from({ length: 1_000 }, (_, index) =>
      RequestOp.create({ requestPut: PutRequest.create({ key: bytes(`/many/${batch}/${index}`) }) }),
    );
    await client.kv.txn({ success });
  }
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`etcd ${version}: undo judges by revisions`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, flags: ['--max-txn-ops=1000'] });
    t.after(etcd.stop);
    const stage = openUndoStage(t, etcd.endpoints.join());
    const { client, put, change, run, read } = stage;
    const deleteManyKeys = () => client.kv.deleteRange(prefixRange(bytes('/many/')));

    await t.test('generated histories end as in the model', async () => {
      for (let round = 0; round < Number(process.env['ETCDSCOPE_SEEDS'] ?? 12); round += 1) {
        await playHistory(stage, testSeed() + round, 10);
      }
    });

    await t.test('a costly history is not replayed, and the plan warns', async () => {
      await Promise.all([put('/costly', 'x'), createManyKeys(stage)]);
      const undo = await change('del /costly --yes');
      await deleteManyKeys();
      const readEvents = async () =>
        /^etcd_debugging_mvcc_events_total (\S+)/mu.exec(
          await client.metricsPage(etcd.endpoints.join()),
        )?.[1];
      const before = Number(await readEvents());
      assert.match(await run(undo), warning);
      assert.ok(Number(await readEvents()) - before < 100);
      assert.deepEqual(await read('/costly'), { '/costly': 'x' });
    });

    await t.test('an undo warns and continues if its prompt cannot be replayed', async () => {
      await createManyKeys(stage);
      const said = await run(await change('del /costly --yes'), { atPrompt: deleteManyKeys });
      assert.match(said, /warning: .* created and deleted since its plan.*\ndone: /su);
      assert.deepEqual(await read('/costly'), { '/costly': 'x' });
    });

    await t.test('a compacted history is compared by contents, and the plan warns', async () => {
      await put('/compacted', 'x');
      const undo = await change('del /compacted --yes');
      await put('/other', '1');
      await client.kv.compact({ revision: await put('/other', '2') });
      assert.match(await run(undo), warning);
      assert.deepEqual(await read('/compacted'), { '/compacted': 'x' });
    });
  });

  test(`etcd ${version}: a user with limited rights leaves a key that was created and deleted`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, auth: { rootPassword: rootUser.password } });
    t.after(etcd.stop);
    await etcd.etcdctl('user', 'add', 'app:hush');
    await etcd.etcdctl('role', 'add', 'app');
    await etcd.etcdctl('role', 'grant-permission', 'app', 'readwrite', '/queue/', '--prefix');
    await etcd.etcdctl('user', 'grant-role', 'app', 'app');
    const { put, remove, change, run, read } = openUndoStage(t, etcd.endpoints.join(), rootUser);
    const finishJob = async (key: string) => {
      await put(key, 'new');
      await remove(key);
      await put('/unreadable', 'x');
    };
    const login = '--user=app:hush --command-timeout=5s';
    await Promise.all(['1', '2', '3'].map((name) => put(`/queue/${name}`, 'old')));
    const undo = await change(`del /queue/ --prefix --yes ${login}`);
    await finishJob('/queue/1');
    const said = await run(`${undo} ${login}`, { atPrompt: () => finishJob('/queue/2') });
    assert.deepEqual(await read('/queue/'), { '/queue/3': 'old' }, said);
  });
}
