import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { emptyFolder } from '../../../support/empty-folder.js';
import { bytes, connect, text } from '../../../support/etcd/connect.js';
import { haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';
import { runProgram } from '../../../support/program/run-program.js';

async function openStage(t: TestContext) {
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const { kv, lease } = connect(t, { endpoints: etcd.endpoints });
  const home = await emptyFolder(t);
  const env = { XDG_STATE_HOME: home, ETCDSCOPE_ROOT: home };
  const toRange = (prefix: string) => ({ key: bytes(prefix), rangeEnd: bytes(`${prefix}~`) });
  return {
    kv,
    lease,
    put: (keys: readonly string[], value = 'x') =>
      Promise.all(keys.map((key) => kv.put({ key: bytes(key), value: bytes(value) }))),
    async deleteEach(keys: readonly string[]) {
      for (const key of keys) {
        await kv.deleteRange({ key: bytes(key) });
      }
    },
    deletePrefix: (prefix: string) => kv.deleteRange(toRange(prefix)),
    list: async (prefix: string) => (await kv.range(toRange(prefix))).kvs.map(({ key }) => text(key)),
    run: (line: string) => runProgram([...line.split(' '), `--endpoints=${etcd.endpoints[0]}`], { env }),
  };
}

const nameKeys = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${prefix}${1_000 + index}`);

const listCommands = (stderr: string): string[] =>
  [...stderr.matchAll(/^ {2}.*?etcdscope (undelete .*--incident=.*) --endpoints\S+$/gmu)].map(
    ([, line = '']) => line,
  );

test('undelete does not mix incidents', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { kv, lease, put, deleteEach, deletePrefix, list, run } = await openStage(t);

  await t.test('each printed command restores its own keys, and none outside of the prefix', async () => {
    const [retired, users, jobs] = [
      nameKeys('/a/old/', 150),
      nameKeys('/a/users/', 230),
      nameKeys('/a/jobs/', 8),
    ];
    await put(['/a/tokens/bob', '/a/limit', '/about', ...retired, ...users, ...jobs]);
    await deleteEach(['/a/tokens/bob', ...jobs]);
    await deletePrefix('/a/old/');
    assert.equal((await run('del /a/users/ --prefix --yes')).code, 0);
    await deletePrefix('/a');
    assert.equal((await run('undelete /a/ --prefix --dry-run')).code, 1);
    const { code, stderr } = await run('undelete /a/ --prefix --yes');
    assert.deepEqual([code, await list('/a')], [1, []]);
    const commands = listCommands(stderr);
    const incidents = [['/a/limit'], users, retired, jobs, ['/a/tokens/bob']];
    assert.equal(commands.length, incidents.length + 1, stderr);
    for (const index of incidents.keys()) {
      assert.equal((await run(commands[index] ?? '')).code, 0);
      assert.deepEqual(
        await list('/a'),
        incidents
          .slice(0, index + 1)
          .flat()
          .sort(),
      );
    }
  });

  await t.test('the last command restores all incidents', async () => {
    await put(['/b/1', '/b/2', '/b/3']);
    await deleteEach(['/b/1']);
    await deletePrefix('/b/');
    await run(listCommands((await run('undelete /b/ --prefix --yes')).stderr).at(-1) ?? '');
    assert.deepEqual(await list('/b/'), ['/b/1', '/b/2', '/b/3']);
  });

  await t.test('a loop is one incident; expired and recreated keys are none', async () => {
    const keys = [...nameKeys('/c/a/', 5), ...nameKeys('/c/b/', 5)];
    const { id } = await lease.grant({ ttl: 600 });
    await kv.put({ key: bytes('/c/session'), lease: id });
    await put(['/c/x/1', '/c/x/2', ...keys]);
    await lease.revoke(id);
    await deletePrefix('/c/x/');
    await put(['/c/x/1', '/c/x/2']);
    await deleteEach(keys);
    const { code, stderr } = await run('undelete /c/ --prefix --yes');
    assert.deepEqual([code, await list('/c/')], [0, [...keys, '/c/x/1', '/c/x/2']], stderr);
  });

  await t.test('a repeated command does not go on to an older incident', async () => {
    await put(['/d/tokens/ann', '/d/config/1', '/d/config/2']);
    await deleteEach(['/d/tokens/ann']);
    await deletePrefix('/d/config/');
    await run(listCommands((await run('undelete /d/ --prefix --yes')).stderr)[0] ?? '');
    await put(['/d/config/1', '/d/config/2'], 'changed since');
    const { code, stderr } = await run('undelete /d/ --prefix --yes');
    assert.deepEqual([code, await list('/d/')], [1, ['/d/config/1', '/d/config/2']]);
    assert.match(stderr, /newest incident exist again: .*\/d\/config\/1/u);
    assert.equal((await run(listCommands(stderr)[0] ?? '')).code, 0);
    assert.deepEqual(await list('/d/tokens/'), ['/d/tokens/ann']);
  });

  await t.test('a service that has registered again is no newer incident', async () => {
    const register = async () => {
      const { id } = await lease.grant({ ttl: 600 });
      await kv.put({ key: bytes('/e/service'), lease: id });
      return id;
    };
    await put(['/e/limit']);
    await deleteEach(['/e/limit']);
    await lease.revoke(await register());
    await register();
    const { code, stderr } = await run('undelete /e/ --prefix --yes');
    assert.deepEqual([code, await list('/e/')], [0, ['/e/limit', '/e/service']], stderr);
  });

  await t.test('a pipe gets the objects of only one incident of a namespace', async () => {
    const keyOf = (name: string) => `/registry/configmaps/shop/${name}`;
    const looped = ['a', 'b', 'c', 'd', 'e'];
    for (const name of ['retired', ...looped]) {
      const metadata = { name, namespace: 'shop' };
      await put([keyOf(name)], JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata }));
    }
    await deleteEach([keyOf('retired')]);
    await put(nameKeys('/other/', 30));
    await deleteEach(looped.map(keyOf));
    const { code, stdout, stderr } = await run('undelete -n shop');
    assert.deepEqual([code, stdout], [1, '']);
    const names: string[][] = [];
    for (const line of listCommands(stderr)) {
      names.push((await run(line)).stdout.match(/(?<= name: )\w+/gu) ?? []);
    }
    assert.deepEqual(names, [looped, ['retired'], [...looped, 'retired']]);

    for (const name of looped) {
      const metadata = { name, namespace: 'shop' };
      await put([keyOf(name)], JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata }));
    }
    const repeated = await run('undelete -n shop');
    assert.deepEqual([repeated.code, repeated.stdout], [1, '']);
  });
});
