import assert from 'node:assert/strict';
import { findNewClusterRemedy } from '../../../../source/actions/repair/remedies/new-cluster.js';
import { findServiceRemedy } from '../../../../source/actions/repair/remedies/services.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import type { ClusterEvidence, MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import type { StartEvidence } from '../../../../source/triage/evidence/start/cause.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import {
  allDown,
  causeOf,
  choosing,
  diagnosisOf,
  peerUrlOf,
  problemOf,
  quorumLost,
  withData,
  withEtcd,
  withOtherCluster,
} from '../../../support/repair/diagnoses.js';
import { classify } from '../../../support/repair/outline.js';
import { silentMember, unstartedMember, withStatus } from '../../../support/triage/cluster-evidence.js';
import { hostIn, withLocal } from '../../../support/triage/local.js';
import { rowOf } from '../../../support/triage/peer-table.js';
import { withStartCause } from '../../../support/triage/start-causes.js';
import { test } from '../../../support/untimed-test.js';

const noQuorum = problemOf('quorum-lost', { link: 'consensus' });
const running = (ordinal: number) => withStatus(ordinal, { leader: undefined });
const isStarted = async (evidence: ClusterEvidence) =>
  (await findServiceRemedy(noQuorum, diagnosisOf(evidence))) !== undefined;
const printAdvice = (evidence: ClusterEvidence): string =>
  judgeCluster(evidence)
    .map((finding) => `${finding.title}: ${nextText(finding, noCommandFlags)}`)
    .join('\n');

function withStart(evidence: ClusterEvidence, change: Partial<StartEvidence>): ClusterEvidence {
  const start = findLocal(evidence)?.start ?? findLocal(withStartCause(evidence))?.start;
  return withLocal({ ...evidence, start: start && { ...start, ...change } });
}

/** m1 has no data, and no quorum works. `lists` are the member lists of m2 and the following members. */
function emptyAmong(
  members: readonly MemberEvidence[],
  lists = [members],
  flags: Record<string, string> = {},
) {
  const settings = new Map(
    Object.entries({
      'initial-cluster': members.map((_, index) => `m${index + 1}=${peerUrlOf(index + 1)}`).join(),
      'initial-cluster-state': 'existing',
      ...flags,
    }),
  );
  return withStart(withEtcd(withData({ ...quorumLost, members }, undefined), { settings }), {
    peers: { rows: lists.map((list, index) => rowOf(index + 2, { kind: 'member', members: list })) },
  });
}

const pair = [unstartedMember(1), running(2)];
const four = [...pair, running(3), silentMember(4)];

test('an added member is started if no quorum can have seen it run', async () => {
  for (const evidence of [emptyAmong(pair), emptyAmong(four, [four, four])]) {
    assert.ok(await isStarted(evidence));
    assert.match(printAdvice(evidence), /was added.*systemctl restart/u);
    assert.doesNotMatch(printAdvice(evidence), /recover/u);
  }
});

test('a list that may be stale only gets the start command with its condition', async () => {
  for (const evidence of [emptyAmong([...pair, silentMember(3)]), emptyAmong(four), emptyAmong(pair, [])]) {
    assert.equal(await isStarted(evidence), false);
    assert.match(printAdvice(evidence), /unknown whether.*only if.*systemctl restart/u);
    assert.doesNotMatch(printAdvice(evidence), /never started|not joined/u);
  }
});

test('a wiped voter is not started, even if only one peer has seen it run', async () => {
  for (const evidence of [
    emptyAmong(pair.with(0, silentMember(1))),
    emptyAmong(four, [four, four.with(0, silentMember(1))]),
  ]) {
    assert.equal(await isStarted(evidence), false);
    assert.doesNotMatch(printAdvice(evidence), /never started|not joined|systemctl restart/u);
  }
});

test('an added member is not started if it would fail, or lead to a second cluster', async () => {
  for (const evidence of [
    emptyAmong(pair, [pair], { 'initial-cluster-state': 'new' }),
    emptyAmong(pair, [pair], { 'initial-cluster': `m1=${peerUrlOf(1)}` }),
    withEtcd(emptyAmong(pair), { forceNewClusterIn: ['/etc/default/etcd'] }),
    withOtherCluster(emptyAmong(pair)),
  ]) {
    assert.equal(await isStarted(evidence), false);
  }
});

test('a setting that prevents a first start replaces the advice to recover, unless the member has run', async () => {
  const blocked = withStartCause(
    withData({ ...allDown, knownFrom: ['configuration'] }, undefined),
    causeOf('initial-cluster', { concerns: 'configuration' }),
  );
  assert.doesNotMatch(printAdvice(blocked), /recover|never started/u);
  assert.equal(await findNewClusterRemedy(noQuorum, diagnosisOf(blocked)), undefined);
  const restore = diagnosisOf(blocked, choosing({ backup: '/backup.db' }));
  assert.equal(classify(await findNewClusterRemedy(noQuorum, restore)), 'remedy');
  const lastRun = {
    source: 'etcd',
    fatal: undefined,
    failures: { count: 0, sinceMs: 0 },
    hasEverServed: true,
  };
  for (const evidence of [withStart(blocked, { lastRun }), { ...blocked, knownFrom: ['memory'] } as const]) {
    assert.match(printAdvice(evidence), /recover/u);
    assert.doesNotMatch(printAdvice(evidence), /systemctl restart/u);
  }
});

test('different lists are blamed on the first start only if no side has had a leader or keys', () => {
  const listOf = (...ordinals: number[]) =>
    ordinals.map((each) => ({ ...silentMember(each), clientUrls: [] }));
  const advise = (members: readonly MemberEvidence[], revision = 1) =>
    printAdvice(
      withStart(withData(allDown, { revision, members: listOf(1, 2) }), {
        peers: { rows: [rowOf(2, { kind: 'other-cluster', clusterId: 1n, members })] },
      }),
    );
  assert.match(advise(listOf(1, 2, 3)), /first start/u);
  assert.doesNotMatch(advise(listOf(1, 2, 3)), /recover/u);
  const withOtherIds = listOf(1, 2).map((each) => ({ ...each, id: (each.id ?? 0n) + 100n }));
  assert.match(advise(withOtherIds), /keeps the token of its first start/u);
  assert.doesNotMatch(advise(withOtherIds), /recover/u);
  for (const advice of [
    advise(listOf(2, 1)),
    advise(listOf(1, 2, 3), 9),
    advise(withOtherIds, 9),
    advise([running(2)]),
  ]) {
    assert.doesNotMatch(advice, /first start/u);
  }
});

test('data next to an empty data directory is named before any backup', async () => {
  const empty = withData({ ...allDown, knownFrom: ['configuration'] }, undefined);
  const data = { path: '/var/lib/etcd-old', revision: 29, writtenAtMs: 0, sign: 'later-write' } as const;
  const evidence: ClusterEvidence = withLocal({
    ...empty,
    host: { ...(hostIn(empty) ?? assert.fail()), newerData: { known: true, value: [data] } },
  });
  const named = /\/var\/lib\/etcd-old \(revision 29/u;
  assert.match(printAdvice(evidence), named);
  const choices = await findNewClusterRemedy(noQuorum, diagnosisOf(evidence));
  assert.ok(choices !== undefined && 'options' in choices);
  assert.match(JSON.stringify(choices.options[0]), named);
  const restore = await findNewClusterRemedy(
    noQuorum,
    diagnosisOf(evidence, choosing({ backup: '/backup.db' })),
  );
  assert.ok(restore !== undefined && 'steps' in restore);
  assert.match(JSON.stringify(restore.cautions), named);
});
