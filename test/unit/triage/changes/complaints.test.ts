/** The messages are from real kubelets: 1.34, unless a test names another version. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findStartError } from '../../../../source/triage/collect/start/supervisor/pod-errors.js';

const manifest = '/etc/kubernetes/manifests/kube-scheduler.yaml';
const empty = `${manifest}: couldn't parse as pod(Object 'Kind' is missing in 'null'), please check config file`;

const find = (message: string, atMs = 2) =>
  findStartError([{ message, atMs, kind: 'logged' }], { program: 'kube-scheduler', manifest, sinceMs: 1 })
    ?.message;

test('a manifest that the kubelet has read in the middle of a write is not rejected', () => {
  assert.equal(
    find(`Unable to process watch event: can't process config file "${manifest}": ${empty}`),
    undefined,
  );
  assert.match(find(`Could not process manifest file: ${empty}`) ?? '', /Could not process/u);
});

test('a complaint counts for its own pod and the present manifest, and keeps its first and last reason', () => {
  const image = 'registry.k8s.io/kube-scheduler:v1.34.99';
  const complaint = (pod: string) =>
    `Error syncing pod, skipping: failed to "StartContainer" for "kube-scheduler" with ErrImagePull: "rpc error: code = Unknown desc = failed to pull and unpack image \\"${image}\\": failed to resolve reference \\"${image}\\": failed to do request: dial tcp: lookup registry.k8s.io: no such host" pod="kube-system/${pod}-m1"`;
  assert.equal(
    find(complaint('kube-scheduler')),
    `ErrImagePull: failed to pull and unpack image ${image}: …: lookup registry.k8s.io: no such host`,
  );
  assert.deepEqual([find(complaint('etcd')), find(complaint('kube-scheduler'), 0)], [undefined, undefined]);
});

test('a complaint of kubelet 1.17 names its pod in another form', () => {
  const complaint = (program: string) => {
    const pod = `${program}-m1_kube-system(8fa66b6a445a2fb8326b524251d82541)`;
    return `Error syncing pod 8fa66b6a445a2fb8326b524251d82541 ("${pod}"), skipping: failed to "CreatePodSandbox" for "${pod}" with CreatePodSandboxError: "GeneratePodSandboxConfig for pod \\"${pod}\\" failed: open /run/systemd/resolve/resolv.conf: no such file or directory"`;
  };
  assert.match(
    find(complaint('kube-scheduler')) ?? '',
    /^CreatePodSandboxError: .*open \/run\/systemd\/resolve\/resolv\.conf: no such file or directory$/u,
  );
  assert.equal(find(complaint('kube-apiserver')), undefined);
});
