import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { ResponseSize } from '../../../../source/etcd/client/response-size.js';

/** A server whose responses hold at most `fitting` values. */
function serverOf(fitting: number, failure = new EtcdError('too-large', 'too large', '')) {
  const requested: number[] = [];
  const send = (values: number): Promise<number> => {
    requested.push(values);
    return values > fitting ? Promise.reject(failure) : Promise.resolve(values);
  };
  return { requested, send };
}

test('a request is retried with fewer values until its response fits, and the next one starts there', async () => {
  const size = new ResponseSize(500, 500);
  const { requested, send } = serverOf(10);
  assert.equal(await size.request(100, send), 6);
  await size.request(94, send);
  assert.deepEqual(requested, [100, 25, 6, 6]);
});

test('a single value that is too large fails, and other errors are not retried', async () => {
  await assert.rejects(new ResponseSize(8, 8).request(8, serverOf(0).send), { kind: 'too-large' });
  const { requested, send } = serverOf(0, new EtcdError('compacted', 'compacted', ''));
  await assert.rejects(new ResponseSize(8, 8).request(8, send), { kind: 'compacted' });
  assert.deepEqual(requested, [8]);
});
