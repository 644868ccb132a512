import assert from 'node:assert/strict';
import { test } from 'node:test';
import { freePorts } from '../../support/network/free-ports.js';
import { runProgram } from '../../support/program/run-program.js';

test('kube watch in a pipe exits with code 1 if etcd stays down', async (t) => {
  const [port] = await freePorts(1);
  let nowMs = Date.now();
  t.mock.method(Date, 'now', () => {
    nowMs += 61_000;
    return nowMs;
  });
  const { code, stderr } = await runProgram([
    'kube',
    'watch',
    'pods',
    '--endpoints',
    `http://127.0.0.1:${port}`,
  ]);
  assert.equal(code, 1, stderr);
});
