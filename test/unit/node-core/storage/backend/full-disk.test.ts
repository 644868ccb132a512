import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { actualKeys, expectedKeys } from '../../../../support/node-core/numbered-entries.js';
import { openIn, temporaryDirectory } from '../../../../support/node-core/temporary-backend.js';
import { sourceFlags } from '../../../../support/program/source-flags.js';

const run = promisify(execFile);
const longestRunMs = 60_000;
const childProgram = fileURLToPath(new URL('./full-disk-child.ts', import.meta.url));

/**
 * Limits the file size, which refuses writes as a full disk does. The signal that the limit sends is ignored.
 */
const limited = `trap '' XFSZ; ulimit -f 800; exec "$@"`;

test('a full disk: callers get the error, no partial batch is written, and the process lives', async (t) => {
  const directory = temporaryDirectory(t);
  const args = ['-c', limited, 'bash', process.execPath, ...sourceFlags, childProgram, directory];
  const { stdout } = await run('bash', args, { timeout: longestRunMs });
  const report = JSON.parse(stdout);
  assert.deepEqual(report.names, ['BackendWriteError', 'BackendWriteError', 'BackendWriteError']);
  assert.ok(report.durable > 0 && report.durable === report.index - 1, stdout);
  assert.deepEqual(report.leftovers, [], 'a failed defragmentation gives its space back');
  assert.equal(report.keysAfterRefusal, expectedKeys(report.index).size, 'reads continue');
  const backend = await openIn(directory);
  t.after(() => backend.close());
  assert.equal(backend.consistent.index, report.durable);
  assert.deepEqual(actualKeys(backend), expectedKeys(report.durable));
});
