import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLargeRead } from '../../../source/base/large-read.js';

test('all of a fresh cluster is no large read, but many keys, bytes or requests are', () => {
  assert.equal(isLargeRead({ keys: 500, bytes: 430_000, requests: 150 }), false);
  assert.ok([{ keys: 50_000 }, { bytes: 100_000_000 }, { requests: 5_000 }].every(isLargeRead));
});
