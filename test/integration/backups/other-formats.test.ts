/** A file of another format, and a failure of the program itself, are never reported as damage. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { findNewestSnapshot } from '../../../source/etcd/snapshots/list-snapshots.js';
import { sampleDatabase, withHash } from '../../support/etcd/snapshots.js';
import { packTar } from '../../support/etcd/tar.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';

const snapshot = withHash(await sampleDatabase('3.6.0'));

function createHost(t: TestContext) {
  const directory = temporaryDirectory(t);
  return {
    directory,
    write(name: string, content: Uint8Array | string): string {
      writeFileSync(join(directory, name), content);
      return join(directory, name);
    },
    run: (args: readonly string[], env = {}) =>
      runProgram(args, { env: { ETCDSCOPE_ROOT: directory, ...env } }),
  };
}

test('a SQLite database is named by each command that takes a file', async (t) => {
  const { directory, run } = createHost(t);
  const path = join(directory, 'state.db');
  const database = new DatabaseSync(path);
  database.exec('CREATE TABLE kine (id INTEGER PRIMARY KEY, name TEXT, value BLOB)');
  database.close();
  const target = `--data-dir=${join(directory, 'new')}`;
  for (const args of [
    ['tree', '--file', path],
    ['open', path],
    ['rescue', path, '--dry-run', '--endpoints=127.0.0.1:31499'],
    ...['status', 'verify', 'list', 'drill'].map((verb) => ['snapshot', verb, path]),
    ['snapshot', 'restore', path, target],
    ['utl', 'snapshot', 'status', path],
    ['utl', 'snapshot', 'restore', path, target],
    ['utl', 'hashkv', path],
  ]) {
    const { code, stderr } = await run(args);
    assert.match(
      stderr,
      /state\.db is a SQLite database, as kine keeps .* without a file .* while k3s or k0s runs/u,
      args.join(' '),
    );
    assert.doesNotMatch(stderr, /damaged|would not bring/u);
    assert.notEqual(code, 0);
  }
  assert.match(
    (await run(['snapshot', 'list', directory])).stdout,
    /state\.db +not a snapshot: it is a SQLite database/u,
  );
});

test('a tar archive gets the command that extracts it, and an unknown file is not called damaged', async (t) => {
  const { write, run } = createHost(t);
  const archive = packTar(t, { 'backup.db': snapshot });
  for (const [path, sentence] of [
    [write('a.tar', archive), /a\.tar is a tar archive.* tar -xf \S*\/a\.tar -C/u],
    [write('a.tgz', gzipSync(archive)), /a\.tgz is a tar archive.* tar -xf \S*\/a\.tgz -C/u],
    // It has the size of a snapshot with a SHA-256.
    [write('notes', Buffer.alloc(8192 + 32, 'text')), /notes: .*this is not an etcd database/u],
  ] as const) {
    for (const args of [
      ['tree', '--file', path],
      ['snapshot', 'verify', path],
    ]) {
      const { code, stderr } = await run(args);
      assert.match(stderr, sentence);
      assert.doesNotMatch(stderr, /damaged|truncated/u);
      assert.equal(code, 1);
    }
  }
});

test("k0s' archive is read as the snapshot in it, and damage after that snapshot is noticed", async (t) => {
  const { directory, write, run } = createHost(t);
  const archive = gzipSync(
    packTar(t, { 'etcd-snapshot.db': snapshot, 'k0s.yaml': Buffer.alloc(600_000, 'spec') }),
  );
  const path = write('k0s_backup_2026-08-01T10_00_00_000Z.tar.gz', archive);
  assert.equal((await findNewestSnapshot(directory, async () => true, Date.now() + 1_000)).file?.path, path);
  // The sample has 700 puts, and etcd's first revision is 1.
  assert.match(
    (await run(['snapshot', 'verify', path])).stdout,
    /is sound: its SHA-256 is right.* revision 701/u,
  );
  assert.equal((await run(['tree', '--file', path])).code, 0);
  write('cut.tar.gz', archive.subarray(0, -20));
  const { files } = JSON.parse((await run(['snapshot', 'list', directory, '-w', 'json'])).stdout);
  assert.deepEqual(
    Object.fromEntries(files.map((file: { path: string; kind: string }) => [basename(file.path), file.kind])),
    { [basename(path)]: 'snapshot', 'cut.tar.gz': 'broken' },
  );
});

test('a drill blames the backup only if the same server starts without it', async (t) => {
  const { directory, write, run } = createHost(t);
  const path = write('a.db', snapshot);
  /** Ends the processes for which the condition holds, before they run anything. */
  const drill = (condition: string, message: string) => {
    const script = `if (${condition}) { console.error('${message}'); process.exit(1); }`;
    return run(['snapshot', 'drill', path], { NODE_OPTIONS: `--require=${write('fault.cjs', script)}` });
  };
  const member = 'process.env.ETCDSCOPE_NODE_START';
  const unloadable = await drill(member, 'version GLIBC_2.34 not found');
  assert.match(
    unloadable.stderr,
    /could not finish: the bundled server does not run on this host, so add --etcd.*GLIBC_2\.34/u,
  );
  assert.equal(unloadable.code, 3);

  const starved = await drill('process.env.ETCDSCOPE_OPEN_SOCKET', 'JavaScript heap out of memory');
  assert.match(starved.stderr, /could not finish: etcdscope ran out of memory/u);
  assert.equal(starved.code, 3);

  const newer = await run(['snapshot', 'drill', write('newer.db', withHash(await sampleDatabase('3.99.0')))]);
  assert.match(newer.stderr, /could not finish: .*storage version "3\.99/u);
  assert.equal(newer.code, 3);

  const mark = JSON.stringify(join(directory, 'started'));
  const isFirst = `!require('fs').existsSync(${mark}) && !require('fs').writeFileSync(${mark}, '')`;
  const refused = await drill(`${member} && ${isFirst}`, 'panic: bad data');
  assert.match(refused.stderr, /would not bring the cluster back: .*bad data/u);
  assert.equal(refused.code, 1);
});
