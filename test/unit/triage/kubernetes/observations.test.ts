import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { after } from 'node:test';
import type { TLSSocket } from 'node:tls';
import { findCallerKubeconfig } from '../../../../source/host/credentials/caller-kubeconfig.js';
import { findRuns, keepsRestarting } from '../../../../source/host/logs/runs.js';
import { observeHost } from '../../../../source/triage/collect/kubernetes/host/observe-host.js';
import { readKubernetesHost } from '../../../../source/triage/collect/kubernetes/host/read-host.js';
import type { HostComponent } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import { type CertificateFiles, createAuthority, loopbackHosts } from '../../../support/etcd/certificates.js';
import { manifest, manifests, masterWith } from '../../../support/kubernetes/example-faults.js';
import {
  type FakeKubernetes,
  type FakeObject,
  hostWith,
  judgeFake,
} from '../../../support/kubernetes/fake-kubernetes.js';
import {
  bootstrapToken,
  clusterRoleBinding,
  deletedVolume,
  kubeadmConfig,
  newPod,
} from '../../../support/kubernetes/installed-objects.js';
import {
  crashing,
  kubernetesWith,
  lease,
  minuteMs,
  neverStarted,
  nowMs,
  pod,
  timeBefore,
  workload,
} from '../../../support/kubernetes/objects.js';
import { apiServerOf } from '../../../support/repair/diagnoses.js';
import { clusterOf, memberId, memberOf, silentMember } from '../../../support/triage/cluster-evidence.js';
import { test } from '../../../support/untimed-test.js';

const listProblems = async (cluster: FakeKubernetes): Promise<readonly string[]> =>
  (await judgeFake(cluster, nowMs))
    .filter(({ severity }) => severity !== 'ok')
    .map(({ severity, code }) => `${severity} ${code}`);

const [ca, otherCa] = await Promise.all([createAuthority(), createAuthority('another CA')]);
const [serving, admin, kubelet, expired, stranger] = await Promise.all([
  ca.issue({ commonName: 'kube-apiserver', hosts: loopbackHosts }),
  ca.issue({ commonName: 'kubernetes-admin' }),
  ca.issue({ commonName: 'system:node:master-1' }),
  ca.issue({ commonName: 'kubernetes-admin', validFrom: new Date(1e12), validTo: new Date(1.1e12) }),
  otherCa.issue({ commonName: 'kubernetes-admin' }),
]);
const tls = {
  cert: serving.certificate,
  key: serving.key,
  ca: ca.certificate,
  requestCert: true,
  rejectUnauthorized: false,
};
/** The statuses of the next requests that go to the kubelet. */
const kubeletStatuses: number[] = [];
const api = createServer(tls, ({ socket, url }, response) => {
  const status = url?.endsWith('/proxy/healthz') ? kubeletStatuses.shift() : undefined;
  response.writeHead(status ?? ((socket as TLSSocket).authorized ? 200 : 401)).end();
});
await once(api.listen(0, '127.0.0.1'), 'listening');
after(() => Promise.all([api.close(), ca.remove(), otherCa.remove()]));
const { port } = api.address() as AddressInfo;

const encode = (pem: string): string => Buffer.from(pem).toString('base64');
const kubeconfig = (
  client: CertificateFiles,
  authority = ca,
  server = `https://127.0.0.1:${port}`,
): string => `
clusters: [{cluster: {server: "${server}", certificate-authority-data: "${encode(authority.certificate)}"}}]
users: [{user: {client-certificate-data: "${encode(client.certificate)}", client-key-data: "${encode(client.key)}"}}]`;

const [pki, own] = ['/etc/kubernetes/pki', '/home/ann/.kube/config'];
const keyFlags = [
  `--service-account-signing-key-file=${pki}/sa.key`,
  `--service-account-key-file=${pki}/sa.pub`,
  `--service-account-key-file=${pki}/old.pub`,
];

async function observeFiles(changes: Readonly<Record<string, string | undefined>>) {
  const files = masterWith({
    [`${manifests}/kube-apiserver.yaml`]: manifest('kube-apiserver', keyFlags.join(', ')),
    // Port 0 turns the health endpoint off, so that no request goes to a port of this machine.
    [`${manifests}/kube-scheduler.yaml`]: manifest('kube-scheduler', '--secure-port=0'),
    [`${manifests}/kube-controller-manager.yaml`]: manifest('kube-controller-manager', '--secure-port=0'),
    [`${pki}/sa.key`]: serving.key,
    [`${pki}/sa.pub`]: serving.certificate,
    [`${pki}/old.pub`]: admin.certificate,
    '/etc/kubernetes/admin.conf': kubeconfig(admin),
    '/etc/kubernetes/kubelet.conf': kubeconfig(kubelet),
    ...changes,
  });
  const host = await readKubernetesHost(hostWith(files));
  assert.ok(host);
  return observeHost(host, {
    environment: { HOME: '/home/ann' },
    timeoutMs: 60_000,
    nowMs: Date.now(),
    signal: new AbortController().signal,
  });
}

const judgeFiles = async (changes: Readonly<Record<string, string | undefined>>) =>
  listProblems(kubernetesWith([], { observed: await observeFiles(changes) }));

test('one closed connection from the API server to the kubelet is no fault', async () => {
  const findFailure = async (...statuses: number[]) => {
    kubeletStatuses.push(...statuses);
    const { kubeconfigs } = await observeFiles({});
    assert.deepEqual(kubeletStatuses, []);
    return kubeconfigs?.find(({ user }) => user === 'admin')?.kubeletFailure;
  };
  assert.equal(await findFailure(503), undefined);
  assert.match((await findFailure(503, 503)) ?? '', /^HTTP 503/u);
});

test('keys must match, also while several public keys are in use', async () => {
  assert.deepEqual(await judgeFiles({}), []);
  assert.deepEqual(await judgeFiles({ [`${pki}/sa.key`]: kubelet.key }), ['warning key-files-mismatch']);
  assert.deepEqual(await judgeFiles({ [`${pki}/sa.key`]: '' }), ['warning key-file-unusable']);
});

test('a kubeconfig of this cluster must work, and a kubeconfig of another cluster is not judged', async () => {
  const cache = { [`/home/ann/.kube/cache/discovery/127.0.0.1_${port}/servergroups.json`]: '' };
  for (const text of [
    kubeconfig(expired),
    kubeconfig(stranger),
    kubeconfig(admin, otherCa),
    kubeconfig(kubelet),
    '',
    undefined,
  ]) {
    assert.deepEqual(await judgeFiles({ ...cache, [own]: text }), ['warning kubeconfig-broken']);
  }
  assert.deepEqual(await judgeFiles({ ...cache, [own]: kubeconfig(admin) }), []);
  assert.deepEqual(await judgeFiles({ [own]: kubeconfig(expired, otherCa, 'https://other.invalid') }), []);
});

test('a kubeconfig must select a context, unless its owner chooses among several', async () => {
  const select = (
    current: string,
    ...names: string[]
  ) => `${kubeconfig(admin).replaceAll('[{', '[{name: n, ')}
contexts: [${names.map((name) => `{name: ${name}, context: {cluster: n, user: n}}`)}]
current-context: "${current}"`;
  const path = '/etc/kubernetes/admin.conf';
  for (const current of ['', 'gone']) {
    const observed = await observeFiles({ [path]: select(current, 'prod') });
    const findings = await judgeFake(kubernetesWith([], { observed }), nowMs);
    assert.deepEqual(
      findings
        .find(({ code }) => code === 'kubeconfig-broken')
        ?.commands?.map(({ words }) => words.join(' ')),
      [`kubectl --kubeconfig ${path} config use-context prod`],
    );
  }
  assert.deepEqual(await judgeFiles({ [path]: select('prod', 'prod'), [own]: select('', 'a', 'b') }), []);
  assert.deepEqual(await judgeFiles({ [own]: select('gone', 'a', 'b') }), ['warning kubeconfig-broken']);
});

test('a wrong port in a kubeconfig of this cluster is a fault of that file alone', async () => {
  const closed = createServer().listen(0, '127.0.0.1');
  await once(closed, 'listening');
  const wrong = `https://127.0.0.1:${(closed.address() as AddressInfo).port}`;
  await once(closed.close(), 'close');
  assert.deepEqual(
    await judgeFiles({ [`${pki}/ca.crt`]: ca.certificate, [own]: kubeconfig(admin, ca, wrong) }),
    ['warning kubeconfig-broken'],
  );
  // All files name that port, so it may be a load balancer that is down.
  const all = {
    '/etc/kubernetes/admin.conf': kubeconfig(admin, ca, wrong),
    '/etc/kubernetes/kubelet.conf': kubeconfig(kubelet, ca, wrong),
  };
  assert.deepEqual(await judgeFiles(all), ['critical api-server-address-unreachable']);
});

test('the kubeconfig of a sudo user is found behind a wrapper, but not from a root shell', async () => {
  const files = hostWith({
    [`/proc/${process.ppid}/status`]: 'Name:\ttimeout\nPPid:\t7\n',
    '/proc/7/status': 'Name:\tsudo\nPPid:\t1\n',
    '/proc/7/environ': 'HOME=/home/ann\0',
  });
  const find = async (command: string) =>
    (await findCallerKubeconfig(files, { HOME: '/root', SUDO_USER: 'ann', SUDO_COMMAND: command }))?.path;
  assert.equal(await find('/usr/bin/timeout 100 etcdscope repair'), own);
  assert.equal(await find('/bin/bash'), '/root/.kube/config');
});

const withComponent = (
  program: HostComponent['program'],
  state: HostComponent['state'],
  ageMs: number,
  ...objects: readonly FakeObject[]
) =>
  listProblems(
    kubernetesWith(objects, {
      files: masterWith({ '/proc/sys/kernel/hostname': 'master-1\n' }),
      observed: { components: [{ program, state, observation: '', startedAtMs: nowMs - ageMs }] },
    }),
  );

test('a frozen scheduler is found while its lease is fresh, and is a warning on a standby', async () => {
  assert.deepEqual(await withComponent('kube-scheduler', 'silent', minuteMs), ['critical scheduler-down']);
  const ofOther = lease('kube-system', 'kube-scheduler', 1_000, 'master-2_029e584c');
  assert.deepEqual(await withComponent('kube-scheduler', 'silent', minuteMs, ofOther), [
    'warning scheduler-down',
  ]);
});

test('a scheduler that keeps restarting has not just started', async () => {
  const judge = async (
    earlierAgeMs: number,
    restarts: number,
    text = 'Serving securely on 127.0.0.1:10259',
  ) => {
    const parts = [earlierAgeMs, 5_000].map((ageMs, index) => ({
      source: 'the log',
      isCut: false,
      restarts: restarts - 1 + index,
      lines: [{ text: `I1121 10:41:57.000000 1 secure_serving.go:211] ${text}`, atMs: nowMs - ageMs }],
    }));
    const run = { startedAtMs: nowMs - 5_000, keepsRestarting: keepsRestarting(findRuns({ parts })) };
    const components = [{ program: 'kube-scheduler', state: 'healthy', observation: '', ...run }] as const;
    const old = lease('kube-system', 'kube-scheduler', 9 * minuteMs, 'master-1_029e584c');
    return listProblems(kubernetesWith([old], { files: masterWith({}), observed: { components } }));
  };
  assert.deepEqual(await judge(minuteMs, 4), ['critical scheduler-down']);
  for (const excused of [judge(60 * minuteMs, 4), judge(minuteMs, 1), judge(minuteMs, 4, 'Starting')]) {
    assert.deepEqual(await excused, ['unknown controller-starting']);
  }
});

test('a reboot excuses old leases and unready pods for a while, but no crash', async () => {
  const old = lease('kube-system', 'kube-scheduler', 9 * minuteMs, 'master-1_029e584c');
  assert.deepEqual(await withComponent('kube-scheduler', 'healthy', 5_000, old), [
    'unknown controller-starting',
  ]);
  assert.deepEqual(await withComponent('kube-scheduler', 'healthy', minuteMs, old), [
    'critical scheduler-down',
  ]);
  const unready = pod('etcd-master-1', { conditions: [{ type: 'Ready', status: 'False' }] });
  assert.deepEqual(await withComponent('kubelet', 'healthy', 5_000, unready), []);
  assert.deepEqual(await withComponent('kubelet', 'healthy', 3 * minuteMs, unready), [
    'warning system-pod-not-ready',
  ]);
  assert.deepEqual(await withComponent('kubelet', 'healthy', 5_000, pod('dns-0', crashing('dns'))), [
    'warning system-pod-failing',
  ]);
});

test('a pod or a deletion that waits for its owner is no fault of the control plane', async () => {
  for (const object of [
    newPod({}, {}, 5_000),
    newPod({}, { conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] }),
    newPod({ schedulerName: 'volcano' }),
    newPod({ schedulingGates: [{ name: 'quota' }] }),
    newPod({ nodeName: 'worker-1' }, neverStarted('ContainerCreating', '')),
    deletedVolume(5 * minuteMs),
  ]) {
    assert.deepEqual(await listProblems(kubernetesWith([object])), [], JSON.stringify(object));
  }
});

test('an add-on that is turned off or replaced is not missing', async () => {
  const [ofDns, ofProxy] = [clusterRoleBinding('system:coredns'), clusterRoleBinding('kubeadm:node-proxier')];
  const judge = (configuration: string, ...more: readonly FakeObject[]) =>
    listProblems(kubernetesWith([...kubeadmConfig(configuration), ofProxy, ...more]));
  assert.deepEqual(await judge('dns: {}\nproxy:\n  disabled: true\n', ofDns), [
    'critical cluster-dns-missing',
  ]);
  const withoutDns = 'dns:\n  disabled: true\nproxy: {}\n';
  assert.deepEqual(await judge(withoutDns), ['warning kube-proxy-missing']);
  const cilium = workload('DaemonSet', 'cilium', { currentNumberScheduled: 2 });
  assert.deepEqual(await judge(withoutDns, cilium), []);
});

const withProxyOnly = 'apiVersion: kubeadm.k8s.io/v1beta4\ndns:\n  disabled: true\nproxy: {}\n';

test('an add-on that was deleted with its binding is missing, if kubeadm records skipped add-ons', async () => {
  const judge = (version: string) =>
    listProblems(kubernetesWith(kubeadmConfig(`apiVersion: kubeadm.k8s.io/${version}\ndns: {}\n`)));
  assert.deepEqual(await judge('v1beta4'), ['warning cluster-dns-missing', 'warning kube-proxy-missing']);
  assert.deepEqual(await judge('v1beta3'), []);
});

const configMap = (name: string, data: object): FakeObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'kube-system' },
  data,
});

const dnsService = (
  name: string,
  clusterIP: string,
  dnsPort = 53,
  namespace = 'kube-system',
): FakeObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace },
  spec: { clusterIP, ports: [{ port: dnsPort }] },
});

const coreDns = workload('Deployment', 'coredns', { replicas: 2 });

async function findDnsLoss(dns: string, clusterDns: string, ...objects: readonly FakeObject[]) {
  const installed = [
    ...kubeadmConfig(`dns:${dns}\n`),
    clusterRoleBinding('system:coredns'),
    configMap('kubelet-config', { kubelet: `clusterDNS:\n- ${clusterDns}\nclusterDomain: cluster.local\n` }),
  ];
  const findings = await judgeFake(kubernetesWith([...installed, ...objects]), nowMs);
  return findings.find(({ code }) => code === 'cluster-dns-missing');
}

test('only a Service that pods can ask replaces kube-dns', async () => {
  const judge = async (...objects: readonly FakeObject[]) =>
    (await findDnsLoss(' {}', '10.96.0.10', ...objects))?.severity;
  for (const other of [
    dnsService('kube-prometheus-stack-coredns', 'None', 9153),
    dnsService('coredns-metrics', '10.96.3.3', 9153),
    dnsService('coredns-headless', 'None'),
    dnsService('kube-dns-upstream', '10.96.3.3'),
    dnsService('coredns', '10.96.3.3', 53, 'shop'),
  ]) {
    assert.equal(await judge(coreDns, other), 'critical', other.metadata.name);
  }
  assert.equal(await judge(coreDns, dnsService('coredns', '10.96.0.3')), undefined);
  assert.equal(await judge(coreDns, dnsService('coredns', '10.96.0.10', 53, 'dns')), undefined);
  assert.equal(await judge(dnsService('unbound', '10.96.0.10', 53, 'dns')), undefined);
  const behindCache = dnsService('coredns', '10.96.3.3', 53, 'dns');
  assert.equal(await findDnsLoss(' {}', '169.254.20.10', coreDns, behindCache), undefined);
});

test('the CoreDNS of Kubespray is expected, and kubeadm is not told to install it', async () => {
  const judge = (...objects: readonly FakeObject[]) =>
    findDnsLoss('\n  disabled: true', '169.254.25.10', ...objects);
  const service = dnsService('coredns', '10.233.0.3');
  assert.equal(await judge(coreDns, service), undefined);
  for (const left of [coreDns, service]) {
    const finding = await judge(left);
    assert.equal(finding?.severity, 'critical');
    assert.doesNotMatch(JSON.stringify(finding), /kube-dns|"addon"/u);
  }
});

test('Cilium, Antrea and kube-router replace kube-proxy unless they are configured not to', async () => {
  const judge = (name: string, more: readonly FakeObject[], args: readonly string[] = []) => {
    const spec = { template: { spec: { containers: [{ name, args }] } } };
    const plugin = { ...workload('DaemonSet', name, { currentNumberScheduled: 2 }), spec };
    return listProblems(kubernetesWith([...kubeadmConfig(withProxyOnly), plugin, ...more]));
  };
  const missing = ['warning kube-proxy-missing'];
  const envoy = workload('DaemonSet', 'cilium-envoy', { currentNumberScheduled: 2 });
  const cilium = (value: string, more = {}) =>
    judge('cilium', [envoy, configMap('cilium-config', { 'kube-proxy-replacement': value, ...more })]);
  assert.deepEqual(await cilium('false'), missing);
  assert.deepEqual(await cilium('disabled'), missing);
  assert.deepEqual(await cilium('true'), []);
  assert.deepEqual(await cilium('strict'), []);
  assert.deepEqual(await cilium('false', { 'enable-node-port': 'true' }), []);
  const antrea = (isOn: boolean) =>
    judge('antrea-agent', [
      configMap('antrea-config', { 'antrea-agent.conf': `antreaProxy:\n  proxyAll: ${isOn}\n` }),
    ]);
  assert.deepEqual(await antrea(false), missing);
  assert.deepEqual(await antrea(true), []);
  assert.deepEqual(await judge('kube-router', [], ['--run-service-proxy=false']), missing);
  assert.deepEqual(await judge('kube-router', []), []);
});

test('Calico replaces kube-proxy only with its eBPF data plane', async () => {
  const judge = (spec: object | undefined, env: readonly object[] = []) => {
    const calico = workload('DaemonSet', 'calico-node', { currentNumberScheduled: 2 });
    const template = { spec: { containers: [{ name: 'calico-node', env }] } };
    const felix = {
      apiVersion: 'crd.projectcalico.org/v1',
      kind: 'FelixConfiguration',
      metadata: { name: 'default' },
      spec,
    };
    const keys = spec && {
      '/registry/crd.projectcalico.org/felixconfigurations/default': JSON.stringify(felix),
    };
    return listProblems(
      kubernetesWith([...kubeadmConfig(withProxyOnly), { ...calico, spec: { template } }], {
        keys: keys ?? {},
      }),
    );
  };
  assert.deepEqual(await judge({ logSeverityScreen: 'Info' }), ['warning kube-proxy-missing']);
  assert.deepEqual(await judge({ bpfEnabled: true }), []);
  assert.deepEqual(await judge({}, [{ name: 'FELIX_BPFENABLED', value: 'true' }]), []);
  assert.deepEqual(await judge(undefined), [], 'its configuration is in another store');
});

test('a bootstrap token needs a signature while it is valid', async () => {
  const judge = (...given: Parameters<typeof bootstrapToken>) =>
    listProblems(kubernetesWith(bootstrapToken(...given)));
  assert.deepEqual(await judge({}), ['warning bootstrap-token-unsigned']);
  assert.deepEqual(await judge({ isSigned: true }), []);
  assert.deepEqual(await judge({ ageMs: 2_000 }), []);
  assert.deepEqual(await judge({ data: { expiration: timeBefore(minuteMs) } }), []);
  assert.deepEqual(await judge({ data: { 'usage-bootstrap-signing': 'false' } }), []);
});

test('a silent member without a Node is no fault while it joins', async () => {
  const judge = (addedIds: readonly string[]) => {
    const value = { failedRuns: [], restarts: undefined, slowRequests: undefined, addedIds };
    const members = [
      { ...memberOf(1), name: 'master-1' },
      { ...memberOf(2), name: 'worker-1' },
      silentMember(3),
    ];
    const etcd = clusterOf(members, { hostLog: { known: true, value, readAtMs: nowMs } });
    return listProblems(kubernetesWith(kubeadmConfig('etcd:\n  local: {}'), { etcd }));
  };
  assert.deepEqual(await judge([]), ['warning masters-differ-from-members']);
  assert.deepEqual(await judge([memberId(3).toString(16)]), []);
});

test('a scheduler with neither a lease nor a health port is unknown', async () => {
  const { objects, ...rest } = kubernetesWith([], { files: masterWith({}), observed: { components: [] } });
  const withoutLease = objects.filter(({ metadata }) => metadata.name !== 'kube-scheduler');
  assert.deepEqual(await listProblems({ ...rest, objects: withoutLease }), ['unknown controllers-unknown']);
});

test('a scheduler that has just started is not proven until it holds its lease', async () => {
  const renewed = (agoMs: number) => lease('kube-system', 'kube-scheduler', agoMs, 'master-1_029e584c');
  assert.deepEqual(await withComponent('kube-scheduler', 'healthy', 5_000, renewed(9_000)), [
    'unknown controller-starting',
  ]);
  assert.deepEqual(await withComponent('kube-scheduler', 'healthy', 5_000, renewed(1_000)), []);
});

test('work that waits for a scheduler which has just started is unknown at first, and then a warning', async () => {
  const old = lease('kube-system', 'kube-scheduler', 20_000, 'master-1_029e584c');
  assert.deepEqual(await withComponent('kube-scheduler', 'healthy', 5_000, old, newPod({}, {}, 22_000)), [
    'unknown controller-starting',
  ]);
  assert.deepEqual(await withComponent('kube-scheduler', 'healthy', 5_000, old, newPod()), [
    'warning pods-not-scheduled',
  ]);
});

test('a scheduler is not blamed during its back-off after an outage of the API server', async () => {
  const judge = (apiAgeMs: number, ownAgeMs: number, leaseAgeMs: number) => {
    const log = {
      startedAtMs: nowMs - apiAgeMs,
      fatal: undefined,
      complaint: undefined,
      failingLists: [],
      problem: undefined,
    };
    const observed = {
      hostApiServer: { ...apiServerOf('ready').hostApiServer, log },
      components: [
        { program: 'kube-scheduler', state: 'healthy', observation: '', startedAtMs: nowMs - ownAgeMs },
      ],
    } as const;
    const objects = [
      lease('kube-system', 'kube-scheduler', leaseAgeMs, 'master-1_029e584c'),
      newPod({}, {}, minuteMs),
    ];
    return listProblems(kubernetesWith(objects, { files: masterWith({}), observed }));
  };
  // A back-off of 60 s, and 15 s for the old lease to expire.
  assert.deepEqual(await judge(75_000, 4 * minuteMs, 5 * minuteMs), ['unknown controller-starting']);
  assert.ok((await judge(2 * minuteMs, 4 * minuteMs, 5 * minuteMs)).includes('critical scheduler-down'));
  // A scheduler that started with the API server, or has reached it since, is in no back-off.
  assert.ok((await judge(75_000, 76_000, 5 * minuteMs)).includes('critical scheduler-down'));
  assert.deepEqual(await judge(75_000, 4 * minuteMs, 1_000), ['warning pods-not-scheduled']);
});
