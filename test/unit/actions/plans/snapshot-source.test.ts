import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseSnapshotSource } from '../../../../source/actions/plans/snapshot-source.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import {
  clusterOf,
  memberId,
  memberOf,
  membersOf,
  silentMember,
  statusOf,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';

/** The name of the chosen member, with a question mark when its data may be old. */
function choose(evidence: ClusterEvidence): string {
  const source = chooseSnapshotSource(evidence);
  return source.kind === 'none'
    ? source.reason
    : `${source.responding.member.name}${source.doubt === undefined ? '' : '?'}`;
}

const noQuorum = {
  quorumRead: { known: false, why: { reason: 'timeout', message: 'no response' } },
} as const;

test('the fastest follower is asked, and the leader only when no follower is up to date', () => {
  assert.equal(choose(clusterOf([memberOf(1), withStatus(2, { latencyMs: 9 }), memberOf(3)])), 'm3');
  const late = { raftIndex: 31_190_000, appliedIndex: 31_190_000 };
  assert.equal(choose(clusterOf([memberOf(1), withStatus(2, late), withStatus(3, late)])), 'm1');
  assert.equal(choose(clusterOf(membersOf(1))), 'm1');
});

test('members without the leader, learners and corrupt members are not asked', () => {
  const corrupt = { alarms: [{ memberId: memberId(2), alarm: 'CORRUPT' }] };
  assert.equal(choose(clusterOf([memberOf(1), withStatus(2, { leader: undefined }), memberOf(3)])), 'm3');
  assert.equal(choose(clusterOf([memberOf(1), withStatus(2, corrupt), silentMember(3)])), 'm1');
  const learner = memberOf(2, {
    isLearner: true,
    status: { known: true, value: statusOf(2, { latencyMs: 1 }) },
  });
  assert.equal(choose(clusterOf([memberOf(1), learner])), 'm1');
});

test('without a quorum the newest data is saved, with a warning', () => {
  const alone = { leader: undefined };
  const members = [
    withStatus(1, { ...alone, appliedIndex: 5 }),
    withStatus(2, { ...alone, appliedIndex: 7 }),
    silentMember(3),
  ];
  assert.equal(choose(clusterOf(members, noQuorum)), 'm2?');
});

test('nothing is saved when it is not clear which cluster is meant, or nobody responds', () => {
  assert.match(choose(clusterOf(membersOf(3), { isUndecided: true })), /several clusters/u);
  assert.match(choose(clusterOf([silentMember(1)], noQuorum)), /no member responds/u);
});
