import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { chooseBases, chooseForHistory } from '../../../../source/actions/rescue/choose-backups.js';
import { BackupFetcher } from '../../../../source/etcd/backup-store/backup-fetcher.js';
import { downloadObject } from '../../../../source/etcd/backup-store/download.js';
import { inspectStored } from '../../../../source/etcd/backup-store/inspect-stored.js';
import { hasBackupName, listStoredDirectory } from '../../../../source/etcd/backup-store/list-backups.js';
import { createPrivateFile } from '../../../../source/etcd/files/private-file.js';
import type { Bucket } from '../../../../source/etcd/s3/bucket.js';
import { S3Error } from '../../../../source/etcd/s3/s3-error.js';
import { sampleDatabase, withHash } from '../../../support/etcd/snapshots.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';

const storedAtMs = Date.UTC(2026, 0, 1);
const describeObject = (key: string, bytes: number) => ({ key, bytes, modifiedAtMs: storedAtMs, etag: '' });

/** Each key has the same data. */
function createBucket(
  keys: readonly string[],
  data: Uint8Array,
  onRead = (_key: string, _start: number) => {},
) {
  const bucket: Pick<Bucket, 'name' | 'list' | 'read'> = {
    name: 'b',
    async list(prefix, { isRecursive }) {
      const below = keys.filter((key) => key.startsWith(prefix)).toSorted();
      const endOf = (key: string) => (isRecursive ? 0 : key.indexOf('/', prefix.length) + 1);
      return {
        objects: below.filter((key) => endOf(key) === 0).map((key) => describeObject(key, data.length)),
        prefixes: [...new Set(below.map((key) => key.slice(0, endOf(key))))].filter((each) => each !== ''),
      };
    },
    async *read({ key }, start = 0, end = data.length) {
      onRead(key, start);
      for (let at = start; at < end; at += 700_001) {
        yield data.subarray(at, Math.min(end, at + 700_001));
      }
    },
  };
  return bucket as Bucket;
}

test('backups are recognized and dated by the names that their tools give them', async () => {
  const dated = {
    'manual.db': storedAtMs,
    'etcdscope-ab-20250102T030405Z-rev77.db': Date.UTC(2025, 0, 2, 3, 4, 5),
    'on-demand-node-1-1700000600.zip': 1_700_000_600_000,
    'etcd-snapshot-node.example.org-1700000000': 1_700_000_000_000,
    '2019-05-07T18:28:01Z-000977/etcd.backup.gz': Date.UTC(2019, 4, 7, 18, 28, 1),
  };
  const others = [
    ...[
      '',
      'README.md',
      '.metadata/on-demand-node-1-1700000600.zip',
      'control/etcd-cluster-spec',
      'other/a.db',
    ],
    '2019-05-07T18:28:01Z-000977/_etcd_backup.meta',
  ];
  const keys = [...[...Object.keys(dated), ...others].map((name) => `main/${name}`), 'main-2/a.db'];
  const found = (await listStoredDirectory(createBucket(keys, Buffer.alloc(1)), 'main')).files.filter(
    hasBackupName,
  );
  assert.deepEqual(
    found.map(({ url, savedAtMs }) => [url, savedAtMs]),
    Object.entries(dated).map(([name, atMs]) => [`s3://b/main/${name}`, atMs]),
  );
  assert.deepEqual([found[1]?.revision, found[1]?.clusterId], [77, 0xabn]);
});

test('a list of thousands reads only the newest objects, and a refused read is no damage', async () => {
  const keys = Array.from({ length: 5_000 }, (_, index) => `etcd-snapshot-n-${1_700_000_000 + index}`);
  const read = new Set<string>();
  const bucket = createBucket(keys, withHash(await sampleDatabase()), (key) => {
    read.add(key);
    if (key === keys.at(-1)) {
      throw new S3Error('denied', 'AccessDenied');
    }
  });
  const listed = await inspectStored(
    bucket,
    (await listStoredDirectory(bucket, '')).files.filter(hasBackupName),
  );
  assert.deepEqual(read, new Set(keys.slice(-10)));
  assert.deepEqual(
    listed.map(({ kind }) => kind),
    keys.map((_, index) => (index > 0 && index < 10 ? 'snapshot' : 'unread')),
  );
});

test('an empty object is no backup, and a list says so', async () => {
  const bucket = createBucket(['a.db.gz'], Buffer.alloc(0));
  assert.deepEqual((await listStoredDirectory(bucket, '')).files.filter(hasBackupName), []);
  const listed = await inspectStored(bucket, (await listStoredDirectory(bucket, '')).files);
  assert.deepEqual(
    listed.map(({ kind }) => kind),
    ['broken'],
  );
});

test('the ranges of a large object land at their offsets, and one that fails fails the download', async (t) => {
  const data = Buffer.alloc(135_000_001, Buffer.from(Array.from({ length: 251 }, (_, index) => index)));
  const file = await createPrivateFile('a copy');
  t.after(file.close);
  await downloadObject(createBucket([], data), describeObject('a', data.length), file);
  assert.ok(data.equals(await readFile(file.path)));
  const failing = createBucket([], data, (_, start) => assert.equal(start, 0, 'lost'));
  await assert.rejects(downloadObject(failing, describeObject('a', data.length), file), /lost/u);
});

test('the wait for a store is shown before its first response', async (t) => {
  const root = temporaryDirectory(t);
  for (const name of ['a.db', 'Incr-00000002-00000003-1767225600']) {
    const shown = new AbortController();
    const fetcher = new BackupFetcher({
      // Without credentials, no request is made.
      environment: {
        AWS_EC2_METADATA_DISABLED: 'true',
        AWS_ENDPOINT_URL: 'http://127.0.0.1:31499',
        HOME: root,
        ETCDSCOPE_ROOT: root,
      },
      identity: undefined,
      announce: assert.fail,
      withProgress: (work) => work({ onProgress: (text) => shown.abort(text) }),
    });
    await assert.rejects(fetcher.fetch(`s3://backups/${name}`, shown.signal));
    assert.equal(shown.signal.reason, `waiting for s3://backups/${name}`);
  }
});

test('few backups of a store are chosen, around the moment or the beginning of the log', () => {
  const costly = Array.from({ length: 100 }, (_, age) => ({
    path: `${100 - age}`,
    savedAtMs: (100 - age) * 10,
  }));
  const paths = ['local', ...costly.slice(0, 20).map(({ path }) => path)];
  const found = { paths, named: undefined, costly, problems: [] };
  const around = ['local', '30', '29', '28', '31'];
  assert.deepEqual(chooseBases(found, 1, 305), around);
  const withRevisions = costly.map((backup) => ({ ...backup, revision: Number(backup.path) }));
  assert.deepEqual(chooseBases({ ...found, costly: withRevisions }, 30, undefined), around);
  assert.deepEqual(chooseBases(found, 30, undefined), paths);
  assert.deepEqual(chooseForHistory(found, 305), ['local', '31', '30']);
});
