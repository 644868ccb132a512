import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { clientOf } from '../support/etcd/connect.js';
import { writeLargeHistory } from '../support/etcd/large-history.js';
import { temporaryDirectory } from '../support/node-core/temporary-backend.js';
import { runProgram } from '../support/program/run-program.js';
import { startNodeCore } from '../support/wire/subjects.js';

const cost = /makes etcd load [\d,]+ revisions \(up to \d+(\.\d)? MB\)/u;

test('in a large history, each command replays within its budget or says the cost', async (t) => {
  const { url: endpoint, stop } = await startNodeCore();
  t.after(stop);
  const client = clientOf(endpoint);
  t.after(() => client.close());
  await writeLargeHistory(client, 55, 1_000_000);
  // In this empty root, no command finds the member's WAL.
  const env = { ETCDSCOPE_ROOT: temporaryDirectory(t) };
  const run = (line: string) => runProgram([...line.split(' '), `--endpoints=${endpoint}`], { env });

  await t.test('a kind that was deleted lately is found without a long replay', async () => {
    const { code, stderr } = await run('kube history cart/one');
    assert.equal(code, 0, stderr);
    assert.doesNotMatch(stderr, cost);
  });

  await t.test('the command that saves a deleted object works as printed', async () => {
    const { stderr } = await run('kube undelete cart/one --dry-run');
    const [, printed = ''] = /To save now:\n.*etcdscope (.+)/u.exec(stderr) ?? [];
    const file = join(env.ETCDSCOPE_ROOT, 'cart.yaml');
    const saved = await runProgram(printed.replace(/(?<=--save=)\S+/u, file).split(' '), { env });
    assert.equal(saved.code, 0, saved.stderr);
    assert.match(await readFile(file, 'utf8'), /^kind: Cart$/mu);
  });

  await t.test('the search for an older kind stops, and prints the command that finds it', async () => {
    const stopped = await run('kube history shop/one');
    assert.equal(stopped.code, 1);
    const [, printed = ''] = /stopped at rev \d+.*\n.*etcdscope (kube .+)/u.exec(stopped.stderr) ?? [];
    const found = await runProgram(printed.split(' '), { env });
    assert.equal(found.code, 0, found.stderr);
    assert.match(found.stdout, /deleted/u);
    assert.match(found.stderr, cost);
  });

  await t.test("on the member's host, the WAL has that kind", async () => {
    const { code, stderr } = await runProgram(['kube', 'history', 'shop/one', `--endpoints=${endpoint}`]);
    assert.equal(code, 0, stderr);
    assert.doesNotMatch(stderr, cost);
  });

  await t.test('a command that needs the old changes gets them', async () => {
    const lines = [
      'watch /registry/ --rev 1 --max-events 3',
      'undelete /registry/acme.io/ --prefix --dry-run',
    ];
    for (const line of lines) {
      const { stdout, stderr } = await run(line);
      assert.match(stderr, cost, line);
      assert.match(stdout + stderr, /shops/u, line);
    }
  });

  await t.test('a kind that existed at the last compaction is found too', async () => {
    await client.kv.compact({ revision: 4 });
    const { code, stderr } = await run('kube history shop/one');
    assert.equal(code, 0, stderr);
    assert.doesNotMatch(stderr, cost);
  });
});
