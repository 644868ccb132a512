import assert from 'node:assert/strict';
import { chmod, copyFile, readdir, rename, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { snapshotCommand } from '../../../source/commands/snapshot/snapshot.js';
import { formatBackupName, parseBackupName } from '../../../source/etcd/snapshots/backup-name.js';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
import { connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { type PeerProxy, startPeerProxy } from '../../support/network/peer-network.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runCommand } from '../../support/program/run-command.js';

const hourMs = 3_600_000;

interface SavedBackup {
  readonly path: string;
  readonly revision: number;
  readonly keys: number;
  readonly member: string;
  readonly removed: readonly string[];
  readonly problems: readonly string[];
}

test('backups of a cluster: saved, checked, and older ones removed', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 3 });
  t.after(etcd.stop);
  const directory = temporaryDirectory(t);
  await chmod(directory, 0o755);
  const save = async (...flags: string[]): Promise<{ code: number; saved: SavedBackup }> => {
    const words = ['save', '--dir', directory, ...flags, '-w', 'json'];
    const { code, stdout } = await runCommand(snapshotCommand, etcd, ...words);
    return { code, saved: JSON.parse(stdout) };
  };
  /** Gives a backup the name that it would have had some hours ago. */
  const age = async (path: string, hours: number): Promise<string> => {
    const facts = parseBackupName(basename(path));
    assert.ok(facts !== undefined, path);
    const name = formatBackupName({ ...facts, savedAtMs: facts.savedAtMs - hours * hourMs });
    await rename(path, join(directory, name));
    return join(directory, name);
  };

  await etcd.etcdctl('put', 'a', '1');
  await etcd.etcdctl('put', 'b', '1');
  const first = await save();
  assert.deepEqual([first.code, first.saved.keys, first.saved.revision], [0, 2, 3]);
  assert.equal((await stat(first.saved.path)).mode & 0o777, 0o600);
  const leaders: unknown = JSON.parse(await etcd.etcdctl('endpoint', 'status', '-w', 'json'));
  assert.ok(Array.isArray(leaders));
  const leader = leaders.findIndex(({ Status }) => Status.leader === Status.header.member_id);
  assert.notEqual(first.saved.member, `m${leader + 1}`);
  const oldest = await age(first.saved.path, 50);

  // A deletion at the newest revision that is compacted leaves no trace but the compaction itself.
  await etcd.etcdctl('del', 'b');
  await etcd.etcdctl('compact', '--physical', '4');
  const second = await save('--keep', '2');
  assert.deepEqual([second.code, second.saved.keys, second.saved.revision], [0, 1, 4]);
  assert.deepEqual(second.saved.removed, []);
  const older = await age(second.saved.path, 10);

  await writeFile(join(directory, 'theirs.db'), 'not ours');
  const third = await save('--keep', '2');
  assert.deepEqual([third.code, third.saved.removed], [0, [oldest]]);
  assert.deepEqual(
    (await readdir(directory)).toSorted(),
    [basename(older), basename(third.saved.path), 'theirs.db'].toSorted(),
  );

  // A backup with a later revision shows that the cluster was set up again.
  const ahead = formatBackupName({ clusterId: 1n, savedAtMs: 0, revision: 9_000 }).replace(
    '-1-',
    `-${basename(older).split('-')[1]}-`,
  );
  await copyFile(older, join(directory, ahead));
  await age(third.saved.path, 1);
  const fourth = await save('--keep', '2');
  assert.equal(fourth.code, 2);
  assert.deepEqual(fourth.saved.removed, [older]);
  assert.match(fourth.saved.problems.join(), /1 older backup has later revisions, up to 9,000/u);
  assert.ok((await readdir(directory)).includes(ahead));

  const { code, stdout } = await runCommand(snapshotCommand, etcd, 'save', '--dir', directory);
  assert.equal(code, 2);
  assert.match(stdout, /^Backup saved and checked: .*, 1 key at revision 4, from m\d\n$/u);
  await assert.rejects(
    runCommand(snapshotCommand, etcd, 'save', '--dir', join(directory, 'missing')),
    /cannot take a backup: there is no such file or directory/u,
  );

  await etcd.kill((leader + 1) % 3);
  await etcd.kill((leader + 2) % 3);
  const alone = await save('--keep', '1');
  assert.equal(alone.code, 2);
  assert.deepEqual([alone.saved.member, alone.saved.removed], [`m${leader + 1}`, []]);
  assert.match(alone.saved.problems.join(), /no healthy majority responds/u);
});

test('a backup of a cluster that lost its keys pushes out no good one', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const directory = temporaryDirectory(t);
  const snapshot = (...words: string[]) => runCommand(snapshotCommand, etcd, ...words);
  await etcd.etcdctl('put', 'a', '1');
  const good: SavedBackup = JSON.parse((await snapshot('save', '--dir', directory, '-w', 'json')).stdout);
  const facts = parseBackupName(basename(good.path));
  assert.ok(facts !== undefined);
  const dated = (hours: number) =>
    join(directory, formatBackupName({ ...facts, savedAtMs: facts.savedAtMs + hours * hourMs }));
  await rename(good.path, dated(-1));
  await assert.rejects(snapshot('save', '--dir', directory, '--keep', '3M'), /M is ambiguous/u);
  await etcd.etcdctl('del', 'a');
  for (const _run of [1, 2]) {
    const { code, stderr } = await snapshot('save', '--dir', directory, '--keep', '1');
    assert.equal(code, 2);
    assert.match(stderr, /the new backup has 0 keys, and .* has 1 key/u);
  }
  await rename(dated(-1), dated(49));
  assert.match((await snapshot('list', directory)).stdout, /^ *– .*checked; dated 2d.* in the future$/mu);
});

test('an isolated member is not asked for a backup', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const proxies: PeerProxy[] = [];
  t.after(() => proxies.map((proxy) => proxy.stop()));
  const etcd = await startEtcd({
    version: '3.6',
    members: 3,
    advertisePeer: async (url) => {
      const proxy = await startPeerProxy(url);
      proxies.push(proxy);
      return proxy.url;
    },
  });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  const { members } = await collectEvidence(client, undefined, Date.now);
  const leader = members.find(({ id, status }) => status.known && status.value.leader === id);
  const [isolated, other] = members.filter((member) => member !== leader);
  assert.ok(isolated !== undefined && other !== undefined);
  const ids = members.map(({ id = 0n }) => id.toString(16));
  const isolatedId = isolated.id?.toString(16) ?? '';
  for (const [at, proxy] of proxies.slice(-3).entries()) {
    for (const id of isolated.name === `m${at + 1}` ? ids : [isolatedId]) {
      proxy.block(id);
    }
  }
  await eventually('the isolated member has lost its leader', async () => {
    const { leader: seen } = await client.maintenance.status({ endpoint: isolated.endpoint ?? '' });
    return seen === 0n;
  });
  const directory = temporaryDirectory(t);
  const alone = { ...etcd, endpoints: [isolated.endpoint ?? ''] };
  const { code, stdout, stderr } = await runCommand(
    snapshotCommand,
    alone,
    ...['save', '--dir', directory, '-w', 'json'],
  );
  assert.deepEqual([code, JSON.parse(stdout).member], [0, other.name], stdout + stderr);
});

test('a member that became a cluster of its own is not asked for a backup', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', members: 3 });
  t.after(etcd.stop);
  await etcd.etcdctl('put', 'a', '1');
  await etcd.secede(2);
  // m3 may have been the leader, and a backup during an election gets a warning.
  const { kv } = connect(t, { endpoints: etcd.endpoints.slice(0, 1) });
  await eventually('the others have a leader', () => kv.range({ key: Buffer.from('a') }).catch(() => false));
  const directory = temporaryDirectory(t);
  const saved = await runCommand(snapshotCommand, etcd, 'save', '--dir', directory, '-w', 'json');
  assert.deepEqual([saved.code, JSON.parse(saved.stdout).keys], [0, 1]);
  const alone = { ...etcd, endpoints: etcd.endpoints.slice(2) };
  const other = await runCommand(
    snapshotCommand,
    alone,
    'save',
    '--dir',
    directory,
    '--keep',
    '1',
    '-w',
    'json',
  );
  assert.deepEqual(JSON.parse(other.stdout).removed, [], 'the other cluster has its own backups');
});
