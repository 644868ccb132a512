import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatBounds } from '../../../../../source/keyspace/history/timeline/time-bounds.js';

const at = (time: string): number => new Date(`2027-01-04T${time}`).getTime();

test('an upper bound is not rounded up into the future', () => {
  const bounds = { earliestMs: at('01:59:30'), latestMs: at('02:02:10') };
  assert.equal(formatBounds(bounds, at('02:02:20'), at('02:02:20')), '01:59 to 02:02:10');
  assert.equal(formatBounds(bounds, at('02:03:00'), at('02:03:00')), '01:59 to 02:03');
});
