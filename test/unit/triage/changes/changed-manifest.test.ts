/** Which changed manifest triage names, and whether as a cause or as a correlation. */

import assert from 'node:assert/strict';
import { findValue } from '../../../../source/host/probe-result.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import {
  addFlags,
  asUnready,
  controllerDown,
  day,
  editObject,
  examine,
  findNamed,
  lineOf,
  type Master,
  manifestPath,
  minute,
  newPod,
  remove,
  replace,
  replaceIn,
  run,
  textOf,
  touch,
  without,
  working,
  workingPod,
  write,
} from '../../../support/hosts/changed-master.js';
import { realLines } from '../../../support/triage/logs/host-logs.js';
import { test } from '../../../support/untimed-test.js';

const [api, scheduler, manager] = ['kube-apiserver', 'kube-scheduler', 'kube-controller-manager'];
const [apiPath, schedulerPath, etcdPath] = [manifestPath(api), manifestPath(scheduler), manifestPath('etcd')];
const addedTo = (program: string): string =>
  `${manifestPath(program)} ${lineOf(manifestPath(program), `    - ${program}\n`) + 1}+`;

/** The program rejects a new flag. */
const badFlag = (program: string, age = minute): Master => ({
  outage: program === api ? 'api-unknown-flag' : 'scheduler-flag',
  failedAge: age,
  edits: [addFlags(program, ['--no-such-flag'], age)],
  pods: { [program]: [run(`${program} rejects a flag`, age - 5)] },
});

/** The program has logged nothing since it got a new flag. */
const newFlag = (program: string, age = minute): Master => ({
  outage: program === api ? 'api-unknown-flag' : 'scheduler-flag',
  failedAge: age,
  edits: [addFlags(program, ['--v=2'], age)],
});

const readyWithFlag = (program: string, age?: number) =>
  newPod(program, `["${program}",`, `["${program}","--v=2",`, age);

async function assertStarting(master: Master, program: string): Promise<void> {
  const { finding, steps, remedy, before } = await examine(master);
  assert.deepEqual([finding.change?.basis, finding.change?.path], ['correlation', manifestPath(program)]);
  assert.match(formatFacts(finding.evidence), /not become ready yet/u);
  assert.match(steps, /^wait/u);
  assert.deepEqual([finding.title, finding.commands, remedy], [before.title, [], undefined]);
}

async function assertBecameReady(master: Master, program: string): Promise<void> {
  const { named, finding, steps, remedy, before } = await examine(master);
  assert.equal(named, `correlation ${addedTo(program)}`);
  assert.match(formatFacts(finding.evidence), /has become ready/u);
  assert.match(steps, /repair --revert/u);
  assert.deepEqual([finding.title, remedy], [before.title, undefined]);
}

async function assertCause(master: Master, program: string): Promise<void> {
  const { finding, written } = await examine(master);
  assert.deepEqual([finding.change?.basis, finding.change?.path], ['cause', manifestPath(program)]);
  assert.equal(written, textOf(manifestPath(program)));
}

test('a flag that the API server rejects is the cause, and repair takes it out', async () => {
  const { named, finding, before, steps, written, timeOf, examined } = await examine(badFlag(api, 45));
  assert.equal(named, `cause ${addedTo(api)}`);
  assert.equal(finding.code, 'api-server-bad-flag');
  assert.equal(finding.title, 'kubectl is down since kube-apiserver.yaml was changed, 45s ago');
  assert.equal(finding.shortTitle?.title, 'kubectl is down: kube-apiserver.yaml changed');
  assert.deepEqual(finding.change, {
    path: apiPath,
    program: api,
    basis: 'cause',
    changedAtMs: timeOf(45),
    workedUntilMs: timeOf(45),
    lines: [{ number: 15, sign: '+', text: '    - --no-such-flag' }],
  });
  assert.equal(
    formatFacts(finding.evidence),
    `${apiPath}, line 15; ${before.shortTitle?.title}; ${formatFacts(before.evidence)}`,
  );
  assert.match(steps, /that line.*etcdscope repair$/u);
  assert.equal(written, textOf(apiPath));
  assert.ok(examined.ofKubernetes?.findings.includes(finding), 'kube triage has the same finding');
  assert.equal(examined.findings.filter(({ change }) => change).length, 1, 'its consequences have no change');
});

test('the title says that kubectl is down only if no API server serves it', async () => {
  const titleOf = async (master: Master) => (await examine(master)).finding.title;
  assert.match(await titleOf(badFlag(scheduler)), /^the scheduler fails since kube-scheduler\.yaml/u);
  assert.match(
    await titleOf({ ...badFlag(api), findings: [{ severity: 'warning' }] }),
    /^the API server fails/u,
  );
  assert.match(
    await titleOf({ ...badFlag(api), outage: 'healthy', findings: [{}] }),
    /^the API server fails/u,
  );
  assert.match(
    await titleOf({ ...badFlag(api), findings: [controllerDown(manager)] }),
    /^the controller manager fails since kube-apiserver\.yaml/u,
  );
});

test('a failure that began more than a minute before the edit is not said to date from it', async () => {
  const near = await examine({ ...badFlag(api, 100), failedAge: 155 });
  assert.match(near.finding.title, /since/u);
  assert.equal(near.finding.change?.workedUntilMs, near.timeOf(100));
  const earlier = await examine({ ...badFlag(api, 100), failedAge: 165 });
  assert.match(earlier.finding.title, /is down, and kube-apiserver\.yaml was changed 100s ago/u);
  assert.equal(earlier.finding.change?.workedUntilMs, earlier.timeOf(165));
});

test('the evidence has the numbers of up to three lines', async () => {
  const flags = ['--no-such-flag', '--v=2', '--event-ttl=2h', '--profiling=false'];
  for (const [count, lines] of [
    [3, /yaml, lines 15, 16 and 17;/u],
    [4, /yaml, lines 15, 16, 17 and more;/u],
  ] as const) {
    const { finding, steps } = await examine({
      ...badFlag(api),
      edits: [addFlags(api, flags.slice(0, count))],
    });
    assert.match(formatFacts(finding.evidence), lines);
    assert.match(steps, /^correct line 15 .*whole edit/u);
  }
  const replaced = await examine({
    ...badFlag(api),
    edits: [replace(apiPath, '--allow-privileged=true', '--no-such-flag')],
  });
  assert.match(`${formatFacts(replaced.finding.evidence)} ${replaced.steps}`, /yaml, line 16;.*that line/u);
});

test('a manifest that means the same as its mirror pod is not named', async () => {
  for (const edits of [[], [touch(apiPath)], [replace(apiPath, 'spec:', '# a note\nspec:')]]) {
    const { finding, before, remedy } = await examine({ ...badFlag(api), edits });
    assert.deepEqual([finding, remedy], [before, undefined]);
  }
});

test('the manifest of the failing part is compared for 30 days, and the manifest of a part that it needs for an hour', async () => {
  await assertCause({ ...badFlag(api, 29 * day), failedAge: minute }, api);
  assert.equal(await findNamed({ ...badFlag(api, 31 * day), failedAge: minute }), 'nothing');
  await assertCause(badFlag(api, 31 * day), api);
  const ofManager = { findings: [controllerDown(manager)], failedAge: minute };
  await assertCause({ ...badFlag(api, 55 * minute), ...ofManager }, api);
  assert.equal(await findNamed({ ...badFlag(api, 65 * minute), ...ofManager }), 'nothing');
});

test('the manifest of a part that the failing part does not need is not named', async () => {
  assert.equal(await findNamed({ ...badFlag(scheduler), outage: 'api-unknown-flag' }), 'nothing');
});

test('a manifest with a copy next to it, or that cannot be read, is left to other rules', async () => {
  const { edits = [] } = badFlag(api);
  const copy = write(`${apiPath}.bak`, edits[0]?.text);
  assert.equal(await findNamed({ ...badFlag(api), edits: [...edits, copy] }), 'nothing');
  const tooLarge = write(apiPath, `${edits[0]?.text}#${'x'.repeat(300_000)}`);
  assert.equal(await findNamed({ ...badFlag(api), edits: [tooLarge] }), 'nothing');
});

test('a lost manifest is rebuilt, unless a copy of it is the better source', async () => {
  const lost = { outage: 'api-manifest-moved', edits: [remove(apiPath)] };
  const { named, finding, before, steps, written } = await examine(lost);
  assert.equal(named, `cause ${apiPath}`);
  assert.equal(finding.title, before.title);
  assert.equal(
    formatFacts(finding.evidence),
    `${apiPath} is lost, and its mirror pod is recorded; ${formatFacts(before.evidence)}`,
  );
  assert.match(steps, /^rebuild/u);
  assert.match(written ?? '', /--etcd-servers=https:\/\/127\.0\.0\.1:2379/u);
  const copyIn = (directory: string) => write(`${directory}/${api}.yaml`, textOf(apiPath));
  const outdated = copyIn('/etc/kubernetes/tmp/kubeadm-backup-manifests-1');
  assert.equal(await findNamed({ ...lost, edits: [...lost.edits, outdated] }), named);
  assert.equal(await findNamed({ ...lost, edits: [...lost.edits, outdated, copyIn('/root')] }), 'nothing');
});

test('a host that never ran the program has not lost its manifest', async () => {
  const edits = [remove(schedulerPath)];
  assert.equal(await findNamed({ outage: 'scheduler-flag', edits }), `cause ${schedulerPath}`);
  const noTrace = [...edits, remove('/etc/kubernetes/scheduler.conf')];
  assert.equal(await findNamed({ outage: 'scheduler-flag', edits: noTrace }), 'nothing');
});

const noOwnEtcd: Master['etcd'] = ({ host }) => ({ host: host && { ...host, etcd: undefined } });

test('the manifest of etcd is lost only if no etcd responds, and this host has no other installation', async () => {
  const lost = { outage: 'etcd-manifest-moved', edits: [remove(etcdPath)], etcd: noOwnEtcd };
  assert.equal(await findNamed(lost), `cause ${etcdPath}`);
  assert.equal(await findNamed({ ...lost, outage: 'api-unknown-flag' }), 'nothing');
  assert.equal(await findNamed({ outage: 'pause-image-missing', edits: lost.edits }), 'nothing');
});

test('a manifest that is deleted during the diagnosis is lost, although its pod still runs', async () => {
  const { finding } = await examine({
    outage: 'healthy',
    findings: [controllerDown(scheduler)],
    edits: [{ ...addFlags(scheduler, ['--v=2']), kind: 'vanishes' }],
    pods: { [scheduler]: [run('kube-scheduler starts', 10 * minute)] },
  });
  assert.equal(finding.change?.basis, 'cause');
  assert.match(formatFacts(finding.evidence), /kube-scheduler\.yaml is lost.*kube-scheduler\.yaml, line 13/u);
});

const imageLine = lineOf(apiPath, '    image:');
const invalid = replaceIn(textOf(apiPath), '    image:', '   image:');
const withText = (text: string, age?: number): Master => ({
  outage: 'manifest-typo',
  edits: [write(apiPath, text, age)],
});

test('an invalid manifest shows its damaged lines, first the lines near the syntax error', async () => {
  const damaged = `${imageLine}- ${imageLine}+`;
  assert.equal(await findNamed(withText(invalid, 5)), `cause ${apiPath} ${damaged}`);
  const twice = invalid.replace('--allow-privileged', '--alow-privileged');
  assert.equal(await findNamed(withText(twice)), `cause ${apiPath} ${damaged} 16- 16+`);
  const commented = `${invalid.replace('kind: Pod', 'kind: Pod # a note')}\n# a note\n`;
  assert.equal(await findNamed(withText(commented)), `cause ${apiPath} ${damaged}`);
  const blanked = invalid.replace('    - --allow-privileged=true', '');
  assert.equal(await findNamed(withText(blanked)), `cause ${apiPath} ${damaged} 16-`);
});

test('an invalid manifest in another layout shows only the line of the syntax error', async () => {
  const quoted = invalid.replaceAll(/- (--.*)/gu, '- "$1"');
  assert.equal(await findNamed(withText(quoted)), `cause ${apiPath} ${imageLine}+`);
});

test('an emptied or overwritten manifest is the cause, without a list of all its lines', async () => {
  for (const text of ['', '\n', 'done\n']) {
    const { named, finding, remedy } = await examine(withText(text));
    assert.equal(named, `cause ${apiPath}`);
    assert.ok(formatFacts(finding.evidence).startsWith(`${apiPath};`), formatFacts(finding.evidence));
    assert.match(String(remedy?.cautions), /comments are lost/u);
  }
  assert.deepEqual((await examine(badFlag(api))).remedy?.cautions, []);
});

const noRecord = without(workingPod(api).key);

test('without a mirror pod that was ready, a recent edit is only a correlation', async () => {
  for (const objects of [noRecord, [...noRecord, asUnready(workingPod(api))]]) {
    const { named, finding, remedy } = await examine({ ...badFlag(api), objects });
    assert.deepEqual([named, remedy], [`correlation ${apiPath}`, undefined]);
    assert.match(formatFacts(finding.evidence), /^a correlation: \S+ was changed .*earlier state is gone/u);
  }
  const old = { ...badFlag(api, 20 * minute), failedAge: minute, objects: noRecord };
  assert.equal(await findNamed(old), 'nothing');
  assert.equal(
    await findNamed({ ...withText(invalid, 20 * minute), objects: noRecord }),
    `correlation ${apiPath}`,
  );
});

test('without a record, a lost manifest has no time, and the manifest of a ready part is not named', async () => {
  const lost = await examine({ outage: 'api-manifest-moved', edits: [remove(apiPath)], objects: noRecord });
  assert.equal(lost.named, `correlation ${apiPath}`);
  assert.match(formatFacts(lost.finding.evidence), /^its earlier state is gone/u);
  assert.equal(
    await findNamed({ outage: 'scheduler-flag', edits: [touch(apiPath)], objects: noRecord }),
    'nothing',
  );
});

test('a rule that knows the cause keeps its evidence first, if there is no record', async () => {
  const { named, finding, before } = await examine({
    outage: 'pause-image-missing',
    edits: [touch(etcdPath)],
    objects: without(workingPod('etcd').key),
  });
  assert.equal(named, `correlation ${etcdPath}`);
  assert.ok(
    formatFacts(finding.evidence).startsWith(
      `${formatFacts(before.evidence)}; etcd.yaml: its earlier state is gone`,
    ),
  );
});

test('a version that became ready is a correlation if the failure began with it, and else is not named', async () => {
  const ready = readyWithFlag(api);
  await assertBecameReady({ ...newFlag(api), objects: [...working, ready, ready, asUnready(ready)] }, api);
  const old = { ...newFlag(api, 20 * minute), failedAge: minute };
  assert.equal(
    await findNamed({ ...old, objects: [...working, readyWithFlag(api, 19 * minute)] }),
    'nothing',
  );
});

test('a version that an earlier pod has run too is no change', async () => {
  const earlier = editObject(readyWithFlag(api, day), '"uid":"x', '"uid":"y');
  assert.equal(
    await findNamed({ ...newFlag(api), objects: [...working, earlier, readyWithFlag(api)] }),
    'nothing',
  );
});

test('a controller has worked only if it renewed its lease after the change', async () => {
  const master = { ...newFlag(scheduler, 10 * minute), objects: [...working, readyWithFlag(scheduler, 590)] };
  for (const failedAge of [615, 545]) {
    await assertCause({ ...master, failedAge }, scheduler);
  }
  await assertBecameReady({ ...master, failedAge: 535 }, scheduler);
  assert.equal(await findNamed({ ...master, failedAge: 625 }), 'nothing');
});

test('a new version gets time to start, but not forever', async () => {
  await assertStarting(newFlag(api, 150), api);
  await assertStarting({ ...newFlag(api, 90), pods: { [api]: [run('kube-apiserver starts', 80)] } }, api);
  await assertStarting(
    { ...newFlag(scheduler), pods: { [scheduler]: [run('kube-scheduler starts', 40)] } },
    scheduler,
  );
  await assertCause(newFlag(api, 10 * minute), api);
});

test('a failed run from before the edit, or a port that the old pod still holds, is no failure of the new version', async () => {
  await assertStarting({ ...newFlag(api), pods: { [api]: [run('kube-apiserver rejects a flag', 65)] } }, api);
  await assertStarting(
    { ...newFlag(api), pods: { [api]: [run('kube-apiserver finds its port in use')] } },
    api,
  );
});

test('a new version that names a missing file gets no time', async () => {
  const edits = [replace(apiPath, 'pki/sa.pub', 'pki/sa.pem', 5)];
  await assertCause({ ...newFlag(api), edits }, api);
});

const wrongPort = replace(apiPath, '127.0.0.1:2379', '127.0.0.1:2390');

test('a new version gets no time if the rule has found a fault in it that no waiting ends', async () => {
  await assertCause({ outage: 'api-etcd-port', edits: [wrongPort] }, api);
  await assertStarting({ outage: 'api-unknown-flag', edits: [wrongPort] }, api);
  await assertStarting(
    { ...newFlag('etcd'), outage: 'api-etcd-port', findings: [{ program: 'etcd' }] },
    'etcd',
  );
  const ofEtcd = { ...newFlag('etcd'), outage: 'pause-image-missing' };
  await assertCause({ ...ofEtcd, findings: [{ link: 'member', cause: 'unknown-flag' as const }] }, 'etcd');
  await assertStarting({ ...ofEtcd, findings: [{ link: 'member', cause: 'start-pending' }] }, 'etcd');
  await assertStarting({ ...ofEtcd, findings: [{ cause: 'unknown-flag' }] }, 'etcd');
});

test('an API server that cannot reach etcd has failed, unless etcd is being replaced', async () => {
  const master = { outage: 'api-unknown-flag', pods: { [api]: [run('kube-apiserver cannot reach etcd')] } };
  await assertCause({ ...master, edits: [wrongPort] }, api);
  await assertStarting({ ...master, edits: [wrongPort, touch(etcdPath, 170)] }, api);
  await assertCause(
    { ...master, edits: [wrongPort, touch(etcdPath, 10 * minute), touch(schedulerPath)] },
    api,
  );
  await assertCause({ ...badFlag(api), edits: [addFlags(api, ['--no-such-flag']), touch(etcdPath)] }, api);
});

test('a controller that cannot reach the API server has failed, unless the API server or etcd is being replaced', async () => {
  const edit = addFlags(scheduler, ['--authentication-tolerate-lookup-failure=false']);
  const master = {
    outage: 'scheduler-flag',
    pods: { [scheduler]: [run('kube-scheduler cannot reach the API server')] },
  };
  await assertCause({ ...master, edits: [edit, touch(manifestPath(manager))] }, scheduler);
  await assertStarting({ ...master, edits: [edit, touch(apiPath)] }, scheduler);
  await assertStarting({ ...master, edits: [edit, touch(etcdPath)] }, scheduler);
});

test('a pod that runs for minutes without becoming ready still starts while etcd is being replaced', async () => {
  const edits = [addFlags(api, ['--v=2'], 150), touch(etcdPath)];
  await assertStarting(
    { ...newFlag(api, 150), edits, pods: { [api]: [run('kube-apiserver starts', 140)] } },
    api,
  );
});

/** All parts pass their checks, and the edited manifest has no mirror pod yet. */
const running = (program: string, age: number, log = `${program} starts`): Master => ({
  outage: 'healthy',
  findings: [{ rule: 'controller-work', code: 'pods-not-scheduled', link: 'controllers' }],
  edits: [addFlags(program, ['--v=2'], age + 5)],
  pods: { [program]: [run(log, age)] },
});

test('a new version that runs and passes its checks has become ready, also without a mirror pod', async () => {
  await assertBecameReady(running(api, 10), api);
  await assertBecameReady(running(scheduler, 70), scheduler);
  await assertStarting({ ...running(api, 10), pods: {} }, api);
  await assertCause(running(api, 10, 'kube-apiserver rejects a flag'), api);
  assert.equal(await findNamed(running(api, 20 * minute)), 'nothing');
});

test('a check that passes proves nothing until the leases are renewed', async () => {
  await assertStarting(running(scheduler, 40), scheduler);
  await assertStarting({ ...running(api, 40), leaseAges: { 'kube-controller-manager': 45 } }, api);
  const silent = { ...running(scheduler, 10 * minute), leaseAges: { 'kube-scheduler': 11 * minute } };
  await assertCause(silent, scheduler);
});

test('etcd is ready when it has a leader', async () => {
  const master = { ...running('etcd', 10), findings: [{}] };
  await assertBecameReady(master, 'etcd');
  const etcd: Master['etcd'] = ({ members }) => ({
    members: members.map((each) => ({
      ...each,
      status: { known: true, value: { ...(findValue(each.status) ?? assert.fail()), leader: undefined } },
    })),
  });
  await assertStarting({ ...master, etcd }, 'etcd');
});

/** Adds two members that do not respond. */
const withPeers =
  (isListening: boolean): Master['etcd'] =>
  ({ members, host }) => ({
    host: host && { ...host, isListening },
    members: [
      ...members,
      ...[2, 3].map((number) => ({
        ...(members[0] ?? assert.fail()),
        id: BigInt(number),
        name: `m${number}`,
        peerUrls: [`https://10.77.0.1${number}:2380`],
        clientUrls: [`https://10.77.0.1${number}:2379`],
        status: { known: false, why: { reason: 'timeout', message: '' } } as const,
      })),
    ],
  });

test('a member that runs may only lack its peers, so its manifest is a correlation', async () => {
  const lacksQuorum = { rule: 'quorum', code: 'no-quorum', link: 'consensus', subject: 'm1' } as const;
  const master = { ...newFlag('etcd', 10 * minute), outage: 'pause-image-missing', findings: [lacksQuorum] };
  for (const state of [{ etcd: withPeers(true) }, { outage: 'healthy', etcd: withPeers(false) }]) {
    const { named, finding, steps } = await examine({ ...master, ...state });
    assert.equal(named, `correlation ${addedTo('etcd')}`);
    assert.doesNotMatch(formatFacts(finding.evidence), /has become ready/u);
    assert.match(steps, /^the step of the rule.*repair --revert/u);
  }
  await assertCause({ ...master, etcd: withPeers(false) }, 'etcd');
  await assertCause(
    { ...master, etcd: ({ host }) => ({ host: host && { ...host, isListening: true } }) },
    'etcd',
  );
  const pods = { etcd: [{ lines: realLines('3.6', 'flag'), age: 590 }] };
  const findings = [{ ...lacksQuorum, cause: 'unknown-flag' as const }];
  await assertCause({ ...master, etcd: withPeers(true), pods, findings }, 'etcd');
  await assertCause({ ...badFlag(api), etcd: withPeers(true) }, api);
});

test('an etcd that became ready on an empty directory is the cause, if the rule has seen that', async () => {
  const [from, to] = ['--data-dir=/var/lib/etcd', '--data-dir=/var/lib/etcd-data'];
  const master = {
    outage: 'etcd-data-dir',
    edits: [replace(etcdPath, from, to)],
    objects: [...working, newPod('etcd', from, to)],
  };
  const { named, refusal, finding, examined } = await examine(master);
  assert.equal(named, `cause ${etcdPath} 18- 18+`);
  assert.match(refusal ?? '', /lacks all writes since the edit/u);
  assert.ok(examined.ofEtcd.findings.includes(finding), 'the diagnosis of etcd has the same finding');
  assert.equal(
    await findNamed({ ...master, findings: [{ link: 'member' }] }),
    `correlation ${etcdPath} 18- 18+`,
  );
  const otherEdit = {
    ...newFlag('etcd'),
    outage: master.outage,
    objects: [...working, readyWithFlag('etcd')],
  };
  await assertBecameReady(otherEdit, 'etcd');
});

test('nothing is blamed while kubeadm changes the host', async () => {
  const { named, remedy } = await examine({
    ...badFlag(api),
    processes: { 'kubeadm upgrade apply v1.34.3': 90 },
  });
  assert.deepEqual([named, remedy], ['nothing', undefined]);
  await assertCause({ ...badFlag(api), processes: { 'etcdutl defrag': 90, 'kubeadm version': 1 } }, api);
});

test('etcd needs no other pod, so an error about a timeout is its own while the API server is being replaced', async () => {
  const edits = [addFlags('etcd', ['--election-timeout=10']), touch(apiPath)];
  const pods = { etcd: [run('etcd rejects its election timeout')] };
  await assertCause({ outage: 'etcd-manifest-moved', edits, pods }, 'etcd');
});
