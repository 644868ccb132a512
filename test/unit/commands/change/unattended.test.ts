/** What a script meets: nobody reads its plans, its variables can be unset, and its steps are repeated. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { fromBytes, toBytes } from '../../../../source/base/bytes/byte-string.js';
import { prefixRange } from '../../../../source/commands/shared/key-range.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { connect } from '../../../support/etcd/connect.js';
import { startNodeCluster } from '../../../support/etcd/node-cluster.js';
import { runProgram } from '../../../support/program/run-program.js';
import { test } from '../../../support/untimed-test.js';

const allKeys = prefixRange(new Uint8Array());

/** Splits a printed command, in which only an empty argument has quotes. */
function findPrinted(output: string, name: string): readonly string[] {
  const [, line] = new RegExp(`^ +etcdscope (${name} .*)$`, 'mu').exec(output) ?? [];
  assert.ok(line !== undefined, output);
  return line.split(' ').map((word) => word.replaceAll("'", ''));
}

test('changes of keys in a script', async (t) => {
  const [cluster, other] = await Promise.all([startNodeCluster(1), startNodeCluster(1)]);
  t.after(cluster.stop);
  t.after(other.stop);
  const [address = '', otherAddress = ''] = [cluster, other].map(({ members }) => members[0]?.address);
  const client = await connect(t, { endpoints: [`http://${address}`] });
  const target = await connect(t, { endpoints: [`http://${otherAddress}`] });
  const directory = await emptyFolder(t);
  const file = join(directory, 'keys.json');
  const env = { XDG_STATE_HOME: directory, ETCDCTL_ENDPOINTS: address };

  async function run(args: readonly string[], stdin = '') {
    const { code, stdout, stderr } = await runProgram(args, { env, stdin });
    return { code, output: stdout + stderr };
  }
  async function reset(keys: Readonly<Record<string, string>>, { kv } = client): Promise<void> {
    await kv.deleteRange(allKeys);
    for (const [key, value] of Object.entries(keys)) {
      await kv.put({ key: toBytes(key), value: toBytes(value) });
    }
  }
  async function read({ kv } = client) {
    const { kvs } = await kv.range(allKeys);
    return Object.fromEntries(kvs.map(({ key, value }) => [fromBytes(key), fromBytes(value)]));
  }

  await t.test('a plan has values only in a dry run, or if a flag asks for them', async () => {
    const keys = { '/a/stripe': 'QZJ-a', '/b/stripe': 'QZJ-bb' };
    await reset({ '/a/stripe': 'QZJ-exported' });
    await run(['export', '/a/', file]);
    for (const line of [
      'put /a/stripe QZJ-new',
      'put /c/stripe QZJ-new',
      'del /a/stripe',
      'cp /a/ /b/ --prefix --overwrite',
      'mv /a/stripe /b/stripe --overwrite',
      `import ${file}`,
    ]) {
      const args = line.split(' ');
      await reset(keys);
      assert.match((await run([...args, '--dry-run', '--yes'])).output, /QZJ/u, line);
      // Without a terminal, no prompt follows the plan.
      assert.doesNotMatch((await run(args)).output, /QZJ/u, line);
      assert.match((await run([...args, '--yes', '--show-secrets'])).output, /QZJ/u, line);
      await reset(keys);
      const done = await run([...args, '--yes', '--json']);
      assert.match(done.output, /\b\d+ B\b/u, line);
      const undone = await run([...findPrinted(done.output, 'undo'), '--yes']);
      assert.deepEqual([done.code, undone.code, await read()], [0, 0, keys], line);
      assert.doesNotMatch(done.output + undone.output, /QZJ/u, line);
    }
    const refused = await run(['put', '/a/stripe', 'QZJ-new', '--lease=1234', '--yes']);
    assert.match(refused.output, /✖ .*lease/u);
    assert.doesNotMatch(refused.output, /QZJ/u);
    assert.match((await run(['put', '/a/stripe', 'new', '--prev-kv', '--yes'])).output, /^QZJ-a$/mu);
  });

  await t.test('a wrong line of a transaction is named by its number, and not quoted', async () => {
    for (const [stdin, number] of [
      ['val("/stripe") = QZJ\n\n\n\n', 1],
      ['\nput /a 1\nput /stripe -QZJ\n\n\n', 3],
      ['\n\nupt /stripe QZJ\n\n', 3],
    ] as const) {
      const { code, output } = await run(['txn', '--yes'], stdin);
      assert.deepEqual([code, output.includes('QZJ')], [64, false], output);
      assert.match(output, new RegExp(`line ${number} of the transaction`, 'u'));
    }
  });

  await t.test('a prefix or a range that names nothing needs --all-keys, and its undo does not', async () => {
    const keys = { '/billing/1': 'a', '/shop/1': 'b' };
    await reset(keys);
    for (const args of [
      ['del', '', '--prefix'],
      ['del', '/', '--prefix'],
      ['del', '', '--from-key'],
      ['del', '/', 'z'],
      ['del', '00', '00', '--hex'],
      ['mv', '/', 'old/', '--prefix'],
      ['mv', '/shop/', '/', '--prefix'],
      ['cp', '/shop/', '/', '--prefix', '--overwrite'],
    ]) {
      const refused = await run([...args, '--yes']);
      assert.deepEqual([refused.code, await read()], [64, keys], refused.output);
      const done = await run(findPrinted(refused.output, args[0] ?? ''));
      assert.equal(done.code, 0, done.output);
      assert.notDeepEqual(await read(), keys);
      await run([...findPrinted(done.output, 'undo'), '--yes']);
      assert.deepEqual(await read(), keys, args.join(' '));
    }
    for (const stdin of ['\ndel "" --prefix\n\n\n', 'ver("k") = "1"\n\n\ndel "\\x00" "\\x00"\n\n']) {
      await reset(keys);
      assert.deepEqual([(await run(['txn', '--yes'], stdin)).code, await read()], [64, keys]);
      assert.deepEqual([(await run(['txn', '--yes', '--all-keys'], stdin)).code, await read()], [0, {}]);
    }
    await reset({ '/only/1': 'a' });
    assert.deepEqual([(await run(['del', '/only/', '--prefix', '--yes'])).code, await read()], [0, {}]);
  });

  await t.test('a copy needs --all-keys only if it may replace the keys of others', async () => {
    await reset({ '/app/1': 'a' });
    await reset({ '/billing/1': 'b' }, target);
    const to = `http://${otherAddress}`;
    for (const args of [
      ['copy', '', '--to', to, '--once', '--replace'],
      ['copy', '/app/', '--to-prefix', '', '--to', to, '--once', '--replace'],
      ['copy', '/', '--to-prefix', '/billing/', '--to', to, '--once', '--replace'],
      ['make-mirror', to, '--rev=2', '--dest-user=ann:QZJ'],
    ]) {
      const { code, output } = await run([...args, '--yes']);
      assert.deepEqual([code, await read(target)], [64, { '/billing/1': 'b' }], output);
      assert.doesNotMatch(output, /QZJ/u);
    }
    const whole = ['copy', '', '--to', to, '--once', '--yes'];
    assert.match((await run(whole)).output, /allow it with --replace --all-keys/u);
    await run([...whole, '--replace', '--all-keys']);
    assert.deepEqual(await read(target), { '/app/1': 'a' });
    await reset({}, target);
    assert.deepEqual([(await run(whole)).code, await read(target)], [0, { '/app/1': 'a' }]);
  });

  await t.test('an import succeeds, and leaves a key that has registered again', async () => {
    const register = async (value: string) => {
      const { id } = await client.lease.grant({ ttl: 600 });
      await client.kv.put({ key: toBytes('/svc/web'), value: toBytes(value), lease: id });
      return id;
    };
    await reset({ '/svc/limit': '1' });
    const former = await register('old');
    const services = join(directory, 'services.json');
    await run(['export', '/svc/', services]);
    const latest = await register('new');
    const importTwice = async (...flags: readonly string[]) => {
      await client.kv.put({ key: toBytes('/svc/limit'), value: toBytes('2') });
      for (const round of ['writes', 'finds nothing to write']) {
        const { code, output } = await run(['import', services, '--yes', ...flags]);
        assert.deepEqual([code, await read()], [0, { '/svc/limit': '1', '/svc/web': 'new' }], round);
        assert.match(output, /left out, because the key has another lease now: .*\/svc\/web/u);
      }
    };
    await importTwice();
    await client.lease.revoke(former);
    await importTwice();
    await importTwice('--overwrite', '--drop-ended-leases');
    // Now the cluster lacks a key of the file.
    await client.lease.revoke(latest);
    assert.equal((await run(['import', services, '--yes'])).code, 1);
  });
});
