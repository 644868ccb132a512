/** Runs the random unit tests with this run's seed, and with the rounds that `scaleRounds` leaves out of `npm test`. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';

process.env['ETCDSCOPE_ALL_ROUNDS'] = '1';

const unit = path.join(import.meta.dirname, '../../unit');
const files = globSync('**/*.test.{ts,tsx}', { cwd: unit })
  .map((file) => path.join(unit, file))
  .filter((file) => /(scaleRounds|testSeed)\(/u.test(readFileSync(file, 'utf8')))
  .sort();
// Ink has a top-level await. If several files begin to import it at once, one import can end before Ink is evaluated.
await import('ink');
const loads = await Promise.allSettled(files.map((file) => import(pathToFileURL(file).href)));

test('every file with random tests has loaded to its end', () => {
  assert.ok(files.length > 0);
  assert.deepEqual(
    loads.filter(({ status }) => status === 'rejected'),
    [],
  );
});
