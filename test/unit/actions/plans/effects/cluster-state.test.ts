/** The state that each kind of step needs. Changes of the member list are in `membership.test.ts`. */

import assert from 'node:assert/strict';
import { checkDiskSpace } from '../../../../../source/actions/plans/disk-checks.js';
import type { PlanStep } from '../../../../../source/actions/plans/plan.js';
import { renderPlain } from '../../../../../source/messages/render.js';
import type {
  ClusterEvidence,
  DiskEvidence,
  MemberEvidence,
  MemberStatus,
} from '../../../../../source/triage/evidence/cluster/evidence.js';
import { emptyFolder } from '../../../../support/empty-folder.js';
import {
  clusterOf,
  hostOf,
  memberId,
  memberOf,
  membersOf,
  notRead,
  silentMember,
  withStatus,
} from '../../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../../support/triage/local.js';
import { test } from '../../../../support/untimed-test.js';
import { assertObjections, type Expected } from './assert-checks.js';
import {
  checkAsPlan,
  checkAsStep,
  connectedMember,
  diskOf,
  healthy,
  learnerOf,
  planMember,
  sizedMember,
  stepWith,
  withDisks,
  writeOf,
} from './example-plans.js';

const compaction: PlanStep = { kind: 'compact', revision: 5, members: [] };
const comparison: PlanStep = { kind: 'compare-data', revision: 5, members: [] };
const defragment = (ordinal: number): PlanStep => ({
  kind: 'defragment',
  member: planMember(ordinal),
  pauseMs: 1,
});
const moveLeader = (from: number, to: number): PlanStep => ({
  kind: 'move-leader',
  from: planMember(from),
  to: planMember(to),
});
const disarm = (alarm: 'NOSPACE' | 'CORRUPT'): PlanStep => ({ kind: 'disarm', alarm, member: undefined });

const withThird = (third: MemberEvidence) => clusterOf([memberOf(1), memberOf(2), third]);
const withAlarm = (alarm: string) => withThird(withStatus(3, { alarms: [{ memberId: memberId(3), alarm }] }));
const check = (step: PlanStep, evidence: ClusterEvidence) => checkAsPlan(step, { evidence });

const faults = {
  'no leader': [clusterOf([1, 2, 3].map((each) => withStatus(each, { leader: undefined }))), /no leader/u],
  'no quorum': [{ ...healthy, quorumRead: notRead('timed out') }, /no linearizable read: timed out/u],
  'two clusters': [{ ...healthy, isUndecided: true }, /not clear which cluster/u],
  CORRUPT: [withAlarm('CORRUPT'), /a CORRUPT alarm/u],
  'different data': [{ ...healthy, revisionConflict: [memberId(3)] }, /^members hold different data/u],
  NOSPACE: [withAlarm('NOSPACE'), /a NOSPACE alarm/u],
  'a silent voter': [withThird(silentMember(3)), /m3 does not respond/u],
} as const;

type Fault = keyof typeof faults;
const ofQuorum: readonly Fault[] = ['no leader', 'no quorum', 'two clusters'];
const ofData: readonly Fault[] = [...ofQuorum, 'CORRUPT', 'different data'];

const needs: Readonly<
  Record<string, readonly [stepOf: (folder: string) => PlanStep, refusedBy: readonly Fault[]]>
> = {
  'a write': [() => stepWith(writeOf()), [...ofData, 'NOSPACE']],
  'a deletion': [() => stepWith(writeOf({}, { kind: 'deletes-keys' })), ofData],
  'a proposal without keys': [() => stepWith({ kind: 'proposes' }), ofQuorum],
  'a compaction': [() => compaction, ofData],
  'a snapshot before a change': [
    (folder) => ({ kind: 'save-snapshot', path: `${folder}/a.db`, bytes: 1, member: planMember(2) }),
    ofData,
  ],
  'a defragmentation': [() => defragment(2), [...ofData, 'a silent voter']],
  'a comparison of the data': [() => comparison, [...ofQuorum, 'a silent voter']],
  'a move of the leadership': [() => moveLeader(1, 2), ofQuorum],
  'the removal of a member': [() => ({ kind: 'remove-member', member: planMember(3) }), ofQuorum],
  'disarming NOSPACE': [() => disarm('NOSPACE'), ofData],
  'disarming CORRUPT': [() => disarm('CORRUPT'), [...ofQuorum, 'a silent voter']],
};

for (const [name, [stepOf, refusedBy]] of Object.entries(needs)) {
  test(`${name} is refused only for: ${refusedBy.join(', ')}`, async (t) => {
    const step = stepOf(await emptyFolder(t));
    const listFailures = async (evidence: ClusterEvidence) =>
      (await check(step, evidence)).filter(({ result }) => result === 'failed').map(({ text }) => text);
    assert.deepEqual(await listFailures(healthy), []);
    for (const [fault, [evidence, facts]] of Object.entries(faults)) {
      const failures = await listFailures(evidence);
      const isExpected = refusedBy.some((each) => each === fault);
      assert.ok(
        isExpected ? failures.some((text) => facts.test(renderPlain(text))) : failures.length === 0,
        `${fault}: ${failures}`,
      );
    }
  });
}

test('a step that involves all voters says why one of them is missing', async () => {
  const cases: readonly (readonly [ClusterEvidence, RegExp])[] = [
    [{ ...healthy, membership: notRead('denied') }, /the members are not known: denied/u],
    [withThird(silentMember(3, 'other-cluster')), /m3 runs as another cluster/u],
    [withThird(withStatus(3, { leader: undefined })), /m3 has no contact with the leader/u],
    [withThird(silentMember(3, 'out-of-reach')), /this host cannot reach m3/u],
    [withThird(silentMember(3)), /m3 does not respond at https:\/\/10\.0\.0\.243:2379: if it is down/u],
    [withThird(connectedMember(3, 'unreachable', false)), /m3 does not respond: start or replace it/u],
    [clusterOf([...membersOf(3), silentMember(4), silentMember(5)]), /m4 and m5 do not respond at /u],
  ];
  for (const [evidence, facts] of cases) {
    assertObjections(await check(comparison, evidence), ['failed', facts]);
  }
  assertObjections(await check(comparison, withThird({ ...silentMember(3), isLearner: true })));
});

test('the leader is not defragmented, unless it is the only voter', async () => {
  const stops: Expected = ['caution', /the whole cluster stops/u];
  const isLeader: Expected = ['failed', /m1 is the leader now: plan again/u];
  assertObjections(await check(defragment(1), healthy), isLeader);
  assertObjections(await check(defragment(2), healthy));
  assertObjections(await check(defragment(1), clusterOf(membersOf(2))), stops, isLeader);
  assertObjections(await check(defragment(1), clusterOf([memberOf(1), learnerOf(2)])), stops);
});

const behind = (entries: number) => ({ raftIndex: 31_204_118 - entries, appliedIndex: 31_204_118 - entries });

test('a defragmentation needs the other voters to keep the quorum without lag', async () => {
  const checkWith = (third: MemberEvidence) => check(defragment(2), withThird(third));
  assertObjections(await checkWith(withStatus(3, behind(999))));
  assertObjections(await checkWith(withStatus(3, behind(1_000))), ['failed', /m3 is 1,000 entries behind/u]);
  assertObjections(await checkWith(withStatus(3, { appliedIndex: 31_200_000 })), ['failed', /m3/u]);
  assertObjections(
    await checkWith(silentMember(3)),
    ['failed', /m3 does not respond/u],
    ['failed', /no member can be spared/u],
  );
  assertObjections(await checkWith(connectedMember(3, 'not-asked')), ['caution', /m3: connected, but/u]);
  assertObjections(await checkWith(withStatus(3, { version: '3.5.4' })), [
    'caution',
    /in 3\.5\.4 .*fixed in/u,
  ]);
});

test('the leadership moves only from the planned leader to a voter that has the whole log', async () => {
  const checkWith = (third: MemberEvidence) => check(moveLeader(1, 3), withThird(third));
  assertObjections(await checkWith(withStatus(3, behind(999))));
  assertObjections(await checkWith(withStatus(3, behind(1_000))), ['failed', /m3 is 1,000 entries behind/u]);
  assertObjections(await checkWith(silentMember(3)), ['failed', /m3 does not respond/u]);
  assertObjections(await checkWith(silentMember(3, 'out-of-reach')), ['failed', /cannot reach m3/u]);
  assertObjections(await checkWith(learnerOf(3)), ['failed', /m3 is a learner/u]);
  assertObjections(await checkWith(withStatus(3, { leader: undefined })), ['failed', /m3 has no contact/u]);
  assertObjections(await checkWith(connectedMember(3, 'not-asked')), ['caution', /its lag cannot be read/u]);
  assertObjections(await check(moveLeader(1, 4), healthy), ['failed', /m4 does not respond/u]);
  assertObjections(await check(moveLeader(2, 3), healthy), ['failed', /m1 is the leader now/u]);
});

test('a move of the leadership before a defragmentation needs the state for the defragmentation', async () => {
  for (const action of ['defragment', 'reclaim'] as const) {
    assertObjections(await checkAsPlan(moveLeader(2, 3), { action }));
    assertObjections(await checkAsPlan(moveLeader(1, 2), { action, evidence: withAlarm('CORRUPT') }), [
      'failed',
      /CORRUPT/u,
    ]);
  }
});

/** This host has m1, with 90 MB in use, and m2 leads. */
function onDisk(disk: DiskEvidence, status: Partial<MemberStatus> = {}): ClusterEvidence {
  return withDisks(
    [1, 2, 3].map((each) => sizedMember(each, 90e6, { leader: memberId(2), ...status })),
    disk,
  );
}

test("a defragmentation of this host's member needs room for a copy and a WAL segment", async () => {
  // etcd fills the pages of the copy to 90 %.
  const neededBytes = 100e6 + 64e6;
  assertObjections(await check(defragment(1), onDisk(diskOf(neededBytes))));
  assertObjections(await check(defragment(1), onDisk(diskOf(neededBytes - 1))), [
    'failed',
    /m1 needs 164 MB for a copy .*\/var\/lib\/etcd has 164 MB free/u,
  ]);
  assertObjections(await check(defragment(3), onDisk(diskOf(0))));
  assertObjections(await check(defragment(1), onDisk(diskOf(0, { holds: 'log' }))));
  const withInodes = (free: number) => onDisk(diskOf(1e9, { inodes: { free, total: 1_000 } }));
  assertObjections(await check(defragment(1), withInodes(16)));
  assertObjections(await check(defragment(1), withInodes(15)), [
    'failed',
    /15 free inodes, and m1 needs 16/u,
  ]);
  const unread = withLocal({ ...onDisk(diskOf(0)), host: { ...hostOf(), disks: notRead('the disk hangs') } });
  assertObjections(await check(defragment(1), unread), ['caution', /not known: the disk hangs/u]);
  assertObjections(await check(compaction, unread));
});

test('a snapshot on the same disk must fit next to the copy of a defragmentation', () => {
  const checkWith = (bytes: number, device: number) => {
    const disk = diskOf(200e6);
    return checkDiskSpace(onDisk(disk), [defragment(1)], {
      bytes,
      space: { ...disk, device, isInMemory: false },
    });
  };
  assertObjections(checkWith(36e6, 1));
  assertObjections(checkWith(36e6 + 1, 1), [
    'failed',
    /the snapshot and the copy of m1 need 200 MB.*another disk/u,
  ]);
  assertObjections(checkWith(36e6 + 1, 2));
});

test('a compaction needs 16 MiB in free pages or on the disk', async () => {
  const neededBytes = 16 * 1024 ** 2 - 10e6;
  const sizes = { dbSize: 100e6 };
  assertObjections(await check(compaction, onDisk(diskOf(neededBytes), sizes)));
  assertObjections(await check(compaction, onDisk(diskOf(neededBytes - 1), sizes)), [
    'failed',
    /m1 may need 6\.\d+ MB to compact, and \/var\/lib\/etcd has/u,
  ]);
  assertObjections(await check(compaction, onDisk(diskOf(0, { holds: 'log' }))));
});

test('NOSPACE is not disarmed while a member uses 95 % of its quota', async () => {
  const checkWith = (third: MemberEvidence) => check(disarm('NOSPACE'), withThird(third));
  assertObjections(await checkWith(sizedMember(3, 800e6 - 1)));
  assertObjections(await checkWith(sizedMember(3, 800e6)), ['caution', /m3 uses 80 %.*soon be full/u]);
  assertObjections(await checkWith(sizedMember(3, 950e6 - 1)), ['caution', /m3 uses 95 %/u]);
  assertObjections(await checkWith(sizedMember(3, 950e6)), [
    'failed',
    /m3 uses 95 %.*compact and defragment/u,
  ]);
  assertObjections(await checkWith(silentMember(3)), [
    'caution',
    /m3 does not respond: it may still be full/u,
  ]);
  assertObjections(await checkWith(withStatus(3, { quota: { kind: 'not-reported' } })), [
    'caution',
    /quota of m3 is not known/u,
  ]);
});

test('a member that is still full after a reclaim ends the run', async () => {
  const checks = await checkAsStep(disarm('NOSPACE'), {
    action: 'reclaim',
    evidence: withThird(sizedMember(3, 950e6)),
  });
  assertObjections(checks, ['failed', /m3 uses 95 %.*delete keys/u]);
  assert.equal(checks.at(-1)?.isFinal, true);
});
