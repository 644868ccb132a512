import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runAsTest } from '../../../scripts/tests/process.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { eventually } from '../../support/eventually.js';

async function runScript(script: string, signal = new AbortController().signal) {
  const errors: unknown[] = [];
  const summary = { take: ({ error }: { error: unknown }) => void errors.push(error) };
  const hasPassed = await runAsTest(summary, { name: 'script', command: ['sh', '-c', script], signal });
  return { hasPassed, errors };
}

test('a command counts as one test, and a failure has its output', async () => {
  assert.deepEqual(await runScript('echo fine'), { hasPassed: true, errors: [undefined] });
  assert.deepEqual(await runScript('echo broken >&2; exit 3'), {
    hasPassed: false,
    errors: ['the process ended with 3\nbroken\n'],
  });
});

test('a stop kills a command with its children, even if they ignore SIGTERM', async (t) => {
  const file = join(await emptyFolder(t), 'pid');
  const stop = new AbortController();
  const running = runScript(`trap '' TERM; sleep 600 & echo $! > '${file}'; wait`, stop.signal);
  const read = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : '');
  const pid = await eventually('the child runs', () => read(file).trim() || undefined);
  stop.abort('too slow');
  assert.deepEqual(await running, { hasPassed: false, errors: ['the process was killed: too slow\n'] });
  // A zombie has no command line.
  await eventually('the child has ended', () => {
    try {
      return read(`/proc/${pid}/cmdline`) === '';
    } catch {
      return true;
    }
  });
});
