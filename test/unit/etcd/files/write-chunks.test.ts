import assert from 'node:assert/strict';
import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { type GuardedFile, guardHandle } from '../../../../source/etcd/files/guarded-file.js';
import { writeChunks } from '../../../../source/etcd/files/write-chunks.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';

/** Each chunk has bytes of its own value, and together they fill several batches. */
const chunks = Array.from({ length: 12 }, (_, index) => Buffer.alloc(300_001, index));

async function* stream(failure?: Error): AsyncGenerator<Uint8Array> {
  yield* chunks;
  if (failure !== undefined) {
    throw failure;
  }
}

/** Opens a file whose writes begin late, as on a slow disk. */
async function openSlowFile(t: TestContext, failingWrite?: number) {
  const path = join(temporaryDirectory(t), 'file');
  const handle = await open(path, 'w+');
  t.after(() => handle.close());
  const real = guardHandle(handle, { requireRoom: () => undefined, requireGrowth: () => undefined });
  const writes = { begun: 0, ended: 0 };
  const file: GuardedFile = {
    ...real,
    async write(offset, bytes) {
      writes.begun += 1;
      await setImmediate();
      if (writes.begun === failingWrite) {
        throw new Error('the disk is full');
      }
      await real.write(offset, bytes);
      writes.ended += 1;
    },
  };
  return { path, file, writes };
}

test('a batch stays unchanged while it is written', async (t) => {
  const { path, file } = await openSlowFile(t);
  await writeChunks(stream(), file);
  assert.ok((await readFile(path)).equals(Buffer.concat(chunks)));
});

test('the failure of any write is thrown, and no later write begins', async (t) => {
  for (const failingWrite of [1, 2, 3, 4]) {
    const { file, writes } = await openSlowFile(t, failingWrite);
    await assert.rejects(writeChunks(stream(), file), /the disk is full/u);
    assert.equal(writes.begun, failingWrite);
  }
});

test('no write is running when the failure of the stream is thrown', async (t) => {
  const { file, writes } = await openSlowFile(t);
  await assert.rejects(writeChunks(stream(new Error('the link is down')), file), /the link is down/u);
  assert.ok(writes.begun > 0);
  assert.equal(writes.ended, writes.begun);
});

test('the failure of a sync during the transfer is thrown, although later syncs would succeed', async (t) => {
  const { file } = await openSlowFile(t);
  async function* large() {
    yield Buffer.alloc(30 << 20);
  }
  const failures = [new Error('the disk has failed')];
  const sync = () => (failures.length > 0 ? Promise.reject(failures.pop()) : file.sync());
  await assert.rejects(writeChunks(large(), { ...file, sync }), /the disk has failed/u);
});
