import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { readAhead, readFromFile } from '../../../../../node-core/formats/bbolt/read-at.js';
import { openDatabase } from '../../../../../node-core/formats/bbolt/reader.js';
import { writeDatabase } from '../../../../../node-core/formats/bbolt/writer.js';
import { encodeCounter, metaKeys } from '../../../../../node-core/formats/schema/meta.js';
import { encodeRevisionKey } from '../../../../../node-core/formats/schema/revision-key.js';
import { realClock } from '../../../../../node-core/ports/real-clock.js';
import { realDisk } from '../../../../../node-core/ports/real-disk.js';
import { openBackend } from '../../../../../node-core/storage/backend/open.js';
import { copyDatabase } from '../../../../../node-core/storage/import/copy-database.js';

/** Small and large values, which need several batches. Each differs from its neighbours. */
const keys = Array.from({ length: 4_000 }, (_, at) => ({
  key: encodeRevisionKey(at + 2, 0, false),
  value: Buffer.alloc(at % 100 === 0 ? 70_000 + at : 1 + (at % 3_000), `${at}.`),
}));

async function prepare(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'etcdscope-copy-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const file = await realDisk.open(join(directory, 'db'), 'create');
  t.after(() => file.close());
  const member = { key: Buffer.from('1'), value: Buffer.from('{}') };
  await writeDatabase(file, [
    { name: 'key', entries: keys },
    { name: 'lease', entries: [] },
    { name: 'members', entries: [member] },
    { name: 'meta', entries: [{ key: metaKeys.consistentIndex, value: encodeCounter(77) }] },
    { name: 'not-of-etcd', entries: [member] },
  ]);
  const database = await openDatabase(readAhead(await readFromFile(file)));
  return { database, target: { directory: join(directory, 'backend'), clock: realClock } };
}

test('a copy has all entries byte for byte, and its own position in the log', async (t) => {
  const { database, target } = await prepare(t);
  const { signal } = new AbortController();
  const counts: number[] = [];
  const onProgress = (count: number) => counts.push(count);
  await copyDatabase(database, target, { signal, onProgress }, (backend) =>
    backend.setConsistent({ index: 5, term: 2 }),
  );
  assert.equal(counts.at(-1), keys.length);
  assert.ok(counts.length > 2, 'it reports between the batches');
  const copy = await openBackend({
    ...target,
    commitIntervalMs: 100,
    commitBytes: 1 << 20,
    onWriteError: assert.ifError,
  });
  t.after(() => copy.close());
  const copied = [...copy.range('key', {})];
  assert.equal(copied.length, keys.length);
  for (const [at, { key, value }] of keys.entries()) {
    const entry = copied[at];
    assert.ok(entry !== undefined && Buffer.compare(key, entry.key) === 0, `key ${at}`);
    assert.ok(Buffer.compare(value, entry.value) === 0, `value ${at}`);
  }
  assert.deepEqual(copy.durable, { index: 5, term: 2 });
  assert.deepEqual([...copy.range('members', {})], []);
});

test('a copy that is stopped says why', async (t) => {
  const { database, target } = await prepare(t);
  const stop = new AbortController();
  const onProgress = () => stop.abort(new Error('the member stops'));
  const copying = copyDatabase(database, target, { signal: stop.signal, onProgress }, () => assert.fail());
  await assert.rejects(copying, /the member stops/);
});

test('a copy without a position in the log is refused, because nothing has synced it', async (t) => {
  const { database, target } = await prepare(t);
  const { signal } = new AbortController();
  const copying = copyDatabase(database, target, { signal }, () => undefined);
  await assert.rejects(copying, /it has no consistent point/);
});
