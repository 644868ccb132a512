/**
 * The three questions before a revert. Is the record the last version that worked? Did the operator write the difference?
 * Is it the cause? If one of them is open, the change is only a correlation, and `repair` needs `--revert`.
 */

import assert from 'node:assert/strict';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import {
  addFlags,
  asUnready,
  controllerDown,
  day,
  editObject,
  examine,
  findNamed,
  type Master,
  manifestPath,
  minute,
  newPod,
  remove,
  replace,
  replaceIn,
  run,
  type Stored,
  textOf,
  without,
  working,
  workingPod,
  write,
} from '../../../support/hosts/changed-master.js';
import { test } from '../../../support/untimed-test.js';

const [api, manager] = ['kube-apiserver', 'kube-controller-manager'];
const path = manifestPath(api);
const original = textOf(path);
const age = 10 * minute;
type Replacement = readonly [from: string | RegExp, to: string];

const withRecord = (pod: Stored): readonly Stored[] => [...without(pod.key), pod];
const recorded = (...replacements: readonly Replacement[]): readonly Stored[] =>
  withRecord(replacements.reduce((pod, [from, to]) => editObject(pod, from, to), workingPod(api)));

/** The edited manifest has not become ready in ten minutes, and no error says why. */
const edited = (from: string | RegExp, to: string): Master => ({
  outage: 'api-unknown-flag',
  failedAge: age,
  edits: [replace(path, from, to, age)],
});

const typo: Master = {
  outage: 'api-unknown-flag',
  edits: [addFlags(api, ['--no-such-flag'])],
  pods: { [api]: [run('kube-apiserver rejects a flag')] },
};

async function assertPutBack(master: Master, text = original): Promise<void> {
  const { finding, written } = await examine(master);
  assert.deepEqual([finding.change?.basis, written], ['cause', text]);
}

/** The title does not blame the manifest, `--yes` is not enough, and `--revert` is. */
async function assertOpen(master: Master, reason: RegExp): Promise<void> {
  const { finding, before, remedy } = await examine(master);
  assert.deepEqual([finding.title, finding.change?.basis, remedy], [before.title, 'correlation', undefined]);
  assert.match(formatFacts(finding.evidence), reason);
  assert.match(String((await examine({ ...master, choice: 'revert' })).remedy?.cautions), reason);
}

test('a record is outdated if the logs have a later version that served', async () => {
  await assertOpen({ ...typo, between: { program: api, ages: [age, 62] } }, /a later version/u);
  await assertPutBack({ ...typo, between: { program: api, ages: [80, 62] } });
  await assertPutBack({ ...typo, failedAge: age, between: { program: api, ages: [age, 62] } });
});

test('a record is outdated if leases were renewed long after its deletion', async () => {
  const objects = recorded(['"generation":1', `"generation":2,"deletionTimestamp":"AGE(${age})"`]);
  await assertOpen({ ...typo, objects }, /a later version/u);
  await assertPutBack({ ...typo, objects, failedAge: age });
});

test('the mirror pod of an older backup is no proof until an API server has run on the restored data', async () => {
  const objects = recorded([/(?<="kubernetes\.io\/config\.hash":")\w+/u, 'a'.repeat(32)]);
  const data = { '/var/lib/etcd': { database: objects, createdAge: age } };
  await assertOpen({ ...typo, objects, data, failedAge: day }, /data of etcd was replaced/u);
  await assertPutBack({ ...typo, objects, data });
});

test('a controller that was ready between two crashes has not worked', async () => {
  const crash = '{"terminated":{"exitCode":1,"startedAt":"AGE(280)","finishedAt":"AGE(255)"}}';
  const ready = newPod(manager, `["${manager}",`, '$&"--v=2",', 280);
  const crashed = editObject(asUnready(ready), '"lastState":{}', `"lastState":${crash}`);
  const master: Master = {
    outage: 'scheduler-flag',
    findings: [controllerDown(manager)],
    leaseAges: { 'kube-controller-manager': 100 },
    edits: [addFlags(manager, ['--v=2'], 290)],
    objects: [...working, ready, crashed],
  };
  const text = textOf(manifestPath(manager));
  await assertPutBack(master, text);
  await assertPutBack({ ...master, edits: [addFlags(manager, ['--v=3'], 240)] }, text);
  assert.match(await findNamed({ ...master, objects: [...working, ready] }), /^correlation/u);
});

test('a reboot in the first minute of a controller is no crash, and a short run is not called gone', async () => {
  const endedWith = (exitCode: number, reason: string): Master => {
    const first = { ...workingPod(manager), age: 380 };
    const end = JSON.stringify({
      terminated: { exitCode, reason, startedAt: 'AGE(380)', finishedAt: 'AGE(335)' },
    });
    return {
      outage: 'scheduler-flag',
      findings: [controllerDown(manager)],
      leaseAges: { 'kube-controller-manager': 290 },
      edits: [replace(manifestPath(manager), `- ${manager}\n`, '- kube-controler-manager\n', 290)],
      objects: [
        ...withRecord(first),
        editObject({ ...first, age: 330 }, '"lastState":{}', `"lastState":${end}`),
      ],
    };
  };
  await assertPutBack(endedWith(255, 'Unknown'), textOf(manifestPath(manager)));
  await assertOpen(endedWith(255, 'Error'), /less than a minute/u);
});

const limit: Replacement = ['"resources":{', '$&"limits":{"memory":"128Mi"},'];
const admissions: Readonly<Record<string, readonly Replacement[]>> = {
  'a LimitRange': [limit],
  AlwaysPullImages: [['"IfNotPresent"', '"Always"']],
  'a rewritten image': [['"image":"registry.k8s.io/', '"image":"cache.example/registry.k8s.io/']],
  'a mutating webhook': [
    ['"containers":[{', '$&"name":"proxy","image":"proxy:1"},{"env":[{"name":"TZ","value":"UTC"}],'],
    ['"volumes":[', '$&{"name":"zone","emptyDir":{}},'],
    ['"securityContext":{', '$&"runAsNonRoot":true,'],
  ],
  'the probes of Kubernetes 1.38': [
    [/"scheme":"HTTPS"/gu, '$&,"protocol":"HTTP1"'],
    [/"f:scheme":\{\}/gu, '$&,"f:protocol":{}'],
  ],
};

for (const [name, replacements] of Object.entries(admissions)) {
  test(`with ${name}, an untouched manifest is not named, and a repair writes only the operator's lines`, async () => {
    const objects = recorded(...replacements);
    assert.equal(await findNamed({ ...typo, objects, edits: [write(path, original)] }), 'nothing');
    await assertPutBack({ ...typo, objects });
    const invalid = edited('    image:', '   image:');
    await assertPutBack({ ...invalid, objects }, original.replace('status: {}\n', ''));
  });
}

test('a lost manifest is rebuilt without the work of admission', async () => {
  const objects = recorded(...Object.values(admissions).flat());
  const { written = '' } = await examine({ outage: 'api-manifest-moved', edits: [remove(path)], objects });
  assert.match(written, /image: registry\.k8s\.io/u);
  assert.doesNotMatch(written, /128Mi|Always|proxy:1|TZ|zone|runAsNonRoot|HTTP1/u);
});

test('a field that only the mirror pod has, and that nobody is known to have sent, is no cause', async () => {
  const futureDefault = recorded(
    ['"hostNetwork":true', '$&,"new":"A"'],
    ['"f:hostNetwork":{}', '$&,"f:new":{}'],
  );
  for (const objects of [futureDefault, recorded(limit, [/"managedFields"/u, '"other"'])]) {
    await assertPutBack({ ...typo, objects });
    await assertOpen({ ...edited('spec:', '$& # a note'), objects }, /only the mirror pod/u);
  }
});

test('a value that a webhook has replaced is not written with the correction of a typo', async () => {
  await assertPutBack({ ...typo, objects: recorded(['"requests":{"cpu":"250m"', '"requests":{"cpu":"1"']) });
});

test('a key that the kubelet drops is no change, and stays when a typo goes', async () => {
  const text = replaceIn(original, '      name: ca-certs\n', '$&      readonly: true\n');
  const olderFile = {
    outage: 'api-unknown-flag',
    edits: [write(path, text, 2 * day)],
    objects: withRecord({ ...workingPod(api), age: day }),
  };
  assert.equal(await findNamed(olderFile), 'nothing');
  await assertPutBack(
    { ...typo, edits: [write(path, text.replace('    - --allow', '    - --no-such-flag\n$&'))] },
    text,
  );
});

test('a line that the operator has deleted, misspelled or added comes back as it was', async () => {
  for (const [from, to] of [
    [/ {4}- --etcd-servers.*\n/u, ''],
    ['  hostNetwork: true\n', ''],
    ['        cpu: 250m\n', '        cpu: 2501m\n'],
    ['    - mountPath: /etc/kubernetes/pki\n      name: k8s-certs\n      readOnly: true\n', ''],
    ['registry.k8s.io', 'registry.k8s.ioo'],
    ['IfNotPresent', 'Always'],
    ['      requests:\n', '      limits:\n        memory: 8Mi\n$&'],
    ['127.0.0.1:2379', '127.0.0.11:2379'],
    ['127.0.0.1:2379', '1271.0.0.1:2379'],
    ['--etcd-servers', '--etcd-server'],
  ] as const) {
    await assertPutBack(edited(from, to));
  }
  const both = write(path, replaceIn(typo.edits?.[0]?.text ?? '', '      readOnly: true\n', ''));
  await assertPutBack({ ...typo, edits: [both] });
});

test('an error that names another changed file, and no changed line, outranks the edit', async () => {
  const policy = '/etc/kubernetes/pki/audit.yaml';
  const flag = `--audit-policy-file=${policy}`;
  const withPolicy = (policyAge: number, ...flags: readonly string[]): Master => ({
    outage: 'audit-policy',
    edits: [addFlags(api, flags), write(policy, 'rules:\n- level: MetaData\n', policyAge)],
    objects: withRecord({ ...editObject(workingPod(api), `["${api}",`, `$&"${flag}",`), age: 2 * day }),
    pods: { [api]: [run('kube-apiserver rejects its audit policy')] },
  });
  const master = withPolicy(day, flag, '--audit-log-maxage=30');
  const { named, remedy, refusal } = await examine(master);
  assert.deepEqual([named, remedy, refusal], [`cause ${policy} 2+`, undefined, undefined]);
  assert.doesNotMatch((await examine({ ...master, choice: 'revert' })).written ?? 'maxage', /maxage/u);
  assert.match(
    await findNamed(withPolicy(3 * day, flag, '--audit-log-maxage=30')),
    /^cause \S+apiserver\.yaml/u,
  );
  await assertPutBack({ ...withPolicy(day, flag), objects: working });
});

test('an etcd that cannot be reached outranks a flag that has nothing to do with it', async () => {
  const pods = { [api]: [run('kube-apiserver cannot reach etcd')] };
  await assertOpen({ ...typo, edits: [addFlags(api, ['--v=2'])], pods }, /no changed line concerns etcd/u);
  await assertPutBack({ ...edited('  hostNetwork: true\n', ''), pods });
});

test('an error about a key, which names no file, outranks a flag that has nothing to do with TLS', async () => {
  const failed = run('kube-apiserver rejects a flag');
  for (const error of [
    'tls: failed to find any PEM data in key input',
    'tls: private key does not match public key',
    'data does not contain any valid RSA or ECDSA certificates',
  ]) {
    const pods = { [api]: [{ ...failed, lines: [`Error: ${error}`] }] };
    const withFlag = (flag: string): Master => ({ ...typo, edits: [addFlags(api, [flag])], pods });
    await assertOpen(withFlag('--profiling=false'), /no changed line concerns TLS/u);
    await assertPutBack(withFlag('--oidc-ca-file=/etc/kubernetes/pki/sa.pub'));
  }
});

test('an error of the pod network outranks an edit of the configuration of the kubelet', async () => {
  const error =
    'E1231 14:00:36.122858 2146 log.go:32] "RunPodSandbox from runtime service failed" err="failed to setup network for sandbox: no IP addresses available"';
  const { finding, before } = await examine({
    outage: 'healthy',
    findings: [{ rule: 'controller-work', code: 'pods-not-started' }],
    edits: [replace('/var/lib/kubelet/config.yaml', /^kind:/mu, 'containerLogMaxFiles: 8\n$&')],
    journal: { kubelet: [{ lines: [...run('kubelet starts').lines, error], age: 30 }] },
  });
  assert.deepEqual([finding.title, finding.next], [before.title, before.next]);
});

test('going back to other data of the API server needs a choice', async () => {
  for (const to of [
    '10.77.0.12:2379',
    'etcd.example:2379',
    '$&\n    - --etcd-prefix=/other',
    '$&\n    - --etcd-servers-overrides=/events#https://127.0.0.1:2399',
  ]) {
    await assertOpen(edited('127.0.0.1:2379', to), /names other data/u);
  }
  await assertOpen(edited(/127\.0\.0\.1(:2379\n) /u, '10.77.0.12$1'), /names other data/u);
});

test('a starting pod gets the time of its own startup probe', async () => {
  const runningFor = (seconds: number, failures: number): Master => ({
    outage: 'api-unknown-flag',
    failedAge: seconds + 5,
    edits: [replace(path, 'failureThreshold: 24', `failureThreshold: ${failures}`, seconds + 5)],
    pods: { [api]: [run('kube-apiserver starts', seconds)] },
  });
  for (const master of [runningFor(250, 25), runningFor(600, 60)]) {
    assert.match((await examine(master)).steps, /^wait/u);
  }
  await assertPutBack(runningFor(270, 25));
  const killed = [run('kube-apiserver starts', 200), run('kube-apiserver starts', 100)];
  await assertPutBack({ ...runningFor(200, 25), pods: { [api]: killed } });
});

test('going back from a minor version that has served is never suggested', async () => {
  const upgraded = { outage: 'api-unknown-flag', edits: [replace(path, 'v1.34.3', 'v1.35.0')] };
  const ofEtcd: Master = {
    outage: 'pause-image-missing',
    edits: [replace(manifestPath('etcd'), '3.6.16-0', '3.7.0-0')],
    pods: { etcd: [run('etcd starts')] },
  };
  for (const master of [
    { ...upgraded, objects: [...working, newPod(api, /v1\.34\.3/gu, 'v1.35.0')] },
    ofEtcd,
  ]) {
    const { finding, before, remedy, refusal } = await examine(master);
    assert.deepEqual(
      [finding.title, finding.next, remedy, refusal],
      [before.title, before.next, undefined, undefined],
    );
  }
});
