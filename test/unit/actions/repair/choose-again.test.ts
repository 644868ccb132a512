import assert from 'node:assert/strict';
import { chooseAgain, explainRecovery } from '../../../../source/actions/repair/choose-again.js';
import { chooseRemedy } from '../../../../source/actions/repair/choose-remedy.js';
import { explainFileChange, hashFiles } from '../../../../source/actions/repair/kept-files.js';
import type { Choices, ChosenRemedy, Remedy } from '../../../../source/actions/repair/remedy.js';
import { hostCommand } from '../../../../source/messages/typed-command.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import {
  allDown,
  causeOf,
  choosing,
  diagnosisOf,
  filesOf,
  healthy,
  healthyAlone,
  journalOf,
  problemOf,
  quorumLost,
  withHost,
  withOtherCluster,
} from '../../../support/repair/diagnoses.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
  wrongOwner,
} from '../../../support/triage/start-causes.js';
import { test } from '../../../support/untimed-test.js';

const diagnose = (etcd: ClusterEvidence, choices: Partial<Choices> = {}) =>
  diagnosisOf(etcd, {
    findings: judgeCluster({ ...etcd, otherClusters: [] }).filter(({ severity }) => isProblem(severity)),
    ...choosing(choices),
  });

async function plan(etcd: ClusterEvidence, choices: Partial<Choices> = {}) {
  const context = diagnose(etcd, choices);
  const { finding, proposal } = await chooseRemedy(context);
  assert.ok(proposal !== undefined && 'steps' in proposal);
  return { context, journal: journalOf([], { remedy: proposal, finding, choices: context.choices }) };
}

/** Returns `same` if the confirmed remedy stands, the title of another remedy, or the kind of the refusal. */
async function decide(
  { context, journal }: Awaited<ReturnType<typeof plan>>,
  etcd: ClusterEvidence,
  { hasNewGaps = false, chosen }: { hasNewGaps?: boolean; chosen?: ChosenRemedy } = {},
) {
  const now = diagnose(etcd, context.choices);
  const result = chooseAgain(journal, context, { ...now, hasNewGaps }, chosen ?? (await chooseRemedy(now)));
  if ('kind' in result) {
    return result.kind;
  }
  return result.title === journal.remedy.title ? 'same' : result.title;
}

test('a new cluster is not started once the old cluster serves again, even if the steps are the same', async () => {
  for (const [before, now, choices] of [
    [quorumLost, healthy, { isNewCluster: true }],
    [quorumLost, healthy, { backup: '/b.db' }],
    [aloneAndDown, healthyAlone, { backup: '/b.db' }],
  ] as const) {
    const { context, journal } = await plan(before, choices);
    assert.match(explainRecovery(journal.remedy.steps, context, diagnose(now)) ?? '', /serves again/u);
    assert.equal(explainRecovery(journal.remedy.steps, context, context), undefined);
  }
});

test('a quorum is no news to a restore of a working cluster, and no obstacle to the start of a member', async () => {
  for (const { context, journal } of [await plan(healthy, { backup: '/b.db' }), await plan(allDown)]) {
    assert.equal(explainRecovery(journal.remedy.steps, context, diagnose(healthy)), undefined);
  }
});

test('another phase of a crash loop is no change', async () => {
  const crashed = withStartCause(downWithQuorum, wrongOwner);
  const starting = withHost(crashed, { isListening: true });
  assert.equal((await chooseRemedy(diagnose(starting))).proposal, undefined);
  assert.equal(await decide(await plan(crashed), starting), 'same');
});

test('a diagnosis with gaps changes nothing, unless it has seen something new', async () => {
  const joining = await plan(withStartCause(downWithQuorum, staleDatabase));
  assert.notEqual(await decide(joining, downWithQuorum), 'same');
  assert.equal(await decide(joining, downWithQuorum, { hasNewGaps: true }), 'same');
  const starting = await plan(downWithQuorum);
  assert.match(await decide(starting, joining.context.etcd, { hasNewGaps: true }), /^Join/u);
  const alone = await plan(quorumLost, { isNewCluster: true });
  assert.equal(await decide(alone, healthy, { hasNewGaps: true }), 'refused');
});

test('a member is not started after a new fault, next to another cluster, or if it works again', async () => {
  const starting = await plan(downWithQuorum);
  const misconfigured = withStartCause(downWithQuorum, causeOf('address-missing'));
  assert.equal(await decide(starting, misconfigured), 'refused');
  assert.equal(await decide(starting, withOtherCluster(downWithQuorum)), 'refused');
  assert.equal(await decide(starting, healthy), 'needless');
  const later = { finding: problemOf('host-api-server-down', { link: 'api-server' }), proposal: undefined };
  assert.equal(await decide(starting, healthy, { chosen: later }), 'refused');
});

test('a file of the repair that was changed, created or removed is named, and an unread file is not', async () => {
  const steps: Remedy['steps'] = [
    { text: '', command: hostCommand('mv', '/a', '/b'), changes: ['/a', '/b'] },
  ];
  const before = await hashFiles(steps, filesOf({ '/a': 'one' }));
  const explain = async (files: Record<string, string>) =>
    explainFileChange(before, await hashFiles(steps, filesOf(files)));
  assert.equal(await explain({ '/a': 'one', '/c': '' }), undefined);
  assert.equal(await explain({ '/a': 'two' }), '/a was changed');
  assert.equal(await explain({ '/a': 'one', '/b': '' }), '/b was created');
  assert.equal(await explain({}), '/a is gone');
  const failing = { ...filesOf(), read: () => Promise.reject(Object.assign(new Error(), { code: 'EIO' })) };
  assert.equal(explainFileChange(before, await hashFiles(steps, failing)), undefined);
});
