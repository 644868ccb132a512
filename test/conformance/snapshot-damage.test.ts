import assert from 'node:assert/strict';
import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { readFromMemory } from '../../node-core/formats/bbolt/read-at.js';
import type { Invocation } from '../../source/commands/shared/command.js';
import { verifySnapshot } from '../../source/commands/snapshot/verify.js';
import { openSnapshotFile } from '../../source/etcd/snapshots/snapshot-file.js';
import { type SnapshotSurvey, surveySnapshot } from '../../source/etcd/snapshots/survey-snapshot.js';
import { type EtcdVersion, haveEtcd } from '../support/etcd/etcd-binaries.js';
import { startEtcd } from '../support/etcd/start-etcd.js';
import { temporaryDirectory } from '../support/node-core/temporary-backend.js';

const { signal } = new AbortController();

/** Saves a snapshot with a few changes, deletions and a lease. */
async function saveSnapshot(t: TestContext, version: EtcdVersion): Promise<string> {
  const etcd = await startEtcd({ version });
  t.after(() => etcd.stop());
  for (const [index, name] of ['a', 'b', 'c', 'b', 'a/b'].entries()) {
    await etcd.etcdctl('put', `/registry/${name}`, `value ${index}`);
  }
  await etcd.etcdctl('del', '/registry/c');
  await etcd.etcdctl('lease', 'grant', '600');
  const path = join(temporaryDirectory(t), 'snapshot.db');
  await etcd.etcdctl('snapshot', 'save', path);
  return path;
}

function invocation(): Invocation {
  const io = {
    stdin: new PassThrough(),
    stdout: new PassThrough().resume(),
    stderr: new PassThrough().resume(),
    env: {},
    signal,
    now: () => 0,
  };
  return { operands: [], flags: new Map(), rest: [], io };
}

test('verify finds a change of any byte of a snapshot', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const path = await saveSnapshot(t, '3.6');
  const sound = await readFile(path);
  const snapshot = await openSnapshotFile(path);
  const writer = await open(path, 'r+');
  const verified = invocation();
  try {
    await verifySnapshot(snapshot, verified);
    for (const [at, byte] of sound.entries()) {
      await writer.write(Uint8Array.of(byte ^ (1 << (at % 8))), 0, 1, at);
      await assert.rejects(verifySnapshot(snapshot, verified), /does not match the SHA-256/u, `byte ${at}`);
      await writer.write(Uint8Array.of(byte), 0, 1, at);
    }
    await verifySnapshot(snapshot, verified);
  } finally {
    await writer.close();
    await snapshot.close();
  }
});

for (const version of ['3.4', '3.6', '3.7'] as const) {
  test(`without the SHA-256 of a snapshot of etcd ${version}, no change of a byte hides or moves an entry`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const database = (await readFile(await saveSnapshot(t, version))).subarray(0, -32);
    const survey = () => surveySnapshot({ database: readFromMemory(database) }, signal);
    const sound = await survey();
    const counted = ({ revision, entries, totalSize }: SnapshotSurvey) => ({ revision, entries, totalSize });
    let found = 0;
    let unnoticed = 0;
    for (const [at, byte] of Buffer.from(database).entries()) {
      database[at] = byte ^ (1 << (at % 8));
      const changed = await survey().catch(() => undefined);
      if (changed === undefined) {
        found += 1;
      } else {
        assert.deepEqual(counted(changed), counted(sound), `byte ${at}`);
        unnoticed += changed.hash === sound.hash ? 0 : 1;
      }
      database[at] = byte;
    }
    t.diagnostic(`${found} found, ${unnoticed} changes of names and values not`);
    assert.ok(found > 500, `only ${found} changes were found`);
  });
}
