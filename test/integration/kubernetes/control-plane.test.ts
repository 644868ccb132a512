import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { createEtcdClient } from '../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../source/etcd/client/environment.js';
import { localConnection } from '../../../source/etcd/connect/options.js';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { createKeyring } from '../../../source/kubernetes/encryption/create-keyring.js';
import { EtcdObjects } from '../../../source/kubernetes/objects/etcd-objects.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { commandText } from '../../../source/messages/command-text.js';
import { collectKubernetesEvidence } from '../../../source/triage/collect/kubernetes/collect.js';
import { createStorageProbe } from '../../../source/triage/collect/kubernetes/probe-storage.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import type { Finding } from '../../../source/triage/result/finding.js';
import { nextText } from '../../../source/triage/result/finding.js';
import { judgeKubernetes } from '../../../source/triage/rules/kubernetes/judge.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { batchPortsOf } from '../../support/etcd/fake-range.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { haveKubernetes, kubernetesBinary, startApiServer } from '../../support/kubernetes/api-server.js';
import { startComponent } from '../../support/kubernetes/component.js';
import { runProgram } from '../../support/program/run-program.js';
import { openTerminal } from '../../support/program/terminal.js';
import { typeCommand } from '../../support/program/type-command.js';
import { makeKubeadmHost } from './kubeadm-host.js';

const minuteMs = 60_000;
const dayMs = 24 * 60 * minuteMs;

const encryption = `
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc: {keys: [{name: key-of-may, secret: ${Buffer.alloc(32, 7).toString('base64')}}]}
  - identity: {}
`;

const node = (name: string, role: string) => `
apiVersion: v1
kind: Node
metadata: {name: ${name}, labels: {${role}}}
`;

const lease = (name: string, renewedAtMs: number, namespace = 'kube-node-lease') =>
  JSON.stringify({
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name, namespace },
    spec: {
      holderIdentity: name,
      leaseDurationSeconds: 40,
      renewTime: new Date(renewedAtMs).toISOString().replace('Z', '000Z'),
    },
  });

const dnsPod = `
apiVersion: v1
kind: Pod
metadata: {name: coredns-7d4b9c8f5b-x2x7k, namespace: kube-system}
spec:
  nodeName: master-1
  containers: [{name: coredns, image: 'registry.k8s.io/coredns/coredns:v1.12.1'}]
`;

const podStatus = (container: object) =>
  JSON.stringify({ status: { phase: 'Running', containerStatuses: [{ name: 'coredns', ...container }] } });
const running = { ready: true, restartCount: 0, image: 'i', imageID: 'i', state: { running: {} } };
const crashing = {
  ...running,
  ready: false,
  restartCount: 12,
  state: {
    waiting: { reason: 'CrashLoopBackOff', message: 'back-off 5m0s restarting failed container=coredns' },
  },
  lastState: { terminated: { exitCode: 1, reason: 'Error' } },
};

/** A policy engine that is asked about all pods, also its own. */
const guard = `
apiVersion: v1
kind: Service
metadata: {name: guard, namespace: guard}
spec: {selector: {app: guard}, ports: [{port: 443}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: guard}
webhooks:
- name: pods.guard.acme.io
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {namespace: guard, name: guard}}
  rules: [{operations: [CREATE], apiGroups: [''], apiVersions: [v1], resources: [pods]}]
`;

const widgets = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.acme.io}
spec:
  group: acme.io
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget}
  conversion:
    strategy: Webhook
    webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: acme, name: widget-conversion}}}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
`;

const metrics = `
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1beta1.metrics.k8s.io}
spec:
  group: metrics.k8s.io
  version: v1beta1
  groupPriorityMinimum: 100
  versionPriority: 100
  insecureSkipTLSVerify: true
  service: {namespace: kube-system, name: metrics-server}
`;

/** A namespace that cannot be deleted, because no program removes the finalizer of an object in it. */
const blocked = `
apiVersion: v1
kind: Namespace
metadata: {name: old-shop}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: order, namespace: old-shop, finalizers: [acme.io/archive]}
`;

test('each fault of a control plane is found, also when no API server runs any more', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const root = await makeKubeadmHost(t);
  const at = (path: string) => join(root, 'etc/kubernetes', path);
  const etcd = await startEtcd({ version: '3.6' });
  t.after(() => etcd.stop());
  const [endpoint = ''] = etcd.endpoints;
  await writeFile(at('encryption.yaml'), encryption);
  const api = await startApiServer(endpoint, [
    '--allow-privileged',
    `--client-ca-file=${at('pki/ca.crt')}`,
    `--encryption-provider-config=${at('encryption.yaml')}`,
  ]);
  t.after(() => api.stop());
  const apply = (manifest: string) => api.kubectl(['apply', '-f', '-'], manifest);
  const stopManager = startComponent(api, 'kube-controller-manager', [
    `--service-account-private-key-file=${join(api.directory, 'account.key')}`,
    `--root-ca-file=${at('pki/ca.crt')}`,
  ]);
  t.after(stopManager);
  const stopScheduler = startComponent(api, 'kube-scheduler');
  t.after(stopScheduler);
  const client = createEtcdClient(localConnection(endpoint), systemEnvironment);
  t.after(() => client.close());
  const look = async (laterMs = 0): Promise<readonly Finding[]> =>
    judgeKubernetes(
      await collectKubernetesEvidence({
        source: new EtcdObjects(client, '/registry/'),
        probeStorage: createStorageProbe({ ...batchPortsOf(client.kv.range), root: '/registry/' }, async () =>
          createKeyring({ kind: 'no-flag', evidence: 'kube-apiserver.yaml' }),
        ),
        host: machineHostFiles(root),
        podsMax: 1_000,
        isHostOfCluster: false,
        nowMs: () => Date.now() + laterMs,
        signal: new AbortController().signal,
      }),
    );
  const triageLine = `export ETCDSCOPE_ROOT='${root}'; etcdscope kube triage -w json --endpoints=${endpoint}`;
  const env = { ETCDSCOPE_ROOT: '/nonexistent' };
  const triage = (...flags: readonly string[]) =>
    runProgram(['triage', `--endpoints=${endpoint}`, ...flags], { env });
  const setPodStatus = (container: object) =>
    api.kubectl([
      ...['patch', 'pod', '-n', 'kube-system', 'coredns-7d4b9c8f5b-x2x7k', '--subresource=status'],
      ...['--type=merge', '-p', podStatus(container)],
    ]);

  await t.test('a fresh cluster has no finding', async () => {
    await apply(node('master-1', 'node-role.kubernetes.io/control-plane: ""'));
    await apply(lease('master-1', Date.now()));
    await apply(dnsPod);
    await setPodStatus(running);
    await eventuallySucceeds('the controllers work, and the authority is known', async () => {
      await api.kubectl(['get', 'lease', '-n', 'kube-system', 'kube-scheduler', 'kube-controller-manager']);
      await api.kubectl(['get', 'cm', '-n', 'kube-system', 'kube-root-ca.crt']);
    });
    await apply(lease('master-1', Date.now()));
    const findings = await look();
    assert.deepEqual(
      findings.filter(({ severity }) => severity !== 'ok'),
      [],
    );
    await typeCommand(`${triageLine} | grep -q '"verdict": "ok"'`, '3.6');
    assert.ok(
      findings.some(({ rule }) => rule === 'static-pods'),
      'the files of this host were judged, too',
    );
  });

  /** The finding with this code, and with these names or figures in its title. */
  const find = (findings: readonly Finding[], code: string, title = /./u) => {
    const found = findings.find((finding) => finding.code === code && title.test(finding.title));
    assert.ok(
      found,
      `${code} ${title} in:\n${findings.map((each) => `${each.code}: ${each.title}`).join('\n')}`,
    );
    return found;
  };
  const conditionsOf = (namespace: string) =>
    api.kubectl(['get', 'ns', namespace, '-o', 'jsonpath={.status.conditions[?(@.status=="True")].type}']);

  await t.test('a silent node and a scheduler that stopped are found while others continue', async () => {
    await stopScheduler();
    await apply(node('worker-1', 'zone: a'));
    await apply(lease('worker-1', Date.now() - 12 * minuteMs));
    const renewTime = new Date(Date.now() - 10 * minuteMs).toISOString().replace('Z', '000Z');
    await api.kubectl([
      'patch',
      'lease',
      '-n',
      'kube-system',
      'kube-scheduler',
      '--type=merge',
      '-p',
      JSON.stringify({ spec: { renewTime } }),
    ]);
    const findings = await eventually('others have renewed their leases', async () => {
      await apply(lease('master-1', Date.now()));
      const all = await look();
      return all.some(({ rule, severity }) => rule === 'controllers' && severity === 'critical') && all;
    });
    const scheduler = find(findings, 'scheduler-down', / 1\dm/u);
    assert.equal(scheduler.severity, 'critical');
    const silent = find(findings, 'node-not-reporting', /worker-1 .* 1\dm/u);
    assert.match(formatFacts(silent.evidence), /lease of worker-1/u);
  });

  await t.test('the faults are real: the API server and the controllers suffer from them', async () => {
    await apply(blocked);
    await api.kubectl(['delete', 'ns', 'old-shop', '--wait=false']);
    await eventually('the controller manager says what remains', async () =>
      (await conditionsOf('old-shop')).includes('NamespaceFinalizersRemaining'),
    );
    await setPodStatus(crashing);
    await api.kubectl(['create', 'secret', 'generic', 'token', '-n', 'kube-system', '--from-literal=a=b']);
    const request = execFileSync(
      'openssl',
      ['req', '-new', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=ann', '-keyout', join(root, 'ann.key')],
      { stdio: ['ignore', 'pipe', 'ignore'] },
    );
    await apply(
      JSON.stringify({
        apiVersion: 'certificates.k8s.io/v1',
        kind: 'CertificateSigningRequest',
        metadata: { name: 'ann' },
        spec: {
          request: request.toString('base64'),
          signerName: 'kubernetes.io/kube-apiserver-client',
          usages: ['client auth'],
        },
      }),
    );
    await api.kubectl(['create', 'ns', 'guard']);
    await apply(guard);
    const createGuard = () => api.kubectl(['run', 'guard', '-n', 'guard', '--image=guard']);
    const deleteGuard = () => api.kubectl(['delete', 'pod', '-n', 'guard', 'guard', '--force']);
    await eventually('the webhook is missed', () =>
      createGuard().then(
        () => deleteGuard().then(() => false),
        (error: Error) => /failed calling webhook "pods\.guard\.acme\.io"/u.test(error.message),
      ),
    );
    const deadlock = find(await look(), 'webhook-unavailable', /pods\.guard\.acme\.io/u);
    const patch = deadlock.commands?.find(({ words }) => words[0] === 'kubectl')?.words.slice(1) ?? [];
    // This master is only a tree of files, so the test's kubectl has its own kubeconfig.
    assert.equal(patch.pop(), '--kubeconfig=/etc/kubernetes/admin.conf');
    await api.kubectl(patch);
    await eventually('its own pods can be created again', () =>
      createGuard().then(
        () => true,
        () => false,
      ),
    );
    await deleteGuard();
    await api.kubectl(patch.map((word) => word.replace('Ignore', 'Fail')));
    await apply(widgets);
    await apply(metrics);
    await api.kubectl(['create', 'ns', 'new-shop']);
    await api.kubectl(['delete', 'ns', 'new-shop', '--wait=false']);
    await eventually('the controller manager cannot ask the missing API', async () =>
      (await conditionsOf('new-shop')).includes('NamespaceDeletionDiscoveryFailure'),
    );
  });

  const renewLeases = async (renewedAtMs: number): Promise<void> => {
    const renewTime = new Date(renewedAtMs).toISOString().replace('Z', '000Z');
    for (const [namespace, name] of [
      ['kube-node-lease', 'master-1'],
      ['kube-system', 'kube-controller-manager'],
      ['kube-node-lease', 'master-1'],
    ] as const) {
      const patch = JSON.stringify({ spec: { renewTime } });
      await api.kubectl(['patch', 'lease', '-n', namespace, name, '--type=merge', '-p', patch]);
    }
  };

  await t.test('an API server that no client reaches is one cause', async () => {
    await stopManager();
    await renewLeases(Date.now() - 5 * minuteMs);
    const findings = await look();
    find(findings, 'api-server-cut-off', / 5m/u);
    assert.ok(
      !findings.some(({ code }) => code === 'controller-manager-down' || code === 'all-nodes-not-reporting'),
    );
  });

  await t.test('without an API server everything is judged as it was at its end', async () => {
    // As if it had gone on for ten minutes: some faults are only reported after a while.
    await renewLeases(Date.now() + 10 * minuteMs);
    await etcd.etcdctl('put', '/registry/pods/kube-system/broken', 'k8s');
    await assert.rejects(api.kubectl(['get', 'pods', '-n', 'kube-system', '--chunk-size=1']));
    const inspector = openTerminal([`--endpoints=${endpoint}`], { env, columns: 120, rows: 40 });
    t.after(() => inspector.kill());
    await inspector.see(/✖ (?:Kubernetes|K8s): /u);
    inspector.type('5');
    await inspector.see(/Triage ─ (?![^\n]*still)[^\n]* critical/u);
    assert.doesNotMatch(inspector.screen(), /no API server/u);
    await api.stop();
    const findings = await eventually('etcd has deleted the sign of life', async () => {
      const all = await look(70 * minuteMs);
      return all.some(({ rule, severity }) => rule === 'api-server' && severity === 'critical') && all;
    });
    for (const [code, severity, title] of [
      ['api-server-stopped', 'critical', / (?:60m|59m)/u],
      ['encryption-config-missing', 'critical', /^secrets /u],
      ['damaged-value', 'critical', /^1 value/u],
      ['scheduler-down', 'critical', / 2\dm .*before/u],
      ['webhook-unavailable', 'critical', /pods\.guard\.acme\.io/u],
      ['conversion-webhook-unavailable', 'warning', /widgets\.acme\.io/u],
      ['node-not-reporting', 'critical', /worker-1/u],
      ['system-pod-failing', 'warning', /coredns.*CrashLoopBackOff/u],
      ['api-service-unavailable', 'warning', /v1beta1\.metrics\.k8s\.io/u],
      ['namespace-terminating', 'warning', /old-shop/u],
      ['namespace-terminating', 'warning', /new-shop/u],
      ['csr-not-approved', 'warning', /^1 /u],
    ] as const) {
      assert.equal(find(findings, code, title).severity, severity, code);
    }
    const said = findings.filter(({ severity }) => severity !== 'ok').map(({ title }) => title);
    assert.equal(said.length, 12, said.join('\n'));
    const flags = { ...noCommandFlags, etcdscope: [`--endpoints=${endpoint}`] };
    const commands = findings.flatMap((finding) => finding.commands ?? []);
    // `damaged` ends with 1, because it finds something.
    const own = commands.filter(({ program, words }) => program === 'etcdscope' && words[0] === 'kube');
    assert.ok(own.length >= 6, 'most findings have a step that needs no API server');
    for (const command of own) {
      await typeCommand(commandText(command, flags), '3.6');
    }
    await typeCommand(`${triageLine}; test $? -eq 2`, '3.6');
    await inspector.see('no API server has run');
    inspector.type('q');
  });

  await t.test(
    'the verdict and the exit code of triage include Kubernetes, unless it is left out',
    async () => {
      const person = openTerminal(['triage', `--endpoints=${endpoint}`], { env, columns: 200, rows: 60 });
      const [piped, json, full, alone] = await Promise.all([
        triage(),
        triage('-w', 'json'),
        triage('-w', 'json', '--kubernetes'),
        triage('--etcd-only'),
      ]);
      await person.see(/^✖ 1 value cannot be decoded/mu);
      assert.match(piped.stdout, /^✖ 1 value cannot be decoded/u);
      assert.deepEqual([await person.exited, piped.code], [2, 2]);
      for (const { code, stdout } of [json, full]) {
        const { verdict, kubernetesVerdict, findings } = JSON.parse(stdout);
        assert.deepEqual([code, verdict, kubernetesVerdict], [2, 'critical', 'critical']);
        assert.match(findings[0].title, /^1 value cannot be decoded/u);
      }
      assert.doesNotMatch(alone.stdout, /✖|API server/u);
      // A busy machine may give etcd a warning about its disk.
      assert.ok(alone.code === 0 || alone.code === 1, alone.stdout);
    },
  );

  await t.test('this host shows why its control plane does not start', async () => {
    const manifest = (program: string) => at(`manifests/${program}.yaml`);
    await mkdir(at('manifests-off'));
    await rename(manifest('kube-scheduler'), at('manifests-off/kube-scheduler.yaml'));
    await writeFile(manifest('kube-controller-manager'), 'spec: {containers: [');
    await rm(at('pki/front-proxy-ca.crt'));
    // The kubelet keeps this log of an API server that was started with a missing file.
    const { stderr } = spawnSync(
      kubernetesBinary('kube-apiserver'),
      [
        ...['--etcd-servers=http://127.0.0.1:1', '--advertise-address=127.0.0.1'],
        ...['--service-account-issuer=https://kubernetes', '--service-account-key-file=/nonexistent/sa.pub'],
        ...[`--service-account-signing-key-file=${at('pki/sa.key')}`, `--cert-dir=${join(root, 'tmp')}`],
      ],
      { encoding: 'utf8', timeout: 30_000 },
    );
    const log = join(root, 'var/log/pods/kube-system_kube-apiserver-master-1_5a1e/kube-apiserver');
    await mkdir(log, { recursive: true });
    const lines = stderr.trimEnd().split('\n');
    await writeFile(
      join(log, '3.log'),
      lines.map((line) => `${new Date().toISOString()} stderr F ${line}\n`).join(''),
    );

    const findings = await look(70 * minuteMs);
    assert.match(
      formatFacts(find(findings, 'api-server-stopped').evidence),
      /ends with: .*\/nonexistent\/sa\.pub/u,
    );
    const moved = find(findings, 'manifest-missing', /kube-scheduler/u);
    assert.deepEqual(moved.commands?.[0]?.words, [
      'mv',
      '/etc/kubernetes/manifests-off/kube-scheduler.yaml',
      '/etc/kubernetes/manifests/kube-scheduler.yaml',
    ]);
    find(findings, 'manifest-unreadable', /kube-controller-manager/u);
    const lacking = find(findings, 'manifest-file-missing', /^kube-apiserver .*front-proxy-ca\.crt/u);
    assert.match(formatFacts(lacking.evidence), /--requestheader-client-ca-file/u);

    const nextYear = await look(400 * dayMs);
    const expired = find(nextYear, 'kube-certificate-expired', /^\d+ certificates .* 3\dd/u);
    assert.match(nextText(expired, noCommandFlags), /etcdscope repair$/u);
  });
});
