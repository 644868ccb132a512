import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planDefragment } from '../../../../source/actions/plans/defragment-plan.js';
import { checkDiskSpace } from '../../../../source/actions/plans/disk-checks.js';
import { failedChecks } from '../../../../source/actions/plans/plan.js';
import { measureFreeSpace } from '../../../../source/base/files/free-space.js';
import { renderPlain } from '../../../../source/messages/render.js';
import type { ClusterEvidence, DiskEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { judgeDiskSpace } from '../../../../source/triage/rules/disk/disk-space.js';
import { clusterOf, memberId, probedAtMs, withStatus } from '../../../support/triage/cluster-evidence.js';

/** Three members with 1 GB in use, seen from the host of the named one. */
function withDisks(disks: readonly DiskEvidence[], name = 'm1'): ClusterEvidence {
  const etcd = {
    installation: { kind: 'service', unit: 'etcd' },
    name,
    peerUrls: [],
    clientUrls: [],
    metricsUrls: [],
    quotaBytes: undefined,
    dataDirectory: '/var/lib/etcd',
  } as const;
  const members = [1, 2, 3].map((ordinal) => withStatus(ordinal, { dbSize: 2e9, dbSizeInUse: 1e9 }));
  return clusterOf(members, {
    host: { etcd, isSource: false, disks: { known: true, value: disks }, readAtMs: probedAtMs },
  });
}

const disk: DiskEvidence = {
  directory: '/var/lib/etcd',
  holds: 'both',
  device: 1,
  freeBytes: 1e11,
  reservedBytes: 0,
  inodes: { free: 900_000, total: 1e6 },
};

const withFree = (freeBytes: number | undefined, name?: string): ClusterEvidence =>
  withDisks(freeBytes === undefined ? [] : [{ ...disk, freeBytes }], name);

const judge = (...disks: readonly Partial<DiskEvidence>[]) =>
  judgeDiskSpace(withDisks(disks.map((each) => ({ ...disk, ...each })))).map(({ severity }) => severity);

test("a full disk is critical, no room for a copy warns, and another cluster's disk is not judged", () => {
  const severityOf = (evidence: ClusterEvidence) => judgeDiskSpace(evidence)[0]?.severity;
  assert.deepEqual(
    [1e6, 1e9, 1.5e9, undefined].map((bytes) => severityOf(withFree(bytes))),
    ['critical', 'warning', 'ok', undefined],
  );
  assert.equal(severityOf(withFree(1e6, 'stranger')), undefined);
});

test('a member is not defragmented without room for the copy, and the others may be', () => {
  const refusalsOf = (bytes: number, members: 'all' | ReadonlySet<bigint>): string => {
    const planned = planDefragment(
      { evidence: withFree(bytes), contextName: 'c', limits: undefined },
      members,
    );
    assert.ok(planned.kind === 'plan');
    return failedChecks(planned.plan.checks)
      .map(({ text }) => renderPlain(text))
      .join();
  };
  assert.match(refusalsOf(1e9, 'all'), /m1 needs .* \/var\/lib\/etcd/u);
  assert.equal(refusalsOf(1.5e9, 'all'), '');
  assert.equal(refusalsOf(1e9, new Set([memberId(2)])), '');
});

test('inodes are judged where the file system counts them', () => {
  assert.deepEqual(
    [{ free: 0, total: 1e6 }, { free: 2_000, total: 1e6 }, { free: 80, total: 100 }, undefined].flatMap(
      (inodes) => judge({ inodes }),
    ),
    ['critical', 'warning', 'ok', 'ok'],
  );
});

test('a log on its own disk needs no room for the database, nor the database for the log', () => {
  assert.deepEqual(judge({ holds: 'database' }, { holds: 'log', freeBytes: 1e6 }), ['ok', 'critical']);
  assert.deepEqual(judge({ holds: 'database', freeBytes: 1e8 }, { holds: 'log', freeBytes: 2e8 }), [
    'warning',
    'ok',
  ]);
});

test("root's reserve delays the failure of an etcd that runs as root", () => {
  assert.deepEqual(judge({ freeBytes: 0, reservedBytes: 5e9 }), ['warning']);
  const counts = { bsize: 4096, frsize: 4096, blocks: 1e6, bfree: 54_096, bavail: 0, files: 0, ffree: 0 };
  const [ext4, btrfs] = [0xef53, 0x9123683e].map((type) => measureFreeSpace({ ...counts, type }, 1e9));
  assert.equal(ext4?.reservedBytes, 50_000 * 4096);
  assert.deepEqual(btrfs, { freeBytes: 0, reservedBytes: 0, inodes: undefined, isInMemory: false });
});

test("a snapshot on etcd's disk leaves room for the copy that follows", () => {
  const shared = { ...disk, freeBytes: 2.01e9 };
  const saved = { bytes: 2e9, space: { ...shared, isInMemory: false } };
  const steps = [
    { kind: 'defragment', pauseMs: 0, member: { id: memberId(1), name: 'm1', endpoint: '' } },
  ] as const;
  const results = [undefined, saved].map((file) => checkDiskSpace(withFree(2.5e9), steps, file)[0]?.result);
  assert.deepEqual(results, ['passed', 'failed']);
});
