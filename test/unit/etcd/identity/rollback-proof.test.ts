import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { readFromMemory } from '../../../../node-core/formats/bbolt/read-at.js';
import { DirectoryDestination } from '../../../../source/etcd/destination/directory.js';
import { pruneBackups } from '../../../../source/etcd/destination/prune.js';
import { formatBackupName } from '../../../../source/etcd/snapshots/backup-name.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';
import { compact, encodeSnapshot, listLiving, type ModelCluster, write } from './model-cluster.js';

function advance(earlier: ModelCluster, keys: readonly string[]): ModelCluster {
  const cluster = structuredClone(earlier);
  for (const key of keys) {
    write(cluster, [key], 'v');
  }
  compact(cluster, cluster.revision);
  return cluster;
}

test('--keep 1 leaves the backup that alone proves a rollback, so the backup with the lost write stays', async (t) => {
  const location = temporaryDirectory(t);
  const task = { signal: t.signal, onProgress: () => undefined };
  const destination = new DirectoryDestination(location, { ...task, recipients: [] });
  // The job keeps no state between its runs, as in a container.
  const save = async (cluster: ModelCluster, hour: number) => {
    const facts = { clusterId: cluster.clusterId, revision: cluster.revision, savedAtMs: hour * 3_600_000 };
    const [name, bytes] = [formatBackupName(facts), await encodeSnapshot(cluster)];
    const path = join(location, name);
    await writeFile(path, [bytes, createHash('sha256').update(bytes).digest()]);
    const saved = {
      ...facts,
      path,
      keys: listLiving(cluster, Infinity).length,
      snapshot: { database: readFromMemory(bytes) },
      rescues: [],
      recorded: new Set([name]),
      recordDiverged: async (names: readonly string[]) => new Set(names),
      readRevision: async () => cluster.revision,
    };
    await pruneBackups(destination, saved, { kind: 'count', count: 1 }, task);
    return path;
  };
  const members = [{ id: 1n, name: 'default', peerUrls: ['http://localhost:2380'] }];
  const empty: ModelCluster = { clusterId: 1n, members, revision: 1, compacted: 1, changes: [] };
  const restored = advance(empty, ['/a', '/b', '/c', '/d', '/e']);
  const lost = advance(restored, ['/lost']);
  // Nothing in this state contradicts the lost write.
  const later = advance(restored, ['/a', '/a', '/a']);
  const paths: string[] = [];
  for (const cluster of [lost, restored, later, later]) {
    paths.push(await save(cluster, paths.length + 1));
  }
  assert.deepEqual(
    paths.map((path) => existsSync(path)),
    [true, true, false, true],
  );
});
