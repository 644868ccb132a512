/** Plans and findings about the member's data, with real etcd and real mounts. A unit file describes the member. */

import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import {
  encryptValue,
  formatConfiguration,
  type TestConfiguration,
  testKey,
} from '../../support/kubernetes/encryption.js';
import { createHosts, parseJson } from './namespace-hosts.js';

interface Finding {
  readonly code: string;
  readonly severity: string;
  readonly evidence: string;
  readonly commands: readonly string[];
}

async function createMember(t: TestContext) {
  const [host] = await createHosts(t, 1);
  assert.ok(host);
  const peerUrl = `http://${host.address}:2380`;
  const identity = `--name=m1 --initial-advertise-peer-urls=${peerUrl} --initial-cluster=m1=${peerUrl}`;
  const flags = `--data-dir=/var/lib/etcd ${identity} --listen-peer-urls=${peerUrl} --listen-client-urls=http://127.0.0.1:2379 --advertise-client-urls=http://127.0.0.1:2379 --heartbeat-interval=10 --election-timeout=50`;
  const write = async (path: string, content: string | Buffer): Promise<void> => {
    await mkdir(dirname(join(host.root, path)), { recursive: true });
    await writeFile(join(host.root, path), content);
  };
  await write('/etc/systemd/system/etcd.service', `[Service]\nExecStart=/usr/bin/etcd ${flags}\n`);
  /** Returns the output on one line. */
  const type = async (line: string) => {
    const { code, output } = await host.start(line).ended;
    return { code, output: output.replaceAll(/\s+/gu, ' ') };
  };
  return {
    ...host,
    identity,
    write,
    type,
    /** @param wrapper a command that runs its arguments, such as in a container */
    startEtcd: async (wrapper = '') => {
      const etcd = host.start(`exec ${wrapper} etcd ${flags}`);
      await eventually('etcd serves', () => etcd.output().includes('serving client traffic') || undefined);
      return etcd;
    },
    triage: async (): Promise<readonly Finding[]> =>
      parseJson(await host.start('etcdscope triage -w json').ended).findings,
    /** Without a terminal, a plan that could run exits with code 64, and names the flag that confirms it. */
    plan: async (command: string) => {
      const { code, output } = await type(`etcdscope ${command}`);
      return { code, output, hasDoubt: output.includes('--confirm') };
    },
  };
}

test('nothing replaces the data of a member that has started below a mount point', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMember(t);
  await host.write('/etc/fstab', '/var/lib/disk /var/lib/etcd none bind,nofail\n');
  await host.run('mkdir /var/lib/disk /var/lib/etcd && mount /var/lib/etcd');
  let etcd = await host.startEtcd();
  await host.run('etcdctl put a 1 && etcdctl snapshot save b.db && etcdctl put after-backup 1');
  assert.ok((await host.triage()).every(({ code }) => !code.includes('mount')));
  await etcd.kill();

  // The real data is out of sight, as on a disk.
  await host.run('umount /var/lib/etcd && mount -t tmpfs none /var/lib/disk');
  const restored = await host.type('etcdscope snapshot restore b.db --data-dir /var/lib/etcd');
  assert.ok(restored.code !== 0 && restored.output.includes('/etc/fstab:1'), restored.output);
  etcd = await host.startEtcd();
  const [first] = await host.triage();
  assert.equal(first?.code, 'unmounted-directory');
  const refuse = async (...commands: readonly string[]): Promise<void> => {
    for (const command of commands) {
      const { code, output } = await host.plan(command);
      assert.ok(code === 1 && output.includes('/etc/fstab:1'), `${command}: ${output}`);
    }
  };
  await refuse('repair', 'repair --from b.db --allow-other-cluster');
  await etcd.kill();
  await refuse('rescue', 'rescue b.db --allow-other-cluster', 'repair --from b.db --allow-other-cluster');
  assert.ok((await host.plan('repair')).hasDoubt, 'a start on the data below the mount point');

  await host.run(
    ['umount /var/lib/disk', ...first.commands.filter((line) => line.includes('mount'))].join('\n'),
  );
  await host.startEtcd();
  assert.equal(await host.run('etcdctl get after-backup --print-value-only'), '1\n');
});

test('a start shows its data, and needs more than --yes next to newer data', async (t) => {
  if (!haveEtcd(t, '3.6') || !haveEtcd(t, '3.4')) {
    return;
  }
  const host = await createMember(t);
  let etcd = await host.startEtcd();
  await host.run('etcdctl put a 1 && etcdctl snapshot save b.db');
  await etcd.kill();
  await host.run('cp -a /var/lib/etcd /var/lib/etcd-old && ln -s etcd /var/lib/etcd-link');
  const restorers = ['etcdutl', `${findEtcd('3.4')?.etcdctl}`, 'etcdscope'];
  for (const [index, program] of restorers.entries()) {
    await host.run(
      `${program} snapshot restore b.db --data-dir /var/lib/etcd-restore-${index} ${host.identity}`,
    );
  }
  etcd = await host.startEtcd();
  await host.run('etcdctl put a 2 && etcdctl defrag');
  await etcd.kill();

  const before = await host.plan('repair');
  assert.ok(before.hasDoubt, before.output);
  for (const index of restorers.keys()) {
    assert.match(before.output, new RegExp(`/var/lib/etcd-restore-${index} \\(revision 2, last write`, 'u'));
  }

  await host.write(
    '/etc/systemd/system/etcd-events.service',
    '[Service]\nExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd-events\n',
  );
  await host.run(`rm -r /var/lib/etcd-restore-*; cp -r /var/lib/etcd /var/lib/etcd-events
    cp -r /var/lib/etcd-old /var/lib/etcd/before-rescue-20260101T000000Z`);
  const explained = await host.plan('repair');
  assert.match(explained.output, /starts on \/var\/lib\/etcd \(revision 3, last write/u);
  assert.deepEqual([explained.code, explained.hasDoubt], [64, false], explained.output);

  await host.run('cp -a /var/lib/etcd /var/lib/etcd.bak');
  const copied = await host.plan('repair');
  assert.match(copied.output, /\/var\/lib\/etcd\.bak \(revision 3/u);
  assert.deepEqual([copied.code, copied.hasDoubt], [64, false], copied.output);

  await host.run('rm -r /var/lib/etcd.bak; cp -a /var/lib/etcd-old /var/lib/copy');
  assert.match((await host.plan('repair')).output, /\/var\/lib\/copy \(revision 2.*--confirm/u);
  await host.run(
    'rm -r /var/lib/copy; mv /var/lib/etcd /var/lib/etcd.real; cp -r /var/lib/etcd-old /var/lib/etcd',
  );
  assert.match((await host.plan('repair')).output, /\/var\/lib\/etcd.real \(revision 3.*--confirm/u);
  assert.match((await host.type('etcdscope triage')).output, /◆ +\/var\/lib\/etcd.real .*etcdscope repair/su);
});

test('an etcd whose open database is not the configured file is critical', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMember(t);
  await host.run('mkdir /var/lib/etcd');
  const etcd = await host.startEtcd(
    `unshare -m sh -c 'mount --bind /var/lib/etcd /var/lib/etcd && exec "$@"' -`,
  );
  await host.run('etcdctl put a 1 && etcdctl defrag && cp -a /var/lib/etcd /var/lib/other');
  const findFault = async () => (await host.triage()).find(({ code }) => code === 'member-files-deleted');
  assert.equal(await findFault(), undefined);

  await host.run('mount --bind /var/lib/other /var/lib/etcd');
  assert.equal((await findFault())?.severity, 'critical');
  await host.run('umount /var/lib/etcd; mv /var/lib/etcd /var/lib/live; mv /var/lib/other /var/lib/etcd');
  const fault = await findFault();
  assert.match(fault?.evidence ?? '', /\/var\/lib\/live$/u);
  assert.deepEqual(fault?.commands, ['etcdscope snapshot save before-restart.db --consistency s']);
  assert.equal((await host.plan('repair')).code, 1);

  // Without its directories, etcd would exit at its next purge of old files.
  await host.run('find /var/lib/live/member -type f -delete');
  assert.match((await findFault())?.evidence ?? '', /\(deleted\)/u);
  await etcd.kill();
});

test('a restore says whether the API server of this host can read the backup', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMember(t);
  const [old, other] = [testKey('aescbc', 'k1'), testKey('aesgcm', 'k2')];
  const etcd = await host.startEtcd();
  const put = async (directory: string, kind: string, key?: typeof old): Promise<void> => {
    const name = `/registry/${directory}/default`;
    const value = Buffer.from(JSON.stringify({ apiVersion: 'v1', kind, metadata: { name: 'default' } }));
    await host.write('value', key === undefined ? value : encryptValue(key, name, value));
    await host.run(`etcdctl put ${name} <value`);
  };
  await put('namespaces', 'Namespace');
  await put('secrets/default', 'Secret');
  await host.run('etcdctl snapshot save plain.db');
  await put('secrets/default', 'Secret', old);
  await put('configmaps/default', 'ConfigMap', other);
  await host.run('etcdctl snapshot save b.db');
  await etcd.kill();

  const elsewhere = await host.plan('rescue b.db');
  assert.ok(!elsewhere.hasDoubt && elsewhere.output.includes('not checked whether'), elsewhere.output);
  assert.doesNotMatch((await host.plan('rescue plain.db')).output, /decrypt/u);
  const cases: readonly (readonly [string, TestConfiguration | undefined, RegExp | undefined])[] = [
    ['b.db', { secrets: [other, old], configmaps: [other] }, undefined],
    ['b.db', { 'secrets,configmaps': [other, 'identity'] }, /secrets with k1/u],
    ['b.db', { 'secrets,configmaps': [old] }, /configmaps with k2/u],
    ['b.db', { 'secrets,configmaps': [testKey('aescbc', 'k1', 'other bytes'), other] }, /secrets with k1/u],
    ['b.db', undefined, /secrets with k1/u],
    ['plain.db', { secrets: [old] }, /secrets in plaintext/u],
    ['plain.db', undefined, undefined],
  ];
  for (const [backup, configuration, warning] of cases) {
    const flag = configuration === undefined ? '' : '--encryption-provider-config=/etc/enc.yaml';
    await host.write(
      '/etc/systemd/system/kube-apiserver.service',
      `[Service]\nExecStart=/usr/bin/kube-apiserver --etcd-servers=http://127.0.0.1:2379 ${flag}\n`,
    );
    await host.write('/etc/enc.yaml', formatConfiguration(configuration ?? {}));
    const { code, output, hasDoubt } = await host.plan(`rescue ${backup}`);
    const isWarned = output.includes('cannot decrypt');
    assert.deepEqual([code, hasDoubt, isWarned], [64, false, warning !== undefined], output);
    assert.match(output, warning ?? /./u);
    assert.ok([old, other].every(({ secret }) => !output.includes(secret.toString('base64'))));
  }
  // Unlike a rescue, a repair starts etcd on the backup.
  const repair = await host.plan('repair --from b.db');
  assert.ok(repair.hasDoubt && repair.output.includes('secrets with k1'), repair.output);
});

test('repair passes on the flags that the plan of its rescue recommends', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMember(t);
  const old = await host.startEtcd();
  await host.run('etcdctl put a 1 && etcdctl put b 1');
  await old.kill();
  await host.run('etcdscope rescue --confirm m1 && rm -r /var/lib/etcd/before-rescue-*');
  const etcd = await host.startEtcd();
  await host.run('etcdctl snapshot save b.db && etcdctl put late 1');
  await etcd.kill();
  await host.run('truncate -s 8192 /var/lib/etcd/member/snap/db');
  const plan = async (flags: string) => (await host.plan(`repair --new-cluster --dry-run ${flags}`)).output;
  assert.match(
    await plan('--list-keys --bump-revision 0'),
    /gives 1 key .*add --backups.*restart every client/u,
  );
  assert.match(await plan('--backups b.db'), /gives 3 keys/u);
});

test('the salvage of repair uses a snapshot that was saved before a change, in another directory', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMember(t);
  const old = await host.startEtcd();
  await host.run('etcdctl put a 1 && etcdctl put b 1 && etcdctl put /old/c 1');
  await old.kill();
  await host.run('etcdscope rescue --confirm m1 && rm -r /var/lib/etcd/before-rescue-*');
  const etcd = await host.startEtcd();
  await host.run(
    'mkdir x && cd x && etcdscope del /old/ --prefix --snapshot b.db --yes && etcdctl put late 1',
  );
  await etcd.kill();
  await host.run('truncate -s 8192 /var/lib/etcd/member/snap/db');
  const plan = async () => (await host.plan('repair --new-cluster --dry-run')).output;
  assert.match(await plan(), /gives 3 keys.*x\/b\.db/u);
  await host.run('truncate -s 8192 x/b.db');
  assert.doesNotMatch(await plan(), /b\.db/u);
});
