import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { toFinding } from '../../../../source/triage/rules/rule.js';
import { appendRestart } from '../../../../source/triage/rules/steps/member-commands.js';
import { planForUpgrade } from '../../../../source/triage/rules/steps/planner.js';
import {
  clusterOf,
  memberOf,
  membersOf,
  notRead,
  silentMember,
} from '../../../support/triage/cluster-evidence.js';
import { listExamples } from '../../../support/triage/printed-examples.js';
import { stepsText } from '../../../support/triage/steps-text.js';

function adviseRestart(evidence: ClusterEvidence, ...members: readonly string[]): string {
  const next = appendRestart('restart it', evidence);
  const verdict = { severity: 'ok', title: '', why: '', evidence: '', members, next } as const;
  return stepsText(planForUpgrade(toFinding({ id: 'versions' }, verdict), evidence).next);
}

test('a restart keeps the quorum if a majority of the voters works without the member', () => {
  assert.match(adviseRestart(clusterOf(membersOf(3)), 'm2'), /quorum holds now without m2\): systemctl/u);
  assert.match(adviseRestart(clusterOf(membersOf(3))), /quorum holds now without one .* at a time/u);
  assert.match(adviseRestart(clusterOf([...membersOf(4), silentMember(5)]), 'm1'), /quorum holds/u);
  const withLearner = clusterOf([memberOf(1), memberOf(2, { isLearner: true })]);
  assert.match(adviseRestart(withLearner, 'm2'), /quorum holds/u);
  assert.match(adviseRestart(withLearner, 'm1'), /writes stop .* only voting member/u);
});

test('a restart stops the writes of two members, and of three with one down', () => {
  assert.match(adviseRestart(clusterOf(membersOf(2)), 'm1'), /does not hold .* both voting members/u);
  const degraded = clusterOf([...membersOf(2), silentMember(3)]);
  assert.match(adviseRestart(degraded, 'm1'), /does not hold now without m1, because m3 does not serve/u);
  assert.match(adviseRestart(degraded, 'm3', 'm2'), /does not hold now without m2/u);
  assert.match(adviseRestart(degraded, 'm3'), /quorum holds now without m3/u);
});

test('a member that refuses this client may still vote, so the quorum is unknown', () => {
  const refusing = clusterOf([...membersOf(2), silentMember(3, 'tls')]);
  assert.match(adviseRestart(refusing, 'm1'), /is unknown, because m3 could not be asked/u);
});

test('a restart cannot lose a quorum that is lost already', () => {
  const lost = clusterOf([memberOf(1), silentMember(2), silentMember(3)], {
    quorumRead: notRead('timed out'),
  });
  assert.match(adviseRestart(lost, 'm1'), /no quorum now/u);
});

test('each example that advises a restart of etcd says what the quorum does meanwhile', async () => {
  const advice = /(?<!not )\brestart (?:etcd(?![\w-])|the (?:member|unit|control plane)|m\d)/iu;
  const silent = (await listExamples())
    .flatMap(({ diagnosis }) => diagnosis.findings)
    .map(({ code, next }) => `${code}: ${stepsText(next)}`)
    .filter((text) => advice.test(text) && !/quorum|only voting member/u.test(text));
  assert.deepEqual([...new Set(silent)], []);
});
