import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { armor, generateIdentity, identityToRecipient } from 'age-encryption';
import { readFromMemory } from '../../../../node-core/formats/bbolt/read-at.js';
import { inspectStored } from '../../../../source/etcd/backup-store/inspect-stored.js';
import { describeStored } from '../../../../source/etcd/backup-store/list-backups.js';
import type { Bucket } from '../../../../source/etcd/s3/bucket.js';
import { encryptChunks } from '../../../../source/etcd/snapshots/age.js';
import { suggestsBackup } from '../../../../source/etcd/snapshots/backup-name.js';
import { judgeBackup } from '../../../../source/etcd/snapshots/judge-backup.js';
import { findNewestSnapshot } from '../../../../source/etcd/snapshots/list-snapshots.js';
import { isBackup } from '../../../../source/etcd/snapshots/listed-file.js';
import { findGoodBackup } from '../../../../source/triage/collect/backups/stores/find-good-backup.js';
import { sampleDatabase, withHash } from '../../../support/etcd/snapshots.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';

const snapshot = withHash(await sampleDatabase());
const recipients = [await identityToRecipient(await generateIdentity())];
const encrypt = (data: Uint8Array, label?: Parameters<typeof encryptChunks>[2]) =>
  buffer(encryptChunks(ReadableStream.from([data]), recipients, label));
/** The output of xz and bzip2 for the letter a. */
const xz = Buffer.from(
  '/Td6WFoAAATm1rRGAgAhARYAAAB0L+WjAQAAYQAAAAAFK2Uud4QCMwABGQGlLIHMH7bzfQEAAAAABFla',
  'base64',
);
const bzip2 = Buffer.from('QlpoOTFBWSZTWRmTm2sAAAABACAAIAAhGEaC7kinChIDMnNtYA==', 'base64');

/** Asks triage on a disk, triage in a bucket, and the list of a bucket. */
async function assertCounts(t: TestContext, name: string, data: Uint8Array, expected: boolean) {
  const directory = temporaryDirectory(t);
  await writeFile(join(directory, name), data);
  const reader: Pick<Bucket, 'read'> = {
    async *read(_, start, end) {
      yield data.subarray(start, end);
    },
  };
  const bucket = reader as Bucket;
  const object = { key: name, bytes: data.length, modifiedAtMs: 0, etag: '' };
  const stored = [describeStored('b', object)];
  const verdicts = [
    (await findNewestSnapshot(directory, async () => true, Date.now())).file !== undefined,
    (await findGoodBackup(stored, { bucket, clusterUid: undefined, uploadedDirectory: undefined })).backups
      .length > 0,
    (await inspectStored(bucket, stored)).some(isBackup),
  ];
  assert.deepEqual(verdicts, [expected, expected, expected], `${name} with ${data.length} bytes`);
}

test('a backup of each format counts everywhere, and nowhere once it is cut', async (t) => {
  const label = { keys: 1, revision: 1 };
  for (const [name, data] of Object.entries({
    'a.db': snapshot,
    'a.gz': gzipSync(snapshot),
    'members.gz': Buffer.concat([gzipSync(snapshot.subarray(0, 9_000)), gzipSync(snapshot.subarray(9_000))]),
    'a.zst': zstdCompressSync(snapshot),
    'a.zlib': deflateSync(snapshot),
    'a.db.xz': xz,
    'a.db.bz2': bzip2,
    'own.age': await encrypt(snapshot, { ...label, bytes: snapshot.length }),
    'released.age': await encrypt(snapshot, label),
    'armored.db.age': Buffer.from(armor.encode(await encrypt(gzipSync(snapshot)))),
  })) {
    for (const length of [data.length, data.length - 3, data.length >> 1, 24, 0]) {
      await assertCounts(t, name, data.subarray(0, length), length === data.length);
    }
  }
});

test('a cut that leaves a plausible size is noticed', async (t) => {
  const encrypted = await encrypt(snapshot, { keys: 1, revision: 1, bytes: snapshot.length });
  await assertCounts(t, 'a.db', snapshot.subarray(0, -4096), false);
  await assertCounts(t, 'a.db.gz', gzipSync(snapshot.subarray(0, -4096)), false);
  await assertCounts(t, 'a.db.age', encrypted.subarray(0, -65_552), false);
  await assertCounts(t, 'a.db.age', encrypted.fill(0, 8192), false);
});

test('a gzip file that is too large to unpack is judged by its end', async () => {
  const judge = async (data: Uint8Array) =>
    (await judgeBackup({ ...readFromMemory(data), name: 'a.gz', packedBytesMax: 0 }, true)).flaw?.kind;
  assert.equal(await judge(gzipSync(snapshot)), undefined);
  assert.equal(await judge(gzipSync(snapshot).subarray(0, -100)), 'damaged');
});

test('a file that cannot be looked into needs the name of a backup, unless the operator names it', async (t) => {
  const encrypted = await encrypt(gzipSync(snapshot));
  await assertCounts(t, 'tool.tar.xz', xz, false);
  await assertCounts(t, 'passwords.age', encrypted, false);
  await assertCounts(t, 'a.db.gz.age', encrypted, true);
  const path = join(temporaryDirectory(t), 'a.xz');
  await writeFile(path, xz);
  assert.equal((await findNewestSnapshot(path, async () => true, Date.now())).file?.path, path);

  const backups = [
    ...['etcd-10.0.0.1-20260101.xz', 'etcd-backup.tar.xz', 'm1.db.2026-01-01.bz2', '2026-01-01.xz'],
    ...['backup-20260101.tar.gz.age', 'on-demand-m1-1700000600.zip.age', 'snap-1.xz', 'prod-2026-01-01.age'],
  ];
  const others = [
    ...['etcd-v3.5.21-linux-amd64.tar.xz', 'etcd-3.5.21.tar.xz', 'etcd.log.1.xz', 'etcd-certs.tar.gz.age'],
    ...['home-backup.tar.xz', 'backup.sql.bz2', 'messages-20260101.xz'],
  ];
  assert.deepEqual([...backups, ...others].filter(suggestsBackup), backups);
});

test('an encrypted backup of another program counts even if it is compressed, unless it ends at a block', async (t) => {
  const encrypted = await encrypt(snapshot);
  await assertCounts(t, 'a.db.age', encrypted, true);
  await assertCounts(t, 'a.db.age', await encrypt(gzipSync(snapshot)), true);
  await assertCounts(t, 'a.db.age', encrypted.subarray(0, 8192), false);
});
