import assert from 'node:assert/strict';
import { test } from 'node:test';
import { estimateKeptSize, type KeptRecords } from '../../../../source/actions/plans/kept-size.js';
import {
  describeRange,
  describeShrinking,
  estimateSpace,
} from '../../../../source/actions/plans/space-estimate.js';

const file = { dbSize: 170e6, dbSizeInUse: 142e6 };

test('an estimate says how much is known', () => {
  const describe = (...words: Parameters<typeof estimateSpace>) => describeShrinking(estimateSpace(...words));
  assert.equal(describe([file], { low: 24e6, high: 28e6 }), '170 MB → about 26 MB');
  assert.equal(describe([file], { low: 12e6, high: 40e6 }), '170 MB → 12 MB to 40 MB');
  assert.equal(describe([file]), '170 MB → at most 142 MB');
  assert.equal(describe([{ ...file, dbSizeInUse: undefined }]), '170 MB → unknown');
  assert.equal(describe([file], { low: 150e6, high: 190e6 }), '170 MB → about 142 MB', 'no file grows');
});

const records = Array.from({ length: 1_000 }, (_, revision) => ({
  key: `/${revision % 10}`,
  revision,
  bytes: 33_000,
}));
const estimate = (change: Partial<KeptRecords>) =>
  estimateKeptSize({
    records,
    isComplete: true,
    unreadBytes: 0,
    usedBytes: 900e6,
    pageBytes: 4_096,
    leases: 0,
    ...change,
  });

test('only the space in use bounds an incomplete read', () => {
  assert.match(describeRange(estimate({})), /^about 3\d MB$/u);
  assert.match(describeRange(estimate({ isComplete: false })), /^3\d MB to 900 MB$/u);
  assert.match(describeRange(estimate({ isComplete: false, unreadBytes: 100e6 })), /^13\d MB to 900 MB$/u);
});

test('a value of more than half a page takes a whole page', () => {
  assert.match(describeRange(estimate({ pageBytes: 65_536 })), /^about 6\d MB$/u);
});

test('the current keys are the last versions that are not deleted', () => {
  const deletion = { key: '/0', revision: 1_000, bytes: 2, isDeletion: true };
  assert.equal(estimate({ records: [deletion, ...records] }).currentBytes, 9 * 33_000);
});
