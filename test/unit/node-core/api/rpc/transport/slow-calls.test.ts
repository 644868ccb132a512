import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CallContext, MethodHandler } from '../../../../../../node-core/api/rpc/transport/call.js';
import { countCalls } from '../../../../../../node-core/api/rpc/transport/call-statistics.js';
import { logSlowCalls } from '../../../../../../node-core/api/rpc/transport/slow-calls.js';
import { realClock } from '../../../../../../node-core/ports/real-clock.js';

const context: CallContext = {
  metadata: () => undefined,
  commonName: () => undefined,
  onClose: () => undefined,
};

test('a slow call is logged, and of many slow ones in a second only the first, with their number later', async () => {
  let nowMs = 0;
  const clock = { ...realClock, monotonicMs: () => nowMs };
  const lines: Readonly<Record<string, unknown>>[] = [];
  const slowCalls = logSlowCalls(300, clock, (_level, _message, fields) => void lines.push({ ...fields }));
  let tookMs = 0;
  const answer = () => {
    nowMs += tookMs;
    return Buffer.alloc(7);
  };
  const handler: MethodHandler = { kind: 'unary', handle: answer };
  const { services } = countCalls(new Map([['/a.B/C', handler]]), { clock, hasDurations: false, slowCalls });
  const counted = services.get('/a.B/C');
  assert.ok(counted?.kind === 'unary');
  for (tookMs of [300, 301, 302, 303, 1_000]) {
    await counted.handle(Buffer.alloc(3), context);
  }
  const common = { 'response type': '/a.B/C', 'request size': 3, 'response size': 7 };
  assert.deepEqual(lines, [
    { 'time spent': '301.000ms', ...common },
    { 'time spent': '1000.000ms', ...common, 'omitted-slow-requests': 2 },
  ]);
});
