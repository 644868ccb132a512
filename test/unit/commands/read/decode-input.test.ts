import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { readInput } from '../../../../source/commands/read/decode-input.js';

test('a command that is stopped no longer waits for what is piped into it', async () => {
  const stop = new AbortController();
  const stdin = new PassThrough();
  stdin.write('half of a value');
  const reading = readInput('-', { stdin, signal: stop.signal });
  const reason = new Error('stopped by SIGTERM');
  stop.abort(reason);
  await assert.rejects(reading, reason);
});
