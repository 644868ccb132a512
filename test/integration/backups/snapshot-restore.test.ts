import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { access, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type EtcdProcess, spawnEtcd } from '../../support/etcd/etcd-process.js';
import { fileOf, sampleDatabase, withHash } from '../../support/etcd/snapshots.js';
import { eventually } from '../../support/eventually.js';
import { freePorts } from '../../support/network/free-ports.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { bundle } from '../../support/program/bundle.js';
import { runProgram } from '../../support/program/run-program.js';
import { openShell } from '../../support/program/shell.js';

const run = promisify(execFile);

interface Place {
  readonly name: string;
  readonly dataDirectory: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
}

async function placesFor(t: TestContext, ...names: string[]): Promise<readonly Place[]> {
  const directory = temporaryDirectory(t);
  const ports = await freePorts(2 * names.length);
  return names.map((name, at) => ({
    name,
    dataDirectory: join(directory, name),
    clientUrl: `http://127.0.0.1:${ports[2 * at]}`,
    peerUrl: `http://127.0.0.1:${ports[2 * at + 1]}`,
  }));
}

async function restore(snapshot: string, member: Place, cluster: readonly Place[]): Promise<string> {
  const flags = [
    ...['--name', member.name, '--data-dir', member.dataDirectory],
    ...['--initial-cluster', cluster.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()],
    ...(cluster.length > 1 ? ['--bump-revision=0'] : []),
  ];
  const { code, stdout, stderr } = await runProgram(['snapshot', 'restore', snapshot, ...flags]);
  assert.equal(code, 0, stderr);
  return stdout;
}

function flagsOf({ name, dataDirectory, clientUrl, peerUrl }: Place): string[] {
  return [
    ...[`--name=${name}`, `--data-dir=${dataDirectory}`, `--listen-peer-urls=${peerUrl}`],
    ...[`--listen-client-urls=${clientUrl}`, `--advertise-client-urls=${clientUrl}`],
    `--initial-advertise-peer-urls=${peerUrl}`,
  ];
}

const etcd = () => findEtcd('3.6')?.etcd ?? 'etcd';

const startNode = (place: Place, ...flags: string[]) =>
  spawnEtcd(process.execPath, [bundle, 'node', ...flagsOf(place), ...flags]);

async function whileRuns(starting: Promise<EtcdProcess>, use: () => Promise<void>): Promise<void> {
  const member = await starting;
  try {
    await use();
  } finally {
    await member.end('SIGTERM');
  }
}

async function etcdctl({ clientUrl }: Place, ...args: string[]): Promise<string> {
  const binary = findEtcd('3.6')?.etcdctl ?? 'etcdctl';
  const { stdout } = await run(binary, [`--endpoints=${clientUrl}`, ...args]);
  return stdout.trim();
}

const sampleKeys = 500;
const countAll = ['get', '', '--prefix', '--count-only', '--write-out=fields'];

test('members that are restored from one snapshot form one cluster with all its keys', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const snapshot = await fileOf(t, withHash(await sampleDatabase('3.6.0')));
  const [a, b] = await placesFor(t, 'a', 'b');
  assert.ok(a !== undefined && b !== undefined);
  assert.match(
    await restore(snapshot, a, [a, b]),
    /restored 500 keys .*\n.* for b, too, .*\nstart etcd on it/u,
  );
  await restore(snapshot, b, [a, b]);
  const members = await Promise.all([a, b].map((place) => spawnEtcd(etcd(), flagsOf(place))));
  try {
    assert.match(await etcdctl(b, ...countAll), new RegExp(`"Count" : ${sampleKeys}$`, 'u'));
    await etcdctl(a, 'put', 'new', 'from a');
    assert.equal(await etcdctl(b, 'get', 'new', '--print-value-only'), 'from a');
    const hashes = await etcdctl(a, 'endpoint', 'hashkv', '--cluster', '--write-out=json');
    const [one, other] = JSON.parse(hashes).map((each: { HashKV: { hash: number } }) => each.HashKV.hash);
    assert.equal(one, other);
  } finally {
    await Promise.all(members.map((member) => member.end('SIGKILL')));
  }
});

test('etcd can start on a directory that etcdscope node has used, and has the data written there', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const snapshot = await fileOf(t, withHash(await sampleDatabase('3.6.0')));
  const [place] = await placesFor(t, 'a');
  assert.ok(place !== undefined);
  await restore(snapshot, place, [place]);
  await whileRuns(startNode(place), async () => {
    await etcdctl(place, 'put', 'tried', 'yes');
  });
  await whileRuns(spawnEtcd(etcd(), flagsOf(place)), async () => {
    assert.equal(await etcdctl(place, 'get', 'tried', '--print-value-only'), 'yes');
    assert.match(await etcdctl(place, ...countAll), new RegExp(`"Count" : ${sampleKeys + 1}$`, 'u'));
  });
  await assert.rejects(startNode(place), /has the data of an etcd that may still be running/u);
});

test('after the log was shortened, etcd refuses to start on the directory, and etcdscope node continues', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const snapshot = await fileOf(t, withHash(await sampleDatabase('3.6.0')));
  const [place] = await placesFor(t, 'a');
  assert.ok(place !== undefined);
  await restore(snapshot, place, [place]);
  const database = join(place.dataDirectory, 'member', 'snap', 'db');
  await whileRuns(startNode(place, '--snapshot-count=2'), async () => {
    await etcdctl(place, 'put', 'tried', 'again');
    // The log is shortened from here on. After that, etcd's old database no longer fits the log.
    await eventually('the database of etcd is emptied', async () => (await stat(database)).size === 0);
  });
  await assert.rejects(spawnEtcd(etcd(), flagsOf(place)), /before it was ready.*recoverSnapshot/su);
  await whileRuns(startNode(place), async () => {
    assert.equal(await etcdctl(place, 'get', 'tried', '--print-value-only'), 'again');
    assert.match(await etcdctl(place, ...countAll), new RegExp(`"Count" : ${sampleKeys + 1}$`, 'u'));
  });
});

test('a restore over later data needs a bump, and asks on a terminal', async (t) => {
  const snapshot = await fileOf(t, withHash(await sampleDatabase('3.6.0')));
  const [later, first, second, third] = await placesFor(t, 'later', 'first', 'second', 'third');
  assert.ok(later !== undefined && first !== undefined && second !== undefined && third !== undefined);
  // No other directory of this machine counts.
  const env = { ETCDSCOPE_ROOT: dirname(later.dataDirectory) };
  const words = ({ dataDirectory }: Place) => ['snapshot', 'restore', snapshot, '--data-dir', dataDirectory];
  const bump = ['--bump-revision', '1000', '--mark-compacted'];
  const quiet = await runProgram([...words(later), ...bump], { env });
  assert.deepEqual([quiet.code, quiet.stderr], [0, '']);

  const script = await runProgram([...words(first), '--yes'], { env });
  assert.equal(script.code, 1);
  await assert.rejects(access(first.dataDirectory), { code: 'ENOENT' });
  assert.match(script.stderr, /from 1,701 to 701.*--bump-revision 0 if you restart/u);
  const printed = /To continue: .*?etcdscope (.*)/u.exec(script.stderr)?.[1] ?? '';
  const bumped = await runProgram(printed.split(' '), { env });
  assert.match(bumped.stdout, /at revision 1,000,000,701 /u, bumped.stderr);
  assert.match(
    bumped.stderr,
    /This host has later data, which the new cluster will lack:\n.*up to revision 1,701/u,
  );

  const unbumped = (place: Place) => [...words(place), '--bump-revision=0'];
  const refused = await openShell(t, unbumped(second), { env });
  await refused.see(/Continue\? Type yes or no:/u);
  refused.type('systemctl start etcd\r');
  await refused.see(/Continue\?.*Continue\? Type yes or no:/su);
  refused.type('no\r');
  assert.equal(await refused.backInShell(), 1);
  await assert.rejects(access(second.dataDirectory), { code: 'ENOENT' });

  const accepted = await openShell(t, unbumped(second), { env });
  await accepted.see(/Continue\? Type yes or no:/u);
  accepted.type('yes\r');
  assert.equal(await accepted.backInShell(), 0);

  const agreed = await openShell(t, [...unbumped(third), '--yes'], { env });
  assert.equal(await agreed.backInShell(), 0);
});
