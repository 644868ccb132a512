import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  measureWrite,
  measureWrites,
  scaleToPages,
  sumVolumes,
} from '../../../../../source/actions/plans/effects/write-volume.js';

test("a record takes its share of a leaf, by bbolt's layout", () => {
  // A record has 64 bytes besides its key and value. A leaf has a header of 16 bytes, is filled to 90 % of a page of
  // 4,096 bytes, has at least two records, and takes 40 bytes in its branch.
  for (const [keyAndValueBytes, records, pages] of [
    [36, 36, 1],
    [303, 10, 1],
    [304, 9, 1],
    [1_976, 2, 1],
    [1_977, 2, 2],
    [100_000, 2, 49],
  ] as const) {
    const expected = (pages * 4_096 + 40) / records;
    assert.equal(
      measureWrite('/key', keyAndValueBytes - 4).storedBytes,
      expected,
      `${keyAndValueBytes} bytes`,
    );
    assert.equal(measureWrites(7, keyAndValueBytes).storedBytes, 7 * expected);
  }
});

test('a guarded write names its key three times, and a deletion has no value', () => {
  const { storedBytes: _, ...request } = measureWrite('/key', 1_000);
  assert.deepEqual(request, { requestBytes: 1_052, largestBytes: 1_052, largestKey: '/key' });
  assert.equal(measureWrite('/key').requestBytes, 52);
  assert.equal(measureWrite('/key', 1_000, 77).largestBytes, 77);
});

test('the largest request of many equal writes is one write', () => {
  const { requestBytes, largestBytes } = measureWrites(10, 936);
  assert.deepEqual([requestBytes, largestBytes], [10_000, 936]);
  assert.deepEqual(measureWrites(0, 936), { storedBytes: 0, requestBytes: 0, largestBytes: 0 });
});

test('a sum adds the sizes, and keeps the first of the largest requests', () => {
  const volumeOf = (largestKey: string, largestBytes: number) => ({
    storedBytes: 100,
    requestBytes: 20,
    largestBytes,
    largestKey,
  });
  assert.deepEqual(sumVolumes([volumeOf('a', 5), volumeOf('b', 9), volumeOf('c', 9), volumeOf('d', 1)]), {
    storedBytes: 400,
    requestBytes: 80,
    largestBytes: 9,
    largestKey: 'b',
  });
});

test('two values of 33 kB take two pages of 64 KiB', () => {
  assert.equal(Math.round(scaleToPages(measureWrites(2, 33_000), 65_536).storedBytes), 2 * 65_536 + 40);
});
