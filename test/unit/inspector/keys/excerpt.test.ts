import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findExcerpt } from '../../../../source/inspector/keys/effects/excerpt.js';
import { summariseValue } from '../../../../source/keyspace/values/summary.js';

function search(text: string, sought: string) {
  const value = Buffer.from(text);
  return findExcerpt('/app/config', value, summariseValue('/app/config', value, 0), sought);
}

test('a match is called masked only if the value has a credential, whatever characters it has', () => {
  assert.equal(search('user: admin\npassword: hunter2', 'hunter2'), 'masked');
  // A row shows no match for white space.
  assert.equal(search('rating:\t••', '\t'), undefined);
});
