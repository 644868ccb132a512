import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TxnRequest } from '../../../proto/generated/etcdserverpb.js';
import { MalformedMessageError } from '../../../proto/wire.js';

test('a field that runs past the end of its nested message is refused', () => {
  // Each comparison ends inside a field: an unknown one of eight bytes, its key, or its result.
  for (const hex of ['0a01612080f8ffffff0f01', '0a021a026162', '0a010801']) {
    assert.throws(() => TxnRequest.decode(Buffer.from(hex, 'hex')), MalformedMessageError, hex);
  }
});
