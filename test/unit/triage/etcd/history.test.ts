import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { extendHistory, type PreviousProbe } from '../../../../source/triage/evidence/cluster/history.js';
import {
  memberId,
  memberOf,
  membersOf,
  silentMember,
  unstartedMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';

/** The history after a series of looks, two seconds apart. */
function afterProbes(probes: readonly (readonly MemberEvidence[])[]): PreviousProbe['history'] {
  let before: PreviousProbe | undefined;
  for (const [index, members] of probes.entries()) {
    before = { history: extendHistory(before, { atMs: index * 2_000, members }), members };
  }
  assert.ok(before);
  return before.history;
}

const ledBy = (leader: number, term: number) =>
  [1, 2, 3].map((ordinal) => withStatus(ordinal, { leader: memberId(leader), term }));

test('a leader that stays is never reported as a change', () => {
  const history = afterProbes([membersOf(3), membersOf(3), membersOf(3)]);
  assert.equal(history.probes, 3);
  assert.deepEqual(history.leader, { id: memberId(1), term: 36, sinceMs: 0 });
  assert.deepEqual(history.leaderChanges, []);
});

test('a new leader is a change, and so is the same leader in a new term; the passed terms are counted', () => {
  const history = afterProbes([ledBy(1, 36), ledBy(2, 38), ledBy(2, 39)]);
  assert.deepEqual(history.leaderChanges, [
    { atMs: 2_000, from: memberId(1), to: memberId(2), terms: 2 },
    { atMs: 4_000, from: memberId(2), to: memberId(2), terms: 1 },
  ]);
});

test('a leader not seen for a while is the same leader when it is seen again', () => {
  const leaderless = [1, 2, 3].map((ordinal) => withStatus(ordinal, { leader: undefined }));
  const history = afterProbes([ledBy(1, 36), leaderless, ledBy(1, 36)]);
  assert.deepEqual(history.leaderChanges, []);
  assert.equal(history.leader?.sinceMs, 0);
});

test('members that fall silent, come back, join or leave are reported', () => {
  const history = afterProbes([
    membersOf(3),
    [memberOf(1), memberOf(2), silentMember(3)],
    membersOf(3),
    [...membersOf(3), unstartedMember(4)],
    membersOf(4),
    membersOf(3),
    // A refused login says nothing about the member, and neither does one that works again.
    [memberOf(1), memberOf(2), silentMember(3, 'not-permitted')],
    membersOf(3),
  ]);
  assert.deepEqual(
    history.memberChanges.map(({ atMs, name, what }) => [atMs, name, what]),
    [
      [2_000, 'm3', 'lost'],
      [4_000, 'm3', 'back'],
      [6_000, 'https://10.0.0.244:2380', 'added'],
      [8_000, 'm4', 'started'],
      [10_000, 'm4', 'removed'],
    ],
  );
});

test('a look without any response leaves a gap in the samples, not a zero', () => {
  const silent = [silentMember(1), silentMember(2), silentMember(3)];
  const history = afterProbes([membersOf(3), silent, membersOf(3)]);
  assert.deepEqual(
    history.samples.map(({ atMs }) => atMs),
    [0, 4_000],
  );
});

test('a member that responds over a new connection was restarted, though it was never seen to be down', () => {
  const connected = (sinceMs: number) => [memberOf(1), withStatus(2, { connectedSinceMs: sinceMs })];
  const history = afterProbes([connected(0), connected(0), connected(3_000), connected(3_000)]);
  assert.deepEqual(history.reconnections, [{ atMs: 4_000, id: memberId(2) }]);
  assert.deepEqual(history.memberChanges, []);
});

test('lists stay bounded', () => {
  const probes = Array.from({ length: 400 }, (_, index) => ledBy(1 + (index % 2), 36 + index));
  const history = afterProbes(probes);
  assert.equal(history.samples.length, 300);
  assert.equal(history.leaderChanges.length, 50);
  assert.equal(history.samples.at(-1)?.atMs, 399 * 2_000);
});
