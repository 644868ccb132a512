/** `--keep` on real database files of a cluster that is restored, written to and compacted. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { readFromMemory } from '../../../../node-core/formats/bbolt/read-at.js';
import type { NewBackup } from '../../../../source/etcd/destination/backup-owners.js';
import { DirectoryDestination } from '../../../../source/etcd/destination/directory.js';
import { pruneBackups } from '../../../../source/etcd/destination/prune.js';
import { extendRecord } from '../../../../source/etcd/destination/save-record.js';
import { encryptChunks } from '../../../../source/etcd/snapshots/age.js';
import { formatBackupName } from '../../../../source/etcd/snapshots/backup-name.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';
import { compact, encodeSnapshot, listLiving, type ModelCluster, write } from './model-cluster.js';

/** Returns a later state, in which each of the keys was put and the history is compacted. */
function advance(earlier: ModelCluster, keys: readonly string[]): ModelCluster {
  const cluster = structuredClone(earlier);
  for (const key of keys) {
    write(cluster, [key], 'v');
  }
  compact(cluster, cluster.revision);
  return cluster;
}

const listKeys = (prefix: string, length: number) => Array.from({ length }, (_, at) => `${prefix}${at}`);
const members = [{ id: 1n, name: 'default', peerUrls: ['http://localhost:2380'] }];
const empty: ModelCluster = { clusterId: 1n, members, revision: 1, compacted: 1, changes: [] };
const fork = advance(empty, listKeys('/app/', 1_500));
const lost = advance(fork, listKeys('/late/', 10));
/** Nothing in this state contradicts `lost`. */
const traceless = advance(fork, listKeys('/app/', 20).concat(listKeys('/app/', 20)));

function createJob(
  t: TestContext,
  { hasState = true, intervalMs = 3_600_000, count = 1, problems = [] as string[] } = {},
) {
  const [location, home] = [temporaryDirectory(t), temporaryDirectory(t)];
  const task = { signal: t.signal, onProgress: () => undefined };
  const destination = new DirectoryDestination(location, { ...task, recipients: [] });
  let savedAtMs = 0;
  return async (cluster: ModelCluster) => {
    savedAtMs += intervalMs;
    const facts = { clusterId: cluster.clusterId, revision: cluster.revision, savedAtMs };
    const [name, bytes] = [formatBackupName(facts), await encodeSnapshot(cluster)];
    const job = {
      location,
      endpoints: [],
      environment: { XDG_STATE_HOME: hasState ? home : temporaryDirectory(t) },
    };
    const saved: NewBackup = {
      ...facts,
      path: join(location, name),
      keys: listLiving(cluster, Infinity).length,
      snapshot: { database: readFromMemory(bytes) },
      rescues: [],
      recorded: await extendRecord('saved-backups', [name], job),
      recordDiverged: (names) => extendRecord('diverged-backups', names, job),
      readRevision: async () => cluster.revision,
    };
    await writeFile(saved.path, [bytes, createHash('sha256').update(bytes).digest()]);
    problems.push(...(await pruneBackups(destination, saved, { kind: 'count', count }, task)).problems);
    return saved.path;
  };
}

/** Saves each state, and returns for each whether its backup is left. */
async function listLeft(save: ReturnType<typeof createJob>, states: readonly ModelCluster[]) {
  const paths: string[] = [];
  for (const state of states) {
    paths.push(await save(state));
  }
  return paths.map((path) => existsSync(path));
}

test('backups of a compacted cluster expire without any state, even if the samples share no write', async (t) => {
  const later = advance(fork, listKeys('/app/', 1_500).toSpliced(700, 1));
  assert.deepEqual(await listLeft(createJob(t, { hasState: false }), [fork, later]), [false, true]);
});

test("a key's version proves dropped writes, and the backup stays when that proof is gone", async (t) => {
  const restored = advance(fork, Array(20).fill('/app/0'));
  const later = advance(restored, [...listKeys('/new/', 50), '/app/0']);
  assert.deepEqual(await listLeft(createJob(t), [lost, restored, later]), [true, false, true]);
});

test('one dropped update outside the samples is found before the backup expires', async (t) => {
  const updated = advance(fork, ['/app/700', ...listKeys('/late/', 400)]);
  const restored = advance(fork, [...listKeys('/app/', 500), ...listKeys('/app/', 500)]);
  const later = advance(restored, ['/app/700', '/app/700']);
  const left = await listLeft(createJob(t, { count: 2 }), [updated, restored, later, later]);
  assert.deepEqual(left, [true, false, true, true]);
});

test('a backup that was ahead of the cluster stays when the cluster has passed it', async (t) => {
  const left = await listLeft(createJob(t, { intervalMs: 1_000 }), [lost, fork, traceless, traceless]);
  assert.deepEqual(left, [true, false, false, true]);
});

test('without any state, a later backup with a lower revision stays as the proof while it is needed', async (t) => {
  const save = createJob(t, { hasState: false });
  const [ahead, witness] = [await save(lost), await save(fork)];
  assert.deepEqual(await listLeft(save, [traceless, traceless]), [false, true]);
  assert.ok(existsSync(ahead));
  await rm(ahead);
  await save(traceless);
  assert.ok(!existsSync(witness));
});

test('two masters whose clocks differ by seconds prove no restore', async (t) => {
  const save = createJob(t, { hasState: false, intervalMs: 2_000 });
  assert.deepEqual(await listLeft(save, [lost, fork, advance(lost, ['/new'])]), [false, false, true]);
});

const damages: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
  'a wrong hash': (bytes) => bytes.fill(0, bytes.length - 32),
  'no hash': (bytes) => bytes.subarray(0, -32),
  'half of its bytes': (bytes) => bytes.subarray(0, bytes.length / 2),
  'no bytes': () => Buffer.alloc(0),
};

for (const [name, damage] of Object.entries(damages)) {
  test(`a backup with ${name} does not push out an intact backup`, async (t) => {
    const problems: string[] = [];
    const save = createJob(t, { count: 2, problems });
    const [intact, damaged] = [await save(fork), await save(fork)];
    await writeFile(damaged, damage(await readFile(damaged)));
    await save(fork);
    assert.ok(existsSync(intact));
    assert.ok(problems.join().includes(`truncated backup, such as ${damaged}`), problems.join());
    await save(fork);
    assert.ok(!existsSync(intact));
  });
}

test('bit rot is called damage, and does not hide an intact backup with lost writes', async (t) => {
  const problems: string[] = [];
  const save = createJob(t, { problems });
  const [ours, theirs] = [structuredClone(fork), structuredClone(fork)];
  write(ours, ['/a'], 'VALUE');
  write(theirs, ['/a'], 'OTHER');
  const [diverged, rotten] = [await save(theirs), await save(ours)];
  await writeFile(rotten, (await readFile(rotten, 'latin1')).replace('VALUE', 'XALUE'), 'latin1');
  problems.length = 0;
  await save(ours);
  assert.equal(problems.length, 2, problems.join());
  assert.ok(problems[0]?.includes(`${diverged}: it has writes that this cluster lacks`), problems[0]);
  assert.ok(problems[1]?.includes(`${rotten}: it is damaged`), problems[1]);
  assert.ok(existsSync(diverged) && existsSync(rotten));
});

test('an encrypted backup shows without its key that it is truncated', async (t) => {
  const directory = temporaryDirectory(t);
  const recipients = [await identityToRecipient(await generateIdentity())];
  const destination = new DirectoryDestination(directory, {
    signal: t.signal,
    onProgress: () => undefined,
    recipients,
  });
  const facts = { clusterId: 1n, revision: 1, savedAtMs: 0 };
  const backup = { ...facts, path: join(directory, `${formatBackupName(facts)}.age`) };
  for (const pages of [5, 16, 100]) {
    const bytes = await buffer(
      encryptChunks(ReadableStream.from([Buffer.alloc(pages * 4_096 + 32)]), recipients),
    );
    for (const length of [bytes.length, bytes.length - 1, 8_192, 50]) {
      await writeFile(backup.path, bytes.subarray(0, length));
      assert.equal(await destination.isDamaged(backup, true), length < bytes.length);
    }
  }
});
