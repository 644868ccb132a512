import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Retrier } from '../../../../source/actions/copy/retrier.js';
import { PlanDroppedError } from '../../../../source/actions/plans/same-cluster.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';

test('a write is retried after control-C, but not on another history', async () => {
  const dropped = new PlanDroppedError({ kind: 'broken', seenRevision: 90, revision: 80 });
  for (const [reason, expected] of [
    [undefined, 'written'],
    [dropped, 'failed'],
  ] as const) {
    const stop = new AbortController();
    const retrier = new Retrier({
      nowMs: () => 0,
      pause: async () => stop.abort(reason),
      onWait: async () => undefined,
      stop: stop.signal,
    });
    const write = async () =>
      stop.signal.aborted ? 'written' : Promise.reject(new EtcdError('unreachable', 'down', ''));
    assert.equal(await retrier.call(write).catch(() => 'failed'), expected);
  }
});
