import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { sourceFlags } from '../../support/program/source-flags.js';

test('the hazard matrix has every command that changes something', async () => {
  const main = fileURLToPath(new URL('../../stress/hazards/main.ts', import.meta.url));
  // This fails if the matrix lacks a command of the registry.
  const { stdout } = await promisify(execFile)(process.execPath, [...sourceFlags, main, '--list']);
  assert.match(stdout, /^del --prefix × none$/mu);
});
