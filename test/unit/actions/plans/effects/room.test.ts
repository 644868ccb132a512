import assert from 'node:assert/strict';
import type { KeysEffect } from '../../../../../source/actions/plans/effects/effect.js';
import { checkRoom } from '../../../../../source/actions/plans/effects/room.js';
import { renderPlain } from '../../../../../source/messages/render.js';
import type {
  ClusterEvidence,
  DiskEvidence,
  MemberStatus,
} from '../../../../../source/triage/evidence/cluster/evidence.js';
import { clusterOf, memberId, silentMember } from '../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../support/untimed-test.js';
import { assertChecks, assertObjections } from './assert-checks.js';
import { checkAsPlan, diskOf, sizedMember, stepWith, withDisks, writeOf } from './example-plans.js';

/** Leaves out the checks that every write has. */
async function checkWrite(effect: KeysEffect, evidence: ClusterEvidence) {
  const checks = await checkAsPlan(stepWith(effect), { evidence });
  return checks.filter(({ result, text }) => result !== 'passed' || /quota|disk/u.test(renderPlain(text)));
}

/** The only member has a quota of 1 GB, and a disk whose check is left out. */
async function checkQuota(effect: KeysEffect, dbSize: number, status: Partial<MemberStatus> = {}) {
  const checks = await checkWrite(effect, withDisks([sizedMember(1, dbSize, status)], diskOf(1e12)));
  return checks.filter(({ text }) => !renderPlain(text).startsWith('space on the disk'));
}

const megabyte = writeOf({ storedBytes: 1e6 });

test('a write warns above 80 % of the quota, and is refused above 95 %', async () => {
  assertChecks(await checkQuota(megabyte, 799e6), ['passed', /^m1 will use about 80 % of its quota$/u]);
  assertChecks(await checkQuota(megabyte, 799e6 + 1), ['caution', /^m1 will use about 80 % of its quota$/u]);
  assertChecks(await checkQuota(megabyte, 949e6), ['caution', /95 %/u]);
  assertChecks(await checkQuota(megabyte, 949e6 + 1), [
    'failed',
    /m1 .* 95 %.*--quota-backend-bytes.*etcdscope reclaim/u,
  ]);
});

test('a test load is refused above 80 % of the quota', async () => {
  const load = { ...megabyte, isTestLoad: true };
  assertChecks(await checkQuota(load, 799e6), ['passed', /80 %/u]);
  assertChecks(await checkQuota(load, 799e6 + 1), ['failed', /80 %.*choose a smaller load/u]);
});

test('a small write needs a reserve of only 100 times its size, and is silent unless it is refused', async () => {
  const small = writeOf({ storedBytes: 1_000 });
  assertChecks(await checkQuota(small, 1e9 - 101_001));
  assertChecks(await checkQuota(small, 1e9 - 100_999), ['failed', /100 % of its quota/u]);
  assertChecks(await checkQuota(writeOf({ storedBytes: 9_999 }), 100e6));
  assertChecks(await checkQuota(writeOf({ storedBytes: 10_000 }), 100e6), ['passed', /10 %/u]);
});

test('writes use the free pages of the file first, if the member reports them', async () => {
  const large = writeOf({ storedBytes: 300e6 });
  assertChecks(await checkQuota(large, 700e6, { dbSizeInUse: 100e6 }), ['passed', /70 %/u]);
  assertChecks(await checkQuota(large, 700e6, { dbSizeInUse: 450e6 }), ['passed', /75 %/u]);
  assertChecks(await checkQuota(large, 700e6, { dbSizeInUse: undefined }), ['failed', /100 %/u]);
});

test('large values need room for copies of the last leaf: 8 values, but no more than is written', () => {
  const evidence = withDisks([sizedMember(1, 500e6)]);
  const disks = new Map([[memberId(1), []]]);
  const volume = { storedBytes: 100e6, requestBytes: 0, largestBytes: 5e6 };
  assertChecks(checkRoom(evidence, disks, writeOf(volume)), ['passed', /64 %/u]);
  assertChecks(checkRoom(evidence, disks, writeOf({ ...volume, storedBytes: 10e6 })), ['passed', /52 %/u]);
  const next = { ...volume, storedBytes: 10e6 };
  assertChecks(checkRoom(evidence, disks, writeOf(volume), { ...next, largestBytes: 0 }), [
    'passed',
    /55 %/u,
  ]);
  assertChecks(checkRoom(evidence, disks, writeOf(volume), { ...next, largestBytes: 10e6 }), [
    'passed',
    /59 %/u,
  ]);
});

test('a large value is refused if copies of earlier values may fill the quota', async () => {
  const value = writeOf({ storedBytes: 1e6, largestBytes: 1e6 });
  const check = (dbSize: number) => checkQuota(value, dbSize, { quota: { kind: 'reported', bytes: 20e6 } });
  assertChecks(await check(7e6 - 1), ['passed', /45 % of its quota$/u]);
  assertChecks(await check(7e6), [
    'failed',
    /45 % .* may fill it: raise .*etcdscope reclaim --snapshot \S+\.db$/u,
  ]);
  assertChecks(await check(17e6), ['failed', /95 % .* may fill it/u]);
  assertChecks(await checkQuota(value, 0, { quota: { kind: 'reported', bytes: 8e6 } }), ['passed', /25 %/u]);
  assertChecks(await check(17e6 + 1), ['failed', /95 % of its quota: raise/u]);
});

test('a file that is mostly free needs room only for the copies of the new value', async () => {
  const value = writeOf({ storedBytes: 1e6, largestBytes: 1e6 });
  const check = (dbSize: number, dbSizeInUse: number, bytes = 100e6) =>
    checkQuota(value, dbSize, { dbSizeInUse, quota: { kind: 'reported', bytes } });
  assertChecks(await check(91e6, 3e6), ['caution', /92 % of its quota$/u]);
  assertChecks(await check(92e6, 14e6), ['caution', /93 % of its quota$/u]);
  assertChecks(await check(92e6, 14e6 + 1), ['failed', /93 % .* may fill it/u]);
  // The free pages may be too scattered for the value.
  assertChecks(await check(45e6 - 1, 1e6, 50e6), ['caution', /92 % of its quota$/u]);
  assertChecks(await check(45e6, 1e6, 50e6), ['failed', /92 % .* may fill it/u]);
});

/** Follows bbolt's `splitTwo` for one record a commit, on a file that reuses no page. Returns the bytes that it writes. */
function writeLastLeaf(leaf: readonly number[], records: readonly number[]): number {
  let [last, written] = [leaf, 0];
  for (const record of records) {
    const grown = [...last, record];
    written += grown.reduce((sum, bytes) => sum + bytes, 0);
    last = grown.length > 4 ? grown.slice(2) : grown;
  }
  return written;
}

test('a value is refused if it and the next small writes can fill the quota, whatever the last leaf holds', async () => {
  const bytes = 1e6;
  const value = writeOf({ storedBytes: bytes, largestBytes: bytes });
  for (let length = 0; length <= 4; length += 1) {
    for (let large = 0; large < 2 ** length; large += 1) {
      const leaf = Array.from({ length }, (_, at) => ((large >> at) & 1) * bytes);
      const dbSize = leaf.reduce((sum, each) => sum + each, 0);
      const filled = dbSize + writeLastLeaf(leaf, [bytes, 0, 0, 0, 0, 0, 0]);
      const checks = await checkQuota(value, dbSize, { quota: { kind: 'reported', bytes: filled } });
      assert.deepEqual([leaf, checks.map(({ result }) => result)], [leaf, ['failed']]);
    }
  }
});

test('the member with the worst result decides', async () => {
  const check = (...sizes: readonly number[]) =>
    checkWrite(megabyte, clusterOf(sizes.map((size, index) => sizedMember(index + 1, size))));
  assertChecks(await check(100e6, 900e6, 960e6), ['failed', /^m3 /u]);
  assertChecks(await check(100e6, 900e6, 100e6), ['caution', /^m2 /u]);
});

test('a quota that is only assumed or not known is a caution', async () => {
  const unreported = { quota: { kind: 'not-reported' } } as const;
  assertChecks(await checkQuota(megabyte, 214e6, unreported), [
    'caution',
    /10 % of its quota, if that is 2\.1\d? GB/u,
  ]);
  assertChecks(await checkQuota(megabyte, 3e9, unreported), ['caution', /the quota of m1 is not known/u]);
  assertChecks(await checkQuota(megabyte, 3e9, { quota: { kind: 'none' } }), ['passed', /m1 has no quota/u]);
});

const deletion = { ...megabyte, kind: 'deletes-keys' } as const;

test('the quota never refuses a deletion, but a deletion that fills it is a caution', async () => {
  assertChecks(await checkQuota(deletion, 999e6 - 1));
  assertChecks(await checkQuota(deletion, 999e6), [
    'caution',
    /may fill the quota of m1: run etcdscope reclaim --snapshot \S+\.db /u,
  ]);
  assertChecks(await checkQuota(deletion, 3e9, { quota: { kind: 'none' } }));
  assertChecks(await checkQuota(deletion, 1e9, { alarms: [{ memberId: memberId(1), alarm: 'NOSPACE' }] }));
});

const checkDisks = (effect: KeysEffect, ...disks: readonly DiskEvidence[]) =>
  checkWrite(effect, withDisks([sizedMember(1, 100e6)], ...disks));

// bbolt grows its file by 16 MiB, and a WAL segment has 64 MB.
for (const [holds, neededBytes, name] of [
  ['database', 2e6 + 16 * 1024 ** 2, 'disk'],
  ['log', 3e6 + 64e6, 'WAL disk'],
  ['both', 5e6 + 16 * 1024 ** 2 + 64e6, 'disk'],
] as const) {
  test(`a disk that holds ${holds} needs room for the writes, and for the next growth of its files`, async () => {
    const effect = writeOf({ storedBytes: 2e6, requestBytes: 3e6 });
    assertChecks(
      await checkDisks(effect, diskOf(neededBytes - 10, { holds, reservedBytes: 10 })),
      ['passed', /quota/u],
      ['passed', new RegExp(`space on the ${name} of m1`, 'u')],
    );
    for (const kind of ['writes-keys', 'deletes-keys'] as const) {
      assertObjections(await checkDisks({ ...effect, kind }, diskOf(neededBytes - 1, { holds })), [
        'failed',
        /m1 needs [\d.]+ MB .* \/var\/lib\/etcd has [\d.]+ MB free/u,
      ]);
    }
  });
}

test('a small write is refused only by a disk without 100 times its size to spare', async () => {
  const small = writeOf({ storedBytes: 100, requestBytes: 200 });
  assertChecks(await checkDisks(small, diskOf(10_300)));
  assertChecks(await checkDisks(small, diskOf(10_299)), ['failed', /m1 needs 10(\.3)? kB/u]);
  assertChecks(
    await checkDisks(
      small,
      diskOf(1e9, { holds: 'database' }),
      diskOf(500, { holds: 'log', directory: '/wal', device: 2 }),
    ),
    ['failed', /\/wal has 500 B free/u],
  );
});

test('from 16 MiB, a write names the members whose disks cannot be read', async () => {
  const evidence = withDisks([sizedMember(1, 1e6), sizedMember(2, 1e6), silentMember(3)], diskOf(1e9));
  const check = (requestBytes: number) =>
    checkWrite(writeOf({ storedBytes: 8 * 1024 ** 2, requestBytes }), evidence);
  assertObjections(await check(8 * 1024 ** 2 - 1));
  assertChecks(
    await check(8 * 1024 ** 2),
    ['passed', /quota/u],
    ['passed', /disk of m1/u],
    ['caution', /about (16\.8|17) MB .* free space of m2 and m3 cannot be read/u],
  );
});
