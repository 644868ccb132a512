/** The disk checks on a host whose containers are all three members. */

import { checkDiskSpace } from '../../../../../source/actions/plans/disk-checks.js';
import type { PlanStep } from '../../../../../source/actions/plans/plan.js';
import { composeHost, withLocalDisks } from '../../../../support/triage/local-containers.js';
import { test } from '../../../../support/untimed-test.js';
import { assertObjections } from './assert-checks.js';
import { checkAsPlan, planMember, sizedMember, stepWith, writeOf } from './example-plans.js';

const healthy = composeHost({}, {}, {});
/** Each database has 90 MB, and no free page. */
const cluster = {
  ...healthy,
  members: healthy.members.map((member, at) => ({ ...member, status: sizedMember(at + 1, 90e6).status })),
};
const onOneDisk = (freeBytes: number) =>
  withLocalDisks(cluster, ...[1, 1, 1].map((device) => ({ device, freeBytes })));
/** Only the disk of m3 is short of space. */
const onOwnDisks = (freeBytes: number) =>
  withLocalDisks(
    cluster,
    { device: 1, freeBytes: 1e9 },
    { device: 2, freeBytes: 1e9 },
    { device: 3, freeBytes },
  );

/** etcd's database grows in steps of this size. */
const stepBytes = 16 * 1024 ** 2;

test('a compaction needs space on the disk of each member, and the sum on a shared disk', () => {
  const steps: readonly PlanStep[] = [{ kind: 'compact', revision: 5, members: [] }];
  assertObjections(checkDiskSpace(onOwnDisks(stepBytes), steps));
  assertObjections(checkDiskSpace(onOwnDisks(stepBytes - 1), steps), ['failed', /^m3 .*\/volumes\/m3/u]);
  assertObjections(checkDiskSpace(onOneDisk(3 * stepBytes), steps));
  assertObjections(checkDiskSpace(onOneDisk(3 * stepBytes - 1), steps), ['failed', /^m1, m2 and m3 /u]);
});

test('a defragmentation needs space for one copy, and for the writes of the other members on its disk', () => {
  const steps: readonly PlanStep[] = [{ kind: 'defragment', member: planMember(3), pauseMs: 1 }];
  // The copy fills its pages to 90 %, and the member may begin a WAL segment.
  const ownBytes = 100e6 + 64e6;
  assertObjections(checkDiskSpace(onOwnDisks(ownBytes), steps));
  assertObjections(checkDiskSpace(onOwnDisks(ownBytes - 1), steps), ['failed', /^m3 needs 164 MB/u]);
  assertObjections(checkDiskSpace(onOneDisk(ownBytes + 2 * stepBytes), steps));
  assertObjections(checkDiskSpace(onOneDisk(ownBytes + 2 * stepBytes - 1), steps), ['failed', /^m3 needs/u]);
});

test('a write needs space on the disk of each member, and the sum on a shared disk', async () => {
  // Each member needs 100 kB as a reserve, and a few kB for the write.
  const write = stepWith(writeOf({ storedBytes: 1_000 }));
  const check = (evidence: typeof healthy) => checkAsPlan(write, { evidence });
  assertObjections(await check(onOwnDisks(110_000)));
  assertObjections(await check(onOwnDisks(100_000)), ['failed', /^m3 needs .*\/volumes\/m3/u]);
  assertObjections(await check(onOneDisk(330_000)));
  assertObjections(await check(onOneDisk(300_000)), ['failed', /^m1, m2 and m3 need /u]);
});
