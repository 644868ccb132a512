import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { readKubernetesHost } from '../../../../source/triage/collect/kubernetes/host/read-host.js';
import { createAuthority } from '../../../support/etcd/certificates.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { hostWith } from '../../../support/kubernetes/fake-kubernetes.js';

const look = async (files: Readonly<Record<string, string>>) =>
  (await readKubernetesHost(hostWith(files)))?.evidence;

test('a host without Kubernetes says nothing', async () => {
  assert.equal(await look({ '/etc/hostname': 'laptop' }), undefined);
});

test('a program that a wrapper starts is not taken for a fault', async () => {
  const manifest = `
spec:
  containers:
  - command: [/bin/bash, -ec]
    args: ["exec watch-termination --termination-touch-file=/var/log/x -- hyperkube kube-apiserver --openshift-config=/etc/x"]
`;
  const resources = '/etc/kubernetes/static-pod-resources';
  const host = await look({
    [`${resources}/kube-apiserver-pod-7/kube-apiserver-pod.yaml`]: manifest,
    '/etc/kubernetes/manifests/kube-apiserver-pod.yaml': manifest,
  });
  assert.equal(host?.kind, 'openshift');
  assert.deepEqual(
    host.staticPods.map(({ program, state }) => [program, state.kind]),
    [['kube-apiserver', 'there']],
  );
});

test('a manifest that a restore of OpenShift moved away is found again', async (t) => {
  const copy = '/home/core/assets/manifests-stopped/kube-apiserver-pod.yaml';
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write({
    '/etc/kubernetes/static-pod-resources/kube-apiserver-pod-7/x': '',
    '/etc/kubernetes/manifests/other.yaml': 'spec: {containers: [{command: [other]}]}',
    [copy]: 'spec: {containers: [{name: kube-apiserver, command: [watch-termination]}]}',
  });
  const host = (await readKubernetesHost(machineHostFiles(tree.root)))?.evidence;
  assert.deepEqual(host?.staticPods[0]?.state, { kind: 'missing', copies: [copy] });
});

test('RKE2 mounts each file by itself, and the kubelet waits for one that is missing', async () => {
  const tls = '/var/lib/rancher/rke2/server/tls';
  const manifest = `
spec:
  containers:
  - command: [kube-apiserver]
    args: [--client-ca-file=${tls}/client-ca.crt, --audit-log-path=/nonexistent/audit.log]
    volumeMounts: [{mountPath: ${tls}/client-ca.crt, name: file0}, {mountPath: ${tls}/service.key, name: file1}]
  volumes:
  - {name: file0, hostPath: {path: ${tls}/client-ca.crt, type: File}}
  - {name: file1, hostPath: {path: ${tls}/service.key, type: File}}
`;
  const host = await look({
    '/var/lib/rancher/rke2/agent/pod-manifests/kube-apiserver.yaml': manifest,
    [`${tls}/client-ca.crt`]: '',
  });
  assert.equal(host?.kind, 'rke2');
  assert.deepEqual(host.staticPods[0]?.state, {
    kind: 'lacks-files',
    files: [{ path: `${tls}/service.key`, namedBy: 'volume file1', line: 6 }],
  });
});

test('certificates of k3s and of kubeconfigs are read', async (t) => {
  const authority = await createAuthority();
  t.after(authority.remove);
  const validTo = new Date('2027-03-01T00:00:00Z');
  const { certificateFile } = await authority.issue({ commonName: 'system:kube-scheduler', validTo });
  const certificate = await readFile(certificateFile, 'utf8');
  const kubeconfig = `users: [{user: {client-certificate-data: ${Buffer.from(certificate).toString('base64')}}}]`;
  const read = async (files: Readonly<Record<string, string>>) =>
    (await look(files))?.certificates.map(({ path, user, validToMs }) => [path, user, validToMs]);
  const scheduler = ['the scheduler', validTo.getTime()];
  const k3s = '/var/lib/rancher/k3s/server/tls/client-scheduler.crt';
  assert.deepEqual(await read({ [k3s]: certificate }), [[k3s, ...scheduler]]);
  const path = '/etc/kubernetes/scheduler.conf';
  const kubeadm = { '/var/lib/kubelet/kubeadm-flags.env': '', [path]: kubeconfig };
  assert.deepEqual(await read(kubeadm), [[path, ...scheduler]]);
});

test('each certificate of kubeadm is named with the part that needs it', async (t) => {
  const authority = await createAuthority();
  t.after(authority.remove);
  const users = {
    '/etc/kubernetes/pki/apiserver.crt': 'the API server',
    '/etc/kubernetes/pki/apiserver-kubelet-client.crt': 'kubectl logs and exec',
    '/etc/kubernetes/pki/front-proxy-client.crt': 'aggregated APIs',
    '/var/lib/kubelet/pki/kubelet-client-current.pem': 'the kubelet of this host',
  };
  const { certificateFile } = await authority.issue({ commonName: 'part' });
  const certificate = await readFile(certificateFile, 'utf8');
  for (const [path, user] of Object.entries(users)) {
    const host = await look({ '/var/lib/kubelet/kubeadm-flags.env': '', [path]: certificate });
    assert.deepEqual(
      host?.certificates.map((each) => each.user),
      [user],
      path,
    );
  }
});

test('the last words of a program come from its newest log, and only when it ended', async () => {
  const logs = '/var/log/pods/kube-system_kube-scheduler-master-1_5a1e/kube-scheduler';
  const manifests = '/etc/kubernetes/manifests';
  const files = {
    '/var/lib/kubelet/kubeadm-flags.env': '',
    [`${manifests}/kube-scheduler.yaml`]: 'spec: {containers: [{command: [kube-scheduler]}]}',
    [`${logs}/9.log`]: '2026-11-21T10:00:00.1Z stderr F Error: unknown flag: --old\n',
  };
  // A line of kube-scheduler 1.34 whose kubeconfig is missing.
  const last = String.raw`E1222 21:26:50.036528   17144 run.go:72] "command failed" err="stat \"/nope\": no such file or directory"`;
  const wordsOf = async (more: Readonly<Record<string, string>>) =>
    (await look({ ...files, ...more }))?.staticPods[0]?.lastLogLine;
  assert.equal(await wordsOf({}), 'Error: unknown flag: --old');
  const ended = { [`${logs}/10.log`]: `2026-11-21T10:05:00.1Z stderr F ${last}\n` };
  assert.equal(await wordsOf(ended), 'stat "/nope": no such file or directory');
  const running = {
    [`${logs}/11.log`]: '2026-11-21T10:06:00.1Z stderr F I1222 10:06:00 1 x.go:1] "Started"\n',
  };
  assert.equal(await wordsOf({ ...ended, ...running }), undefined);
});
