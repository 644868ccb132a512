import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { type EtcdVersion, findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { runProgram } from '../../support/program/run-program.js';

const run = promisify(execFile);
const names = ['m1', 'm2', 'm3'];
const keys = Array.from({ length: 100 }, (_, number) => `/registry/things/${number}`);

/** Two revisions of each key, and one that was deleted. A part of the history is compacted. */
async function fill(etcd: RunningEtcd): Promise<void> {
  const write = (value: string) =>
    etcd.etcdctlWithInput(`\n${keys.map((key) => `put ${key} ${value}-${key}\n`).join('')}\n\n`, 'txn');
  await write('old');
  await etcd.etcdctl('put', 'gone', '1');
  await etcd.etcdctl('del', 'gone');
  await etcd.etcdctl('compact', '--physical', '3');
  await write('new');
}

interface Hash {
  readonly revision: number;
  readonly hash: number;
}

/** HashKV of each member, once all have the same revision. */
function readHashes(etcd: RunningEtcd): Promise<readonly Hash[]> {
  return eventually('all members have the same revision', async () => {
    const answers: readonly { readonly HashKV: { header: { revision: number }; hash: number } }[] =
      JSON.parse(await etcd.etcdctl('endpoint', 'hashkv', '-w', 'json').catch(() => '[]'));
    const hashes = answers.map(({ HashKV: { header, hash } }) => ({ revision: header.revision, hash }));
    return hashes.length === names.length && new Set(hashes.map(({ revision }) => revision)).size === 1
      ? hashes
      : undefined;
  });
}

/** A client of each member finds each key, with its newest value. */
async function requireEachKey({ endpoints }: RunningEtcd): Promise<void> {
  for (const endpoint of endpoints) {
    const words = ['get', '/registry/', '--prefix', '-w', 'json', '--endpoints', endpoint];
    const { stdout, stderr } = await runProgram(words);
    assert.notEqual(stdout, '', stderr);
    const { kvs }: { kvs: readonly { key: string; value: string }[] } = JSON.parse(stdout);
    const found = kvs.map(({ key, value }) => [key, value]);
    assert.deepEqual(
      found,
      keys.toSorted().map((key) => [key, `new-${key}`]),
      endpoint,
    );
  }
}

/** Restores the snapshot for all members into the directories that they had, and starts them. */
async function restoreAll(
  etcd: RunningEtcd,
  restore: (words: readonly string[]) => Promise<unknown>,
  snapshot: string,
  flags: readonly string[],
): Promise<void> {
  const list = await etcd.etcdctl('member', 'list');
  const cluster = names
    .map((name) => `${name}=${new RegExp(`${name}, (\\S+),`, 'u').exec(list)?.[1]}`)
    .join();
  await etcd.terminate();
  for (const name of names) {
    const directory = join(etcd.directory, name);
    await rename(directory, `${directory}.${Date.now()}`);
    const own = cluster.split(',').find((part) => part.startsWith(`${name}=`));
    await restore([
      ...['snapshot', 'restore', snapshot, '--data-dir', directory, '--name', name],
      ...['--initial-cluster', cluster, '--initial-advertise-peer-urls', own?.slice(name.length + 1) ?? ''],
      ...flags,
    ]);
  }
  await etcd.restart();
}

const forKubernetes = ['--bump-revision', '1000000000', '--mark-compacted'];

for (const [version, flags] of [
  ['3.4', []],
  ['3.5', []],
  ['3.6', []],
  ['3.7', forKubernetes],
] as const satisfies readonly (readonly [EtcdVersion, readonly string[]])[]) {
  test(`three members of etcd ${version} start on a restored snapshot, with the same data as after etcd's own restore`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version, members: 3 });
    t.after(() => etcd.stop());
    await fill(etcd);
    const snapshot = join(etcd.directory, 'backup.db');
    const saved = await runProgram(['snapshot', 'save', snapshot, '--endpoints', etcd.endpoints.join()]);
    assert.equal(saved.code, 0, saved.stderr);
    const before = await readHashes(etcd);
    await etcd.etcdctl('del', '/registry/', '--prefix');

    const restore = async (words: readonly string[]) => {
      const { code, stderr } = await runProgram(words);
      assert.equal(code, 0, stderr);
    };
    await restoreAll(etcd, restore, snapshot, flags.length === 0 ? ['--bump-revision=0'] : flags);
    await requireEachKey(etcd);
    const ours = await readHashes(etcd);
    if (flags.length === 0) {
      assert.deepEqual(ours, before);
    }

    const tools = findEtcd(version);
    const restoreWithEtcd = (words: readonly string[]) =>
      run(tools?.etcdutl ?? tools?.etcdctl ?? '', words, { env: { ETCDCTL_API: '3' } });
    await restoreAll(etcd, restoreWithEtcd, snapshot, flags);
    assert.deepEqual(await readHashes(etcd), ours);
  });
}
