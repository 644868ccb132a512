import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { sourceFlags } from '../../support/program/source-flags.js';

const run = promisify(execFile);
const program = fileURLToPath(new URL('../../support/program/heap-flood.ts', import.meta.url));

interface Largest {
  readonly young: number;
  readonly old: number;
}

async function flood(mode: 'bounded' | 'free'): Promise<Largest> {
  const { stdout } = await run(process.execPath, [...sourceFlags, program, mode]);
  return JSON.parse(stdout) as Largest;
}

/**
 * V8 may exceed the bound a little, because the bound is set between two collections and V8 had already
 * decided to grow.
 */
test('a flood makes the heap much smaller than V8 alone lets it become', async () => {
  const [bounded, free] = await Promise.all([flood('bounded'), flood('free')]);
  assert.ok(
    bounded.young > 0 && bounded.young < 0.5 * free.young,
    `${bounded.young} young bytes, ${free.young} free`,
  );
  assert.ok(bounded.old < 0.8 * free.old, `${bounded.old} old bytes, ${free.old} free`);
});

test('a process returns the memory of each flood when it is calm again', async () => {
  const file = fileURLToPath(new URL('../../support/program/heap-return.ts', import.meta.url));
  // V8's own collection of an idle heap is off, so that only the program's collection can end the wait.
  const { stdout } = await run(process.execPath, [...sourceFlags, '--no-memory-reducer', file]);
  assert.equal(stdout, 'returned\nreturned\n');
});
