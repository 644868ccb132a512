import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ageSince, formatTableAge } from '../../../../../source/kubernetes/objects/tables/read-fields.js';

const minute = 60_000;
const hour = 60 * minute;
const day = 24 * hour;

test('durations have two or three figures, as in the tables of an API server', () => {
  const expected: readonly (readonly [number, string])[] = [
    [-2_000, '<invalid>'],
    [-1_500, '0s'],
    [0, '0s'],
    [2 * minute - 1, '119s'],
    [2 * minute, '2m'],
    [2 * minute + 1_000, '2m1s'],
    [10 * minute - 1, '9m59s'],
    [10 * minute + 1_000, '10m'],
    [3 * hour - 1, '179m'],
    [3 * hour + minute, '3h1m'],
    [8 * hour + 59 * minute, '8h'],
    [2 * day - 1, '47h'],
    [2 * day + hour, '2d1h'],
    [8 * day - 1, '7d23h'],
    [8 * day + 23 * hour, '8d'],
    [730 * day - 1, '729d'],
    [731 * day, '2y1d'],
    [8 * 365 * day - 1, '7y364d'],
    [8 * 365 * day + 364 * day, '8y'],
  ];
  assert.deepEqual(
    expected.map(([ms]) => formatTableAge(ms)),
    expected.map(([, text]) => text),
  );
});

test('an age without a time is unknown', () => {
  assert.equal(ageSince('', 0), '<unknown>');
  assert.equal(ageSince('2026-01-01T00:00:00Z', Date.parse('2026-01-01T00:05:03.900Z')), '5m3s');
});
