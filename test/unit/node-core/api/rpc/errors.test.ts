import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toStatus } from '../../../../../node-core/api/rpc/errors.js';
import { StatusCode } from '../../../../../node-core/api/rpc/transport/status.js';
import { StoreClosedError } from '../../../../../node-core/storage/mvcc/errors.js';

test('a request that the end of the member interrupts gets the status by which clients try another member', () => {
  const { code, message } = toStatus(new StoreClosedError('The store was closed while it compacted.'));
  assert.deepEqual([code, message], [StatusCode.UNAVAILABLE, 'etcdserver: server stopped']);
});
