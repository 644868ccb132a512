/** Clusters of kubeadm before, during and after an upgrade. */

import type { HostUpgrade, KubeadmRun } from '../../../source/triage/evidence/kubernetes/upgrade/evidence.js';
import type { FakeObject } from './fake-kubernetes.js';
import { kubeadmConfig } from './installed-objects.js';
import { lease, minuteMs, node, nowMs, pod, timeBefore } from './objects.js';

export const [oldVersion, newVersion] = ['v1.33.4', 'v1.34.3'];

export function mirrorPod(
  program: string,
  name: string,
  tag: string,
  ageMs = 600 * minuteMs,
  ready = 'True',
): FakeObject {
  const mirror = pod(`${program}-${name}`, { conditions: [{ type: 'Ready', status: ready }] }, name);
  return {
    ...mirror,
    metadata: { ...mirror.metadata, creationTimestamp: timeBefore(ageMs) },
    spec: { nodeName: name, containers: [{ name: program, image: `registry.k8s.io/${program}:${tag}` }] },
  };
}

export function nodeOf(name: string, kubeletVersion: string, ready = 'True'): readonly FakeObject[] {
  const labels = name.startsWith('master') ? { 'node-role.kubernetes.io/control-plane': '' } : {};
  const plain = node(name, { status: ready }, labels);
  return [
    { ...plain, status: { ...Object(plain['status']), nodeInfo: { kubeletVersion } } },
    lease('kube-node-lease', name),
  ];
}

export const controlPlaneOf = (name: string, tag: string, ageMs?: number): readonly FakeObject[] =>
  ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'].map((each) =>
    mirrorPod(each, name, tag, ageMs),
  );

export const configurationOf = (version: string, more = ''): readonly FakeObject[] =>
  kubeadmConfig(`apiVersion: kubeadm.k8s.io/v1beta3\nkubernetesVersion: ${version}\n${more}`);

const [before, after] = [
  { minor: 33, patch: 4 },
  { minor: 34, patch: 3 },
];

/** This host, on which kubeadm has come as far as the API server. */
export const upgradedBy = (state: KubeadmRun['state'], isRecent = true): HostUpgrade => ({
  manifests: {
    'kube-apiserver': state === 'rolled-back' ? before : after,
    'kube-controller-manager': state === 'ended' ? after : before,
    'kube-scheduler': state === 'ended' ? after : before,
  },
  kubeadm: { state, target: after, pid: 4711, movedAtMs: nowMs - (isRecent ? 0.5 : 30) * minuteMs, isRecent },
  newKubelet: undefined,
});
