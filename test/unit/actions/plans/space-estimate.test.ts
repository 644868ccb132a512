import assert from 'node:assert/strict';
import { test } from 'node:test';
import { estimateKeptSize } from '../../../../source/actions/plans/kept-size.js';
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

test('kept revisions that were not read widen the estimate, if the newest revisions are unlike the older', () => {
  const estimate = (revisions: number) =>
    estimateKeptSize({
      ...{ oldest: 1, revision: 90_001, newest: 100_001, usedBytes: 1e9, leases: 0 },
      keys: { count: 10, bytes: 10e6, errorBytes: 0 },
      changes: { count: revisions, bytes: revisions * 50, revisions },
    });
  assert.match(describeRange(estimate(10_000)), /^about 11 MB$/u);
  // A tenth of 1 GB of history may be in the kept revisions.
  assert.match(describeRange(estimate(100)), /^11 MB to 11\d MB$/u);
});
