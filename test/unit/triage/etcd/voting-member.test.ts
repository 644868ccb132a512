import assert from 'node:assert/strict';
import { planAddition } from '../../../../source/actions/plans/membership-plan.js';
import { planReplacement } from '../../../../source/actions/plans/replacement-plan.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { listAbsentPods } from '../../../../source/triage/evidence/cluster/absent-pods.js';
import type { MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { hasNeverRun } from '../../../../source/triage/evidence/cluster/responding-members.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import {
  clusterOf,
  memberId,
  memberOf,
  notRead,
  silentMember,
  unstartedMember,
} from '../../../support/triage/cluster-evidence.js';
import { test } from '../../../support/untimed-test.js';

const added = unstartedMember(4);
const removal = new RegExp(`member (remove|replace) ${memberId(4).toString(16)}`, 'u');

function toPod(member: MemberEvidence, ordinal: number): MemberEvidence {
  const url = (port: number) => [`http://db-${ordinal}.db-headless.shop.svc.cluster.local:${port}`];
  const clientUrls = member.clientUrls.length === 0 ? [] : url(2379);
  return { ...member, name: member.name && `db-${ordinal}`, peerUrls: url(2380), clientUrls };
}

const states = [
  ['the second of two voters', [memberOf(1), added], true],
  ['the third voter next to one that is down', [memberOf(1), silentMember(2), added], true],
  ['one of two new voters', [memberOf(1), unstartedMember(2), added], true],
  ['the third voter next to two that respond', [memberOf(1), memberOf(2), added], false],
  [
    'the third voter next to one behind a tunnel',
    [memberOf(1), silentMember(2, 'out-of-reach'), added],
    false,
  ],
  ['a learner', [memberOf(1), { ...added, isLearner: true }], false],
] as const;

for (const [state, members, mayVote] of states) {
  test(`a member without a name ${mayVote ? 'is never' : 'may be'} removed if it is ${state}`, () => {
    for (const evidence of [clusterOf(members), clusterOf(members.map(toPod))]) {
      const member = evidence.members.at(-1) ?? assert.fail();
      assert.equal(hasNeverRun(evidence, member), !mayVote);
      assert.equal(listAbsentPods(evidence).includes(member), !mayVote);
      const advice = judgeCluster(evidence).map((finding) => nextText(finding, noCommandFlags));
      assert.equal(removal.test(advice.join()), !mayVote);

      const facts = { evidence, contextName: 'prod', remembered: [] };
      const plans = [
        planAddition(facts, { name: 'm5', peerUrls: ['https://10.0.0.245:2380'] }),
        planAddition(facts, { name: 'm4', peerUrls: member.peerUrls }),
        planReplacement(facts, member, undefined),
      ].map((plan) => JSON.stringify(plan, (_, value) => (typeof value === 'bigint' ? '' : value)));
      assert.equal(/remove it/u.test(plans.join()), !mayVote);
      assert.deepEqual(
        plans.map((plan) => plan.includes('is probably starting')),
        [mayVote, mayVote, mayVote],
      );
    }
  });
}

test('without a quorum, nothing shows the vote of a member without a name', () => {
  assert.equal(
    hasNeverRun(clusterOf([memberOf(1), added], { quorumRead: notRead('timed out') }), added),
    true,
  );
});
