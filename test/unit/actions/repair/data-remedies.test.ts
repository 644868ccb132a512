import assert from 'node:assert/strict';
import { createRescuedClusterId } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { recoveryLines } from '../../../../source/actions/recovery/render-guide.js';
import { chooseRemedy } from '../../../../source/actions/repair/choose-remedy.js';
import type { Choices } from '../../../../source/actions/repair/remedy.js';
import { explainUnverified } from '../../../../source/actions/repair/verification.js';
import { endProgramCommand } from '../../../../source/etcd/distributions/steps/pods.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import { renderPlain } from '../../../../source/messages/render.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import type { StartCause } from '../../../../source/triage/evidence/start/cause.js';
import {
  findChoiceFlag,
  listRepairItems,
  type RepairAdvice,
} from '../../../../source/triage/result/repair-advice.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { printGuide } from '../../../support/printed-plans.js';
import { withHiddenVoter } from '../../../support/repair/diagnoses.js';
import { listWords } from '../../../support/repair/outline.js';
import {
  clusterId,
  clusterOf,
  hostOf,
  memberId,
  memberOf,
  membersOf,
  silentMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../../support/triage/diagnosis.js';
import { hostIn, type MemberHost, withLocal } from '../../../support/triage/local.js';
import { splitOf } from '../../../support/triage/split-evidence.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
} from '../../../support/triage/start-causes.js';
import { test } from '../../../support/untimed-test.js';

const peerUrlOf = (ordinal: number): string => memberOf(ordinal).peerUrls.join();

function diagnose(etcd: ClusterEvidence, choice: Partial<Choices> = {}) {
  const findings = judgeCluster(etcd).filter(({ severity }) => isProblem(severity));
  const choices = { isNewCluster: false, backup: undefined, joinUrl: undefined, ...choice };
  const host = machineHostFiles('/nonexistent');
  return { etcd, kubernetes: undefined, findings, choices, host, environment: {}, directory: '' };
}

/** Returns the commands of etcdscope among the steps, or among the options of a refusal. */
async function ask(etcd: ClusterEvidence, choice: Partial<Choices> = {}) {
  const { proposal } = await chooseRemedy(diagnose(etcd, choice));
  if (proposal === undefined) {
    return undefined;
  }
  if ('reason' in proposal) {
    return {
      options: proposal.options.flatMap(({ commands }) => commands.map((each) => listWords(each).join(' '))),
    };
  }
  return {
    steps: proposal.steps.flatMap(({ command, etcd: effect }) =>
      command.program === 'etcdscope' ? command.words.join(' ') : (effect ?? []),
    ),
    next: (proposal.afterwards ?? []).flatMap(({ commands }) =>
      commands.map((each) => listWords(each).join(' ')),
    ),
  };
}

const withData = (evidence: ClusterEvidence, value: object | undefined): ClusterEvidence =>
  withLocal({
    ...evidence,
    host: {
      ...hostIn(evidence),
      stored: { known: true, value: value && { members: [], ...value } },
    } as MemberHost,
  });

const wiped = withData(downWithQuorum, undefined);
const healthy = clusterOf(membersOf(3), { host: hostOf() });
const quorumLost = clusterOf([withStatus(1, { leader: undefined }), silentMember(2), silentMember(3)], {
  host: hostOf(),
  quorumRead: { known: false, why: { reason: 'no-leader', message: 'no leader' } },
});
const promotion = `member promote ${peerUrlOf(1)} --wait`;

test('a damaged, wiped or removed member next to a quorum joins again without a choice', async () => {
  const removed = withData(downWithQuorum, { clusterId, memberId: 99n });
  for (const evidence of [
    withStartCause(downWithQuorum, staleDatabase),
    withStartCause(wiped),
    withStartCause(removed),
  ]) {
    assert.deepEqual(await ask(evidence), { steps: ['stops', 'rejoin', 'starts', promotion], next: [] });
  }
  assert.deepEqual(
    (await ask(withStartCause(downWithQuorum)))?.steps,
    ['starts'],
    'a member that is only stopped',
  );
});

test('a member that has restarted on a wiped disk joins again, although its files are intact', async () => {
  const lostEntries = { id: 'lost-entries', concerns: 'membership', title: '', evidence: '' } as const;
  assert.deepEqual((await ask(withStartCause(downWithQuorum, lostEntries)))?.steps, [
    'stops',
    'rejoin --allow-intact-data',
    'starts',
    promotion,
  ]);
});

test('no choice replaces the data below a disk that is not mounted', async () => {
  const unmounted: StartCause = {
    id: 'unmounted-directory',
    concerns: 'host',
    title: '',
    evidence: '',
  };
  const evidence = withStartCause(wiped, unmounted);
  assert.equal(await ask(evidence), undefined);
  for (const choice of [{ joinUrl: peerUrlOf(2) }, { isNewCluster: true }, { backup: '/b.db' }]) {
    assert.deepEqual(await ask(evidence, choice), { options: ['repair'] });
  }
});

test('data of another cluster, and a side of a split brain, are given up only with --join', async () => {
  const other = withStartCause(withData(downWithQuorum, { clusterId: 5n, memberId: 6n }));
  const split = clusterOf([memberOf(1)], { host: hostOf(), split: splitOf() });
  for (const evidence of [other, split]) {
    assert.deepEqual(await ask(evidence), { options: ['recover', `repair --join ${peerUrlOf(2)}`] });
    assert.deepEqual((await ask(evidence, { joinUrl: peerUrlOf(2) }))?.steps, [
      'stops',
      `rejoin ${peerUrlOf(2)} --accept-loss`,
      'starts',
      promotion,
    ]);
  }
  const emptyRival = { ...split, split: splitOf({ wiped: 'rival' }) };
  assert.equal((await ask(emptyRival, { joinUrl: peerUrlOf(2) }))?.steps, undefined);
  assert.equal(await ask(healthy, { joinUrl: peerUrlOf(2) }), undefined, 'the same line, typed again');
});

test('triage prints --join only for a cluster that was restored on purpose', async () => {
  const listFlags = async (id: bigint) => {
    const evidence = withStartCause(
      withData({ ...downWithQuorum, clusterId: id }, { clusterId: 5n, memberId: 6n }),
    );
    const { finding, proposal } = await chooseRemedy(diagnose(evidence));
    assert.ok(finding !== undefined && proposal !== undefined && 'reason' in proposal);
    return listRepairItems({ finding, ...proposal }).flatMap((item) => findChoiceFlag(item) ?? []);
  };
  assert.deepEqual(await listFlags(createRescuedClusterId(100, 1)), ['--join']);
  assert.deepEqual(await listFlags(clusterId), []);
});

test('the ways out of a split brain use repair --join only where repair offers it', async () => {
  const evidence = clusterOf([memberOf(1)], { host: hostOf(), split: splitOf() });
  const { finding, proposal } = await chooseRemedy(diagnose(evidence));
  assert.ok(finding !== undefined && proposal !== undefined && 'reason' in proposal);
  const listJoins = (advice?: RepairAdvice) =>
    printGuide(evidence, noCommandFlags, advice).ways.map(({ steps }) => [
      ...new Set(steps.flatMap(({ lines }) => lines).filter((line) => line.includes('join'))),
    ]);
  const urls = [peerUrlOf(1), peerUrlOf(2)];
  assert.deepEqual(
    listJoins({ finding, ...proposal }),
    urls.map((url) => [`etcdscope repair --join ${url}`]),
  );
  assert.deepEqual(
    listJoins(),
    urls.map((url) => [`etcdscope rejoin ${url} --accept-loss`]),
  );
});

test('a lost quorum and a damaged only copy need a choice, and starting the others comes first', async () => {
  const choices = ['repair --new-cluster', 'repair --from BACKUP'];
  assert.deepEqual(await ask(quorumLost), { options: ['etcdscope repair', ...choices] });
  assert.deepEqual(await ask(withStartCause(aloneAndDown, staleDatabase)), { options: choices });
  assert.deepEqual(await ask(quorumLost, { isNewCluster: true }), {
    steps: ['stops', 'rescue', 'starts'],
    next: [`etcdscope repair --join ${peerUrlOf(1)}`],
  });
});

test('no new cluster is made next to a quorum, a second cluster or a broken peer path', async () => {
  const hidden = withHiddenVoter(quorumLost);
  assert.equal(await ask(hidden), undefined);
  assert.deepEqual(await ask(hidden, { isNewCluster: true }), { options: ['triage'] });
  assert.deepEqual(await ask(hidden, { backup: '/b.db' }), { options: ['triage'] });
  assert.deepEqual(await ask(healthy, { isNewCluster: true }), { options: ['repair'] });
  assert.deepEqual(await ask(downWithQuorum, { backup: '/b.db' }), { options: ['repair'] });
  assert.deepEqual(await ask({ ...healthy, split: splitOf() }, { backup: '/b.db' }), {
    options: ['recover'],
  });
});

test('a restore next to a quorum removes the other members first, beginning with a member that is down', async () => {
  const evidence = clusterOf([memberOf(1), memberOf(2), silentMember(3)], { host: hostOf() });
  const removals = [3, 2].map((ordinal) => `member remove ${memberId(ordinal).toString(16)}`);
  assert.deepEqual(await ask(evidence, { backup: '/b.db' }), {
    steps: [...removals, 'stops', 'rescue /b.db', 'starts'],
    next: [`etcdscope repair --join ${peerUrlOf(1)}`],
  });
});

test('the first of two joins is proven, although the number of members is even', async () => {
  const before = diagnose(withStartCause(withData(downWithQuorum, { clusterId: 5n, memberId: 6n })), {
    joinUrl: peerUrlOf(2),
  });
  const { finding, proposal: remedy } = await chooseRemedy(before);
  assert.ok(remedy !== undefined && 'steps' in remedy);
  const journal = { ...before, remedy, finding, kept: [], step: 5, hasFailed: false, updatedAtMs: 0 };
  const settings = new Map([
    ['initial-cluster', [1, 2, 3].map((each) => `m${each}=${peerUrlOf(each)}`).join()],
  ]);
  const after = diagnose(clusterOf(membersOf(2), { host: hostOf({ settings }) }));
  assert.ok(after.findings.some(({ code, link }) => code === 'even-member-count' && link === 'membership'));
  assert.equal(explainUnverified(journal, { ...after, examined: diagnoseEvidence(after.etcd) }), undefined);
  assert.notEqual(
    explainUnverified(journal, { ...before, examined: diagnoseEvidence(before.etcd) }),
    undefined,
  );
});

const listCommands = (evidence: ClusterEvidence): readonly string[] =>
  judgeCluster(evidence).flatMap(({ commands = [] }) =>
    commands.map((each) => commandText(each, noCommandFlags)),
  );

test('after a restore, triage and recover print a rejoin that accepts the loss of the later writes', () => {
  const restoredId = createRescuedClusterId(100, 1);
  const left = (revision: number) =>
    withStartCause(
      withData({ ...downWithQuorum, clusterId: restoredId }, { clusterId, memberId: 6n, revision }),
    );
  assert.ok(listCommands(left(150)).includes('etcdscope rejoin --accept-loss'));
  assert.ok(listCommands(left(100)).includes('etcdscope rejoin'));
  const host = { ...hostOf(), membersBeforeRescue: membersOf(3), revisionBeforeRescue: 150 };
  const guide = printGuide(clusterOf([memberOf(1)], { clusterId: restoredId, host }), noCommandFlags);
  assert.ok(recoveryLines(guide).includes(`etcdscope rejoin ${peerUrlOf(1)} --accept-loss`));
});

test('while the kubelet is only slow, neither triage nor recover stops, starts or rescues etcd', () => {
  const pending: StartCause = {
    id: 'start-pending',
    concerns: 'host',
    title: '',
    evidence: '',
  };
  const evidence = withStartCause(aloneAndDown, pending);
  assert.equal(judgeCluster(evidence)[0]?.code, 'start-pending');
  assert.deepEqual(listCommands(evidence), [renderPlain(endProgramCommand('kube-apiserver'))]);
  assert.deepEqual(printGuide(evidence, noCommandFlags).ways, []);
});

test('a misplaced WAL is moved, before any choice that loses writes is offered', async () => {
  const misplaced = {
    id: 'missing-wal',
    concerns: 'data',
    title: '',
    evidence: '',
    details: { kind: 'misplaced-wal', found: 'a', expected: 'b' },
  } as const;
  const evidence = withStartCause(aloneAndDown, misplaced);
  assert.match((await ask(evidence))?.options?.join() ?? '', /stop.*,mv -T a b,repair$/u);
  assert.ok(judgeCluster(evidence).some(({ commands }) => commands?.some(({ words }) => words[0] === 'mv')));
  assert.ok(recoveryLines(printGuide(evidence, noCommandFlags)).includes('mv -T a b'));
  assert.ok((await ask(evidence, { backup: '/b.db' }))?.steps);
});
