import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { type DatabaseEdits, editDatabase } from '../../../../../node-core/formats/bbolt/edit.js';
import type { Database } from '../../../../../node-core/formats/bbolt/reader.js';
import { encodeRevisionKey } from '../../../../../node-core/formats/schema/revision-key.js';
import { realDisk } from '../../../../../node-core/ports/real-disk.js';
import { findEtcd, haveEtcd } from '../../../../support/etcd/etcd-binaries.js';
import {
  appendHash,
  entriesOf,
  entry,
  numbered,
  openBytes,
  toText,
  writeFileAt,
} from '../../../../support/node-core/databases.js';
import { etcdBuckets, type Put } from '../../../../support/node-core/etcd-buckets.js';
import { temporaryDirectory } from '../../../../support/node-core/temporary-backend.js';

const run = promisify(execFile);

async function edit(path: string, edits: DatabaseEdits): Promise<void> {
  const file = await realDisk.open(path, 'read-write');
  try {
    await editDatabase(file, edits);
  } finally {
    await file.close();
  }
}

async function contentsOf(database: Database): Promise<Record<string, string[]>> {
  const contents: Record<string, string[]> = {};
  for (const name of await database.bucketNames()) {
    contents[Buffer.from(name).toString()] = toText(await entriesOf(await database.findBucket(name)));
  }
  return contents;
}

for (const count of [0, 1, 60, 200, 30_000]) {
  test(`a bucket of ${count} entries takes more at its end, and others new content`, async (t) => {
    const path = join(temporaryDirectory(t), 'db');
    const kept = numbered(300);
    await writeFileAt(path, [
      { name: 'grows', entries: numbered(count) },
      { name: 'kept', entries: kept },
      { name: 'new content', entries: numbered(500) },
    ]);
    const before = await contentsOf(await openBytes(await readFile(path)));
    const added = Array.from({ length: 40 }, (_, i) => entry(`z${100 + i}`, 'x'.repeat(i * 20)));
    for (const each of added) {
      await edit(path, { replaced: new Map(), appended: { bucket: 'grows', entry: each } });
    }
    const content = [entry('a', '1'), entry('b', '')];
    await edit(path, {
      replaced: new Map([
        ['made', content],
        ['new content', []],
      ]),
    });
    const bytes = await readFile(path);
    const expected = {
      ...before,
      grows: [...(before['grows'] ?? []), ...toText(added)],
      made: toText(content),
      'new content': [],
    };
    assert.deepEqual(await contentsOf(await openBytes(bytes)), expected);
    // The 41st change wrote the newest meta, on page 0 or 1. Without that page, the state before it is valid.
    const newest = 4096 * ((1 + added.length + 1) % 2);
    bytes.fill(0, newest, newest + 80);
    const { made: _, ...without } = { ...expected, 'new content': before['new content'] };
    assert.deepEqual(await contentsOf(await openBytes(bytes)), without);
  });
}

test('an entry that does not follow the last one is refused, and changes nothing', async (t) => {
  const path = join(temporaryDirectory(t), 'db');
  await writeFileAt(path, [{ name: 'key', entries: numbered(5_000) }]);
  const before = await readFile(path);
  const appended = { bucket: 'key', entry: entry('k000007', '') };
  await assert.rejects(edit(path, { replaced: new Map(), appended }), { name: 'DatabaseInputError' });
  assert.ok(before.equals(await readFile(path)));
});

test("bbolt's own check finds every page of an edited database in its place", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const directory = temporaryDirectory(t);
  const path = join(directory, 'db');
  const puts: Put[] = Array.from({ length: 20_000 }, (_, i) => ({
    key: `/k/${i}`,
    value: Buffer.alloc(i % 200),
  }));
  await writeFileAt(path, etcdBuckets(puts));
  const last = encodeRevisionKey(1_000_000, 0, false);
  const appended = { bucket: 'key', entry: { key: last, value: new Uint8Array(0) } };
  await edit(path, { replaced: new Map([['members', numbered(400)]]), appended });
  await appendHash(path);
  const { stdout } = await run(findEtcd('3.6')?.etcdutl ?? '', ['snapshot', 'status', path, '-w', 'json']);
  const { revision, totalKey } = JSON.parse(stdout);
  assert.deepEqual([revision, totalKey], [1_000_000, puts.length + 1]);
});
