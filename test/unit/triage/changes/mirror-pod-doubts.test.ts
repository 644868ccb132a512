/** The cases in which the mirror pod alone cannot decide whether a manifest is put back. */

import assert from 'node:assert/strict';
import { endianness } from 'node:os';
import { parse } from 'yaml';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import {
  addFlags,
  day,
  type Edit,
  editObject,
  examine,
  type Master,
  manifestPath,
  minute,
  remove,
  replace,
  run,
  type Stored,
  textOf,
  without,
  workingPod,
  write,
} from '../../../support/hosts/changed-master.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';
import { test } from '../../../support/untimed-test.js';

const api = 'kube-apiserver';
const path = manifestPath(api);
const original = textOf(path);
const age = 10 * minute;

async function assertWrites(master: Master, text = original): Promise<void> {
  const { finding, written } = await examine(master);
  assert.deepEqual([finding.change?.basis, written], ['cause', text]);
}

async function assertOpen(master: Master, reason: RegExp): Promise<void> {
  const { finding, written } = await examine(master);
  assert.deepEqual([finding.change?.basis, written], ['correlation', undefined]);
  assert.match(formatFacts(finding.evidence), reason);
  assert.ok((await examine({ ...master, choice: 'revert' })).written);
}

function webhookFor(resource: string, namespaceSelector = {}, objectSelector = {}): Stored {
  const rules = [{ operations: ['CREATE'], apiGroups: [''], resources: [resource] }];
  const object = {
    kind: 'MutatingWebhookConfiguration',
    apiVersion: 'admissionregistration.k8s.io/v1',
    metadata: { name: 'tune' },
    webhooks: [{ name: 'tune.example', rules, namespaceSelector, objectSelector }],
  };
  return { key: 'mutatingwebhookconfigurations/tune', json: JSON.stringify(object), age: 90 * day };
}

const webhook = webhookFor('pods');
const lastFlag = '--tls-private-key-file=/etc/kubernetes/pki/apiserver.key';
const extra = '--event-ttl=2h30m';
const withLast = (flag: string): string => original.replace(lastFlag, `$&\n    - ${flag}`);

/** The mirror pod ends with one more argument than kubeadm's manifest. */
function appended(edit: Edit, others: readonly Stored[] = [webhook], argument = extra): Master {
  const pod = editObject(workingPod(api), `"${lastFlag}"`, `$&,"${argument}"`);
  return {
    outage: 'api-unknown-flag',
    failedAge: age,
    edits: [{ ...edit, age }],
    objects: [...without(pod.key), pod, ...others],
  };
}

const namespaceWith = (labels = {}): Stored => ({
  key: 'namespaces/kube-system',
  json: JSON.stringify({ kind: 'Namespace', apiVersion: 'v1', metadata: { name: 'kube-system', labels } }),
  age: day,
});

const policyFor = (resource: string): Stored => ({
  key: 'mutatingadmissionpolicies/tune',
  json: JSON.stringify({
    kind: 'MutatingAdmissionPolicy',
    apiVersion: 'admissionregistration.k8s.io/v1beta1',
    metadata: { name: 'tune' },
    spec: {
      matchConstraints: { resourceRules: [{ operations: ['*'], apiGroups: [''], resources: [resource] }] },
    },
  }),
  age: day,
});

const selecting = (key: string, operator: string, ...values: readonly string[]) => ({
  matchExpressions: [{ key, operator, values }],
});
const matching = [
  webhook,
  webhookFor('pods/*'),
  webhookFor('*', {}, { matchLabels: { tier: 'control-plane' } }),
  webhookFor('pods', {}, selecting('skip', 'DoesNotExist')),
  policyFor('pods'),
];
const unrelated = [
  webhookFor('pods/status'),
  editObject(webhook, 'CREATE', 'DELETE'),
  webhookFor('pods', {}, { matchLabels: { inject: 'true' } }),
  webhookFor('pods', {}, selecting('component', 'NotIn', api)),
  webhookFor('pods', selecting('kubernetes.io/metadata.name', 'NotIn', 'kube-system')),
  policyFor('services'),
];

test('a revert writes every recorded argument, and needs a choice exactly if a webhook matches', async () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const readCommand = (text = ''): string[] => parse(text).spec.containers[0].command;
  const damages: readonly ((text: string, flag: string) => string)[] = [
    (text, flag) => text.replace(`    - ${flag}\n`, ''),
    (text, flag) => text.replace(flag, '--no-such-flag'),
    (text, flag) => text.replace(flag, flag.replace(/=.*/u, '=another')),
    (text, flag) => text.slice(0, text.indexOf(flag) + random.pick([0, 1, 7])),
    (text, flag) => text.replace(`    - ${flag}\n`, '').replace('    image:', '   image:'),
  ];
  const turn = random.below(damages.length);
  for (const [index, mutator] of [...matching, ...unrelated].entries()) {
    const damage = damages[(turn + index) % damages.length] ?? assert.fail();
    const added = [extra, '--audit-log-path=-', '--profiling=false'].slice(random.below(3));
    const after = random.pick([lastFlag, '--allow-privileged=true']);
    const worked = original.replace(after, [after, ...added].join('\n    - '));
    const pod = editObject(workingPod(api), `"${after}"`, JSON.stringify([after, ...added]).slice(1, -1));
    const text = damage(worked, random.pick(added));
    const master = {
      ...appended(write(path, text)),
      objects: [...without(pod.key), pod, namespaceWith(), mutator],
    };
    const note = `TEST_SEED=${seed}\n${mutator.json}\n${text}`;
    const plain = await examine(master);
    assert.equal(plain.written === undefined, matching.includes(mutator), note);
    assert.doesNotMatch(plain.steps, /new image/u, note);
    const { written } = plain.written ? plain : await examine({ ...master, choice: 'revert' });
    assert.deepEqual(readCommand(written).toSorted(), readCommand(worked).toSorted(), note);
  }
});

test('a value that a webhook may have replaced or overridden needs a choice', async () => {
  const pods = { [api]: [run('kube-apiserver rejects a flag')] };
  await assertOpen(
    { ...appended(write(path, withLast('--event-ttl=1h30m\n    - --no-such-flag'))), pods },
    /changed --event-ttl in/u,
  );
  await assertOpen(
    appended(replace(path, '--secure-port=6443', '--secure-port=744x'), [webhook], '--secure-port=7443'),
    /changed --secure-port in/u,
  );
});

test('a typo, an added flag and a comment sign are undone, whatever webhooks there are', async () => {
  await assertWrites(
    appended(write(path, withLast(extra).replace(`- ${api}`, '- kube-apiservr'))),
    withLast(extra),
  );
  assert.ok((await examine(appended(write(path, withLast(extra).replace(`- ${extra}`, '# $&'))))).written);
  for (const damaged of [
    '--event-tll=2h30m',
    '--event-ttl=2h30',
    '--event-ttl 2h30m',
    `${extra}\n    - --no-such-flag`,
  ]) {
    await assertWrites(appended(write(path, withLast(damaged))), withLast(extra));
  }
  const invalid = write(path, withLast(extra).replace('    image:', '   image:'));
  await assertWrites(appended(invalid), withLast(extra).replace('status: {}\n', ''));
});

test('an argument without a second witness needs a choice, if nothing else differs or the file is lost', async () => {
  const reason = /the mutating webhook tune\.example may have added or changed --event-ttl/u;
  await assertOpen(appended(replace(path, 'spec:', '$& # a note')), reason);
  await assertOpen(
    { ...appended(remove(path)), outage: 'api-manifest-moved' },
    /mutating webhook.* and \d+ more/u,
  );
});

test('a deleted flag comes back if no webhook is asked about the pods of kube-system', async () => {
  const optIn = webhookFor('pods', { matchLabels: { 'istio-injection': 'enabled' } });
  for (const others of [[], [webhookFor('services')], [optIn, namespaceWith()]]) {
    await assertWrites(appended(write(path, original), others), withLast(extra));
  }
  await assertOpen(appended(write(path, original), [optIn]), /mutating webhook/u);
  const labelled = namespaceWith({ 'istio-injection': 'enabled' });
  await assertOpen(appended(write(path, original), [optIn, labelled]), /mutating webhook/u);
});

test('a deleted webhook in the WAL, a policy and a failed request all leave the question open', async () => {
  const master = appended(write(path, original), []);
  const data = { '/var/lib/etcd': { database: master.objects ?? [], wal: [webhook] } };
  await assertOpen({ ...master, data }, /mutating webhook/u);
  await assertOpen(
    appended(write(path, original), [{ ...webhook, key: 'mutatingadmissionpolicies/tune' }]),
    /mutating policy that cannot be read/u,
  );
  await assertOpen(
    { ...master, onRequest: (key) => assert.doesNotMatch(key, /mutating/u) },
    /mutating webhook/u,
  );
});

test('while etcd is down, the webhooks are read from its files', async () => {
  const pod = editObject(
    workingPod('etcd'),
    '"--watch-progress-notify-interval=5s"',
    '$&,"--metrics=extensive"',
  );
  const master = (...others: readonly Stored[]): Master => ({
    outage: 'etcd-manifest-moved',
    edits: [addFlags('etcd', ['--election-timeout=10'])],
    pods: { etcd: [run('etcd rejects its election timeout')] },
    objects: [...without(pod.key), pod, ...others],
  });
  await assertOpen(master(webhook), /changed --metrics/u);
  assert.match((await examine(master())).written ?? '', /--metrics=extensive/u);
});

test('a flag that decides the data is never left out', async () => {
  await assertOpen(
    appended(addFlags(api, ['--no-such-flag']), [webhook], '--etcd-prefix=/other'),
    /names other data/u,
  );
});

const toPort = (port: number, ...edits: readonly Edit[]): Master => ({
  outage: 'api-unknown-flag',
  failedAge: age,
  edits: [replace(path, '127.0.0.1:2379', `127.0.0.1:${port}`, age), ...edits],
  pods: { [api]: [run('kube-apiserver cannot reach etcd')] },
});

/** In the format of proc_net_tcp(5). */
function listenAt(...ports: readonly number[]): Edit {
  const address = endianness() === 'LE' ? '0100007F' : '7F000001';
  const lines = ports.map(
    (port) => `0: ${address}:${port.toString(16)} 00000000:0000 0A 0:0 0:0 0 0 0 ${port}\n`,
  );
  return write('/proc/net/tcp', lines.join(''));
}

test('a typo in the port of etcd is put back, also if it hits another port of the same etcd', async () => {
  for (const port of [2380, 2381, 2397]) {
    await assertWrites(toPort(port, listenAt(2379, 2380, 2381)));
  }
});

test('a second etcd on this host is other data, while it listens and after it has served', async () => {
  const reason = /--etcd-servers names other data/u;
  await assertOpen(toPort(2479, listenAt(2379, 2479)), reason);
  const served = {
    lines: ['I1231 14:00:00.000000 1 secure_serving.go:211] Serving securely on [::]:6443'],
    age: age - 20,
  };
  await assertOpen(
    { ...toPort(2479), pods: { [api]: [served, run('kube-apiserver cannot reach etcd')] } },
    reason,
  );
  const lostLeaseAt = (seconds: number): Master => {
    const line =
      'I1231 14:00:00.000000 1 leaderelection.go:297] failed to renew lease kube-system/kube-scheduler: context deadline exceeded';
    const master = toPort(2479);
    return {
      ...master,
      leaseAges: { 'kube-scheduler': age },
      pods: { ...master.pods, 'kube-scheduler': [{ lines: [line], age: seconds }] },
    };
  };
  await assertOpen(lostLeaseAt(age / 2), reason);
  await assertWrites(lostLeaseAt(age - 12));
});

test('a pod log that cannot be read may hide a later version', async () => {
  const directory = `/var/log/pods/kube-system_${api}-m1_${'e'.repeat(32)}/${api}`;
  // A directory in the place of a log cannot be read, even by root.
  await assertOpen(
    toPort(2397, write(`${directory}/0.log/file`, '')),
    /log of kube-apiserver cannot be read/u,
  );
});
