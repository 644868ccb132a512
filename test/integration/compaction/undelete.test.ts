import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { bytes, text } from '../../support/etcd/connect.js';
import { compactAll, put, renewLease, writeObject } from '../backups/writes.js';
import { startMember } from './member.js';

test('a dry run counts the values that the next compaction destroys, and its command saves them', async (t) => {
  const member = await startMember(t);
  await put(member.client, '/app/old', 'older than the WAL');
  await member.cutLog();
  const { client } = member;
  await renewLease(client);
  await writeObject(client, '/app/new', bytes('in the WAL'));
  await writeObject(client, '/app/old');
  await writeObject(client, '/app/new');
  await renewLease(client);
  const dryRun = ['undelete', '--prefix', '/app/', '--dry-run'];
  const [local, remote] = await Promise.all([member.run(...dryRun), member.runRemotely(...dryRun)]);
  assert.match(local.stderr, /1 of these values exists only until the next compaction/u);
  assert.match(remote.stderr, /2 of these values may exist only until the next compaction/u);

  const [, offered = ''] = /^ +etcdscope (undelete .*) --endpoints\S+$/mu.exec(local.stderr) ?? [];
  const file = join(member.root, 'saved.json');
  const saved = await member.run(...offered.replace(/(?<=--save=)\S+/u, file).split(' '));
  assert.equal(saved.code, 0, saved.stderr);
  await compactAll(client);
  const [withLog, withoutLog] = await Promise.all([member.run(...dryRun), member.runRemotely(...dryRun)]);
  assert.deepEqual([withLog.code, withoutLog.code], [1, 2], withLog.stderr + withoutLog.stderr);
  assert.doesNotMatch(withLog.stderr, /until the next compaction/u);

  assert.equal((await member.run('import', file, '--yes')).code, 0);
  const { kvs } = await client.kv.range({ key: bytes('/app/'), rangeEnd: bytes('/app0') });
  assert.deepEqual(
    kvs.map(({ value }) => text(value)),
    ['in the WAL', 'older than the WAL'],
  );
});

test('a search whose deleted keys all exist again still says where it has ended', async (t) => {
  const member = await startMember(t);
  await writeObject(member.client, '/app/old', bytes('deleted before the WAL begins'));
  await writeObject(member.client, '/app/old');
  await member.cutLog();
  const { client } = member;
  await renewLease(client);
  await writeObject(client, '/app/new', bytes('first'));
  await writeObject(client, '/app/new');
  await writeObject(client, '/app/new', bytes('second'));
  await renewLease(client);
  await compactAll(client);
  for (const flags of [[], ['--dry-run'], ['--keys', '--dry-run']]) {
    const { stderr } = await member.run('undelete', '--prefix', '/app/', ...flags);
    assert.match(stderr, /\/app\/new/u);
    assert.match(stderr, /Deletions before rev \d+ were not searched/u);
  }
});

test('diff says if the WAL lacks the value that would show a change', async (t) => {
  const member = await startMember(t);
  await put(member.client, '/app/old', 'same');
  await member.cutLog();
  const { client } = member;
  await renewLease(client);
  await writeObject(client, '/app/changed', bytes('first'));
  await writeObject(client, '/app/equal', bytes('same'));
  const from = await put(client, '/other', '');
  for (const key of ['/app/changed', '/app/equal', '/app/old']) {
    await writeObject(client, key, bytes('same'));
  }
  await renewLease(client);
  await compactAll(client);
  const { stdout, stderr } = await member.run('diff', '/app/', '--prefix', `--from=${from}`, '--json');
  assert.partialDeepStrictEqual(
    JSON.parse(stdout),
    { changes: [{ key: '/app/changed' }, { key: '/app/old', mayBeEqual: true }], unchanged: 1 },
    stdout + stderr,
  );
});

test('the undo commands of put and del work after a compaction', async (t) => {
  const { client, run } = await startMember(t);
  await put(client, '/app/a', 'first');
  const revision = await put(client, '/app/b', 'second');
  await run('del', '--prefix', '/app/', '--yes');
  await put(client, '/limit', 'good');
  const overwritten = await put(client, '/limit', 'bad');
  await compactAll(client);
  for (const words of [
    ['undo', String(revision), 'del', '/app/', '--prefix'],
    ['put', '/limit', `--from-revision=${overwritten - 1}`],
  ]) {
    const { code, stderr } = await run(...words, '--yes');
    assert.equal(code, 0, stderr);
  }
  const { kvs } = await client.kv.range({ key: bytes('/'), rangeEnd: bytes('0') });
  assert.deepEqual(
    kvs.map(({ value }) => text(value)),
    ['first', 'second', 'good'],
  );
});
