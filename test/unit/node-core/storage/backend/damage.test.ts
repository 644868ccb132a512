import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { LmdbEnvironment } from '../../../../../node-core/storage/backend/lmdb-environment.js';
import { temporaryDirectory } from '../../../../support/node-core/temporary-backend.js';

test('a scan that ends at a damaged page is not taken for the whole bucket', async (t) => {
  const path = join(temporaryDirectory(t), 'backend.mdb');
  const whole = new LmdbEnvironment(path);
  const keys = Array.from({ length: 1000 }, (_, at) => Buffer.from(`${1000 + at}`));
  await whole.append(
    'key',
    keys.map((key) => ({ key, value: Buffer.from(`value of ${key}`.padEnd(200)) })),
  );
  const { pageBytes } = whole.sizes();
  await whole.close();
  const bytes = await readFile(path);
  const start = Math.floor(bytes.indexOf('value of 1500') / pageBytes) * pageBytes;
  await writeFile(path, bytes.fill(0xff, start, start + pageBytes));
  const damaged = new LmdbEnvironment(path);
  t.after(() => damaged.close());
  assert.throws(() => damaged.scan('key', () => undefined), /bucket key has \d+ entries instead of 1000/u);
});
