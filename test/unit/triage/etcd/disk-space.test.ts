import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planDefragment } from '../../../../source/actions/plans/defragment-plan.js';
import { failedChecks } from '../../../../source/actions/plans/plan.js';
import type { ClusterEvidence } from '../../../../source/triage/etcd/evidence.js';
import { judgeDiskSpace } from '../../../../source/triage/etcd/rules/disk-space.js';
import { clusterOf, memberId, probedAtMs, withStatus } from '../../../support/triage/cluster-evidence.js';

/** Three members with 1 GB in use, seen from the host of the named one. */
function withFree(diskFreeBytes: number | undefined, name = 'm1'): ClusterEvidence {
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
  return clusterOf(members, { host: { etcd, isSource: false, diskFreeBytes, readAtMs: probedAtMs } });
}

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
      .map(({ text }) => text)
      .join();
  };
  assert.match(refusalsOf(1e9, 'all'), /m1 needs .* \/var\/lib\/etcd/u);
  assert.equal(refusalsOf(1.5e9, 'all'), '');
  assert.equal(refusalsOf(1e9, new Set([memberId(2)])), '');
});
