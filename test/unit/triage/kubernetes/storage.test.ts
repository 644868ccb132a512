import assert from 'node:assert/strict';
import { test } from 'node:test';
import { storageText } from '../../../../source/commands/kube/storage/text.js';
import { type BackupSurvey, listKeyUses } from '../../../../source/keyspace/storage/key-use.js';
import { listOldVersions } from '../../../../source/keyspace/storage/old-versions.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { worstKubernetesSeverity } from '../../../../source/triage/result/severity.js';
import { isControlPlaneProven } from '../../../../source/triage/result/verdict.js';
import { judgeKubernetes } from '../../../../source/triage/rules/kubernetes/judge.js';
import { encryptValue, testKey } from '../../../support/kubernetes/encryption.js';
import { masterFiles } from '../../../support/kubernetes/example-faults.js';
import {
  type FakeKubernetes,
  type FakeObject,
  judgeFake,
  keyOf,
  lookAtFake,
} from '../../../support/kubernetes/fake-kubernetes.js';
import {
  crashing,
  endpoints,
  healthyObjects,
  kubernetesWith,
  lease,
  minuteMs,
  node,
  nowMs,
  pod,
  service,
  webhook,
} from '../../../support/kubernetes/objects.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const object = (apiVersion: string, kind: string): string => JSON.stringify({ apiVersion, kind });

const many = (directory: string, count: number, value: string) =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`/registry/${directory}/shop/${at}`, value]));

const listProblems = async (kubernetes: FakeKubernetes) =>
  (await judgeFake(kubernetes, nowMs)).filter(({ severity }) => severity !== 'ok');

test('large kinds do not use up the budget of a small one, and the rest is unknown', async () => {
  const keys = {
    ...many('configmaps', 900, object('v1', 'ConfigMap')),
    ...many('events', 900, object('v1', 'Event')),
    ...many('statefulsets', 20, object('apps/v1', 'StatefulSet')),
    '/registry/statefulsets/zoo/last': 'not an object',
  };
  const budget = { values: 300, bytes: 1e9, ms: 1 };
  const [damage, rest, ...others] = await listProblems(kubernetesWith([], { keys, budget }));
  assert.match(formatFacts(damage?.evidence), /statefulsets\/zoo\/last/u);
  assert.equal(rest?.severity, 'unknown');
  assert.match(formatFacts(rest?.evidence), /of 900 configmaps and \d+ of 900 events/u);
  assert.deepEqual(others, []);
});

test('values beyond the budget leave Kubernetes partly checked, and so does a survey that failed', async () => {
  const keys = many('configmaps', 900, object('v1', 'ConfigMap'));
  const budget = { values: 300, bytes: 1e9, ms: 1 };
  const partial = await judgeFake(kubernetesWith([], { keys, budget }), nowMs);
  assert.equal(isControlPlaneProven({ findings: partial, chain: [] }), false);
  const whole = await lookAtFake(kubernetesWith([], { keys }), nowMs);
  const { survey = assert.fail() } = whole.storage;
  const judge = (storage: typeof whole.storage) =>
    isControlPlaneProven({ findings: judgeKubernetes({ ...whole, storage }), chain: [] });
  const problem = 'No response came within 5 s.';
  assert.equal(judge({ survey }), true);
  assert.equal(judge({ survey: undefined, problem, hasFailed: true }), false);
  const kinds = survey.kinds.map((kind) =>
    kind.resource === 'configmaps' ? { ...kind, read: 0, problem } : kind,
  );
  assert.equal(judge({ survey: { ...survey, kinds } }), false);
});

test('a small cluster is read whole, even if its time is over', async () => {
  const keys = many('configmaps', 900, object('v1', 'ConfigMap'));
  const budget = { values: 10_000, bytes: 1e9, ms: 0 };
  assert.deepEqual(await listProblems(kubernetesWith([], { keys, budget })), []);
});

test('leftovers that no API server lists are no fault', async () => {
  const keys = {
    '/registry/flowschemas/exempt': object('flowcontrol.apiserver.k8s.io/v1', 'FlowSchema'),
    '/registry/podsecuritypolicy/old': object('extensions/v1beta1', 'PodSecurityPolicy'),
    '/registry/acme.io/widgets/shop/blue': object('acme.io/v1alpha1', 'Widget'),
    '/registry/my-app/settings/a': 'text',
  };
  assert.deepEqual(await listProblems(kubernetesWith([], { keys })), []);
});

const [oldKey, newKey] = [testKey('aescbc', 'old'), testKey('secretbox', 'new')];
const secretKey = '/registry/secrets/shop/db';
const sealed = (key: typeof oldKey) => ({
  [secretKey]: encryptValue(key, secretKey, Buffer.from(object('v1', 'Secret'))),
});

test('encrypted values are unknown without the keys of their own cluster', async () => {
  const keys = sealed(oldKey);
  // The second has a configuration, on a host that is no master of this cluster.
  for (const more of [{ files: masterFiles }, { encryption: { secrets: [newKey] } }]) {
    const problems = await listProblems(kubernetesWith([], { keys, ...more }));
    assert.deepEqual(
      problems.map(({ rule, severity }) => [rule, severity]),
      [['encryption', 'unknown']],
    );
  }
});

/** The cluster with the objects of one kind encrypted, on a host without the key. */
function sealKind(objects: readonly FakeObject[], kind: string): FakeKubernetes {
  const cluster = kubernetesWith(objects);
  const keys = cluster.objects
    .filter((each) => each.kind === kind)
    .map((each) => [keyOf(each), encryptValue(oldKey, keyOf(each), Buffer.from(JSON.stringify(each)))]);
  return {
    ...cluster,
    objects: cluster.objects.filter((each) => each.kind !== kind),
    keys: Object.fromEntries(keys),
  };
}

test('no finding judges an object that stayed encrypted', async () => {
  const hook = [webhook('policy', 'gate'), service('policy', 'gate'), endpoints('policy', 'gate', [true])];
  const cases = [
    [[pod('coredns-1', crashing('coredns'))], 'Pod', ['system-pods-ok', 'system-pod-failing']],
    [hook, 'EndpointSlice', ['webhooks-ok', 'webhook-unavailable']],
    [[node('far'), lease('kube-node-lease', 'far', 9 * minuteMs)], 'Node', ['nodes-ok']],
    [[], 'Lease', ['api-server-stopped', 'nodes-ok']],
  ] as const;
  for (const [objects, kind, claims] of cases) {
    const findings = await judgeFake(sealKind(objects, kind), nowMs);
    assert.deepEqual(
      claims.filter((claim) => findings.some(({ code }) => code === claim)),
      [],
    );
    assert.doesNotMatch(JSON.stringify(findings), /holds no lease/u);
    assert.ok(worstKubernetesSeverity(findings) !== 'ok' || !isControlPlaneProven({ findings, chain: [] }));
    const reasons = findings.filter(({ evidence }) => formatFacts(evidence).includes('aescbc'));
    assert.deepEqual(
      reasons.map(({ severity }) => severity),
      ['unknown'],
      kind,
    );
  }
});

test('only system pods are requested twice, and the survey sees all of them', async () => {
  const others = [lease('zoo', 'leader'), lease('apps', 'leader')];
  const keys = { '/registry/pods/kube-system/text': 'text', '/registry/pods/shop/text': 'text' };
  const cluster = kubernetesWith(others, { keys });
  const sent: string[] = [];
  const { storage } = await lookAtFake({ ...cluster, onValue: (key) => sent.push(key) }, nowMs);
  const kinds = storage.survey?.kinds ?? [];
  assert.equal(
    kinds.reduce((sum, { read }) => sum + read, 0),
    healthyObjects.length + 5,
  );
  assert.equal(kinds.flatMap(({ damage }) => damage.flatMap((each) => each.keys)).length, 2);
  const judged = sent.filter((key) => /^\/registry\/(?:pods|namespaces|leases\/kube-node)/u.test(key));
  // The search for pending work reads all pods, and so reads the system pods a second time.
  const repeated = judged.filter((key, index) => judged.indexOf(key) !== index);
  assert.deepEqual(repeated, [...new Set(judged.filter((key) => key.includes('/pods/kube-system/')))]);
});

test('a KMS plugin is called dead only on a master of the cluster', async () => {
  const kms = { apiVersion: 'v2', name: 'vault', endpoint: 'unix:///kms.sock', timeout: '3s' } as const;
  const cluster = { keys: { [secretKey]: 'k8s:enc:kms:v2:vault:…' }, encryption: { secrets: [{ kms }] } };
  const [onMaster] = await listProblems(kubernetesWith([], { ...cluster, files: masterFiles }));
  assert.equal(onMaster?.code, 'kms-plugin-failing');
  assert.match(onMaster.title, /secrets .*vault/u);
  const [elsewhere] = await listProblems(kubernetesWith([], cluster));
  assert.equal(elsewhere?.severity, 'unknown');
});

test('a key may be removed only if all objects and all backups were read', async () => {
  const survey = async (key: typeof oldKey) => {
    const cluster = kubernetesWith([], { keys: sealed(key), encryption: { secrets: [newKey, oldKey] } });
    const { storage } = await lookAtFake(cluster, nowMs);
    assert.ok(storage.survey);
    return storage.survey;
  };
  const [before, after] = [await survey(oldKey), await survey(newKey)];
  const judge = (now: typeof after, ...backups: readonly Partial<BackupSurvey>[]) =>
    listKeyUses(
      now,
      backups.map((each) => ({ path: 'a.db', kinds: [], problem: undefined, ...each })),
    )[1]?.removable;
  assert.equal(judge(before), 'no');
  assert.equal(judge(after, after), 'yes');
  assert.equal(judge(after, after, before), 'keep-copy');
  assert.equal(judge(after, after, { problem: 'damaged' }), 'unknown');
  assert.equal(
    judge({ ...after, kinds: after.kinds.map((kind) => ({ ...kind, count: kind.count + 1 })) }),
    'unknown',
  );
  assert.equal(listKeyUses(after, undefined)[1]?.removable, 'unknown');
});

async function printStorage(cluster: FakeKubernetes): Promise<string> {
  const { survey } = (await lookAtFake(cluster, nowMs)).storage;
  assert.ok(survey);
  const commandFlags = { ...noCommandFlags, etcdscope: ['--context=prod'] };
  const answers = { keys: listKeyUses(survey, []), oldVersions: listOldVersions(survey) };
  return storageText({ survey, backups: [], commandFlags, ...answers }, 1_000);
}

/** A widget that is stored as v1, and a definition that stores the first of these versions. */
const widgetKeys = (...versions: readonly string[]) => ({
  '/registry/acme.io/widgets/shop/blue': object('acme.io/v1', 'Widget'),
  '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.acme.io': JSON.stringify({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'widgets.acme.io' },
    spec: {
      group: 'acme.io',
      scope: 'Namespaced',
      names: { plural: 'widgets', kind: 'Widget' },
      versions: versions.map((name, at) => ({ name, served: true, storage: at === 0 })),
    },
  }),
});

test('each rewrite follows a warning and a snapshot of its own', async () => {
  const keys = {
    ...widgetKeys('v2', 'v1'),
    ...sealed(oldKey),
    ...many('secrets', 1, object('v1', 'Secret')),
  };
  const text = await printStorage(
    kubernetesWith([], { keys, encryption: { secrets: [newKey, oldKey, 'identity'] } }),
  );
  const guarded = /drops the fields.*\n +etcdscope snapshot save (\S+) --context=prod\n.*kubectl replace/gu;
  assert.equal(text.match(/kubectl replace/gu)?.length, 3);
  assert.equal(new Set([...text.matchAll(guarded)].map(([, file]) => file)).size, 3);
});

test('a snapshot is saved before a lost version is put back', async () => {
  const [finding] = await listProblems(kubernetesWith([], { keys: widgetKeys('v2') }));
  assert.match(stepsText(finding?.next), /drops the fields/u);
  const lines = finding?.commands?.map((command) => commandText(command, noCommandFlags));
  assert.match(lines?.join('\n') ?? '', /^etcdscope snapshot save \S+\nkubectl patch crd/u);
});

test('different keys with one name are told apart by their position', async () => {
  const [first, second] = [testKey('aescbc', 'key1', 'new'), testKey('aescbc', 'key1', 'old')];
  const encryption = { secrets: [first, second], pods: [first] };
  const print = (key: typeof first) => printStorage(kubernetesWith([], { keys: sealed(key), encryption }));
  const before = await print(second);
  assert.match(before, /no\. 1 of this name\): no, new values are written with it\.\n/u);
  assert.match(before, /no\. 2 of this name\): no, 1 object needs it.*kubectl get secrets/su);
  assert.doesNotMatch(before, /no\. 3/u);
  assert.match(await print(first), /no\. 2 of this name\): yes/u);
  assert.match(await print(testKey('aescbc', 'key1', 'lost')), /no\. 2 of this name\): no/u);
});
