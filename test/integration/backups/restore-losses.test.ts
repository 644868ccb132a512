/** A restore loses the later writes. It must not lose anything else unless a flag says so. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { createMemberHost, type MemberHost } from './member-host.js';

/** Returns the arguments of the command that the refusal prints, which must end with the flag. */
async function readWayOn(host: MemberHost, flag: string, ...words: readonly string[]): Promise<string[]> {
  const { code, stdout, stderr } = await host.run(...words);
  const printed = new RegExp(`etcdscope (${words[0]} .*${flag})$`, 'mu').exec(`${stdout}\n${stderr}`)?.[1];
  assert.ok(code === 1 && printed !== undefined, stdout + stderr);
  return printed.split(' ');
}

async function succeed(host: MemberHost, ...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await host.run(...words);
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

test('authentication is turned off only by the printed command', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const backup = join(host.root, 'backup.db');
  await host.start();
  await host.etcdctl('put', 'a', '1');
  await host.etcdctl('snapshot', 'save', backup);
  await host.etcdctl('put', 'a', '2');
  await host.etcdctl('user', 'add', 'root:secret');
  await host.etcdctl('auth', 'enable');
  await host.stop();
  await readWayOn(host, '--drop-auth', 'rescue', '--rev=2', '--yes');
  await readWayOn(host, '--drop-auth', 'repair', '--from', backup, '--dry-run');
  await succeed(host, 'rescue', '--dry-run');

  await rename(host.data, `${host.data}.old`);
  await readWayOn(host, '--drop-auth', 'snapshot', 'restore', backup, '--data-dir', host.data);
  assert.ok(!existsSync(host.data));
  await mkdir(host.data);
  await succeed(host, ...(await readWayOn(host, '--drop-auth', 'rescue', backup, '--yes')), '--yes');
  await host.start();
  assert.equal(await host.etcdctl('get', 'a'), 'a\n1\n');
});

for (const [version, place, flags] of [
  ['3.4', 'the WAL', []],
  ['3.5', 'the Raft snapshot', ['--snapshot-count=1']],
] as const) {
  test(`etcd ${version}: v2 keys in ${place} are dropped only by the printed command`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const host = await createMemberHost(t, version);
    const backup = join(host.root, 'backup.db');
    const change = async (method: string) => {
      await host.start('--enable-v2', ...flags);
      const body = new URLSearchParams({ value: 'settings' });
      const response = await fetch(`${host.endpoint}/v2/keys/service/_config`, { method, body });
      assert.ok(response.ok, await response.text());
      for (const key of ['a', 'b', 'c']) {
        await host.etcdctl('put', key, '1');
      }
      await host.etcdctl('snapshot', 'save', backup);
      await host.stop('SIGTERM');
    };
    await change('PUT');
    const flag = '--drop-v2-keys';
    await succeed(host, ...(await readWayOn(host, flag, 'rescue', '--yes')), '--dry-run');
    await succeed(
      host,
      ...(await readWayOn(host, flag, 'repair', '--new-cluster', '--dry-run')),
      '--dry-run',
    );
    const restore = ['snapshot', 'restore', backup, '--data-dir', join(host.root, 'new')];
    await succeed(host, ...(await readWayOn(host, flag, ...restore)));
    await change('DELETE');
    await succeed(host, 'rescue', '--yes');
  });
}

for (const version of ['3.4', '3.6'] as const) {
  test(`etcd ${version}: --keep spares the backup whose writes a bumped restore has discarded`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const host = await createMemberHost(t, version);
    const directory = join(host.root, 'backups');
    await mkdir(directory);
    const save = async (key: string, ...keep: readonly string[]) => {
      await host.etcdctl('put', key, '1');
      // The name of a backup has whole seconds.
      await new Promise((resolve) => setTimeout(resolve, 1_000));
      const { code, stdout } = await host.run('snapshot', 'save', '--dir', directory, ...keep, '--json');
      return { code, stdout, ...(JSON.parse(stdout) as { path: string; revision: number }) };
    };
    await host.start();
    await host.etcdctl('put', 'first', '1');
    const source = await save('kept');
    const discarded = await save('discarded');
    await host.stop();
    await rename(host.data, `${host.data}.old`);
    // With this token, the cluster keeps its id.
    const restore = ['snapshot', 'restore', source.path, '--data-dir', host.data];
    const token = '--initial-cluster-token=etcd-cluster';
    await succeed(host, ...(await readWayOn(host, '--mark-compacted', ...restore, token)));
    await host.start();
    await host.etcdctl('compact', '--physical', `${(await save('after')).revision}`);
    const last = await save('last', '--keep=1');
    assert.equal(last.code, 2);
    assert.match(last.stdout, /may have writes that a restore has discarded/u);
    const left = (await readdir(directory)).map((name) => join(directory, name));
    assert.deepEqual(left.toSorted(), [discarded.path, last.path]);
  });
}
