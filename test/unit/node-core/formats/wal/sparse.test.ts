import assert from 'node:assert/strict';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { createWal, openWal } from '../../../../../node-core/formats/wal/open.js';
import { readWal } from '../../../../../node-core/formats/wal/read.js';
import { segmentName } from '../../../../../node-core/formats/wal/segment-name.js';
import { realDisk } from '../../../../../node-core/ports/real-disk.js';
import { temporaryDirectory } from '../../../../support/node-core/temporary-backend.js';
import { entriesFrom, hardStateAt, metadata } from './logs.js';

test('a sparse segment has its full size, and gets its disk space when it is opened', async (t) => {
  const [directory, segmentBytes] = [temporaryDirectory(t), 4 << 20];
  const path = join(directory, segmentName(0, 0).file);
  const created = await createWal(realDisk, directory, metadata, { segmentBytes, isSparse: true });
  await created.save(hardStateAt(0), entriesFrom(1, 3), true);
  await created.close();
  assert.equal((await stat(path)).size, segmentBytes);

  const { wal } = await openWal(realDisk, directory, undefined, { segmentBytes });
  await wal.close();
  assert.ok((await stat(path)).blocks * 512 >= segmentBytes);
  const { entries } = await readWal(realDisk, directory, undefined);
  assert.deepEqual(
    entries.map(({ index }) => index),
    [1, 2, 3],
  );
});
