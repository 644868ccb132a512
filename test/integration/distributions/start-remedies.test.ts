/** The remedies for a member that does not start are followed as printed, with the real kubeadm, etcd and kernel. */

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { haveKubernetes } from '../../support/kubernetes/api-server.js';
import { createHosts, type NamespaceHost, parseJson, type Typed } from './namespace-hosts.js';

const manifest = '/etc/kubernetes/manifests/etcd.yaml';
const pki = '/etc/kubernetes/pki/etcd';
const client = `--endpoints=https://127.0.0.1:2379 --cacert=${pki}/ca.crt --cert=${pki}/peer.crt --key=${pki}/peer.key`;
const api = 'apiVersion: kubeadm.k8s.io/v1beta4';

interface Finding {
  readonly code: string;
  readonly evidence: string;
  readonly next: string;
  readonly commands: readonly string[];
}

/** Runs triage, and returns a function that finds a cause in its findings. */
async function runTriage(host: NamespaceHost): Promise<(code: string) => Finding> {
  const ended = await host.start('etcdscope triage -w json').ended;
  assert.ok(ended.code === 0 || ended.code === 2, ended.output);
  const findings: readonly Finding[] = parseJson(ended).findings;
  return (code) => findings.find((finding) => finding.code === code) ?? assert.fail(ended.output);
}

/** Does the work of the kubelet. */
async function startPod(host: NamespaceHost): Promise<Typed> {
  const { command } = parse(await readFile(join(host.root, manifest), 'utf8')).spec.containers[0];
  const pod = host.start(`exec ${command.join(' ')} --heartbeat-interval=10 --election-timeout=50`);
  await eventually('etcd serves', () => pod.output().includes('serving client traffic') || undefined);
  return pod;
}

/** The last commands of a finding start etcd, which the tests do themselves. */
const typeCorrection = (host: NamespaceHost, { commands }: Finding) =>
  host.run(
    [
      'set -e',
      ...commands.filter((line) => !/^(?:pkill|systemctl|etcdscope|mv \S+etcd\.yaml) /u.test(line)),
    ].join('\n'),
  );

test('a single master comes back after a lost disk, a new address and a lost certificate', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const [host] = await createHosts(t, 1);
  assert.ok(host);
  await writeFile(
    join(host.root, 'first.yaml'),
    `${api}\nkind: InitConfiguration\nnodeRegistration: {name: m1}\nlocalAPIEndpoint: {advertiseAddress: ${host.address}}
---\n${api}\nkind: ClusterConfiguration\nkubernetesVersion: v1.34.3\nencryptionAlgorithm: ECDSA-P256\n`,
  );
  const phases = ['ca', 'server', 'peer', 'healthcheck-client'].map((name) => `certs etcd-${name}`);
  await host.run(
    [...phases, 'etcd local'].map((phase) => `kubeadm init phase ${phase} --config=first.yaml`).join(' && '),
  );
  await host.run(
    "mkdir /var/lib/disk && echo '/var/lib/disk /var/lib/etcd none bind' >/etc/fstab && mount /var/lib/etcd",
  );
  const first = await startPod(host);
  await host.run(`etcdctl ${client} put /kept yes`);
  await first.kill();

  await host.run('umount /var/lib/etcd');
  await typeCorrection(host, (await runTriage(host))('unmounted-directory'));

  // Without the route, each connection to the old address would wait for its timeout.
  await host.run(`set -e; mount -o remount,bind,ro /var/lib/etcd
    ip addr del ${host.address}/24 dev eth0; ip addr add 10.9.0.77/24 dev eth0; ip route add unreachable ${host.address}`);
  const findOnHost = await runTriage(host);
  findOnHost('read-only-directory');
  const moved = findOnHost('address-missing');
  const lines = /etcd\.yaml:([\d,]*\d)/u.exec(moved.evidence)?.[1]?.split(',') ?? [];
  await host.run(`set -e; mount -o remount,bind,rw /var/lib/etcd
    sed -i '${lines.map((line) => `${line}s/${host.address}/10.9.0.77/`).join(';')}' ${manifest}
    ! grep ${host.address} ${manifest}`);

  await host.run(`echo '[' >>${manifest}`);
  (await runTriage(host))('invalid-manifest');
  await host.run(`sed -i '$d' ${manifest}`);

  await host.run(`rm ${pki}/peer.crt && cp ${pki}/peer.key ${pki}/server.key`);
  const findInFiles = await runTriage(host);
  for (const code of ['certificate-file', 'key-mismatch']) {
    assert.deepEqual(findInFiles(code).commands, ['etcdscope repair']);
  }
  // The process namespace keeps the repair from signalling other processes.
  const repair =
    host.start(`set -e; mkdir bin; printf '#!/bin/sh\\ntouch ${host.root}/restarted' >bin/systemctl; chmod +x bin/systemctl
    PATH=$PWD/bin:$PATH exec unshare --pid --fork --kill-child --mount-proc etcdscope repair --yes`);
  await Promise.race([
    eventually('the kubelet is restarted', () => existsSync(join(host.root, 'restarted'))),
    repair.ended.then(({ output }) => assert.fail(output)),
  ]);
  await startPod(host);
  await repair.ended;
  assert.ok(new X509Certificate(await readFile(join(host.root, pki, 'peer.crt'))).checkIP('10.9.0.77'));

  await host.run('etcdscope member update m1 https://10.9.0.77:2380 --yes');
  assert.match(
    await host.run(`etcdctl ${client} member list && etcdctl ${client} get /kept`),
    /10\.9\.0\.77:2380.*yes/su,
  );
});
