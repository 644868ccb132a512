/** Tests the repairs of a host whose containers are three members of one cluster. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { chooseRemedy, prepareRepair } from '../../../../source/actions/repair/choose-remedy.js';
import {
  beginSequel,
  countSteps,
  readJournal,
  writeJournal,
} from '../../../../source/actions/repair/journal.js';
import { judgeJournal } from '../../../../source/actions/repair/judge-journal.js';
import { listSequelSteps, nameUnit } from '../../../../source/actions/repair/local-members.js';
import type { Choices, Remedy } from '../../../../source/actions/repair/remedy.js';
import { checkSharedDisks } from '../../../../source/actions/repair/shared-disks.js';
import { findSourceView, listWays } from '../../../../source/actions/repair/ways.js';
import { keyOf } from '../../../../source/etcd/distributions/installation.js';
import { supervisorOf } from '../../../../source/etcd/distributions/registry.js';
import { enableUnit } from '../../../../source/etcd/distributions/supervisors/unit.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { findViewByKey } from '../../../../source/triage/evidence/host/own-member.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { needsRepairAdvice } from '../../../../source/triage/result/repair-advice.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { describeDocker } from '../../../support/hosts/instances.js';
import { causeOf, choosing, diagnosisOf, journalOf } from '../../../support/repair/diagnoses.js';
import { hostOf, notRead, probedAtMs } from '../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../../support/triage/diagnosis.js';
import {
  composeHost,
  containerOf,
  withLocalDisks,
  withoutVolumes,
} from '../../../support/triage/local-containers.js';
import { test } from '../../../support/untimed-test.js';
import { assertObjections } from '../plans/effects/assert-checks.js';

const stopped = { state: 'stopped' } as const;
const emptyDirectory = causeOf('empty-directory', { concerns: 'membership' });
const wiped = { state: 'restarting', revision: 'none', causes: [emptyDirectory] } as const;
const keyOfMember = (ordinal: number): string => keyOf(containerOf(ordinal, 'running'));

const diagnose = (evidence: ClusterEvidence, choices: Partial<Choices> = {}) =>
  prepareRepair(diagnoseEvidence(evidence), diagnosisOf(evidence, choosing(choices)));

async function propose(evidence: ClusterEvidence, choices?: Partial<Choices>) {
  return (await chooseRemedy(diagnose(evidence, choices))).proposal ?? assert.fail('no proposal');
}

async function plan(evidence: ClusterEvidence, choices?: Partial<Choices>): Promise<Remedy> {
  const proposal = await propose(evidence, choices);
  return 'steps' in proposal ? proposal : assert.fail(proposal.reason);
}

const listCommands = (remedy: Remedy): readonly string[] =>
  [...remedy.steps, ...listSequelSteps(remedy)].map(({ command }) => command.words.join(' '));

async function listOptions(evidence: ClusterEvidence, choices?: Partial<Choices>) {
  const proposal = await propose(evidence, choices);
  assert.ok('options' in proposal, 'a refusal');
  return proposal.options.flatMap(({ commands }) => commands.map(({ words }) => words.join(' ')));
}

const join = (ordinal: number, flags: string) => [
  `docker stop app-m${ordinal}-1`,
  `rejoin ${flags}--data-dir /volumes/m${ordinal}`,
  `docker start app-m${ordinal}-1`,
  `member promote http://m${ordinal}:2380 --wait`,
];

test('the container that is down is started, unpaused or joined, and no other', async () => {
  assert.deepEqual(listCommands(await plan(composeHost({}, {}, stopped))), ['docker start app-m3-1']);
  assert.deepEqual(listCommands(await plan(composeHost({}, { state: 'paused' }, {}))), [
    'docker unpause app-m2-1',
  ]);
  assert.deepEqual(listCommands(await plan(composeHost({}, {}, wiped))), join(3, ''));
  assert.equal((await chooseRemedy(diagnose(composeHost({}, {}, {})))).proposal, undefined);
});

test('one plan starts all stopped members, the newest first, and awaits a quorum only when one is possible', async () => {
  const evidence = composeHost(stopped, stopped, { ...stopped, revision: 30 });
  const remedy = await plan(evidence);
  assert.deepEqual(
    listCommands(remedy),
    [3, 1, 2].map((each) => `docker start app-m${each}-1`),
  );
  assert.deepEqual(
    [...remedy.steps, ...listSequelSteps(remedy)].map(({ until }) => until?.kind),
    ['etcd-runs', 'member-serves', 'member-serves'],
  );
  assert.deepEqual(remedy.afterwards, []);
  assert.deepEqual(listCommands(await plan(evidence, { dataDirectory: '/volumes/m2' })), [
    'docker start app-m2-1',
  ]);
});

test('a member with data is started before an empty member, which stays stopped', async () => {
  const remedy = await plan(composeHost({}, { ...wiped, ...stopped }, stopped));
  assert.deepEqual(listCommands(remedy), ['docker start app-m3-1']);
});

const fresh = { revision: 2, disjointFrom: [1] };
const survivor = { ...stopped, disjointFrom: [2, 3] };

test('next to a cluster that began again, nothing runs unasked, and no flag stops its quorum', async () => {
  for (const others of [fresh, { ...fresh, revision: 500 }, { ...fresh, ...stopped }]) {
    const { proposal } = await chooseRemedy(diagnose(composeHost(survivor, others, others)));
    assert.ok(proposal === undefined || 'reason' in proposal, JSON.stringify(others));
  }
  assert.deepEqual(await listOptions(composeHost(survivor, fresh, fresh), { isNewCluster: true }), [
    'docker stop app-m2-1',
    'docker stop app-m3-1',
    'repair --new-cluster --data-dir /volumes/m1',
  ]);
});

test('a container without a volume is started, but not next to another history, and its data is never replaced', async () => {
  assert.deepEqual(listCommands(await plan(withoutVolumes(composeHost({}, {}, stopped)))), [
    'docker start app-m3-1',
  ]);
  for (const [evidence, choices] of [
    [composeHost(survivor, fresh, fresh), {}],
    [composeHost(stopped, stopped, stopped), { backup: '/b.db' }],
  ] as const) {
    const { proposal } = await chooseRemedy(diagnose(withoutVolumes(evidence), choices));
    assert.ok(proposal === undefined || 'reason' in proposal, JSON.stringify(proposal));
  }
});

test('a new cluster gets the newest data, after all containers have stopped', async () => {
  const remedy = await plan(composeHost({ ...wiped, ...stopped }, stopped, { ...stopped, revision: 30 }), {
    isNewCluster: true,
  });
  const flags = 'http://m3:2380 --accept-loss --allow-other-cluster ';
  assert.deepEqual(listCommands(remedy), [
    ...[1, 2, 3].map((each) => `docker stop app-m${each}-1`),
    'rescue --data-dir /volumes/m3',
    'docker start app-m3-1',
    ...join(1, flags),
    ...join(2, flags),
  ]);
  assert.deepEqual(remedy.afterwards, []);
});

test('after two members have lost their data, the first way continues with the third', async () => {
  const empty = { ...wiped, ...stopped };
  const evidence = composeHost(empty, empty, {});
  const proposal = await propose(evidence);
  assert.ok('options' in proposal);
  const source = findSourceView(proposal.options, evidence) ?? assert.fail('no new cluster is offered');
  const [first] = listWays(proposal.options, source, []);
  assert.deepEqual(first?.flags, ['--new-cluster', '--data-dir', '/volumes/m3']);
  assert.match(first.title, /m3’s data, at rev 21/u);
  assert.deepEqual(await listOptions(composeHost(empty, empty, empty)), ['repair --from BACKUP']);
});

test('the operator chooses the data if a member’s data was not read', async () => {
  const known = composeHost(stopped, stopped, stopped);
  const installations = known.installations?.map((each, at) =>
    at === 2 ? { ...each, stored: notRead('timeout') } : each,
  );
  const evidence = { ...known, installations };
  assert.ok(
    (await listOptions(evidence, { isNewCluster: true })).includes(
      'repair --new-cluster --data-dir /volumes/m1',
    ),
  );
  const named = await plan(evidence, { isNewCluster: true, dataDirectory: '/volumes/m2' });
  assert.equal(named.member, keyOfMember(2));
});

test('a restore removes the other members of a working cluster before it stops them', async () => {
  const commands = listCommands(await plan(composeHost({}, {}, {}), { backup: '/b.db' }));
  assert.deepEqual(
    commands.slice(0, 2).map((each) => each.split(' ', 2).join(' ')),
    ['member remove', 'member remove'],
  );
  assert.deepEqual(commands.slice(2, 6), [
    ...[2, 3, 1].map((each) => `docker stop app-m${each}-1`),
    'rescue /b.db --data-dir /volumes/m1',
  ]);
});

test('a restore needs space for the new data of each member, and the sum on a shared disk', async () => {
  const evidence = composeHost(stopped, stopped, stopped);
  const remedy = await plan(evidence, { backup: '/b.db' });
  const check = (...disks: readonly (readonly [device: number, freeBytes: number])[]) => {
    const measured = withLocalDisks(evidence, ...disks.map(([device, freeBytes]) => ({ device, freeBytes })));
    return checkSharedDisks(remedy, measured, 36e6);
  };
  // A member gets the database, and a WAL segment of 64 MB.
  assertObjections(check([1, 100e6], [2, 100e6], [3, 100e6]));
  assertObjections(check([1, 100e6], [2, 100e6], [3, 99e6]), ['failed', /of m3 needs 100 MB.*volumes\/m3/u]);
  assertObjections(check([1, 300e6], [1, 300e6], [1, 300e6]));
  assertObjections(check([1, 299e6], [1, 299e6], [1, 299e6]), ['failed', /of m1, m2 and m3 needs 300 MB/u]);
  assertObjections(check([1, 300e6], [1, 300e6]), ['caution', /of m3 is not known/u]);
});

test('plain processes get commands to type', async () => {
  const containers = composeHost({}, {}, {});
  const installations = containers.installations?.map((each, at) => ({
    ...each,
    etcd: each.etcd && {
      ...each.etcd,
      installation: { kind: 'service' } as const,
      container: undefined,
      pid: 101 + at,
    },
  }));
  assert.deepEqual(await listOptions({ ...containers, installations }, { backup: '/b.db' }), [
    ...['kill 101', 'kill 102', 'kill 103', 'rescue /b.db --data-dir /volumes/m1'],
    ...[2, 3].map((each) => `rejoin http://m1:2380 --accept-loss --data-dir /volumes/m${each}`),
  ]);
});

async function createState(t: TestContext) {
  const tree = await createHostTree();
  t.after(tree.remove);
  return { tree, host: machineHostFiles(tree.root), environment: { XDG_STATE_HOME: tree.root } };
}

test('a journal belongs to the cluster of its member', async (t) => {
  const { environment } = await createState(t);
  const members = [1, 2, 3].map((each) => containerOf(each, 'running'));
  await writeJournal(environment, journalOf([], { directory: '/of-unit' }));
  assert.equal(await readJournal(environment, members), undefined);
  await writeJournal(environment, journalOf([], { directory: '/of-m3', owner: keyOfMember(3) }));
  assert.equal((await readJournal(environment, members))?.directory, '/of-m3');
  assert.equal(await readJournal(environment, [containerOf(4, 'running')]), undefined);
  assert.equal((await readJournal(environment, [hostOf().etcd ?? assert.fail()]))?.directory, '/of-unit');
});

test('a journal is still found after the local peers of its member are gone', async (t) => {
  const { environment } = await createState(t);
  const etcd = hostOf().etcd ?? assert.fail();
  await writeJournal(environment, journalOf([], { directory: '/of-three', owner: keyOf(etcd) }));
  assert.equal((await readJournal(environment, [etcd]))?.directory, '/of-three');
});

test('an interrupted restore joins the other members without its flag, unless they have run since', async (t) => {
  const { tree, ...given } = await createState(t);
  const choices = { backup: '/b.db' };
  const remedy = await plan(composeHost(stopped, stopped, stopped), choices);
  const begun =
    beginSequel(journalOf([], { remedy, ...choosing(choices), updatedAtMs: probedAtMs })) ?? assert.fail();
  assert.deepEqual([begun.remedy.member, begun.ranBefore?.hasEtcd], [keyOfMember(2), false]);
  assert.deepEqual(countSteps(begun, 4), { doneSteps: 5, steps: 13 });
  const empty = { ...wiped, ...stopped };
  const judge = async (evidence: ClusterEvidence, flags?: Partial<Choices>) =>
    (await judgeJournal(begun, { ...diagnose(evidence, flags), ...given }, probedAtMs)).kind;
  assert.equal(await judge(composeHost({}, empty, empty)), 'continues');
  assert.equal(await judge(composeHost({}, { state: 'removed' }, empty)), 'stale');
  await tree.write({ '/volumes/m3/member/snap/db': 'written' });
  assert.equal(await judge(composeHost({}, empty, stopped)), 'stale');
  assert.equal(await judge(composeHost({}, empty, stopped), choices), 'continues');
});

test('an interrupted restore joins no further member once the restored data is gone', async (t) => {
  const { tree, ...given } = await createState(t);
  const choices = { backup: '/b.db' };
  const remedy = await plan(composeHost(stopped, stopped, stopped), choices);
  const second = beginSequel(journalOf([], { remedy, ...choosing(choices), updatedAtMs: probedAtMs }));
  const third = beginSequel(second ?? assert.fail());
  const empty = { ...wiped, ...stopped };
  const judge = async (evidence: ClusterEvidence) => {
    const context = { ...diagnose(evidence), ...given, host: machineHostFiles(tree.root) };
    const judgements = [second, third].map((each) =>
      judgeJournal(each ?? assert.fail(), context, probedAtMs),
    );
    return (await Promise.all(judgements)).map(({ kind }) => kind);
  };
  assert.deepEqual(await judge(composeHost({}, empty, empty)), ['continues', 'continues']);
  assert.ok(!(await judge(composeHost({ state: 'removed' }, empty, empty))).includes('continues'));
  const withEmptyVolume = { MountPoints: { '/data': { Source: '/volumes/m1' } } };
  await tree.write({
    ...describeDocker('app-m1-1', ['--data-dir=/data'], withEmptyVolume),
    '/volumes/m1/.keep': '',
  });
  assert.deepEqual(await judge(composeHost({ revision: 1 }, empty, empty)), ['stale', 'stale']);
});

test('a container gets the steps of its unit, and none if a stop would delete it', () => {
  const etcd = containerOf(1, 'stopped');
  const container = { ...(etcd.container ?? assert.fail()), unit: 'store' };
  const ofUnit = supervisorOf({ ...etcd, container });
  assert.deepEqual(
    [...ofUnit.stop(), ...ofUnit.wake()].map(({ command }) => command.words.join(' ')),
    ['systemctl stop store', 'systemctl reset-failed store', 'systemctl restart --no-block store'],
  );
  const handle = {
    runtime: 'docker',
    name: 'etcd',
    log: { kind: 'file', path: '/log' },
    canStop: false,
  } as const;
  for (const facts of [container, etcd.container]) {
    const { isRepairable, stop, start } = supervisorOf({
      installation: { kind: 'container', container: handle },
      container: facts,
    });
    assert.deepEqual([isRepairable, stop(), start()], [undefined, [], []]);
  }
});

test('triage offers a repair for a cluster that endpoints have chosen among several', () => {
  const evidence = composeHost({}, {}, stopped);
  const installations = evidence.installations?.map(({ etcd, ...local }) => ({
    ...local,
    etcd: etcd && { ...etcd, isChosenByEndpoint: true },
  }));
  assert.equal(needsRepairAdvice(diagnoseEvidence({ ...evidence, installations })), true);
  const remote = { ...evidence, host: undefined, installations: [] };
  assert.equal(needsRepairAdvice(diagnoseEvidence(remote)), false);
});

test('no member joins a local member whose container has force-new-cluster', async () => {
  const plain = composeHost({}, {}, wiped);
  const installations = plain.installations?.map(({ etcd, ...local }, at) => ({
    ...local,
    etcd: etcd && at === 0 ? { ...etcd, forceNewClusterIn: [] } : etcd,
  }));
  const evidence = { ...plain, installations };
  assert.match(JSON.stringify(await propose(evidence)), /"reason":"force-new-cluster is set for m1/u);
  const finding = diagnoseEvidence(evidence).findings.find(({ code }) => code === 'force-new-cluster-set');
  assert.match(
    nextText(finding ?? assert.fail(), noCommandFlags),
    /service m1 of \/srv\/app\/compose\.yaml/u,
  );
});

test('each step names its unit once if the members of a host are units', () => {
  const host = composeHost({}, {}, {});
  const installations = (host.installations ?? []).map((each, at) => ({
    ...each,
    etcd: {
      ...containerOf(at + 1, 'running'),
      installation: { kind: 'service', unit: `etcd-${each.key}` } as const,
    },
  }));
  const { etcd } = installations[1] ?? assert.fail();
  const view = findViewByKey({ ...host, installations }, keyOf(etcd)) ?? assert.fail();
  const supervisor = supervisorOf(etcd);
  const steps = nameUnit([...supervisor.stop(), enableUnit('etcd-m2'), ...supervisor.start()], view);
  assert.deepEqual(
    steps.map(({ text }) => text.match(/etcd-m2\.service/gu)?.length),
    [1, 1, 1, 1],
  );
});
