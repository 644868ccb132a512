import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { bytes, text } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { backUp, createMemberHost } from '../backups/member-host.js';
import { compactAll, put, renewLease, writeObject } from '../backups/writes.js';

test('a flipped bit in a backup is never given as the past, and the file is named', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const first = await host.start();
  await put(first, '/rest', 'ancient');
  await put(first, '/kept', '');
  const origin = await backUp(host, first, 'origin.db');
  const client = await host.restore(origin);
  await renewLease(client);
  const inside = await backUp(host, client, 'inside.db');
  await renewLease(client);
  const get = ['get', '/rest', `--rev=${await put(client, 'before', '')}`];
  await writeObject(client, '/rest');
  await renewLease(client);
  await compactAll(client);

  const directory = join(host.root, 'backups');
  await mkdir(directory);
  const flip = async (path: string) =>
    Buffer.from((await readFile(path, 'latin1')).replaceAll('ancient', 'ancienT'), 'latin1');
  const files = {
    'origin.db': await flip(origin),
    'inside.db.gz': gzipSync(await flip(inside)),
    'ragged.db': (await flip(inside)).subarray(0, -5),
    'cut.db': (await readFile(inside)).subarray(0, 10_000),
  };
  for (const [name, content] of Object.entries(files)) {
    const path = join(directory, name);
    await writeFile(path, content);
    const commands = [get, ['undelete', '/rest', '--yes']];
    for (const { code, stdout, stderr } of await Promise.all(
      commands.map((words) => host.run(...words, `--backups=${path}`)),
    )) {
      assert.equal(code, 1, stdout + stderr);
      assert.doesNotMatch(stdout, /ancien/u);
      assert.ok(stderr.includes(`The history does not use ${path}: `), stderr);
      assert.doesNotMatch(stdout + stderr, /no known backup has/u);
    }
  }
  const read = async () =>
    (await client.kv.range({ key: bytes('/rest') })).kvs.map(({ value }) => text(value));
  assert.deepEqual(await read(), []);

  const file = `--file=${join(directory, 'origin.db')}`;
  for (const words of [
    ['get', '/rest'],
    ['snapshot', 'save', join(host.root, 'copy.db')],
  ]) {
    assert.match((await host.run(...words, file)).stderr, /origin\.db is damaged/u);
  }

  const copied = join(directory, 'copied.db');
  await writeFile(copied, (await flip(inside)).subarray(0, -32));
  assert.match((await host.run(...get, `--backups=${copied}`)).stderr, /copied\.db: it has no SHA-256/u);

  const packed = join(host.root, 'copied.db.gz');
  await writeFile(packed, gzipSync(await readFile(copied)));
  const plan = await host.run('undelete', '/rest', '--dry-run', `--backups=${packed}`);
  assert.match(plan.stdout + plan.stderr, /copied\.db\.gz has no SHA-256, so its values/u);

  await writeFile(join(directory, 'sound.db'), await readFile(inside));
  const { code, stderr } = await host.run('undelete', '/rest', '--yes', `--backups=${directory}`);
  assert.deepEqual([code, await read()], [0, ['ancient']], stderr);
  assert.doesNotMatch(stderr, /sound\.db has no SHA-256/u);
});
