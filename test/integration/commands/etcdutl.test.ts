import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  cpSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { databasePathOf, defragmentDatabase } from '../../../source/etcd/snapshots/defragment-database.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';

test('utl does what etcdutl does', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const file = (name: string): string => join(etcd.directory, name);
  const env = { HOME: etcd.directory };
  const ours = (...args: string[]) => runProgram(['utl', ...args], { env });
  const real = (...args: string[]) => {
    const { status, stdout, stderr } = spawnSync(findEtcd('3.6')?.etcdutl ?? '', args, { encoding: 'utf8' });
    return { code: status, stdout, stderr };
  };
  const { kv } = connect(t, { endpoints: etcd.endpoints });
  for (let count = 0; count < 40; count += 1) {
    await kv.put({ key: bytes(`k${count % 7}`), value: Buffer.alloc(20_000, count) });
  }
  await kv.deleteRange({ key: bytes('k0') });
  await kv.compact({ revision: 36, physical: true });
  const snapshot = file('snapshot.db');
  await etcd.etcdctl('snapshot', 'save', snapshot);
  const data = file('m1');
  const database = databasePathOf(data);
  const readStatus = (path: string) => JSON.parse(real('snapshot', 'status', path, '-w', 'json').stdout);

  await t.test('output, errors and exit codes are the same', async () => {
    // etcdutl's hashkv writes to its file.
    cpSync(snapshot, file('hashed.db'));
    const damaged = readFileSync(snapshot).fill(7, 9_000, 9_001);
    writeFileSync(file('damaged.db'), damaged);
    writeFileSync(file('cut.db'), damaged.subarray(0, -32));
    const lastError = (stderr: string) => stderr.split('\n').findLast((line) => line.startsWith('Error'));
    for (const line of [
      'version',
      ...['simple', 'table', 'json', 'fields'].map((format) => `-w ${format} snapshot status ~/snapshot.db`),
      'snapshot status ~/missing.db',
      'hashkv ~/hashed.db -w json',
      'hashkv ~/hashed.db --rev 38 -w table',
      'hashkv ~/hashed.db --rev 3',
      'snapshot restore ~/damaged.db --data-dir ~/one',
      'snapshot restore ~/cut.db --data-dir ~/two',
      'snapshot restore ~/snapshot.db --data-dir ~',
      'snapshot restore ~/snapshot.db --data-dir ~/three --name other',
      'snapshot restore ~/snapshot.db --data-dir ~/three --mark-compacted',
      'defrag --data-dir ~/missing',
    ]) {
      const args = line.replaceAll('~', etcd.directory).split(' ');
      const [actual, expected] = [await ours(...args), real(...args)];
      assert.deepEqual(
        { ...actual, stderr: lastError(actual.stderr) },
        { ...expected, stderr: lastError(expected.stderr) },
        line,
      );
    }
  });

  await t.test('a restore has the same ids and keys', async () => {
    const restore = (name: string) => [
      'snapshot',
      'restore',
      snapshot,
      `--data-dir=${file(name)}`,
      '--initial-cluster-token=x',
    ];
    const added = ({ stderr }: { stderr: string }) => /\tadded member\t.*/u.exec(stderr)?.[0];
    assert.equal(added(await ours(...restore('ours'))), added(real(...restore('real'))) ?? 'a member');
    assert.deepEqual(
      real('hashkv', databasePathOf(file('ours'))),
      real('hashkv', databasePathOf(file('real'))),
    );
  });

  await t.test('defrag refuses a running member', async () => {
    const { code, stderr } = await ours('defrag', '--data-dir', data);
    assert.equal(code, 1);
    assert.match(stderr, /an etcd is running on it/u);
  });

  const keys = await etcd.etcdctl('get', '--prefix', 'k');
  await etcd.terminate();
  const stored = readFileSync(database);

  await t.test('the database is whole at each moment of a defrag, and after a stop', async () => {
    const stop = new AbortController();
    const onProgress = (text: string): void => {
      assert.ok(readFileSync(database).equals(stored), text);
      if (text === 'checking the new database') {
        stop.abort(new Error('stopped'));
      }
    };
    await assert.rejects(defragmentDatabase(data, { signal: stop.signal, onProgress }), /stopped/u);
    assert.ok(readFileSync(database).equals(stored));
    assert.deepEqual(
      readdirSync(join(database, '..')).filter((name) => name.startsWith('db')),
      ['db'],
    );
  });

  await t.test(
    'defrag leaves the file to a process that has opened it, as a starting etcd does',
    async () => {
      const descriptor = openSync(database, 'r');
      const { stderr } = await ours('defrag', '--data-dir', data).finally(() => closeSync(descriptor));
      assert.match(stderr, /another process has opened/u);
      assert.ok(readFileSync(database).equals(stored));
    },
  );

  await t.test('etcd starts on the smaller file, which has the same data and mode', async () => {
    chmodSync(database, 0o640);
    const before = readStatus(database);
    assert.equal((await ours('defrag', '--data-dir', data)).code, 0);
    const after = readStatus(database);
    assert.deepEqual({ ...after, totalSize: 0 }, { ...before, totalSize: 0 });
    assert.ok(after.totalSize < before.totalSize / 2);
    assert.equal(statSync(database).mode & 0o777, 0o640);
    assert.match(readFileSync(file('.local/state/etcdscope/audit.log'), 'utf8'), /utl defrag/u);
    await etcd.restart();
    assert.equal(await etcd.etcdctl('get', '--prefix', 'k'), keys);
    await etcd.etcdctl('put', 'k0', 'again');
  });
});
