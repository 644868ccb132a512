import type { PlanStep } from '../../../../../source/actions/plans/plan.js';
import type { MemberEvidence } from '../../../../../source/triage/evidence/cluster/evidence.js';
import { clusterOf, silentMember, withStatus } from '../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../support/untimed-test.js';
import { assertObjections } from './assert-checks.js';
import { checkAsPlan, learnerOf, planMember, stepWith } from './example-plans.js';

const fixed = (ordinal: number) => withStatus(ordinal, { version: '3.7.0' });

const checkReadWith = (third: MemberEvidence) =>
  checkAsPlan(stepWith({ kind: 'reads-revision-and-writes' }), {
    evidence: clusterOf([fixed(1), fixed(2), third]),
  });

test('a transaction that writes and reads a revision is refused if any member is older than 3.7', async () => {
  for (const third of [withStatus(3, { version: '3.6.99' }), learnerOf(3, { version: '3.6.99' })]) {
    assertObjections(await checkReadWith(third), [
      'failed',
      /m3 runs etcd 3\.6\.99, .*different data: send the read separately/u,
    ]);
  }
  for (const version of ['3.7.0', '3.8.0', '4.0.0']) {
    assertObjections(await checkReadWith(withStatus(3, { version })));
  }
});

test('a voter of an unknown version counts as affected, and a learner does not', async () => {
  for (const third of [silentMember(3), withStatus(3, { version: 'custom' })]) {
    assertObjections(await checkReadWith(third), ['failed', /the etcd version of m3 is not known/u]);
    assertObjections(await checkReadWith({ ...third, isLearner: true }));
  }
});

function checkOn(version: string, step: PlanStep) {
  const members = [
    ...[1, 2, 3].map((ordinal) => withStatus(ordinal, { version })),
    learnerOf(4, { version }),
  ];
  return checkAsPlan(step, { evidence: clusterOf(members) });
}

const update = (ordinal: number): PlanStep => ({
  kind: 'update-member',
  member: planMember(ordinal),
  peerUrls: [],
});

test("a learner's URL is not updated before 3.5.31 and 3.6.12", async () => {
  for (const version of ['3.4.40', '3.5.0', '3.5.30', '3.6.11']) {
    assertObjections(await checkOn(version, update(4)), [
      'failed',
      new RegExp(`m1 runs etcd ${version}, .*cannot vote: remove m4, and add it again`, 'u'),
    ]);
  }
  for (const version of ['3.5.31', '3.6.12', '3.7.0']) {
    assertObjections(await checkOn(version, update(4)));
  }
});

test('an affected version still updates a voter, and promotes a learner', async () => {
  assertObjections(await checkOn('3.6.11', update(2)));
  assertObjections(await checkOn('3.6.11', { kind: 'promote-member', member: planMember(4) }));
});
