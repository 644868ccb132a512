import assert from 'node:assert/strict';
import { mkdir, readdir, rename, stat, utimes, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { compactCommand } from '../../../source/commands/change/compact.js';
import { statusCommand } from '../../../source/commands/cluster/status.js';
import { triageCommand } from '../../../source/commands/diagnose/triage.js';
import { snapshotCommand } from '../../../source/commands/snapshot/snapshot.js';
import type { HostEtcd } from '../../../source/etcd/distributions/installation.js';
import { formatBackupName, parseBackupName } from '../../../source/etcd/snapshots/backup-name.js';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { parseCronSchedule } from '../../../source/host/jobs/calendar.js';
import { readBackups } from '../../../source/triage/collect/backups/backup-directories.js';
import { LocalEvidence } from '../../../source/triage/collect/backups/local-evidence.js';
import { findLastBackup } from '../../../source/triage/evidence/backups/backups.js';
import { judgeBackups } from '../../../source/triage/rules/backups/backups.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { sampleDatabase, withHash } from '../../support/etcd/snapshots.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { kubeadmManifest } from '../../support/hosts/host-tree.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runCommandWith } from '../../support/program/run-command.js';
import { runProgram } from '../../support/program/run-program.js';
import { clusterOf } from '../../support/triage/cluster-evidence.js';
import { test } from '../../support/untimed-test.js';

async function judgeSameCluster(env: NodeJS.ProcessEnv, etcd: RunningEtcd, ...flags: string[]) {
  const said = await runCommandWith(env, triageCommand, etcd, '-w', 'json', ...flags);
  const findings: readonly { rule: string; title: string; next: string; commands: readonly string[] }[] =
    JSON.parse(said.stdout).findings;
  return { code: said.code, finding: findings.find(({ rule }) => rule === 'same-cluster') };
}

test("kops' story: the control files are gone, and etcd starts empty", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  // An address for documentation: nobody is asked there, because a single member has no peers.
  const etcd = await startEtcd({ version: '3.6', advertisePeer: async () => 'http://192.0.2.10:2380' });
  t.after(etcd.stop);
  const root = temporaryDirectory(t);
  const env = { XDG_STATE_HOME: join(root, 'state'), XDG_CONFIG_HOME: root, ETCDSCOPE_ROOT: root };
  const triage = (...flags: string[]) => judgeSameCluster(env, etcd, ...flags);
  for (const value of ['1', '2', '3']) {
    await etcd.etcdctl('put', 'a', value);
  }
  assert.equal((await runCommandWith(env, statusCommand, etcd)).stderr, '');
  assert.equal((await triage()).finding, undefined);
  const [name = ''] = await readdir(join(root, 'state', 'etcdscope', 'clusters'));
  assert.equal((await stat(join(root, 'state', 'etcdscope', 'clusters', name))).mode & 0o777, 0o600);

  await etcd.terminate();
  const trash = '/mnt/master-vol-1/data-trashcan';
  await mkdir(join(root, trash), { recursive: true });
  await rename(join(etcd.directory, 'm1'), join(root, trash, 'old-token'));
  await etcd.restart(['--initial-cluster-token=new-token']);

  const first = await runCommandWith(env, statusCommand, etcd);
  assert.deepEqual([first.code, /was re-initialized/u.test(first.stderr)], [1, true]);
  assert.match(first.stderr, /; now cluster [\da-f]+ at revision 1$/mu);
  const found = await triage();
  assert.equal(found.code, 2);
  assert.equal(
    found.finding?.title,
    'the cluster was re-initialized: the previous cluster had revision 4, this cluster has 1',
  );
  assert.match(
    found.finding?.next ?? '',
    /older data: \/mnt\/master-vol-1\/data-trashcan\/old-token \(revision 4,/u,
  );
  assert.equal(found.finding?.commands[0], `etcdscope open ${trash}/old-token`);
  assert.match(found.finding?.commands[1] ?? '', /^etcdscope recover/u);
  assert.equal(found.finding?.commands.length, 2);
  assert.match(found.finding?.next ?? '', /on purpose, .*etcdscope triage --accept-cluster/u);
  assert.notEqual((await triage()).finding, undefined, 'it is not forgotten');

  assert.equal((await triage('--accept-cluster')).finding, undefined);
  assert.equal((await triage()).finding, undefined);
});

test('without an earlier look, the data of the same members on this host shows what was lost', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const peer = 'http://192.0.2.12:2380';
  const etcd = await startEtcd({ version: '3.6', advertisePeer: async () => peer });
  t.after(etcd.stop);
  const root = temporaryDirectory(t);
  await mkdir(join(root, 'etc/kubernetes/manifests'), { recursive: true });
  await mkdir(join(root, 'var/lib'), { recursive: true });
  const manifest = kubeadmManifest([`--initial-advertise-peer-urls=${peer}`]);
  await writeFile(join(root, 'etc/kubernetes/manifests/etcd.yaml'), manifest);
  const lookAs = (user: string, ...flags: string[]) => {
    const env = { XDG_STATE_HOME: join(root, user), XDG_CONFIG_HOME: root, ETCDSCOPE_ROOT: root };
    return judgeSameCluster(env, etcd, ...flags);
  };
  const backup = join(root, 'backup.db');
  await writeFile(backup, withHash(await sampleDatabase()));
  const restore = async (name: string, url: string) => {
    const flags = [`--data-dir=${join(root, 'var/lib', name)}`, '--name=m1', `--initial-cluster=m1=${url}`];
    const bump = ['--bump-revision=5000', '--mark-compacted', '--yes'];
    const { code, stderr } = await runProgram(['snapshot', 'restore', backup, ...flags, ...bump]);
    assert.equal(code, 0, stderr);
  };

  await restore('etcd-events', 'http://192.0.2.12:2381');
  assert.equal((await lookAs('ann')).finding, undefined, 'the cluster for events has other members');

  await restore('etcd.old', peer);
  const { code, finding } = await lookAs('bob');
  assert.equal(code, 2);
  assert.match(finding?.title ?? '', /^the data went back from revision 5,\d{3}, and is now at 1$/u);
  assert.equal(finding?.commands[0], 'etcdscope open /var/lib/etcd.old');
  assert.doesNotMatch(finding?.next ?? '', /etcd-events/u);
  assert.notEqual((await lookAs('bob')).finding, undefined, 'it is not forgotten');
  await lookAs('bob', '--accept-cluster');
  assert.equal((await lookAs('bob')).finding, undefined);

  const lastMonth = new Date(Date.now() - 30 * 24 * hourMs);
  const old = join(root, 'var/lib/etcd.old/member');
  for (const name of await readdir(old, { recursive: true })) {
    await utimes(join(old, name), lastMonth, lastMonth);
  }
  assert.equal((await lookAs('eve')).finding, undefined, 'the cluster was rebuilt long ago');
});

test('triage and a compaction say how old the last backup is, where this user has saved some', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', advertisePeer: async () => 'http://192.0.2.11:2380' });
  t.after(etcd.stop);
  const root = temporaryDirectory(t);
  const env = { XDG_STATE_HOME: join(root, 'state'), XDG_CONFIG_HOME: root, ETCDSCOPE_ROOT: root };
  const judge = async (...flags: string[]) => {
    const { stdout } = await runCommandWith(env, triageCommand, etcd, '-w', 'json', ...flags);
    const findings: readonly { rule: string; severity: string; code: string; title: string; why: string }[] =
      JSON.parse(stdout).findings;
    return findings.find(({ rule }) => rule === 'backups');
  };
  assert.equal(await judge(), undefined);
  const empty = await judge('--backups', root);
  assert.deepEqual([empty?.severity, empty?.code], ['warning', 'no-good-backup']);

  const directory = join(root, 'backups');
  await mkdir(directory);
  const saved = await runCommandWith(env, snapshotCommand, etcd, 'save', '--dir', directory, '-w', 'json');
  const { path }: { readonly path: string } = JSON.parse(saved.stdout);
  const fresh = await judge();
  assert.equal(fresh?.severity, 'ok');
  assert.match(fresh?.title ?? '', /^the last backup is .* old \(checked when saved\)$/u);
  assert.equal(fresh?.why, `${path}, checked`);

  await etcd.etcdctl('put', 'a', '1');
  const compact = await runCommandWith(env, compactCommand, etcd, '--keep=0', '--dry-run');
  const offer =
    /Backup\n +The last backup is .* old \(checked when saved\)\. To save one first:\n +(.*)\n/u.exec(
      compact.stdout,
    );
  assert.equal(offer?.[1], `etcdscope snapshot save --dir ${directory} --endpoints=${etcd.endpoints}`);

  const facts = parseBackupName(basename(path));
  assert.ok(facts !== undefined);
  const nineDaysMs = 9 * 86_400_000;
  const old = formatBackupName({ ...facts, savedAtMs: facts.savedAtMs - nineDaysMs });
  await rename(path, join(directory, old));
  await writeFile(join(directory, 'cut-off.db'), Buffer.alloc(4_096));
  const late = await judge();
  assert.deepEqual(
    [late?.severity, late?.title],
    ['warning', 'the last backup is 9d old (checked when saved)'],
  );
});

test('the snapshots of k3s are found where its configuration puts them', async (t) => {
  const root = temporaryDirectory(t);
  await mkdir(join(root, 'etc/rancher/k3s'), { recursive: true });
  await writeFile(join(root, 'etc/rancher/k3s/config.yaml'), 'etcd-snapshot-dir: /data/snapshots\n');
  const etcd: HostEtcd = {
    installation: { kind: 'k3s' },
    name: undefined,
    peerUrls: [],
    clientUrls: [],
    metricsUrls: [],
    quotaBytes: undefined,
  };
  const read = () =>
    readBackups(
      machineHostFiles(root),
      [],
      etcd,
      { cluster: { clusterId: 1n }, rescues: [], client: undefined },
      Date.now(),
    );
  const schedule = parseCronSchedule('0 */12 * * *', undefined);
  const none = {
    path: '/data/snapshots',
    newest: undefined,
    usualGapMs: undefined,
    problem: undefined,
    schedule,
  };
  assert.deepEqual(await read(), [none]);

  await mkdir(join(root, 'data/snapshots'), { recursive: true });
  const snapshot = withHash(await sampleDatabase());
  for (const hour of [0, 12, 24, 36]) {
    const path = join(root, 'data/snapshots', `etcd-snapshot-m1-${hour}`);
    await writeFile(path, hour === 36 ? snapshot.subarray(0, 9_000) : snapshot);
    await utimes(path, hour * 3_600, hour * 3_600);
  }
  const newest = {
    path: '/data/snapshots/etcd-snapshot-m1-24',
    savedAtMs: 24 * hourMs,
    state: 'not checked',
  };
  const directories = await read();
  const reason = directories[0]?.damaged?.reason ?? '';
  assert.match(reason, /incomplete: it has 9000 bytes/u);
  const damaged = { path: '/data/snapshots/etcd-snapshot-m1-36', reason };
  assert.deepEqual(directories, [
    { ...none, newest, damaged, usualGapMs: 12 * hourMs, longestGapMs: 12 * hourMs },
  ]);

  // The recovery needs the snapshot when no member responds.
  const local = new LocalEvidence({
    environment: { ETCDSCOPE_ROOT: root, XDG_STATE_HOME: root },
    endpoints: [],
  });
  const down = await local.add(
    clusterOf([], { clusterId: undefined, host: { etcd, isSource: true, readAtMs: 0 } }),
  );
  assert.deepEqual(findLastBackup(down), newest);

  // At hour 13, the later files are dated in the future, and their age is unknown.
  const backups = await readBackups(
    machineHostFiles(root),
    [],
    etcd,
    { cluster: { clusterId: 1n }, rescues: [], client: undefined },
    13 * hourMs,
  );
  assert.deepEqual(
    judgeBackups({ ...clusterOf([]), backups, probedAtMs: 13 * hourMs }).map(({ title }) => title),
    ['a backup is dated in the future', 'the last backup is 60m old (not checked)'],
  );
});

const hourMs = 3_600_000;
