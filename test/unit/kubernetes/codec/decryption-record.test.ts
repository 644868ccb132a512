import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recordFailure } from '../../../../source/kubernetes/codec/decryption-record.js';
import { explainOpaqueValue } from '../../../../source/kubernetes/codec/explain-unreadable.js';

test('a value from another thread, which is no Buffer, keeps the reason of its failed decryption', () => {
  const value = structuredClone(Buffer.from(`k8s:enc:aescbc:v1:key1:${'x'.repeat(32)}`));
  recordFailure(value, { reason: 'no-key', keyName: 'key1', explanation: 'the key was removed' });
  assert.match(explainOpaqueValue(value) ?? '', /the key was removed/u);
});
