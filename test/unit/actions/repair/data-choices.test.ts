/** The limits of the remedies that replace data. `data-remedies.test.ts` has their usual cases, from triage on. */

import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { createWal } from '../../../../node-core/formats/wal/open.js';
import { realDisk } from '../../../../node-core/ports/real-disk.js';
import { Metadata } from '../../../../proto/generated/etcdserverpb.js';
import { writeJournal } from '../../../../source/actions/repair/journal.js';
import { mayConcernData } from '../../../../source/actions/repair/remedies/data-steps.js';
import { findMemberRemedy } from '../../../../source/actions/repair/remedies/member.js';
import { findNewClusterRemedy } from '../../../../source/actions/repair/remedies/new-cluster.js';
import type { Choices } from '../../../../source/actions/repair/remedy.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import {
  allDown,
  causeOf,
  choosing,
  diagnosisOf,
  filesOf,
  healthy,
  healthyAlone,
  journalOf,
  manifests,
  peerUrlOf,
  problemOf,
  quorumLost,
  withData,
  withEtcd,
  withHiddenVoter,
  withHost,
  withOtherCluster,
} from '../../../support/repair/diagnoses.js';
import {
  classify,
  listAfterwards,
  listOptions,
  outline,
  toRefusal,
  toRemedy,
} from '../../../support/repair/outline.js';
import {
  clusterId,
  memberId,
  memberOf,
  observed,
  silentMember,
} from '../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../support/triage/local.js';
import { splitOf } from '../../../support/triage/split-evidence.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
} from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';
import { test } from '../../../support/untimed-test.js';

const finding = problemOf('member-down', { link: 'member' });
const join = async (etcd: ClusterEvidence, choice: Partial<Choices> = {}, change = {}) =>
  findMemberRemedy(finding, diagnosisOf(etcd, { ...choosing(choice), ...change }));
const rescue = async (etcd: ClusterEvidence, choice: Partial<Choices> = {}, change = {}) =>
  findNewClusterRemedy(finding, diagnosisOf(etcd, { ...choosing(choice), ...change }));
const damaged = withStartCause(downWithQuorum, staleDatabase);
const [newCluster, fromBackup, toSecond] = [
  { isNewCluster: true },
  { backup: '/b.db' },
  { joinUrl: peerUrlOf(2) },
];

test('other data answers only a finding about the member, the membership or the quorum', async () => {
  for (const link of ['member', 'membership', 'consensus'] as const) {
    assert.ok(mayConcernData(problemOf('any', { link })));
  }
  assert.ok(mayConcernData(problemOf('any', { link: 'host', cause: 'start-limit' })));
  const disk = problemOf('disk-almost-full', { link: 'host' });
  assert.equal(await findMemberRemedy(disk, diagnosisOf(damaged)), undefined);
  assert.equal(await findNewClusterRemedy(disk, diagnosisOf(quorumLost, choosing(newCluster))), undefined);
  assert.equal(await findMemberRemedy(undefined, diagnosisOf(damaged)), undefined);
  assert.equal(await findNewClusterRemedy(undefined, diagnosisOf(quorumLost)), undefined);
});

test('no data is replaced in an unknown directory, for a distribution, or by the remedy of another choice', async () => {
  for (const change of [{ dataDirectory: undefined }, { installation: { kind: 'k3s' } }] as const) {
    assert.equal(await join(withEtcd(damaged, change), toSecond), undefined);
    assert.equal(await rescue(withEtcd(quorumLost, change), newCluster), undefined);
  }
  assert.equal(await join(damaged, newCluster), undefined);
  assert.equal(await join(damaged, fromBackup), undefined);
  assert.equal(await rescue(quorumLost, toSecond), undefined);
});

test('no data is replaced while etcd would not start on the new data either', async () => {
  const flag = causeOf('unknown-flag', { concerns: 'configuration' });
  const services = observed({ running: [], causes: [] });
  const faults = [
    withStartCause(quorumLost, flag),
    withEtcd(quorumLost, { forceNewClusterIn: ['/etc/default/etcd'] }),
    withLocal({
      ...quorumLost,
      hostChecks: { services: observed({ running: [], causes: [causeOf('kubelet-down')] }) },
    }),
    withLocal({ ...quorumLost, hostChecks: { services, setup: { causes: [flag], unchecked: [] } } }),
  ];
  for (const evidence of faults) {
    assert.deepEqual(listOptions(await rescue(evidence, newCluster)), ['repair']);
    assert.equal(await rescue(evidence), undefined);
  }
  assert.equal(await join(withStartCause(downWithQuorum, flag, staleDatabase)), undefined);
  assert.equal(
    classify(await rescue(withStartCause(quorumLost, causeOf('no-quorum')), newCluster)),
    'remedy',
  );
});

test('a damaged member joins by itself only next to a quorum of the one cluster', async () => {
  assert.match(toRemedy(await join(damaged)).title, /m1 .*again$/u);
  assert.equal(await join({ ...damaged, isUndecided: true }), undefined);
  assert.equal(await join(withStartCause(allDown, staleDatabase)), undefined);
  assert.equal(await join(withStartCause(downWithQuorum)), undefined);
});

test('data that is ahead of the cluster is given up only with --join, at the URL of a voter', async () => {
  const ahead = withData(downWithQuorum, { clusterId, memberId: memberId(1), revision: 99_000_000 });
  const members = ahead.members.with(1, memberOf(2, { isLearner: true }));
  const refusal = toRefusal(await join({ ...ahead, members }));
  assert.deepEqual(listOptions(refusal), ['recover', `repair --join ${peerUrlOf(3)}`]);
  assert.match(refusal.reason, /lacks$/u);
  const foreign = withData(downWithQuorum, { clusterId: 5n, memberId: 6n });
  assert.match(toRefusal(await join(foreign)).reason, /by accident/u);
  assert.equal(await join({ ...foreign, quorumRead: quorumLost.quorumRead }), undefined);
});

test('a member of another cluster joins without a choice only if its database is sound and has no key', async () => {
  const at = (revision: number) => withData(downWithQuorum, { clusterId: 5n, memberId: 6n, revision });
  assert.doesNotMatch(outline(toRemedy(await join(withStartCause(at(1))))).join(), /--accept-loss/u);
  assert.equal(classify(await join(withStartCause(at(2)))), 'refusal');
  assert.match(toRefusal(await join(withStartCause(at(2)))).reason, /Only if that cluster lacks your data/u);
  assert.equal(classify(await join(withStartCause(at(1), staleDatabase))), 'refusal');
});

test('a side of a split brain is offered only if it has a quorum and data', async () => {
  const split = (rival = {}) => ({ ...healthyAlone, split: splitOf(rival) });
  assert.equal(await join(split({ hasQuorum: false })), undefined);
  assert.equal(await join(split({ wiped: 'rival' })), undefined);
  assert.equal(classify(await join(split({ wiped: 'own' }))), 'refusal');
  assert.deepEqual(listOptions(await join(split({ wiped: 'rival' }), toSecond)), [
    `etcdscope repair --join ${peerUrlOf(1)}`,
  ]);
  assert.equal(classify(await join(split({ wiped: 'own' }), toSecond)), 'remedy');
  const empty = withStartCause(withData(downWithQuorum, undefined));
  assert.equal(
    classify(await join({ ...empty, split: splitOf() })),
    'remedy',
    'a member without data has no side',
  );
});

test('--join does nothing only if this member already serves in that cluster', async () => {
  assert.equal(await join(healthy, toSecond), undefined);
  for (const evidence of [
    downWithQuorum,
    { ...healthy, quorumRead: quorumLost.quorumRead },
    { ...healthy, split: splitOf() },
    healthyAlone,
  ]) {
    assert.equal(classify(await join(evidence, toSecond)), 'remedy');
  }
});

test('after --join, the other members of the side that was given up must follow', async () => {
  const split = { ...healthy, split: splitOf() };
  const second = withEtcd(split, { name: 'm2', peerUrls: [peerUrlOf(2)] });
  const remedy = toRemedy(await join(second, { joinUrl: peerUrlOf(1) }));
  assert.deepEqual(listAfterwards(remedy), [`etcdscope repair --join ${peerUrlOf(1)}`]);
  assert.match(stepsText(remedy.afterwards?.[0]?.text), /host of m3,/u);
  assert.ok(remedy.title.endsWith(peerUrlOf(1)));
  assert.deepEqual(listAfterwards(await join(split, toSecond)), []);
});

test('the control plane restarts if etcd gets another history, and not if it joins its own cluster again', async () => {
  const host = filesOf({ [`${manifests}/kube-apiserver.yaml`]: '' });
  const restarts = [
    await join(damaged, {}, { host }),
    await join(damaged, toSecond, { host }),
    await rescue(quorumLost, newCluster, { host }),
    await rescue(quorumLost, newCluster),
  ].map((answer) => outline(answer).includes('pkill kube-scheduler'));
  assert.deepEqual(restarts, [false, true, true, false]);
});

test('the swap gets the flags of the choice, and is done once the data has other ids', async () => {
  const { steps } = toRemedy(
    await rescue(quorumLost, { ...fromBackup, identity: '/key', allowsOtherCluster: true }),
  );
  assert.deepEqual(steps[1]?.command.words, [
    'rescue',
    '/b.db',
    '--identity',
    '/key',
    '--allow-other-cluster',
  ]);
  assert.deepEqual(steps[1]?.doneIf, {
    kind: 'data-replaced',
    clusterId: clusterId.toString(16),
    memberId: memberId(1).toString(16),
  });
  const unlisted = withEtcd(quorumLost, { peerUrls: [] });
  assert.deepEqual(listAfterwards(await rescue(unlisted, newCluster)), [
    `etcdscope repair --join ${peerUrlOf(1)}`,
  ]);
  assert.ok(
    outline(await join(withEtcd(damaged, { peerUrls: [] })))
      .at(-1)
      ?.includes(peerUrlOf(1)),
  );
});

test('a choice of data is offered only if a start cannot bring the cluster back', async () => {
  const [start, alone, backup] = ['etcdscope repair', 'repair --new-cluster', 'repair --from BACKUP'];
  for (const evidence of [
    allDown,
    withHost(aloneAndDown, { isListening: true }),
    damaged,
    withOtherCluster(quorumLost),
    withHiddenVoter(quorumLost),
    { ...healthy, quorumRead: quorumLost.quorumRead },
  ]) {
    assert.equal(await rescue(evidence), undefined);
  }
  const cases = [
    [withData(allDown, undefined), [start, backup], /no data.*no quorum/u],
    [withData(aloneAndDown, undefined), [backup], /no data.*only voting member/u],
    [withStartCause(allDown, staleDatabase), [start, alone, backup], /cannot start/u],
    [quorumLost, [start, alone, backup], /quorum is lost/u],
  ] as const;
  for (const [evidence, options, reason] of cases) {
    const refusal = toRefusal(await rescue(evidence));
    assert.deepEqual(listOptions(refusal), options);
    assert.match(refusal.reason, reason);
  }
});

test('the options name the hosts that are known to be silent, and a salvage only for damaged data', async () => {
  const describe = async (evidence: ClusterEvidence) =>
    toRefusal(await rescue(evidence))
      .options.map(({ text }) => stepsText(text))
      .join('\n');
  assert.match(await describe(quorumLost), /hosts of m2 and m3:/u);
  assert.match(await describe({ ...quorumLost, knownFrom: [] }), /each other host/u);
  assert.doesNotMatch(await describe(quorumLost), /salvage/u);
  assert.match(await describe(withStartCause(allDown, staleDatabase)), /lost permanently.*salvage/u);
  assert.doesNotMatch(await describe(withStartCause(aloneAndDown, staleDatabase)), /other members/u);
});

test('a backup is not restored on a learner, and a second cluster without a quorum does not prevent it', async () => {
  const learner = { ...healthy, members: healthy.members.with(0, memberOf(1, { isLearner: true })) };
  assert.deepEqual(listOptions(await rescue(learner, fromBackup)), ['repair']);
  assert.equal(
    classify(await rescue({ ...healthy, split: splitOf({ hasQuorum: false }) }, fromBackup)),
    'remedy',
  );
});

test('the cautions say which writes are lost, and which members stop', async () => {
  const own = toRemedy(await rescue(quorumLost, newCluster));
  assert.match(`${own.title} ${own.steps[1]?.text}`, /^Continue with m1 .*data of this host/u);
  assert.doesNotMatch(own.cautions?.join() ?? '', /are lost|etcd stops/u);
  const restored = toRemedy(await rescue(healthy, fromBackup));
  assert.match(`${restored.title} ${restored.steps[3]?.text}`, /^Restore \/b\.db on m1 .*the backup/u);
  assert.match(restored.cautions?.join() ?? '', /are lost.*etcd stops on the hosts of m2 and m3/u);
  assert.match(stepsText(restored.afterwards?.[0]?.text), /m2 and m3/u);
});

test('other hosts are told to join unless the member is known to be the only one', async (t) => {
  assert.deepEqual(listAfterwards(await rescue(healthyAlone, fromBackup)), []);
  const endpointOnly = { ...silentMember(2), peerUrls: [] };
  const unknown = toRemedy(
    await rescue({ ...aloneAndDown, members: [silentMember(1), endpointOnly], knownFrom: [] }, fromBackup),
  );
  assert.match(stepsText(unknown.afterwards?.[0]?.text), /each other host/u);

  const environment = { XDG_STATE_HOME: await emptyFolder(t) };
  const removedMembers = [{ name: 'm2', peerUrls: [peerUrlOf(2)] }];
  const remedy = { title: '', steps: [], removedMembers };
  await writeJournal(environment, journalOf([], { remedy, ...choosing(fromBackup) }));
  for (const choice of [fromBackup, { backup: '/other.db' }, newCluster]) {
    const again = toRemedy(await rescue(aloneAndDown, choice, { environment }));
    assert.match(
      stepsText(again.afterwards?.[0]?.text),
      /host of m2/u,
      'an interrupted restore has removed m2',
    );
    assert.deepEqual(again.removedMembers, removedMembers);
  }
});

test('the ids in the WAL, and not the ids of the cluster, show whether the swap is done', async (t) => {
  const root = await emptyFolder(t);
  await mkdir(`${root}/var/lib/etcd/member`, { recursive: true });
  const metadata = Metadata.encode(Metadata.create({ nodeID: 6n, clusterID: 5n }));
  await (
    await createWal(realDisk, `${root}/var/lib/etcd/member/wal`, metadata, { segmentBytes: 262_144 })
  ).close();
  const { steps } = toRemedy(await join(downWithQuorum, toSecond, { host: machineHostFiles(root) }));
  assert.deepEqual(steps[1]?.doneIf, { kind: 'data-replaced', clusterId: '5', memberId: '6' });
});

test('a member that serves from below an absent mount keeps its data', async () => {
  const absentMounts = observed([
    { point: '/var/lib/etcd', device: '/dev/sdb', place: '/etc/fstab:2', unit: undefined },
  ]);
  const evidence = withHost({ ...healthyAlone, split: splitOf() }, { absentMounts });
  assert.deepEqual(listOptions(await join(evidence, toSecond)), ['repair']);
});

test('a host with data does not join the side that has started empty, whichever side has responded first', async () => {
  const second = withEtcd(
    { ...healthy, split: splitOf({ wiped: 'own' }) },
    { name: 'm2', peerUrls: [peerUrlOf(2)] },
  );
  assert.deepEqual(listOptions(await join(second, { joinUrl: peerUrlOf(1) })), [
    `etcdscope repair --join ${peerUrlOf(2)}`,
  ]);
  assert.equal(await join(second), undefined);
  assert.equal(classify(await join(second, { joinUrl: peerUrlOf(4) })), 'remedy');
});

test('a restore stops the units of the control plane before etcd, and starts them once it serves', async () => {
  const etcd = withEtcd(healthyAlone, { controlPlaneUnits: ['kube-apiserver', 'kube-scheduler'] });
  const remedy = toRemedy(await rescue(etcd, fromBackup));
  assert.deepEqual(outline(remedy), [
    'systemctl stop --no-block kube-apiserver kube-scheduler',
    'systemctl kill --kill-who=main --signal=KILL kube-apiserver kube-scheduler',
    'systemctl stop etcd, until etcd-stopped',
    'rescue b.db',
    'systemctl reset-failed etcd',
    'systemctl restart --no-block etcd, until member-serves',
    'systemctl reset-failed kube-apiserver kube-scheduler',
    'systemctl restart --no-block kube-apiserver kube-scheduler',
  ]);
  assert.match(remedy.cautions?.join() ?? '', /restarts only kube-apiserver and kube-scheduler/u);
  assert.match(toRemedy(await rescue(healthyAlone, fromBackup)).cautions?.join() ?? '', /restarts none/u);
});

test('a removed member joins again only after a doubt, unless the operator has named the cluster', async () => {
  const removed = { ...damaged, members: damaged.members.slice(1) };
  const isDoubted = async (evidence: ClusterEvidence, choice = {}) => {
    const remedy = await join(evidence, choice);
    assert.ok(remedy !== undefined && 'steps' in remedy);
    return remedy.steps.some(({ effects }) => effects?.some(({ kind }) => kind === 'readmits-member'));
  };
  assert.deepEqual(
    [await isDoubted(removed), await isDoubted(removed, toSecond), await isDoubted(damaged)],
    [true, false, false],
  );
  const wipe = (evidence: ClusterEvidence) => ({
    ...evidence,
    installations: evidence.installations?.map((local) => ({ ...local, stored: observed(undefined) })),
  });
  assert.deepEqual([await isDoubted(wipe(removed)), await isDoubted(wipe(damaged))], [true, false]);
  for (const evidence of [removed, wipe(removed)]) {
    const advice = judgeCluster(evidence).map(({ next }) => stepsText(next));
    assert.match(advice.join(), /retired.*systemctl disable --now etcd.*Otherwise .*join/su);
  }
});
