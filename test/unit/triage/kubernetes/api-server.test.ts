import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import type { Readiness } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import type { StartCause } from '../../../../source/triage/evidence/start/cause.js';
import { worstKubernetesSeverity } from '../../../../source/triage/result/severity.js';
import { judgeKubernetes } from '../../../../source/triage/rules/kubernetes/judge.js';
import { encryptValue, testKey } from '../../../support/kubernetes/encryption.js';
import {
  apiServerLog,
  exampleFaults,
  expiredCertificate,
  fullEtcd,
  manifest,
  manifests,
  masterFiles,
  masterWith,
  movedKubernetes,
  refused,
  stoppedKubernetes,
  webhookWithBundle,
} from '../../../support/kubernetes/example-faults.js';
import { type FakeKubernetes, judgeFake, lookAtFake } from '../../../support/kubernetes/fake-kubernetes.js';
import {
  apiService,
  endpoints,
  kubernetesWith,
  minuteMs,
  nowMs,
  service,
  webhook,
} from '../../../support/kubernetes/objects.js';
import { clusterOf, hostOf, memberOf } from '../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../support/triage/local.js';
import { aloneAndDown, staleDatabase, withStartCause } from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const problemsOf = async (kubernetes: FakeKubernetes, atMs = nowMs) =>
  (await judgeFake(kubernetes, atMs)).filter(({ severity }) => severity !== 'ok');

const codesOf = async (kubernetes: FakeKubernetes, atMs?: number) =>
  (await problemsOf(kubernetes, atMs)).map(({ code }) => code);

const notReady = (...checks: readonly string[]): Readiness => ({
  kind: 'not-ready',
  status: 500,
  checks,
  reason: '',
});

const withLog = (readiness: Readiness, ...lines: readonly string[]) =>
  kubernetesWith([], { readiness, files: { ...masterFiles, ...apiServerLog(...lines) } });

const failed = (error: string): string =>
  `E1121 10:41:57.000000 1 run.go:72] "command failed" err=${JSON.stringify(error)}`;

/** Lines of kube-apiserver 1.34. */
const undecrypted =
  'E1121 10:41:57.000000 1 cacher.go:468] cacher (secrets): unexpected ListAndWatch error: failed to list *core.Secret: unable to transform key "/registry/secrets/default/a": no matching prefix found; reinitializing...';
const unconnected =
  'W1121 10:41:57.000000 1 logging.go:55] [core] [Channel #2 SubChannel #4]grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2399", ServerName: "127.0.0.1:2399", }. Err: connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.1:2399: connect: connection refused"';
const gaveUp =
  'F1121 10:41:57.000000 1 instance.go:232] Error creating leases: error creating storage factory: context deadline exceeded';

test('leases that NOSPACE made old are its consequence', async () => {
  const full = { ...stoppedKubernetes, files: masterFiles, etcd: fullEtcd };
  assert.deepEqual(await codesOf(full), ['kube-etcd-alarm', 'leases-not-renewed']);
});

test('a ready API server that names another etcd, and writes nothing here, is said to use that etcd', async () => {
  assert.deepEqual(await codesOf(movedKubernetes), ['api-server-uses-other-etcd']);
  assert.ok(
    !(await codesOf({ ...movedKubernetes, readiness: refused })).includes('api-server-uses-other-etcd'),
  );
});

test('a cluster is never healthy while /readyz fails, however fresh its leases are', async () => {
  const { endpoint } = refused;
  const failures: readonly Readiness[] = [
    refused,
    notReady(),
    notReady('shutdown'),
    { kind: 'silent', endpoint, code: 'ETIMEDOUT' },
    { kind: 'untrusted', endpoint, code: 'CERT_HAS_EXPIRED' },
    { kind: 'unchecked', reason: '401', isDenied: true },
  ];
  for (const readiness of failures) {
    assert.notEqual(
      worstKubernetesSeverity(await judgeFake(withLog(readiness), nowMs)),
      'ok',
      readiness.kind,
    );
  }
  const [unasked] = await problemsOf(withLog({ kind: 'unchecked', reason: 'no CA' }));
  assert.equal(unasked?.code, 'reading-unknown');
  assert.match(formatFacts(unasked.evidence), /\/readyz .*no CA/u);
});

test('one of several API servers is critical if the kubeconfigs lead to no other', async () => {
  const judge = async (outcome: 'works' | 'unreachable') => {
    const admin = {
      user: 'admin',
      path: '/etc/kubernetes/admin.conf',
      server: 'https://10.0.0.1:6443',
      identity: 'kubernetes-admin',
      outcome,
      detail: '',
    } as const;
    const cluster = {
      files: masterFiles,
      readiness: refused,
      apiServers: ['10.0.0.2', '10.0.0.3'],
      observed: { kubeconfigs: [admin] },
    };
    return (await problemsOf(kubernetesWith([], cluster))).map(({ severity }) => severity);
  };
  assert.deepEqual([await judge('works'), await judge('unreachable')], [['warning'], ['critical']]);
});

test('the log names the cause, and only of the present state', async () => {
  const cases: readonly (readonly [FakeKubernetes, string])[] = [
    [withLog(refused, failed('unrecognized feature gate: Foo')), 'api-server-bad-flag'],
    [
      withLog(refused, failed('listen tcp 0.0.0.0:6443: bind: address already in use')),
      'api-server-cannot-listen',
    ],
    [withLog(refused, unconnected, gaveUp), 'api-server-etcd-unreachable'],
    [withLog(notReady('informer-sync'), unconnected, undecrypted), 'api-server-cannot-decrypt'],
    [withLog(notReady('etcd'), undecrypted), 'api-server-etcd-unreachable'],
    [withLog(notReady('informer-sync'), unconnected), 'api-server-unhealthy'],
    [withLog(refused, unconnected), 'api-server-unhealthy'],
  ];
  for (const [cluster, code] of cases) {
    assert.deepEqual(await codesOf(cluster), [code]);
  }
  assert.deepEqual(await codesOf(withLog({ kind: 'ready' }, unconnected, gaveUp)), []);
});

test('a list that keeps failing is reported while /readyz is ok', async () => {
  const failing = withLog({ kind: 'ready' }, undecrypted, undecrypted, undecrypted);
  assert.deepEqual(await codesOf(failing, nowMs - 9_000), ['api-server-cannot-list']);
  assert.deepEqual(await codesOf(failing), []);
});

test('a failing list is no second finding where the stored values name its cause', async () => {
  const key = '/registry/secrets/default/a';
  const failing = withLog({ kind: 'ready' }, undecrypted, undecrypted, undecrypted);
  const causes = [
    [encryptValue(testKey('aescbc', 'lost'), key, Buffer.from('{}')), 'encryption'],
    ['no object', 'values'],
  ] as const;
  for (const [value, rule] of causes) {
    const problems = await problemsOf(
      { ...failing, keys: { [key]: value }, encryption: 'no-flag' },
      nowMs - 9_000,
    );
    assert.deepEqual(
      problems.map((each) => each.rule),
      [rule],
    );
  }
});

const apiManifest = `${manifests}/kube-apiserver.yaml`;

test('a wrong --etcd-servers is compared with the client URLs of an etcd that responds', async () => {
  const etcd = withLocal({
    ...clusterOf([memberOf(1)]),
    host: hostOf({ clientUrls: ['https://127.0.0.1:2379'] }),
  });
  const judge = async (url: string, readiness: Readiness, ...lines: readonly string[]) => {
    const cluster = withLog(readiness, ...lines);
    const files = {
      ...cluster.files,
      [apiManifest]: manifest(
        'kube-apiserver',
        `--client-ca-file=/etc/kubernetes/pki/ca.crt, "--etcd-servers=${url}"`,
      ),
    };
    return (await problemsOf({ ...cluster, files, etcd })).find(({ rule }) => rule === 'api-server');
  };
  const peerUrl = 'https://127.0.0.1:2380';
  for (const found of [
    await judge(peerUrl, refused, gaveUp),
    await judge(peerUrl, notReady('etcd')),
    await judge(peerUrl, { kind: 'silent', endpoint: refused.endpoint, code: 'ETIMEDOUT' }),
  ]) {
    assert.equal(found?.code, 'api-server-etcd-unreachable');
    assert.equal(found.title, 'kubectl is down: the API server cannot reach etcd');
    assert.equal(
      formatFacts(found.evidence),
      '--etcd-servers names 127.0.0.1:2380, but etcd serves clients on 2379',
    );
    assert.equal(found.next, `correct line 5 of ${apiManifest}`);
  }
  for (const url of [
    'https://127.0.0.1:2379',
    'https://etcd.example:2379',
    `${peerUrl},https://10.0.0.241:2379`,
  ]) {
    assert.match(stepsText((await judge(url, refused, gaveUp))?.next), /^compare /u, url);
  }
  assert.match(
    stepsText((await judge('https://10.9.9.9:2379', refused, gaveUp))?.next),
    /^bring the etcd at 10\.9\.9\.9/u,
  );
  assert.equal((await judge('https://127.0.0.1:23790', refused))?.code, 'api-server-unhealthy');
});

test('an unknown feature gate is a fault of --feature-gates', async () => {
  const [found] = await problemsOf(withLog(refused, failed('unrecognized feature gate: Foo')));
  assert.match(found?.title ?? '', /--feature-gates$/u);
});

test('a KMS socket that no mount covers is told from a dead plugin', async () => {
  const judge = async (socket: string, ...checks: readonly string[]) => {
    const error = `failed to decrypt DEK, error: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial unix ${socket}: connect: no such file or directory"`;
    const line = undecrypted.replace('no matching prefix found', error);
    return (await problemsOf(withLog(notReady('informer-sync', ...checks), line)))[0];
  };
  const unmounted = await judge('/var/lib/kms/kms.sock', 'kms-providers');
  assert.equal(unmounted?.code, 'api-server-kms-not-mounted');
  assert.match(stepsText(unmounted?.next), /hostPath volume .*\/var\/lib\/kms/u);
  assert.equal((await judge('/etc/kubernetes/pki/kms.sock'))?.code, 'api-server-kms-failing');
  const [unhealthy] = await problemsOf(withLog(notReady('kms-providers'), undecrypted));
  assert.equal(unhealthy?.code, 'api-server-kms-failing');
});

test('a restart is the remedy only if the configuration on disk reads the objects', async () => {
  const [old, other] = [testKey('aescbc', 'old'), testKey('aescbc', 'other')];
  const key = '/registry/secrets/default/a';
  const keys = { [key]: encryptValue(old, key, Buffer.from('{"apiVersion":"v1","kind":"Secret"}')) };
  const nextWith = async (more: Partial<FakeKubernetes>) =>
    stepsText(
      (await problemsOf({ ...withLog(notReady('informer-sync'), undecrypted), keys, ...more })).find(
        ({ rule }) => rule === 'api-server',
      )?.next,
    );
  assert.match(await nextWith({ encryption: { secrets: [other, old] } }), /older configuration\. Restart/u);
  assert.match(await nextWith({ encryption: { secrets: [other] } }), /finding about encryption/u);
  assert.match(await nextWith({}), /which key/u);
});

const converted = (name: string, reference: object) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name },
  spec: { conversion: { strategy: 'Webhook', webhookClientConfig: { service: reference } } },
});

const serving = (namespace: string, name: string, port: number) => [
  { ...service(namespace, name), spec: { type: 'ClusterIP', ports: [{ port }] } },
  endpoints(namespace, name, [true]),
];

test('a reference to the wrong namespace or port is corrected, and nothing is deleted', async () => {
  const name = 'metrics-server';
  const users = [
    converted('widgets.acme.io', { namespace: 'kube-system', name }),
    webhook('kube-system', name),
    apiService('v1.acme.io', { status: 'True' }),
  ];
  const cases = [
    [serving('acme', name, 443), /exists in namespace acme/u, /service\.namespace/u],
    [serving('kube-system', name, 8000), /has no port 443, only 8000/u, /service\.port/u],
  ] as const;
  for (const [objects, evidence, next] of cases) {
    const findings = await problemsOf(kubernetesWith([...users, ...objects]));
    assert.equal(findings.length, users.length);
    for (const finding of findings) {
      assert.match(formatFacts(finding.evidence), evidence);
      assert.match(stepsText(finding.next), next);
      assert.doesNotMatch(JSON.stringify([finding.next, finding.commands]), /delete/iu);
    }
  }
  assert.deepEqual(await codesOf(kubernetesWith([...users, ...serving('kube-system', name, 443)])), []);
  const [gone] = await problemsOf(kubernetesWith(users.slice(0, 1)));
  assert.match(stepsText(gone?.next), /deletes all of its objects and runs their finalizers/u);
});

test('a ready API server 1.17 that cannot decrypt is not healthy', async () => {
  const line =
    'E1121 10:41:57.000000 1 cacher.go:365] unexpected ListAndWatch error: storage/cacher.go:/secrets: Failed to list *core.Secret: unable to transform key "/registry/secrets/default/a": output array was not large enough for encryption';
  const [found] = await problemsOf(withLog({ kind: 'ready' }, line, line, line), nowMs - 9_000);
  assert.equal(found?.title, 'the API server of this host cannot list secrets');
});

test('the etcd for events is named if the API server cannot reach it', async () => {
  const judge = async (port: number) => {
    const flags = `--etcd-servers=https://127.0.0.1:2379, "--etcd-servers-overrides=/events#https://127.0.0.1:${port}"`;
    const files = {
      ...masterWith({ [apiManifest]: manifest('kube-apiserver', flags) }),
      ...apiServerLog(unconnected, gaveUp),
    };
    const found = await problemsOf(kubernetesWith([], { readiness: refused, files }));
    return stepsText(found.find(({ code }) => code === 'api-server-etcd-unreachable')?.next);
  };
  assert.match(
    await judge(2399),
    /start the etcd at 127\.0\.0\.1:2399, or correct --etcd-servers-overrides/u,
  );
  assert.match(await judge(239), /compare --etcd-servers/u);
});

test('a ready API server is not healthy while its etcd for events is down', async () => {
  const { hostApiServer = assert.fail(), ...evidence } = await lookAtFake(withLog({ kind: 'ready' }), nowMs);
  const listTitles = (failure: string | undefined) => {
    const otherEtcds = [{ resource: 'events', endpoints: ['https://10.0.0.1:2381'], failure }];
    return judgeKubernetes({ ...evidence, hostApiServer: { ...hostApiServer, otherEtcds } })
      .filter(({ rule, severity }) => rule === 'api-server' && severity !== 'ok')
      .map(({ title }) => title);
  };
  assert.deepEqual(listTitles('ECONNREFUSED'), ['the etcd for events does not respond']);
  assert.deepEqual(listTitles('timeout'), ['whether the etcd for events responds']);
  assert.deepEqual(listTitles(undefined), []);
});

test('each kind that cannot be listed is named once', async () => {
  const lines = ['a', 'b', 'c'].map(
    (kind) =>
      `E1121 10:41:57.000000 1 cacher.go:468] cacher (${kind}.acme.io): unexpected ListAndWatch error: failed to list acme.io/v1, Kind=X: conversion webhook for acme.io/v1beta1, Kind=X failed: EOF; reinitializing...`,
  );
  const { files = {} } = withLog({ kind: 'ready' }, ...lines, ...lines, ...lines);
  const objects = [
    converted('a.acme.io', { namespace: 'acme', name: 'hook', port: 8443 }),
    converted('b.acme.io', { namespace: 'acme', name: 'hook' }),
    ...serving('acme', 'hook', 443),
  ];
  const findings = await problemsOf(
    kubernetesWith(objects, { files, readiness: { kind: 'ready' } }),
    nowMs - 9_000,
  );
  assert.deepEqual(
    findings.map(({ code, title }) => [code, title.match(/\w\.acme\.io/gu)]),
    [
      ['conversion-webhook-unavailable', ['a.acme.io']],
      ['api-server-cannot-list', ['b.acme.io', 'c.acme.io']],
    ],
  );
  assert.doesNotMatch(JSON.stringify(findings), /damaged/u);
});

test('a copy that runs with other storage flags is critical while the API server is ready', async () => {
  const judge = async (flag: string, copy = `${apiManifest}.bak`) => {
    const files = masterWith({
      [apiManifest]: manifest('kube-apiserver', flag),
      [copy]: manifest('kube-apiserver'),
    });
    return (await problemsOf(kubernetesWith([], { files }))).find(({ rule }) => rule === 'static-pods')
      ?.severity;
  };
  assert.equal(await judge('--encryption-provider-config=/etc/kubernetes/pki/ca.crt'), 'critical');
  assert.equal(await judge('--etcd-prefix=/other'), 'critical');
  assert.equal(await judge('--v=2'), 'warning');
  assert.equal(await judge('--etcd-prefix=/other', `${manifests}/a.yaml`), 'warning');
});

test('an unknown fatal line is quoted without keys and control characters', async () => {
  const key = Buffer.alloc(32, 'secret').toString('base64');
  const [finding] = await problemsOf(withLog(refused, `Error: \u001b[2Jnew trouble with ${key}`));
  assert.match(formatFacts(finding?.evidence), /new trouble with/u);
  assert.ok(
    !formatFacts(finding?.evidence).includes(key.slice(0, 8)) &&
      !formatFacts(finding?.evidence).includes('\u001b'),
  );
});

test('the failure of the API server comes before faults that cannot cause it', async () => {
  const files = masterWith({
    [`${manifests}/kube-scheduler.yaml`]: '[',
    ...apiServerLog('Error: unknown flag: --x'),
  });
  const keys = { '/registry/pods/kube-system/broken': 'k8s' };
  const [first] = await codesOf({ ...stoppedKubernetes, files, keys, readiness: refused });
  assert.equal(first, 'api-server-bad-flag');
  const unready = { ...withLog(notReady('informer-sync')), keys };
  assert.deepEqual(
    (await problemsOf(unready)).map(({ rule }) => rule),
    ['values', 'api-server'],
  );
});

test('of several manifests of a pod, the last valid one runs', async () => {
  const good = manifest('etcd');
  const codesWith = (files: Readonly<Record<string, string>>) =>
    codesOf(
      kubernetesWith([], {
        files: masterWith(
          Object.fromEntries(Object.entries(files).map(([name, text]) => [`${manifests}/${name}`, text])),
        ),
      }),
    );
  const replaced = 'manifest-shadowed';
  assert.deepEqual(await codesWith({ 'etcd.yaml': good, 'etcd.yaml.bak': good }), [replaced]);
  assert.deepEqual(await codesWith({ 'etcd.yaml': '[', 'etcd.yaml.bak': good }), [replaced]);
  assert.deepEqual(await codesWith({ 'etcd.yaml': good, 'backup.yaml': good }), ['manifest-duplicate']);
  assert.deepEqual(await codesWith({ 'etcd.yaml': good, '.etcd.yaml.swp': good, 'etcd.yaml~': '[' }), []);
  assert.deepEqual(
    await codesWith({ 'etcd.yaml': good, 'etcd-events.yaml': good.replace('name: etcd', 'name: events') }),
    [],
  );
});

test('a fault in the configuration of etcd that its own triage names gets no second advice', async () => {
  const key = '/etc/kubernetes/pki/etcd/server.key';
  const files = masterWith({ [`${manifests}/etcd.yaml`]: manifest('etcd', `--key-file=${key}`) });
  const codesWith = async (cause: StartCause) =>
    (await judgeFake(kubernetesWith([], { etcd: withStartCause(aloneAndDown, cause), files }), nowMs))
      .filter(({ rule }) => rule === 'static-pods')
      .map(({ code }) => code);
  const title = `${key} does not exist`;
  assert.deepEqual(await codesWith(staleDatabase), ['manifest-file-missing']);
  assert.deepEqual(
    await codesWith({ id: 'key-mismatch', concerns: 'configuration', title, evidence: '' }),
    [],
  );
});

test('only files that the program reads have to be mounted', async () => {
  const codesWith = (flag: string) =>
    codesOf(
      kubernetesWith([], {
        files: masterWith({ [`${manifests}/kube-scheduler.yaml`]: manifest('kube-scheduler', `'${flag}'`) }),
      }),
    );
  assert.deepEqual(await codesWith('--config=/etc/kubernetes/pki2/a.yaml'), ['manifest-file-not-mounted']);
  const harmless = [
    '--log-file=/var/log/scheduler.log',
    '--client-ca-file=/etc/pki/tls/certs/ca-bundle.crt',
    '--tls-sni-cert-key=/etc/kubernetes/pki/ca.crt,/etc/kubernetes/pki/ca.crt:acme.io',
    '--config=/etc/$(NAME)/a.yaml',
  ];
  for (const flag of harmless) {
    assert.deepEqual(await codesWith(flag), [], flag);
  }
});

test('a caBundle counts when none of its certificates is valid', async () => {
  const judge = async (pem: string, policy?: string, atMs?: number) =>
    (await problemsOf(kubernetesWith([webhookWithBundle(pem, policy)]), atMs))
      .filter(({ code }) => code === 'webhook-bad-ca-bundle')
      .map(({ severity, evidence }) => `${severity}: ${/expired|PEM/u.exec(formatFacts(evidence))?.[0]}`);
  assert.deepEqual(await judge(expiredCertificate), ['critical: expired']);
  assert.deepEqual(await judge(expiredCertificate, 'Ignore'), ['warning: expired']);
  assert.deepEqual(await judge('\n'), ['critical: PEM']);
  assert.deepEqual(await judge(''), []);
  const junk = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  assert.deepEqual(await judge(junk + expiredCertificate, 'Fail', nowMs - 10_000 * minuteMs), []);
});

test('an expired caBundle stops conversions, and an aggregated API that calls itself available', async () => {
  const caBundle = Buffer.from(expiredCertificate).toString('base64');
  const service = { namespace: 'kube-system', name: 'metrics-server' };
  const objects = [
    { ...apiService('v1.acme.io', { status: 'True' }), spec: { service, caBundle } },
    endpoints(service.namespace, service.name, [true]),
    {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'widgets.acme.io' },
      spec: { conversion: { strategy: 'Webhook', webhookClientConfig: { service, caBundle } } },
    },
  ];
  assert.deepEqual(await codesOf(kubernetesWith(objects)), [
    'conversion-webhook-bad-ca-bundle',
    'api-service-bad-ca-bundle',
  ]);
});

test('a flood comes before an API server that is not ready for no other reason', async () => {
  const [flooded] = exampleFaults.floods;
  assert.ok(flooded !== undefined);
  const rulesOf = async (readiness: Readiness) =>
    (await problemsOf({ ...flooded, files: masterFiles, readiness })).map(({ rule }) => rule);
  assert.deepEqual(await rulesOf(notReady('informer-sync')), ['floods', 'api-server']);
  assert.deepEqual(await rulesOf(notReady('kms-providers')), ['api-server', 'floods']);
});
