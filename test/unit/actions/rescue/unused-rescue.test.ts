/** A repair was interrupted before the rescued member started, and its old cluster has come back. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRescuedClusterId } from '../../../../node-core/formats/membership/rescued-cluster.js';
import type { LocalMember } from '../../../../source/actions/rescue/local-member.js';
import { relateToCluster } from '../../../../source/actions/rescue/rejoin-relation.js';
import type { ClusterIdentity, Rescue } from '../../../../source/etcd/identity/compare-clusters.js';
import { readRescues, recordRescue } from '../../../../source/etcd/identity/rescue-record.js';
import { emptyFolder } from '../../../support/empty-folder.js';

const members = [1, 2, 3].map((n) => ({
  id: BigInt(n),
  name: `m${n}`,
  peerUrls: [`http://10.0.0.${n}:2380`],
}));
const bumped = 1_000_000_028;
const rescue: Rescue = {
  clusterId: createRescuedClusterId(28, 7),
  revision: 28,
  firstRevision: bumped,
  previous: { clusterId: 0xabcn, members },
  atMs: 1,
};

const put = (
  key: string,
  createRevision: number,
  modRevision: number,
  version: number,
  validUntil: number,
) => ({
  key,
  createRevision,
  modRevision,
  version,
  checksum: modRevision,
  validUntil,
});
const sample = (...puts: ReturnType<typeof put>[]) => ({ puts, listings: [], spans: [] });

/** The old cluster has updated /b since the rescue. */
const returned: ClusterIdentity = {
  ...rescue.previous,
  revision: 80,
  history: sample(put('/a', 20, 20, 1, 80), put('/b', 28, 50, 2, 80)),
};

function relate(revision: number, cluster: ClusterIdentity, rescues: readonly Rescue[] = [rescue]) {
  const history = sample(put('/a', 20, 20, 1, revision), put('/b', 28, 28, 1, revision));
  const own = { clusterId: rescue.clusterId, members: members.slice(1, 2), revision, history };
  const member = { peerUrls: members[1]?.peerUrls, stored: { revision } } as unknown as LocalMember;
  return relateToCluster({ member, own, cluster, isNamed: false, isDamaged: false }, rescues);
}

test('a rescued member without a write of its own has nothing that its old cluster lacks', async (t) => {
  const environment = { XDG_STATE_HOME: await emptyFolder(t) };
  await recordRescue(rescue, environment);
  const relation = relate(bumped, returned, await readRescues(environment));
  assert.partialDeepStrictEqual(relation, {
    otherCluster: undefined,
    divergence: undefined,
    isUnproven: false,
    unbumpedRevision: 28,
  });
});

test('one write, a record without the first revision, or a cluster that lacks its data makes it diverge', () => {
  const behind = { ...returned, revision: 25, history: sample(put('/a', 20, 20, 1, 25)) };
  const twin = { ...returned, history: sample(put('/a', 20, 20, 1, 80), put('/b', 21, 21, 1, 80)) };
  for (const { divergence } of [
    relate(bumped + 1, returned),
    relate(bumped, returned, [{ ...rescue, firstRevision: undefined }]),
    relate(bumped, behind),
    relate(bumped, twin),
  ]) {
    assert.notEqual(divergence, undefined);
  }
});
