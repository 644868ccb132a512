/** The expectations are what happened to the cluster, as the README of the fixtures tells it. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { selectPrefix } from '../../../source/actions/edit/selection.js';
import { recallDeletion } from '../../../source/actions/keys/delete-plan.js';
import { findClusterOfRun, findLoggedRuns } from '../../../source/actions/keys/earlier-runs.js';
import { readAuditLog } from '../../../source/actions/plans/audit-file.js';
import { findRememberedMembers } from '../../../source/actions/plans/new-member-log.js';
import { KnownClusters } from '../../../source/etcd/connect/members/known-clusters.js';
import type { Check } from './release.js';

const clusterId = 0xcd11e86392339c47n;

export const checkLoggedRuns: Check = async (release, file) => {
  const log = await readAuditLog(join(release.folder, file));

  // `undo 4 del /jobs/ --prefix` finds its run by a text that the present version makes.
  const { identity } = recallDeletion(selectPrefix('/jobs/'), 4);
  assert.partialDeepStrictEqual(findLoggedRuns(log, clusterId, identity), [
    { revision: 4, lastRevision: 5, applied: 3, isOpen: false },
  ]);
  assert.equal(findClusterOfRun(log, 4, identity), clusterId.toString(16));

  // `member replace m3` resumes from this, because the new member has no name before it starts.
  assert.partialDeepStrictEqual(
    findRememberedMembers(log, clusterId).find(({ old }) => old !== undefined),
    {
      member: { name: 'm3', peerUrls: ['http://10.0.0.3:2380'] },
      old: { id: 0xfe9c64eaf3991d47n, name: 'm3' },
      clientUrls: ['http://10.0.0.3:2379'],
    },
  );
};

export const checkKnownCluster: Check = async (release, file) => {
  const { cluster, seenAt, ...stored } = JSON.parse(release.read(file));
  const known = new KnownClusters(join(release.folder, 'cluster-state'));
  assert.partialDeepStrictEqual(await known.findByPeer(['10.0.0.2:2380']), {
    ...stored,
    clusterId: BigInt(`0x${cluster}`),
    seenAtMs: Date.parse(seenAt),
  });
};
