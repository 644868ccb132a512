import assert from 'node:assert/strict';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { limitReadTurns } from '../../../../source/etcd/client/read-turns.js';

test('other events get their turn during a flood of messages, and no message is lost', async () => {
  const messages = 200;
  const stream = new PassThrough({ objectMode: true, highWaterMark: messages });
  limitReadTurns(stream);
  const received: number[] = [];
  stream.on('data', (message: number) => {
    received.push(message);
    const endMs = performance.now() + 1;
    while (performance.now() < endMs) {}
  });
  for (let message = 0; message < messages; message += 1) {
    stream.write(message);
  }
  stream.end();
  await nextTurn();
  assert.ok(received.length < messages, `${received.length} messages came in one turn`);
  await once(stream, 'end');
  assert.deepEqual(
    received,
    Array.from({ length: messages }, (_, message) => message),
  );
});
