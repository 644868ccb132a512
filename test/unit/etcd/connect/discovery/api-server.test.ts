import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findRegistryPlaces } from '../../../../../source/etcd/connect/discovery/api-server.js';
import { discover } from '../../../../../source/etcd/connect/discovery/discover.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { tree } from '../../../../support/hosts/searching.js';
import { hostWith } from '../../../../support/kubernetes/fake-kubernetes.js';

const podOf = (...flags: readonly string[]) => `apiVersion: v1
kind: Pod
spec:
  containers:
  - command:
    - kube-apiserver
${flags.map((flag) => `    - ${flag}\n`).join('')}    image: registry.k8s.io/kube-apiserver:v1.34.0
`;

const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const unit = '/etc/systemd/system/kube-apiserver.service';

/**
 * Files of a host, and the root that Kubernetes makes of their flag (staging/…/etcd3: path.Join("/", prefix)
 * + "/").
 */
const hosts: Readonly<Record<string, readonly [Readonly<Record<string, string>>, string | undefined]>> = {
  'kubeadm, as it is set up': [{ [manifest]: podOf('--etcd-servers=https://127.0.0.1:2379') }, undefined],
  'kubeadm with a prefix': [{ [manifest]: podOf('--etcd-prefix=/k8s') }, '/k8s/'],
  'a prefix of two names, without a slash before it': [
    { [manifest]: podOf('--etcd-prefix', 'clusters/blue/') },
    '/clusters/blue/',
  ],
  'the manifest of RKE2': [
    { '/var/lib/rancher/rke2/agent/pod-manifests/kube-apiserver.yaml': podOf('--etcd-prefix=/r') },
    '/r/',
  ],
  'k3s with one argument': [
    { '/etc/rancher/k3s/config.yaml': 'kube-apiserver-arg: etcd-prefix=/one\n' },
    '/one/',
  ],
  'k3s with several': [
    { '/etc/rancher/k3s/config.yaml': 'kube-apiserver-arg:\n- v=2\n- "etcd-prefix=/two"\n' },
    '/two/',
  ],
  'a systemd unit': [
    { [unit]: '[Service]\nExecStart=/usr/bin/kube-apiserver --etcd-prefix=/unit\n' },
    '/unit/',
  ],
  'a manifest that cannot be understood': [
    { [manifest]: 'a: [\n', [unit]: '[Service]\nExecStart=/usr/bin/kube-apiserver --etcd-prefix=/unit\n' },
    '/unit/',
  ],
  'nothing of Kubernetes': [{}, undefined],
};

for (const [what, [files, root]] of Object.entries(hosts)) {
  test(`the root of the registry: ${what}`, async (t) => {
    const host = await tree(t, files);
    assert.equal((await findRegistryPlaces(machineHostFiles(host.root))).root, root);
  });
}

test('of several manifests of the pod, the last one counts that the kubelet accepts', async () => {
  const podWith = (prefix: string, name = 'kube-apiserver', mounts = '') =>
    `{metadata: {name: ${name}}, spec: {containers: [{command: [kube-apiserver, --etcd-prefix=${prefix}], volumeMounts: [${mounts}]}]}}`;
  const rootWith = async (copies: Readonly<Record<string, string>>) =>
    (await findRegistryPlaces(hostWith({ [manifest]: podWith('/own'), ...copies }))).root;
  assert.equal(await rootWith({ [`${manifest}.bak`]: podWith('/copy') }), '/copy/');
  for (const ignored of [
    { [manifest.replace('.yaml', '-old.yaml')]: podWith('/earlier') },
    { [`${manifest}.bak`]: podWith('/other', 'second') },
    { [`${manifest}.bak`]: podWith('/rejected', 'kube-apiserver', '{name: lost, mountPath: /a}') },
    { [`${manifest}.bak`]: 'spec: [' },
  ]) {
    assert.equal(await rootWith(ignored), '/own/');
  }
});

test('a master with an external etcd still finds it while its API server is stopped', async (t) => {
  const pod = (url: string) => `${podOf(`--etcd-servers=${url}`)}metadata: {name: kube-apiserver}\n`;
  const findEndpoints = async (files: Readonly<Record<string, string>>) => {
    const host = machineHostFiles((await tree(t, files)).root);
    return (await discover({ host, nowMs: 0, clientIsGiven: false, authorityIsGiven: false })).found
      ?.endpoints;
  };
  const url = 'http://10.0.0.7:2379';
  const master = { '/etc/kubernetes/controller-manager.conf': '' };
  const outdated = {
    '/etc/kubernetes/tmp/kubeadm-backup-manifests-1/kube-apiserver.yaml': pod('http://old:2379'),
  };
  for (const path of ['/etc/kubernetes/kube-apiserver.yaml.stopped', '/root/kube-apiserver.yaml']) {
    assert.deepEqual(await findEndpoints({ ...master, [path]: pod(url), ...outdated }), [url]);
  }
  assert.deepEqual(
    await findEndpoints({ [unit]: `[Service]\nExecStart=/bin/kube-apiserver --etcd-servers=${url}\n` }),
    [url],
  );
  for (const files of [
    { ...master, ...outdated },
    { '/root/kube-apiserver.yaml': pod(url) },
    { ...master, [manifest]: podOf(), '/root/kube-apiserver.yaml': pod(url) },
  ]) {
    assert.equal(await findEndpoints(files), undefined);
  }
});
