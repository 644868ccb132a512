import assert from 'node:assert/strict';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { bytes, text } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { field, stored } from '../../support/kubernetes/wire-writer.js';
import { JsonReference } from '../../support/program/json-reference.js';
import { openTerminal } from '../../support/program/terminal.js';
import { backUp, createMemberHost, fillLogFile } from './member-host.js';
import { compactAll, put, renewLease, writeObject } from './writes.js';

test('plain keys come back from the log, together with a recent deletion', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const host = await createMemberHost(t, '3.4');
  const client = await host.start();
  const read = async () =>
    (await client.kv.range({ key: bytes('/a/'), rangeEnd: bytes('/a0') })).kvs.map(({ value }) =>
      text(value),
    );
  await put(client, '/a/1', bytes('first'));
  const early = await put(client, '/a/2', bytes('early'));
  await put(client, '/a/2', bytes('late'));
  await put(client, '/a/3', bytes('third'));
  await client.kv.deleteRange({ key: bytes('/a/'), rangeEnd: bytes('/a0') });
  await compactAll(client);
  await put(client, '/a/4', bytes('recent'));
  await client.kv.deleteRange({ key: bytes('/a/4') });
  const steps = [
    [['/a/2', `--rev=${early}`], ['early']],
    [
      ['--prefix', '/a/', '--incident=all'],
      ['first', 'early', 'third', 'recent'],
    ],
  ] as const;
  for (const [words, values] of steps) {
    const { code, stderr } = await host.run('undelete', ...words, '--yes');
    assert.deepEqual([code, await read()], [0, values], stderr);
  }
  assert.match((await host.run('undelete', '/a/5')).stderr, /no deletion of \/a\/5 was found in the WAL/u);
});

const keyOf = (name: string): string => `/registry/configmaps/shop/${name}`;

const configMap = (name: string, value: string) =>
  stored(
    'v1',
    'ConfigMap',
    field(1, field(1, name), field(3, 'shop')),
    field(2, field(1, 'text'), field(2, value)),
  );

test('each object has its source, in the list and in the dialog, and a foreign backup is none', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const [host, other] = await Promise.all([createMemberHost(t, '3.6'), createMemberHost(t, '3.6')]);
  const [client, stranger] = await Promise.all([host.start(), other.start()]);
  const foreign = join(other.root, 'foreign');
  await mkdir(foreign);
  // This backup is older than every key that stays, so only its members show that it is foreign.
  await put(stranger, keyOf('resting'), configMap('resting', 'foreign'));
  await backUp(other, stranger, 'foreign/early.db');
  for (const name of ['resting', 'kept', 'changed', 'unsure', 'newest']) {
    await put(client, keyOf(name), configMap(name, 'saved'));
    await put(stranger, keyOf(name), configMap(name, 'foreign'));
  }
  // Only `kept` stays. The backup's later writes could be of a history that a restore has discarded.
  const own = await backUp(host, client, 'own.db');
  await backUp(other, stranger, 'foreign/late.db');
  await put(client, keyOf('changed'), configMap('changed', 'lost'));
  await put(client, keyOf('unsaved'), configMap('unsaved', 'lost'));
  await rm(await fillLogFile(host, client));
  await renewLease(client);
  await writeObject(client, keyOf('logged'), configMap('logged', 'written'));
  const before = await put(client, 'clock', 'before');
  for (const name of ['resting', 'changed', 'unsaved', 'logged', 'newest']) {
    await writeObject(client, keyOf(name));
  }
  await renewLease(client);
  // One of these two deletions succeeds, and the log does not show which.
  await writeObject(client, keyOf('unsure'));
  await writeObject(client, keyOf('phantom'), undefined, 6);
  await renewLease(client);
  await compactAll(client);
  const list = async (backup: string, ...more: readonly string[]) => {
    const words = ['--prefix', keyOf(''), '--dry-run', '-w', 'json', `--backups=${backup}`];
    const { code, stdout, stderr } = await host.run('undelete', ...words, ...more);
    assert.equal(code, 1, stdout + stderr);
    const reference = new JsonReference();
    reference.validate('undelete', JSON.parse(stdout));
    assert.deepEqual([...reference.violations], []);
    const { deleted, missing } = JSON.parse(stdout) as Record<string, readonly Record<string, string>[]>;
    const describe = ({ key = '', source, freshness }: Record<string, string>) =>
      [key.slice(keyOf('').length), source, freshness].filter(Boolean).join(' ');
    return [deleted?.map(describe), missing?.map(describe)];
  };
  assert.deepEqual(await list(own, `--rev=${before}`), [
    [
      'changed backup older',
      'logged log',
      'newest backup unproven',
      'resting backup current',
      'unsure backup unknown',
    ],
    ['unsaved', 'phantom'],
  ]);
  assert.deepEqual(await list(foreign), [['logged log'], ['changed', 'newest', 'resting', 'unsaved']]);

  const screen = openTerminal(['--endpoints', host.endpoint], { columns: 120, rows: 40, env: host.env });
  t.after(() => screen.kill('SIGKILL'));
  // This host has a member, but no services and no log.
  await screen.see('partly checked');
  screen.type(':');
  await screen.see(': ▏');
  screen.type(`key ${keyOf('kept')}`);
  await screen.see(`: key ${keyOf('kept')}`);
  screen.type('\r');
  await screen.see(/❯ +kept/u);
  screen.type('u');
  await screen.see('the namespace shop, with all that was deleted in it');
  screen.type('j');
  await screen.see('❯ the namespace shop');
  screen.type('\r');
  await screen.see('1 deleted object, 4 more without a value');
  await screen.see('# from the write-ahead log');
  await screen.see(keyOf('unsaved'));
});
