import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { openShell, type Shell } from '../../support/program/shell.js';

/** Puts keys one after the other, so that their order gives their revisions. */
async function put(etcd: RunningEtcd, ...keys: string[]): Promise<void> {
  for (const key of keys) {
    await etcd.etcdctl('put', key, 'x');
  }
}

/** Returns the keys below /p/ with their revisions, as etcdctl prints them. Each key was put once. */
async function history(etcd: RunningEtcd): Promise<readonly string[]> {
  const { kvs } = JSON.parse(await etcd.etcdctl('get', '--prefix', '/p/', '-w', 'json')) as {
    kvs: { key: string; mod_revision: number }[];
  };
  return kvs
    .toSorted((one, other) => one.mod_revision - other.mod_revision)
    .map(({ key, mod_revision }) => `${Buffer.from(key, 'base64')} ${mod_revision}`);
}

/** Returns the lines of the log, oldest first. */
async function readLog(shell: Shell, count: number): Promise<readonly string[]> {
  const lines = (screen: string): readonly string[] =>
    Array.from(
      screen.matchAll(/[+~] (\/p\/\S+) +x +([\d,]+) *│/gu),
      ([, key, revision]) => `${key} ${revision}`,
    );
  // A frame may arrive in pieces.
  await shell.until(`for ${count} changes`, (screen) => lines(screen).length === count);
  return lines(shell.screen());
}

async function open(t: TestContext, etcd: RunningEtcd): Promise<Shell> {
  const shell = await openShell(t, ['--endpoints', etcd.endpoints[0] ?? '']);
  await shell.see('● healthy');
  await shell.see(/❯▸ \/a\//u);
  shell.type('3');
  await shell.see('watching from rev');
  return shell;
}

for (const version of oldestAndNewest) {
  test(`etcd ${version} is killed and comes back: the keyboard lives, nothing is lost`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    await put(etcd, '/a/1', '/b/1', '/c/1');
    const shell = await open(t, etcd);
    await put(etcd, '/p/before');
    await shell.see(/\+ \/p\/before/u);

    for (const round of ['first', 'second']) {
      await etcd.kill();
      await shell.see(/✖ no response for/u);
      await shell.see(/▲ cut, reconnecting/u);
      await keyboardLives(shell);

      await etcd.restart();
      await put(etcd, ...['a', 'b', 'c', 'd', 'e'].map((name) => `/p/${round}-${name}`));
      await shell.see(/ ─ live ─/u);
      await shell.see('1/1 member');
      await put(etcd, `/p/${round}-after`);
      await shell.see(new RegExp(`\\+ /p/${round}-after`, 'u'));
      await shell.see(/reconnected .*nothing lost/u);
    }
    const kept = await history(etcd);
    assert.equal(kept.length, 13);
    assert.deepEqual(await readLog(shell, kept.length), kept);
    assert.equal(shell.screen().match(/reconnected/gu)?.length, 2);
    shell.type('q');
    assert.equal(await shell.backInShell(), 0);
  });
}

/** Checks that selection, panes and help work without a server. */
async function keyboardLives(shell: Shell): Promise<void> {
  shell.type('1g');
  await shell.see(/❯▸ \/a\//u);
  shell.type('j');
  await shell.see(/❯▸ \/b\//u);
  shell.type('j');
  await shell.see(/❯▸ \/c\//u);
  shell.type('5');
  await shell.see(/Triage ─/u);
  shell.type('1');
  await shell.see(/❯▸ \/c\//u);
  shell.type('?');
  await shell.see('╭ Shortcuts');
  shell.type('\x1b');
  await shell.unsee('╭ Shortcuts');
  shell.type('3');
}

test('an inspector that is started without a server connects as soon as there is one', async (t) => {
  if (!haveEtcd(t, '3.4')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.4' });
  t.after(etcd.stop);
  await put(etcd, '/a/1');
  await etcd.kill();
  const shell = await openShell(t, ['--endpoints', etcd.endpoints[0] ?? '']);
  await shell.see(/refuses connections/u);
  await etcd.restart();
  await shell.see('● healthy');
  await shell.see(/❯▾ \/a\//u);
  shell.type('3');
  await shell.see('watching from rev');
  await put(etcd, '/p/later');
  await shell.see(/\+ \/p\/later/u);
  shell.type('q');
  assert.equal(await shell.backInShell(), 0);
});
