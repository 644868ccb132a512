import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { rootUser } from '../../support/etcd/logins.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { testSeed } from '../../support/seeded-random.js';
import { playHistory } from '../../support/undo/play-history.js';
import { openUndoStage, type UndoStage } from '../../support/undo/stage.js';

/** Makes one revision for each write. */
async function keepBusy({ put }: UndoStage, writes: number): Promise<void> {
  for (let done = 0; done < writes; done += 500) {
    await Promise.all(Array.from({ length: 500 }, () => put('/busy', 'x')));
  }
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`etcd ${version}: undo judges by revisions`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const stage = openUndoStage(t, etcd.endpoints.join());
    const { client, put, remove, change, run, read } = stage;

    await t.test('generated histories end as in the model', async () => {
      for (let round = 0; round < Number(process.env['ETCDSCOPE_SEEDS'] ?? 12); round += 1) {
        await playHistory(stage, testSeed() + round, 10);
      }
    });

    const deleteTwo = async (prefix: string): Promise<string> => {
      await Promise.all([put(`${prefix}quiet`, 'x'), put(`${prefix}revoked`, 'x')]);
      const undo = await change(`del ${prefix} --prefix --yes`);
      await put(`${prefix}revoked`, 'again');
      await remove(`${prefix}revoked`);
      return undo;
    };

    await t.test('many later writes hide no change', async () => {
      const undo = await deleteTwo('/many/');
      await keepBusy(stage, 21_000);
      const said = await run(undo);
      assert.deepEqual(await read('/many/'), { '/many/quiet': 'x' }, said);
    });

    await t.test('the WAL proves what a compaction has dropped', async () => {
      const undo = await deleteTwo('/compacted/');
      await client.kv.compact({ revision: await put('/other', '1') });
      await put('/other', '2');
      const said = await run(undo);
      assert.deepEqual(await read('/compacted/'), { '/compacted/quiet': 'x' }, said);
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
    // Debian's etcd 3.4 never confirms the end of this user's replay.
    const flags = version === '3.4' ? `${login} --allow-unproven` : login;
    const said = await run(`${undo} ${flags}`, { atPrompt: () => finishJob('/queue/2') });
    assert.deepEqual(await read('/queue/'), { '/queue/3': 'old' }, said);
  });
}
