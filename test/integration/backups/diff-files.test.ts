import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { fileOf } from '../../support/etcd/snapshots.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { bytesOf } from '../../support/node-core/databases.js';
import { etcdBuckets } from '../../support/node-core/etcd-buckets.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';

/** Writes a backup whose keys were put in this order. So keys at the same place have the same revision. */
async function backupOf(t: TestContext, keys: Readonly<Record<string, string>>): Promise<string> {
  const puts = Object.entries(keys).map(([key, value]) => ({ key, value: Buffer.from(value) }));
  return fileOf(t, await bytesOf(etcdBuckets(puts)));
}

test('two backups are compared by value, because equal revisions can be of different clusters', async (t) => {
  const old = await backupOf(t, { '/a': '{"size":1}', '/b': 'same', '/only-old': 'x' });
  const now = await backupOf(t, { '/a': '{"size":2}', '/b': 'same', '/only-new': 'x' });
  const files = ['--file', old, '--file', now];
  const all = await runProgram(['diff', '--prefix', '/', ...files]);
  assert.equal(all.code, 1, all.stderr);
  const lines = all.stdout.trim().split('\n');
  assert.equal(lines.length, 3);
  assert.match(lines[0] ?? '', /^~ \/a .*size: 1 → 2$/u);
  assert.match(lines[1] ?? '', /^\+ \/only-new /u);
  assert.match(lines[2] ?? '', /^- \/only-old /u);
  assert.match(all.stderr, /1 added, 1 removed, 1 changed, 1 the same/u);
  const one = await runProgram(['diff', '/a', ...files]);
  assert.equal(one.code, 1);
  assert.match(one.stdout, /~ size: 1 → 2/u);
  assert.ok(one.stdout.includes(`in ${old}`) && one.stdout.includes(`in ${now}`), one.stdout);
  assert.equal((await runProgram(['diff', '/b', ...files])).code, 0);
});

test('a backup is compared with the live cluster', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  await etcd.etcdctl('put', '/kept', '1');
  await etcd.etcdctl('put', '/lost', '2');
  const backup = join(temporaryDirectory(t), 'backup.db');
  await etcd.etcdctl('snapshot', 'save', backup);
  await etcd.etcdctl('del', '/lost');
  const cluster = ['--live', '--endpoints', etcd.endpoints[0] ?? ''];
  const { code, stdout, stderr } = await runProgram(['diff', '--prefix', '/', '--file', backup, ...cluster]);
  assert.equal(code, 1, stderr);
  assert.match(stdout, /^- \/lost {2}rev 3\n$/u);
  const guessed = await runProgram(['diff', backup, ...cluster.slice(1)]);
  assert.deepEqual([guessed.code, guessed.stdout], [1, stdout], guessed.stderr);
  await etcd.etcdctl('put', backup, 'a key with the name of the file');
  assert.match((await runProgram(['diff', backup, ...cluster.slice(1)])).stdout, /a key with the name/u);
});

test('triage knows a single snapshot for as long as its file is there', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const directory = temporaryDirectory(t);
  const [path, env] = [join(directory, 'a.db'), { XDG_STATE_HOME: directory }];
  const run = async (...args: string[]) =>
    (await runProgram([...args, '--endpoints', etcd.endpoints[0] ?? ''], { env })).stdout;
  await run('snapshot', 'save', path);
  assert.match(await run('triage', '--all'), /the last backup is \d+\w+ old \(manual\).*a\.db/su);
  await rm(path);
  assert.doesNotMatch(await run('triage', '--all'), /last backup/u);
});

test('sources that cannot be compared are refused', async () => {
  const refuse = async (sentence: RegExp, ...args: string[]) => {
    const { code, stderr } = await runProgram(['diff', 'key', ...args]);
    assert.equal(code, 64);
    assert.match(stderr, sentence);
  };
  await refuse(/--live compares one --file with the cluster/u, '--live');
  await refuse(/--file can be given once or twice/u, ...['a', 'b', 'c'].flatMap((name) => ['--file', name]));
});
