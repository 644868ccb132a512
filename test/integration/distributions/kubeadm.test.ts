/** The lines for hosts of kubeadm are typed as printed, with the real kubeadm, kubectl and etcd. */

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { commandText } from '../../../source/messages/command-text.js';
import type { TypedCommand } from '../../../source/messages/typed-command.js';
import { readKubernetesHost } from '../../../source/triage/collect/kubernetes/host/read-host.js';
import {
  renewKubelet,
  rewriteKubeconfig,
  rewriteManifest,
} from '../../../source/triage/rules/steps/kubeadm-commands.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { haveKubernetes } from '../../support/kubernetes/api-server.js';
import { createHosts, type NamespaceHost, type Typed } from './namespace-hosts.js';

const pki = '/etc/kubernetes/pki/etcd';
const api = 'apiVersion: kubeadm.k8s.io/v1beta4';
const clusterConfiguration = `${api}\nkind: ClusterConfiguration\nkubernetesVersion: v1.34.3\n`;

const read = ({ root }: NamespaceHost, path: string): Promise<string> =>
  readFile(join(root, 'etc/kubernetes', path), 'utf8');

async function runPhases(
  host: NamespaceHost,
  name: string,
  cluster: string,
  phases: readonly string[],
): Promise<void> {
  const node = `${api}\nkind: InitConfiguration\nnodeRegistration: {name: ${name}}\nlocalAPIEndpoint: {advertiseAddress: ${host.address}, bindPort: 7443}`;
  await writeFile(join(host.root, 'first.yaml'), `${node}\n---\n${clusterConfiguration}${cluster}`);
  await host.run(phases.map((phase) => `kubeadm init phase ${phase} --config=first.yaml`).join(' && '));
}

/** Does the work of the kubelet. */
async function startPod(host: NamespaceHost): Promise<Typed> {
  const command: readonly string[] = parse(await read(host, 'manifests/etcd.yaml')).spec.containers[0]
    .command;
  return host.start(`exec ${command.join(' ')}`);
}

const copyAuthority = (from: NamespaceHost, to: NamespaceHost) =>
  Promise.all(
    ['crt', 'key'].map((ending) => {
      const path = `etc/kubernetes/pki/etcd/ca.${ending}`;
      return cp(join(from.root, path), join(to.root, path));
    }),
  );

test('a lost member of an external etcd is replaced by a new host, and its old host starts nothing', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const [first, second, lost, spare] = await createHosts(t, 4);
  assert.ok(first && second && lost && spare);
  const members = [first, second, lost];
  const initial = members.map(({ address }, index) => `m${index + 1}=https://${address}:2380`).join();
  const etcd = `encryptionAlgorithm: ECDSA-P256\netcd: {local: {extraArgs: [{name: initial-cluster, value: "${initial}"}, {name: quota-backend-bytes, value: "4000000000"}]}}`;
  await runPhases(first, 'm1', etcd, ['certs etcd-ca']);
  await Promise.all([second, lost, spare].map((host) => copyAuthority(first, host)));
  const phases = ['certs etcd-server', 'certs etcd-peer', 'certs etcd-healthcheck-client', 'etcd local'];
  await Promise.all(members.map((host, index) => runPhases(host, `m${index + 1}`, etcd, phases)));
  const pods = await Promise.all(members.map(startPod));
  const succeeds = async (line: string) => (await first.start(line).ended).code === 0;
  await eventually('all members run', () => succeeds('etcdscope status && etcdscope put kept yes --yes'));
  await pods[2]?.kill();
  await eventually('the others have a leader', () => succeeds('etcdscope member replace m3 --dry-run'));

  const replacing = first.start(`exec etcdscope member replace m3 m4 https://${spare.address}:2380 --yes`);
  const lines = await eventually(
    'the lines are printed',
    () => /^# If the host .*?\n(?=\n)/msu.exec(replacing.output())?.[0],
  );
  assert.doesNotMatch(lines, /kubeadm (?:token|join|reset)/u);
  const before = await read(lost, 'manifests/etcd.yaml');
  assert.notEqual((await lost.start(lines).ended).code, 0);
  assert.equal(await read(lost, 'manifests/etcd.yaml'), before);
  await spare.run(lines);
  const manifest = await read(spare, 'manifests/etcd.yaml');
  assert.match(manifest, /--quota-backend-bytes=4000000000/u);
  assert.doesNotMatch(manifest, /192\.168\.50/u);
  await startPod(spare);
  assert.equal((await replacing.ended).code, 0, replacing.output());
  assert.match(
    await spare.run(
      `etcdctl --cacert=${pki}/ca.crt --cert=${pki}/peer.crt --key=${pki}/peer.key --endpoints=https://127.0.0.1:2379 member list`,
    ),
    /, started, m4, https:\/\/10\.9\.0\.4:2380, .*, false$/mu,
  );
  assert.match(await spare.run('etcdscope get kept'), /^yes$/mu);
});

test('the repairs on a master with two networks keep its address and its name', async (t) => {
  if (!haveKubernetes(t)) {
    return;
  }
  const [host] = await createHosts(t, 1);
  assert.ok(host);
  const cluster = 'encryptionAlgorithm: ECDSA-P256\ncontrolPlaneEndpoint: api.example:6443\n';
  await runPhases(host, 'master-1', cluster, [
    'certs all',
    'kubeconfig all',
    'control-plane all',
    'etcd local',
  ]);
  const readNode = async () => (await readKubernetesHost(machineHostFiles(host.root)))?.evidence.node;
  const toLines = (commands: readonly TypedCommand[] = []) =>
    commands
      .filter(({ program }) => program !== 'etcdscope')
      .map((each) => commandText(each, noCommandFlags));

  const manifest = await read(host, 'manifests/kube-apiserver.yaml');
  await host.run('rm /etc/kubernetes/manifests/kube-apiserver.yaml');
  await writeFile(join(host.root, 'cluster.yaml'), clusterConfiguration + cluster);
  await host.run(toLines(rewriteManifest('apiserver', await readNode()).commands).join('\n'));
  assert.equal(await read(host, 'manifests/kube-apiserver.yaml'), manifest);

  await host.run('rm /etc/kubernetes/scheduler.conf');
  await host.run(toLines(rewriteKubeconfig('scheduler', await readNode()).commands).join('\n'));
  assert.equal(parse(await read(host, 'scheduler.conf')).clusters[0].cluster.server, 'https://10.9.0.1:7443');

  const pem = '/var/lib/kubelet/pki/kubelet-client-current.pem';
  const old = parse(await read(host, 'kubelet.conf'));
  await host.run(`mkdir -p /var/lib/kubelet/pki && echo old > ${pem}`);
  const [create, install, point] = toLines(renewKubelet(await readNode()).commands);
  const type = (line = '') => host.start(`systemctl() { :; }\n${line}`).ended;
  assert.notEqual((await type(install)).code, 0, 'nothing is deleted without the new file');
  assert.equal(await readFile(join(host.root, pem), 'utf8'), 'old\n');
  const installed = await type(`${create}\n${install}`);
  assert.equal(installed.code, 0, installed.output);
  const created = parse(await read(host, 'kubelet.conf'));
  assert.deepEqual(created.clusters, old.clusters);
  const certificate = Buffer.from(created.users[0].user['client-certificate-data'], 'base64');
  assert.match(new X509Certificate(certificate).subject, /^CN=system:node:master-1$/mu);
  assert.notEqual((await type(point)).code, 0, 'the kubelet has no new certificate yet');
  await writeFile(join(host.root, pem), certificate);
  assert.equal((await type(point)).code, 0);
  assert.deepEqual(parse(await read(host, 'kubelet.conf')).users, [
    { name: 'system:node:master-1', user: { 'client-certificate': pem, 'client-key': pem } },
  ]);
  const backup = (await readdir(join(host.root, 'etc/kubernetes'))).find((name) =>
    name.startsWith('kubelet.before'),
  );
  assert.equal(await read(host, `${backup}/pki/kubelet-client-current.pem`), 'old\n');
});
