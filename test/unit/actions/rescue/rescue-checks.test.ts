import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LocalMember } from '../../../../source/actions/rescue/local-member.js';
import type { ProbedMember } from '../../../../source/actions/rescue/probe-members.js';
import { findObstacle } from '../../../../source/actions/rescue/rescue-checks.js';
import { mayLackWrites } from '../../../../source/actions/rescue/rescue-plan.js';
import type { Situation } from '../../../../source/actions/rescue/situation.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

const ownCluster = 1n;
const member = { stored: { clusterId: ownCluster } } as LocalMember;

const probed = (ordinal: number, change: Partial<ProbedMember> = {}, isLearner = false): ProbedMember => ({
  label: `m${ordinal}`,
  member: { id: BigInt(ordinal), name: `m${ordinal}`, peerUrls: [], clientUrls: [], isLearner },
  port: 'closed',
  hasLeader: false,
  ...change,
});

const situationOf = (others: readonly ProbedMember[], own = probed(1)): Situation => ({
  member,
  own,
  others,
  isInUse: false,
});

test('a rescue is allowed exactly when no leader, no other cluster, no possible quorum, no newer data and no blocked voter is seen', () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  for (let round = 0; round < 2_000; round += 1) {
    const others = Array.from({ length: random.below(6) }, (_, index) => {
      const running = {
        port: 'open',
        hasLeader: random.chance(10),
        clusterId: random.chance(20) ? undefined : random.pick([ownCluster, ownCluster, ownCluster, 2n]),
        revision: random.chance(25) ? undefined : random.pick([90, 100, 101]),
      } as const;
      const state = random.chance(35)
        ? running
        : { port: random.pick(['closed', 'unreachable'] as const), isBlocked: random.chance(15) };
      return probed(index + 2, state, random.chance(10));
    });
    const own = probed(1, {}, others.length > 0 && random.chance(10));
    const isSnapshot = random.chance(30);
    const allowsBlocked = random.chance(30);
    const running = others.filter(({ port }) => port === 'open');
    const votes = (members: readonly ProbedMember[]) =>
      members.filter((each) => !each.member.isLearner).length;
    const isUnsafe =
      running.some(
        ({ hasLeader, clusterId, revision }) =>
          hasLeader || clusterId === 2n || revision === 101 || isSnapshot,
      ) ||
      (!allowsBlocked && votes(others.filter(({ isBlocked }) => isBlocked)) > 0) ||
      (votes(running) > 0 && 2 * votes([own, ...running]) > votes([own, ...others]));
    const obstacle = findObstacle(situationOf(others, own), { isSnapshot, revision: 100, allowsBlocked });
    assert.equal(obstacle !== undefined, isUnsafe, `TEST_SEED=${seed}, round ${round}: ${obstacle?.text}`);
  }
});

test("a rescue names the rule of this host's firewall that hides a voter, even if its port looks closed", () => {
  const blockingRule = 'chain input of inet filter has the policy drop';
  const situation = situationOf([probed(2, { port: 'closed', blockingRule }), probed(3)]);
  const source = { isSnapshot: false, revision: 100 };
  assert.ok(findObstacle(situation, source)?.text.includes(blockingRule));
  assert.equal(findObstacle(situation, { ...source, allowsBlocked: true }), undefined);
});

test('only a member that is in every quorum has all writes', () => {
  const withOthers = (count: number) =>
    situationOf(Array.from({ length: count }, (_, index) => probed(index + 2)));
  assert.deepEqual(
    [0, 1, 2, 4].map((count) => mayLackWrites(withOthers(count), false)),
    [false, false, true, true],
  );
  assert.equal(mayLackWrites(withOthers(0), true), true, 'a snapshot');
  assert.equal(mayLackWrites(situationOf([probed(2)], probed(1, {}, true)), false), true, 'a learner');
});
