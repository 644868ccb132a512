import assert from 'node:assert/strict';
import { test } from 'node:test';
import { estimateUsage, type Stratum } from '../../../../source/keyspace/search/usage-estimate.js';

const stratumOf = (keys: number, sizes: readonly number[]): Stratum => ({
  keys,
  sampled: sizes.length,
  bytes: sizes.reduce((sum, size) => sum + size, 0),
  squares: sizes.reduce((sum, size) => sum + size * size, 0),
});

test('an estimate is exact when all values were read', () => {
  assert.deepEqual(estimateUsage([stratumOf(3, [1, 2, 3]), stratumOf(1, [1_500_000])]), {
    keys: 4,
    bytes: 1_500_006,
    errorBytes: 0,
    sampled: 4,
  });
});

test('each stretch weighs as many keys as it has', () => {
  const { bytes, errorBytes } = estimateUsage([stratumOf(2, [500, 500]), stratumOf(1_000, [5, 5])]);
  assert.equal(bytes, 6_000);
  // Equal values do not prove that all are equal, so the error is the share of one of the four.
  assert.equal(errorBytes, Math.round((6_000 * (1 - 4 / 1_002)) / 4));
});

test('values of one place count as a single sample, because neighbours may be alike', () => {
  // s² = 4 · 90² / 3. The variance is N² s², not divided by the number of values.
  const { errorBytes } = estimateUsage([stratumOf(100, [10, 190, 10, 190])]);
  assert.equal(errorBytes, Math.round(2 * Math.sqrt(100 * 100 * 10_800)));
});

test('different places raise the error, even if the values in each are alike', () => {
  // Means 100 and 300, weighed alike: spread 100² · 2 / (2 - 1), two stretches of 1,000 keys each.
  const { bytes, errorBytes } = estimateUsage([stratumOf(1_000, [100, 100]), stratumOf(1_000, [300, 300])]);
  assert.equal(bytes, 400_000);
  assert.equal(errorBytes, Math.round(2 * Math.sqrt(2 * 1_000 ** 2 * 100 ** 2 * 2)));
});

test('unread stretches are estimated from the others, with a larger error', () => {
  const read = stratumOf(10, [90, 110, 100, 100]);
  const { bytes, errorBytes } = estimateUsage([read, stratumOf(90, [])]);
  assert.equal(bytes, 10_000);
  assert.ok(errorBytes > estimateUsage([read]).errorBytes);
});

test('a single value gives a large error', () => {
  const { bytes, errorBytes } = estimateUsage([stratumOf(1_000, [50])]);
  assert.equal(bytes, 50_000);
  assert.ok(errorBytes >= 50_000);
});

test('no keys have no bytes', () => {
  assert.deepEqual(estimateUsage([]), { keys: 0, bytes: 0, errorBytes: 0, sampled: 0 });
});
