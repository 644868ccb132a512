import assert from 'node:assert/strict';
import { test } from 'node:test';
import { awaitMember } from '../../../../source/actions/plans/await-member.js';
import { checkMembership } from '../../../../source/actions/plans/membership-checks.js';
import { recoveryLines } from '../../../../source/actions/recovery/render-guide.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import type { ClusterEvidence, MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { printGuide } from '../../../support/printed-plans.js';
import {
  clusterOf,
  memberId,
  memberOf,
  silentMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { connectedMember } from './effects/example-plans.js';

const connected = (ordinal: number) => connectedMember(ordinal, 'out-of-reach');
const unseen = (ordinal: number) => silentMember(ordinal, 'out-of-reach');
const disconnected = (ordinal: number) => connectedMember(ordinal, 'unreachable', false);

const readAdvice = (evidence: ClusterEvidence): string =>
  JSON.stringify([
    judgeCluster(evidence).map(({ title, next, commands }) => [title, next, commands]),
    recoveryLines(printGuide(evidence, noCommandFlags)),
  ]);

test('with NOSPACE, only a member that is down has to be brought back', () => {
  const full = withStatus(1, {
    alarms: [{ memberId: memberId(1), alarm: 'NOSPACE' }],
    dbSize: 2 * 1024 ** 3,
  });
  for (const hidden of [connected, unseen]) {
    const advice = readAdvice(clusterOf([full, hidden(2), hidden(3)]));
    assert.match(advice, /forward a port to each member/u);
    assert.doesNotMatch(advice, /bring back|remove|replace/iu);
  }
  assert.match(readAdvice(clusterOf([full, connected(2), disconnected(3)])), /bring back m3, or remove it/u);
});

test('a failed read behind a tunnel does not show that the quorum is lost', () => {
  const quorumRead = { known: false, why: { reason: 'timeout', message: 'no response' } } as const;
  const behind = (hidden: typeof unseen) =>
    readAdvice(clusterOf([withStatus(1, { leader: undefined }), hidden(2), hidden(3)], { quorumRead }));
  for (const hidden of [connected, unseen]) {
    assert.doesNotMatch(behind(hidden), /quorum is lost|start m2|rescue/iu);
  }
  assert.match(behind(disconnected), /no quorum at m1: m2 and m3/u);
  assert.doesNotMatch(behind(disconnected), /quorum is lost:/u);
});

test('the wait for a learner behind a tunnel ends, without a promotion', async (t) => {
  const member = { name: 'm3', peerUrls: memberOf(3).peerUrls };
  const join = async (first: MemberEvidence, second: MemberEvidence, learner: MemberEvidence) => {
    const evidence = clusterOf([first, second, { ...learner, isLearner: true }]);
    const ports = { collect: async () => evidence, pause: async () => {} };
    const { outcome } = await awaitMember(
      { kind: 'await-member', member, isAdded: true },
      ports,
      t.signal,
      () => assert.fail('it waits'),
    );
    return [outcome, checkMembership(evidence, { kind: 'promote-member', member }).at(-1)?.result];
  };
  assert.deepEqual(await join(memberOf(1), memberOf(2), connected(3)), ['failed', 'failed']);
  assert.deepEqual(await join(connected(1), memberOf(2), memberOf(3)), ['failed', 'failed']);
  assert.deepEqual(await join(memberOf(1), memberOf(2), unseen(3)), ['failed', 'failed']);
});
