import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { after, type TestContext } from 'node:test';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { formatForRoot } from '../../../../source/messages/command-text.js';
import { listBalancers } from '../../../../source/triage/collect/kubernetes/endpoint/balancers.js';
import { examineEndpoint } from '../../../../source/triage/collect/kubernetes/endpoint/examine.js';
import { listFirewalls } from '../../../../source/triage/collect/network/firewall.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import type { EndpointOutage } from '../../../../source/triage/evidence/kubernetes/endpoint/evidence.js';
import { selectEndpoint } from '../../../../source/triage/evidence/kubernetes/endpoint/state.js';
import type {
  KubeconfigEvidence,
  KubernetesEvidence,
} from '../../../../source/triage/evidence/kubernetes/evidence.js';
import { listRepairItems } from '../../../../source/triage/result/repair-advice.js';
import { listBalancerSteps } from '../../../../source/triage/rules/kubernetes/endpoint.js';
import { buildKubernetesChain, judgeKubernetes } from '../../../../source/triage/rules/kubernetes/judge.js';
import { adviseFirewall } from '../../../../source/triage/rules/steps/firewall-advice.js';
import { createAuthority } from '../../../support/etcd/certificates.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { manifest, manifests, masterWith } from '../../../support/kubernetes/example-faults.js';
import { type FakeObject, hostWith, lookAtFake } from '../../../support/kubernetes/fake-kubernetes.js';
import { kubeadmConfig } from '../../../support/kubernetes/installed-objects.js';
import { kubernetesWith, nowMs } from '../../../support/kubernetes/objects.js';
import { test } from '../../../support/untimed-test.js';

const [ca, otherCa] = await Promise.all([createAuthority(), createAuthority('another CA')]);
after(() => Promise.all([ca.remove(), otherCa.remove()]));

async function serve(authority: typeof ca, name: string, status = 200) {
  const { certificate: cert, key } = await authority.issue({
    commonName: 'kube-apiserver',
    hosts: [name, 'kubernetes'],
  });
  const server = createServer({ cert, key }, (_, response) => response.writeHead(status).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  after(() => server.close());
  const { port } = server.address() as AddressInfo;
  return { server, port, url: `https://127.0.0.1:${port}` };
}

const [api, balanced, unnamed, unready, foreign, closed] = await Promise.all([
  serve(ca, '127.0.0.1'),
  serve(ca, '127.0.0.1'),
  serve(ca, 'master-1'),
  serve(ca, '127.0.0.1', 500),
  serve(otherCa, '127.0.0.1'),
  serve(ca, '127.0.0.1'),
]);
await once(closed.server.close(), 'close');

const files = masterWith({
  [`${manifests}/kube-apiserver.yaml`]: manifest(
    'kube-apiserver',
    '--client-ca-file=/etc/kubernetes/pki/ca.crt',
  ),
  '/etc/kubernetes/pki/ca.crt': ca.certificate,
  '/etc/kubernetes/admin.conf': `clusters: [{cluster: {certificate-authority-data: ${btoa(ca.certificate)}}}]`,
});

const admin = (server: string, outcome: KubeconfigEvidence['outcome'], detail = ''): KubeconfigEvidence => ({
  ...({ user: 'admin', path: '/etc/kubernetes/admin.conf', identity: 'kubernetes-admin' } as const),
  ...{ server, outcome, detail },
});

/** A master whose API server, the only one, listens on `port`. */
async function lookAtMaster(
  config: KubeconfigEvidence,
  port = api.port,
  objects: readonly FakeObject[] = [],
) {
  const fake = kubernetesWith(objects, { files, readiness: { kind: 'ready' }, apiServers: ['127.0.0.1'] });
  const { host, ...evidence } = await lookAtFake(fake, nowMs);
  assert.ok(host?.node);
  const node = { ...host.node, apiEndpoint: { address: '127.0.0.1', port } };
  return { ...evidence, host: { ...host, node }, kubeconfigs: [config], keyFaults: [] };
}

function judge(evidence: KubernetesEvidence) {
  const findings = judgeKubernetes(evidence);
  const problems = findings.filter(({ link }) => link === 'endpoint' || link === 'api-server');
  return {
    state: buildKubernetesChain(evidence, findings).find(({ id }) => id === 'endpoint')?.state,
    finding: problems[0],
    problems: problems.map(({ severity, link }) => `${severity} ${link}`),
    text: `${problems[0]?.title}; ${formatFacts(problems[0]?.evidence)}`,
    commands: problems[0]?.commands?.map((command) => formatForRoot(command)) ?? [],
    steps: listBalancerSteps(evidence).map(({ command }) => formatForRoot(command)),
  };
}

async function examine(config: KubeconfigEvidence, port = api.port) {
  const evidence = await lookAtMaster(config, port);
  const ports = { timeoutMs: 60_000, signal: new AbortController().signal };
  return judge({
    ...evidence,
    endpoint: await examineEndpoint(config.server, evidence, hostWith(files), ports),
  });
}

test('the endpoint is proven by a ready server of this cluster, and left out if it is the own API server', async () => {
  assert.equal((await examine(admin(api.url, 'works'))).state, 'not-applicable');
  assert.equal((await examine(admin(balanced.url, 'works'))).state, 'proven');
  assert.equal((await examine(admin(balanced.url, 'expired'))).state, 'proven');
  assert.equal((await examine(admin(closed.url, 'not-tried'))).state, 'unchecked', 'it may have a proxy');
  for (const config of [
    admin(closed.url, 'unreachable', 'ECONNREFUSED'),
    admin(foreign.url, 'untrusted', 'UNABLE_TO_VERIFY_LEAF_SIGNATURE'),
    admin(unready.url, 'not-tried', 'HTTP 500'),
    admin(unnamed.url, 'expired'),
  ]) {
    const { problems, commands } = await examine(config);
    assert.deepEqual(problems, ['critical endpoint'], config.detail);
    assert.deepEqual(commands, [
      `kubectl --kubeconfig /etc/kubernetes/admin.conf --server ${api.url} get nodes`,
    ]);
  }
});

test('an endpoint through which only some requests get is not proven', async () => {
  const evidence = await lookAtMaster(admin(balanced.url, 'works'));
  const failed = admin(balanced.url, 'unreachable', 'ERR_TLS_CERT_ALTNAME_INVALID');
  const mixed = {
    ...evidence,
    kubeconfigs: [...evidence.kubeconfigs, { ...failed, user: 'kubelet' as const }],
  };
  const ports = { timeoutMs: 60_000, signal: new AbortController().signal };
  const endpoint = await examineEndpoint(balanced.url, mixed, hostWith(files), ports);
  assert.equal(judge({ ...mixed, endpoint }).state, 'unchecked');
});

test('kubectl gets a name that the certificate has, and no server that is not ready', async () => {
  const cutOff = admin(closed.url, 'unreachable', 'ECONNREFUSED');
  assert.match((await examine(cutOff, unnamed.port)).commands.join(), / --tls-server-name kubernetes /u);
  const { state, commands } = await examine(cutOff, unready.port);
  assert.deepEqual([state, commands], ['unchecked', []]);
});

test('the endpoint that the cluster declares counts, although admin.conf names another server', async () => {
  const objects = kubeadmConfig('controlPlaneEndpoint: lb.example:8443\n');
  assert.equal(
    selectEndpoint(await lookAtMaster(admin(api.url, 'works'), api.port, objects)),
    'https://lb.example:8443',
  );
  assert.equal(selectEndpoint(await lookAtMaster(admin(api.url, 'works'))), api.url);
});

async function createHost(t: TestContext, texts: Readonly<Record<string, string>>) {
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write({ '/run/systemd/system/x': '', '/run/systemd/units/x': '', ...texts });
  return machineHostFiles(tree.root);
}

const unit = (name: string, isActive: boolean) => ({
  [`/lib/systemd/system/${name}.service`]: '',
  [`/etc/systemd/system/multi-user.target.wants/${name}.service`]: '',
  ...(isActive && { [`/run/systemd/units/invocation:${name}.service`]: '' }),
});

async function judgeOutage(detail: string, outage: Partial<EndpointOutage>, isUsed = true) {
  const server = 'https://10.0.0.100:8443';
  const ready = [{ endpoint: '10.0.0.2:6443', isCertified: true }];
  const usual = { ready, isOnHost: false, isBlocked: false, master: undefined, balancers: [] };
  const evidence = await lookAtMaster(
    isUsed ? admin(server, 'unreachable', detail) : admin(api.url, 'works'),
  );
  return judge({
    ...evidence,
    firewalls: ['ufw'],
    endpoint: { server, state: 'broken', detail, outage: { ...usual, ...outage } },
  });
}

test('a stopped unit is started only if it is configured for the endpoint, and if that can help', async (t) => {
  const configured = {
    '/etc/keepalived/keepalived.conf': 'virtual_ipaddress {\n 10.0.0.100/24\n}',
    '/etc/haproxy/haproxy.cfg': 'frontend api\n  bind *:8443',
  };
  const listSteps = async (texts: Record<string, string>, detail: string, isOnHost = false) => {
    const balancers = await listBalancers(await createHost(t, texts), ['10.0.0.100'], 8443);
    return (await judgeOutage(detail, { balancers, isOnHost })).steps;
  };
  const stopped = { ...unit('keepalived', false), ...unit('haproxy', false), ...unit('nginx', false) };
  const both = ['systemctl start haproxy', 'systemctl start keepalived'];
  assert.deepEqual(await listSteps({ ...configured, ...stopped }, 'EHOSTUNREACH'), both);
  assert.deepEqual(await listSteps({ ...configured, ...stopped }, 'ECONNREFUSED', true), both.slice(0, 1));
  assert.deepEqual(
    await listSteps({ ...configured, ...stopped }, 'ECONNREFUSED'),
    [],
    'another host has the address',
  );
  assert.deepEqual(await listSteps(stopped, 'EHOSTUNREACH'), []);
  const pod = { [`${manifests}/kube-vip.yaml`]: manifest('kube-vip', '') };
  assert.deepEqual(await listSteps({ ...configured, ...unit('keepalived', false), ...pod }, 'ETIMEDOUT'), []);
});

test('the way around a dead endpoint is printed also if the repair has a doubt', async () => {
  const { finding } = await judgeOutage('EHOSTUNREACH', {});
  assert.ok(finding);
  const advice = { finding, title: 'Start keepalived', steps: [], doubts: ['The diagnosis is incomplete.'] };
  for (const isBrief of [true, false]) {
    const [last] = listRepairItems(advice, isBrief).at(-1)?.commands ?? [];
    assert.match(last?.words.join(' ') ?? '', /--server https:\/\/10\.0\.0\.2:6443/u);
  }
});

test('the log of kube-vip is quoted, and no firewall is blamed without evidence', async (t) => {
  const error = 'error retrieving resource lock kube-system/plndr-cp-lock: Unauthorized';
  const host = await createHost(t, {
    [`${manifests}/kube-vip.yaml`]: manifest('kube-vip', ''),
    [`/var/log/pods/kube-system_kube-vip-m1_${'a'.repeat(32)}/kube-vip/0.log`]: `2026-01-01T10:00:00.1Z stderr F E0101 10:00:00.100000 1 leaderelection.go:332] ${error}\n`,
  });
  const { text, commands } = await judgeOutage('EHOSTUNREACH', {
    balancers: await listBalancers(host, ['10.0.0.100'], 8443),
  });
  assert.ok(text.includes(`kube-vip: ${error}`), text);
  assert.doesNotMatch(text + commands.join(), /firewall|ufw|iptables/u);
  assert.equal((await judgeOutage('ETIMEDOUT', { isBlocked: true })).commands[0], 'ufw status verbose');
});

test('a master that has left and a lost name are named, and an endpoint only for joins is a warning', async () => {
  assert.match((await judgeOutage('ECONNREFUSED', { master: 'old-1' })).text, /was the master old-1/u);
  assert.match((await judgeOutage('ENOTFOUND', {})).commands[0] ?? '', /^getent hosts /u);
  assert.deepEqual((await judgeOutage('ECONNREFUSED', {}, false)).problems, ['warning endpoint']);
});

test('the advice about a firewall has the tool that manages it', async (t) => {
  const programs = { '/usr/sbin/iptables': '', '/usr/sbin/nft': '' };
  const listTools = async (texts: Record<string, string>) =>
    adviseFirewall(await listFirewalls(await createHost(t, texts))).commands.map(({ words }) => words[0]);
  assert.deepEqual(await listTools({ ...programs, ...unit('firewalld', true) }), ['firewall-cmd']);
  assert.deepEqual(await listTools({ ...programs, '/etc/ufw/ufw.conf': 'ENABLED=yes' }), ['ufw']);
  assert.deepEqual(await listTools({ ...programs, ...unit('nftables', true) }), ['nft']);
  const unused = { ...unit('firewalld', false), ...unit('ufw', true), '/etc/ufw/ufw.conf': 'ENABLED=no' };
  assert.deepEqual(await listTools({ ...programs, ...unused }), ['iptables', 'nft']);
});
