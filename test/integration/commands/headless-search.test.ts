import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseVersions, haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';

for (const version of chooseVersions(oldestAndNewest)) {
  test(`etcd ${version}: du and search are right, and report how much they have read`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const at = ['--endpoints', etcd.endpoints[0] ?? ''];
    for (const name of ['cart', 'web', 'db']) {
      await etcd.etcdctl('put', `/registry/pods/shop/${name}`, `pod ${name}`);
    }
    await etcd.etcdctl('put', '/registry/configmaps/shop/big', 'x'.repeat(5_000));
    await etcd.etcdctl('put', '/registry/minions/n1', 'node');

    const du = await runProgram(['du', '--by', 'kind', ...at]);
    assert.equal(du.code, 0);
    assert.deepEqual(
      du.stdout.split('\n').flatMap((line) => /(\w+)$/u.exec(line)?.[1] ?? []),
      ['KIND', 'configmaps', 'pods', 'nodes', 'total'],
    );
    assert.match(du.stderr, /5 keys at rev 6/u);
    assert.match(du.stderr, /The database has .* in use/u);
    const json = JSON.parse((await runProgram(['du', '--namespace', 'shop', '-w', 'json', ...at])).stdout);
    assert.deepEqual(
      json.groups.map(({ kind, keys, bytes, exact }: Record<string, unknown>) => [kind, keys, bytes, exact]),
      [
        ['configmaps', 1, 29 + 5_000, true],
        // Keys of 24, 23 and 22 bytes, with values of 8, 7 and 6 bytes.
        ['pods', 3, 69 + 21, true],
      ],
    );
    assert.equal((await runProgram(['du', '--by', 'kind', '--depth', '2', ...at])).code, 64);
    const undivided = await runProgram(['du', '--separator', 'none', '-w', 'simple', ...at]);
    assert.deepEqual(undivided.stdout, `5\t${29 + 5_000 + 69 + 21 + 20 + 4}\t(keys in no directory)\n`);
    const escaped = await runProgram(['du', '--separator', '\\x2f', '-w', 'simple', ...at]);
    assert.match(escaped.stdout, /^5\t\d+\t\/\n|\t\/registry\/\n/u);
    assert.equal((await runProgram(['du', '--separator', '\\q', ...at])).code, 64);

    const fuzzy = await runProgram(['search', 'shopcart', ...at]);
    assert.deepEqual([fuzzy.code, fuzzy.stdout], [0, '/registry/pods/shop/cart\n']);
    assert.match(fuzzy.stderr, /1 match: searched all 5 keys as of rev 6/u);
    const notInNames = await runProgram(['search', 'pod w9', ...at]);
    assert.match(notInNames.stderr, /^0 matches: .*\nOnly the names of keys were searched\. .* --value /u);
    const inAnyOrder = await runProgram(['search', 'cart shop', ...at]);
    assert.equal(inAnyOrder.stdout, fuzzy.stdout);
    const byValue = await runProgram(['search', '', '/registry/', '--value', 'pod w', '-w', 'json', ...at]);
    assert.deepEqual(
      byValue.stdout
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line).key),
      ['/registry/pods/shop/web', undefined],
    );
    const none = await runProgram(['search', '--exact', 'nothing', ...at]);
    assert.deepEqual([none.code, none.stdout], [1, '']);
    assert.equal((await runProgram(['search', '--regex', '(', ...at])).code, 64);
    const past = await runProgram(['search', 'shop', '--rev', '2', ...at]);
    assert.equal(past.stdout, '/registry/pods/shop/cart\n');

    await etcd.stop();
    const gone = await runProgram(['search', 'shop', ...at]);
    assert.equal(gone.code, 2);
    assert.doesNotMatch(gone.stderr, /\n {4}at /u);
  });
}

test('du --depth counts each key in its deepest directory', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  for (const key of ['top', '/up/1', '/up/2', '/app/a', '/app/m/1', '/app/z', '/app/n/o/1']) {
    await etcd.etcdctl('put', key, 'v');
  }
  const flags = ['--depth=2', '--sort=name', '-w', 'simple', `--endpoints=${etcd.endpoints.join()}`];
  assert.deepEqual((await runProgram(['du', ...flags])).stdout.trimEnd().split('\n'), [
    '1\t4\t(keys in no directory)',
    '2\t14\t/app/ (without subdirectories)',
    '1\t9\t/app/m/',
    '1\t11\t/app/n/',
    '2\t12\t/up/',
  ]);
});
