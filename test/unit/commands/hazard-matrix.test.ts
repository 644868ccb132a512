import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { sourceFlags } from '../../support/program/source-flags.js';

/** Returns the commands and hazards of the cells. Rejects if the matrix lacks a command of the registry. */
async function listNames(...args: string[]): Promise<Set<string>> {
  const main = fileURLToPath(new URL('../../stress/hazards/main.ts', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [...sourceFlags, main, '--list', ...args]);
  return new Set(stdout.trim().split(/\n| × /u));
}

test('the hazard matrix, and its sample in CI, have every command that changes something', async () => {
  const script = readFileSync(new URL('../../../.ci/run', import.meta.url), 'utf8');
  const sample = / hazards -- (.+)/u.exec(script)?.[1];
  assert.ok(sample !== undefined, '.ci/run does not run the matrix');
  assert.deepEqual(await listNames(...sample.split(' ')), await listNames());
});
