import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { bucketNames } from '../../../../../node-core/formats/schema/buckets.js';
import { openLmdbEngine } from '../../../../../node-core/storage/backend/lmdb-engine.js';
import type { Backend, BackendSnapshot } from '../../../../../node-core/storage/backend/types.js';
import {
  openIn,
  temporaryBackend,
  temporaryDirectory,
} from '../../../../support/node-core/temporary-backend.js';

const keyOf = (number: number) => Buffer.from(`key ${String(number).padStart(6, '0')}`);

/** Writes and deletes all over the bucket, so that pages are freed and used again. */
async function change(backend: Backend, round: number): Promise<void> {
  for (let number = round % 7; number < 5_000; number += 7) {
    if ((number + round) % 3 === 0) {
      backend.delete('key', keyOf(number));
    } else {
      backend.put('key', keyOf(number), Buffer.alloc(50 + ((number * round) % 3_000), round));
    }
  }
  backend.setConsistent({ index: round, term: 1 });
  await backend.commit();
}

/** Reads the file of a snapshot in parts, while `meanwhile` runs before each. */
async function* readParts(
  { file }: BackendSnapshot,
  meanwhile: (part: number) => Promise<void>,
): AsyncGenerator<Uint8Array> {
  assert.ok(file !== undefined);
  const partBytes = Math.ceil(file.sizeBytes / 20);
  for (let offset = 0; offset < file.sizeBytes; offset += partBytes) {
    await meanwhile(offset / partBytes);
    yield await file.read(offset, partBytes);
  }
}

const listAll = (reader: Pick<BackendSnapshot, 'range'>) =>
  bucketNames.flatMap((bucket) =>
    [...reader.range(bucket, {})].map(({ key, value }) => [
      bucket,
      Buffer.from(key).toString('latin1'),
      Buffer.from(value).toString('latin1'),
    ]),
  );

async function openCopy(t: TestContext, file: AsyncIterable<Uint8Array>): Promise<Backend> {
  const directory = temporaryDirectory(t);
  await (await openLmdbEngine(directory, { file })).close();
  const copy = await openIn(directory);
  t.after(() => copy.close());
  return copy;
}

test('the file of a snapshot has its state, however much is written while it is read', async (t) => {
  const backend = await temporaryBackend(t);
  for (let round = 1; round <= 20; round += 1) {
    await change(backend, round);
  }
  const snapshot = await backend.snapshot();
  const expected = listAll(snapshot);
  const copy = await openCopy(
    t,
    readParts(snapshot, async (part) => {
      await change(backend, 21 + part);
      if (part === 10) {
        await backend.defragment();
      }
    }),
  );
  snapshot.close();
  assert.deepEqual(copy.consistent, { index: 20, term: 1 });
  assert.deepEqual(listAll(copy), expected);
  // These writes use the list of free pages.
  for (let round = 21; round <= 40; round += 1) {
    await change(copy, round);
  }
  assert.deepEqual(listAll(copy), listAll(backend));
});

test('backends of one format have the same name for it, whatever is in them', async (t) => {
  const [empty, full] = [await temporaryBackend(t), await temporaryBackend(t)];
  await change(full, 1);
  const formats = [];
  for (const backend of [empty, full]) {
    const snapshot = await backend.snapshot();
    formats.push(snapshot.file?.format);
    snapshot.close();
  }
  assert.ok(formats[0] !== undefined);
  assert.equal(formats[0], formats[1]);
});
