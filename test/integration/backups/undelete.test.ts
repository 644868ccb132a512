import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { field, stored } from '../../support/kubernetes/wire-writer.js';
import { runProgram } from '../../support/program/run-program.js';
import { openShell } from '../../support/program/shell.js';
import { openTerminal, type Terminal } from '../../support/program/terminal.js';

const configMap = (name: string, text: string) =>
  stored(
    'v1',
    'ConfigMap',
    field(1, field(1, name), field(3, 'shop')),
    field(2, field(1, 'text'), field(2, text)),
  );

async function openInspector(
  t: TestContext,
  etcd: RunningEtcd,
  [columns, rows]: readonly [number, number],
  flags: readonly string[],
): Promise<{ readonly screen: Terminal; readonly directory: string }> {
  const directory = await emptyFolder(t);
  const env = { XDG_STATE_HOME: directory, HOME: directory };
  const screen = openTerminal(['--endpoints', etcd.endpoints[0] ?? '', ...flags], { columns, rows, env });
  t.after(() => screen.kill('SIGKILL'));
  await screen.see('healthy');
  return { screen, directory };
}

async function command(screen: Terminal, line: string): Promise<void> {
  screen.type(':');
  await screen.see(': ▏');
  screen.type(line);
  await screen.see(`: ${line}`);
  screen.type('\r');
  await screen.unsee(`: ${line}`);
}

for (const size of [
  [80, 24],
  [120, 40],
] as const) {
  test(`u on a deletion in the log saves the object as YAML, also read-only: ${size.join('×')}`, async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const etcd = await startEtcd({ version: '3.6' });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const key = Buffer.from('/registry/configmaps/shop/settings');
    const { screen, directory } = await openInspector(t, etcd, size, []);
    screen.type('3');
    await screen.see('watching from');
    await client.kv.put({ key, value: configMap('settings', 'green') });
    await client.kv.deleteRange({ key });
    await screen.see(/− configmaps shop\/settings/u);
    screen.type(' ');
    await screen.see(/❯.*− configmaps/u);
    screen.type('u');
    await screen.see('the namespace shop, with all that was deleted in it');
    screen.type('\r');
    await screen.see('1 deleted object ─ as of rev 2');
    await screen.see('text: green');
    screen.type('s');
    await screen.see('File: settings.yaml');
    screen.type('\x15');
    await screen.see(/File: ▏/u);
    screen.type('~/back.yaml');
    await screen.see('File: ~/back.yaml');
    screen.type('\r');
    await screen.see(`kubectl apply -f`);
    assert.match(await readFile(join(directory, 'back.yaml'), 'utf8'), /kind: ConfigMap\n.*name: settings/su);
    assert.equal((await client.kv.range({ key })).kvs.length, 0);
  });
}

test('u in the past writes a deleted key back, after a confirmation, and returns to now', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  await etcd.etcdctl('put', '/app/one', 'first'); // rev 2
  await etcd.etcdctl('put', '/app/two', 'second'); // rev 3
  await etcd.etcdctl('del', '--prefix', '/app/'); // rev 4
  await etcd.etcdctl('put', '/app/three', 'third'); // rev 5
  const { screen } = await openInspector(t, etcd, [80, 24], ['--write']);
  await screen.see(/❯▾ \/app\//u);
  await screen.see('three');
  await command(screen, 'at 3');
  await screen.see('PAST: rev 3');
  await screen.see(/one/u);
  screen.type('u');
  await screen.see('2 deleted keys ─ as of rev 3');
  await screen.see('+ /app/two');
  screen.type('w');
  await screen.see('Restore 2 deleted keys');
  const name = `m1:${new URL(etcd.endpoints[0] ?? '').port}`;
  screen.type(name);
  await screen.see(`to confirm: ${name}`);
  screen.type('\r');
  await screen.see('─ done');
  screen.type('\r');
  await screen.unsee('PAST');
  assert.equal(await etcd.etcdctl('get', '/app/one', '--print-value-only'), 'first\n');
  assert.equal(await etcd.etcdctl('get', '/app/two', '--print-value-only'), 'second\n');
});

test('u on a directory asks for the incident, and :at shows no guess', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  await etcd.etcdctl('put', '/app/revoked', 'x');
  const time = new Date().toISOString();
  await etcd.etcdctl('del', '/app/revoked');
  await etcd.etcdctl('put', '/app/one', 'first');
  await etcd.etcdctl('put', '/app/two', 'second');
  await etcd.etcdctl('del', '--prefix', '/app/');
  await etcd.etcdctl('put', '/app/three', 'third');
  const { screen } = await openInspector(t, etcd, [80, 24], []);
  await screen.see(/❯▾ \/app\//u);
  await command(screen, `at ${time}`);
  await screen.see('is not known: it is one from 1 to');
  screen.type('u');
  await screen.see('❯ all that was deleted below /app/');
  screen.type('\r');
  await screen.see(/❯ rev 6.*2 keys/u);
  await screen.see(/rev 3.*1 key \(\/app\/revoked\)/u);
  screen.type('\r');
  await screen.see('2 deleted keys');
  await screen.see('+ /app/two');
});

test('u on a value that is gone looks for its last life', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  const key = Buffer.from('/registry/configmaps/shop/settings');
  await client.kv.put({ key, value: configMap('settings', 'green') });
  await client.kv.put({ key: Buffer.from('/registry/configmaps/shop/other'), value: configMap('other', '') });
  const { screen } = await openInspector(t, etcd, [120, 40], []);
  await command(screen, 'key /registry/configmaps/shop/settings');
  await screen.see(/❯ +settings/u);
  screen.type('v');
  await screen.see('h history');
  await screen.see('text: green');
  await client.kv.deleteRange({ key });
  await screen.see('The key was deleted at rev 4.');
  screen.type('u');
  await screen.see('❯ /registry/configmaps/shop/settings');
  screen.type('\r');
  await screen.see('1 deleted object');
});

test('u in a table brings back what was deleted from it', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  const put = (path: string, value: Uint8Array) =>
    client.kv.put({ key: Buffer.from(`/registry/${path}`), value });
  await put('namespaces/shop', stored('v1', 'Namespace', field(1, field(1, 'shop'))));
  await put('configmaps/shop/settings', configMap('settings', 'green'));
  await put('configmaps/shop/other', configMap('other', 'blue'));
  await client.kv.deleteRange({ key: Buffer.from('/registry/configmaps/shop/settings') });
  const { screen } = await openInspector(t, etcd, [80, 24], []);
  await command(screen, 'cm shop');
  await screen.see(/❯ +other/u);
  screen.type('u');
  await screen.see('the namespace shop, with all that was deleted in it');
  screen.type('\r');
  await screen.see('1 deleted object ─ as before the deletion');
  await screen.see('name: settings');
  screen.type('\x1b');
  await screen.unsee('1 deleted object');
  screen.type('u');
  await screen.see('configmap shop/settings deleted');
  screen.type('G');
  await screen.see(/❯ .*configmap shop\/settings deleted/u);
  screen.type('\r');
  await screen.see('1 deleted object ─ as of rev 4');
});

for (const version of oldestAndNewest) {
  test(`etcd ${version}: what a backup has and the cluster lacks comes back after a compaction`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const put = (key: string, value: string | Uint8Array) =>
      client.kv.put({ key: Buffer.from(key), value: Buffer.from(value) });
    await put('/registry/namespaces/shop', stored('v1', 'Namespace', field(1, field(1, 'shop'))));
    await put('/registry/configmaps/shop/settings', configMap('settings', 'green'));
    await put('/registry/configmaps/shop/other', configMap('other', 'blue'));
    await put('/app/one', 'first');
    await put('/app/two', 'second');
    const file = join(etcd.directory, 'backup.db');
    await etcd.etcdctl('snapshot', 'save', file);
    await etcd.etcdctl('del', '/registry/configmaps/shop/settings');
    await etcd.etcdctl('del', '--prefix', '/app/');
    const { header } = await put('/app/two', 'newer');
    await client.kv.compact({ revision: header?.revision ?? 0, physical: true });
    const undelete = (...argv: readonly string[]) =>
      runProgram(['undelete', ...argv, '--file', file, '--endpoints', etcd.endpoints[0] ?? ''], {
        env: { XDG_STATE_HOME: etcd.directory },
      });
    const objects = await undelete('-n', 'shop');
    assert.equal(objects.code, 0, objects.stderr);
    assert.match(objects.stdout, /name: settings\n/u);
    assert.doesNotMatch(objects.stdout, /name: other|kind: Namespace/u);
    const keys = await undelete('--prefix', '/app/', '--yes');
    assert.equal(keys.code, 0, keys.stderr);
    assert.match(keys.stderr, /different from what was deleted: \/app\/two/u);
    assert.equal(await etcd.etcdctl('get', '/app/one', '--print-value-only'), 'first\n');
    assert.equal(await etcd.etcdctl('get', '/app/two', '--print-value-only'), 'newer\n');
    const gone = await undelete('/app/three');
    assert.match(gone.stderr, /\/app\/three did not exist at rev \d+/u);
  });
}

for (const format of ['yaml', 'json']) {
  test(`undelete -w ${format} masks a Secret on a terminal, but not in a pipe`, async (t) => {
    if (!haveEtcd(t, '3.6')) {
      return;
    }
    const etcd = await startEtcd({ version: '3.6' });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const key = '/registry/secrets/shop/password';
    const metadata = field(1, field(1, 'password'), field(3, 'shop'));
    const value = stored('v1', 'Secret', metadata, field(2, field(1, 'word'), field(2, 'horse')));
    await client.kv.put({ key: Buffer.from(key), value });
    await client.kv.deleteRange({ key: Buffer.from(key) });
    const args = ['undelete', key, '-w', format, `--endpoints=${etcd.endpoints.join()}`];
    const shell = await openShell(t, args);
    assert.equal(await shell.backInShell(), 0);
    assert.match(shell.written(), /word"?: .*masked/u);
    assert.doesNotMatch(shell.written(), /aG9yc2U=/u);
    assert.match((await runProgram(args)).stdout, /aG9yc2U=/u);
  });
}
