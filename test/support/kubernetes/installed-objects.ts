import type { FakeObject } from './fake-kubernetes.js';
import { minuteMs, node, timeBefore } from './objects.js';

export const clusterRoleBinding = (
  name: string,
  subjects: readonly object[] = [{ kind: 'Group' }],
): FakeObject => ({
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRoleBinding',
  metadata: { name },
  subjects,
});

/** The ConfigMap kubeadm-config, with the Role and the RoleBinding that kubeadm creates for it. */
export function kubeadmConfig(configuration: string): readonly FakeObject[] {
  const metadata = { name: 'kubeadm:nodes-kubeadm-config', namespace: 'kube-system' };
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  return [
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { ...metadata, name: 'kubeadm-config' },
      data: { ClusterConfiguration: configuration },
    },
    { apiVersion, kind: 'Role', metadata, rules: [{ verbs: ['get'] }] },
    { apiVersion, kind: 'RoleBinding', metadata, subjects: [{ kind: 'Group' }] },
  ];
}

/** A token as `kubeadm token create` stores it, and the ConfigMap cluster-info with its Role. */
export function bootstrapToken({ ageMs = 9 * minuteMs, isSigned = false, data = {} }): readonly FakeObject[] {
  const fields = { 'token-id': 'abcdef', 'usage-bootstrap-signing': 'true', ...data };
  const namespace = 'kube-public';
  return [
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: {
        name: 'bootstrap-token-abcdef',
        namespace: 'kube-system',
        creationTimestamp: timeBefore(ageMs),
      },
      type: 'bootstrap.kubernetes.io/token',
      data: Object.fromEntries(Object.entries(fields).map(([name, text]) => [name, btoa(text)])),
    },
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'cluster-info', namespace },
      data: { kubeconfig: 'clusters: []', ...(isSigned && { 'jws-kubeconfig-abcdef': 'signature' }) },
    },
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'Role',
      metadata: { name: 'kubeadm:bootstrap-signer-clusterinfo', namespace },
      rules: [{ verbs: ['get'] }],
    },
  ];
}

/** A pod of a user that was created `ageMs` ago, and has no container yet. */
export const newPod = (spec: object = {}, status: object = {}, ageMs = minuteMs): FakeObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web-0', namespace: 'shop', creationTimestamp: timeBefore(ageMs) },
  spec: { containers: [{ name: 'web' }], schedulerName: 'default-scheduler', ...spec },
  status: { phase: 'Pending', ...status },
});

/** A pod of the Deployment `name`. */
export function deploymentPod(name: string, pod: FakeObject, number = 0): FakeObject {
  const hash = '6774798b95';
  const metadata = {
    ...pod.metadata,
    name: `${name}-${hash}-${number}`,
    labels: { 'pod-template-hash': hash },
    ownerReferences: [{ kind: 'ReplicaSet', name: `${name}-${hash}`, controller: true }],
  };
  return { ...pod, metadata };
}

export function unschedulablePod(name: string, message: string, ageMs = 5 * minuteMs): FakeObject {
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
  return deploymentPod(name, newPod({}, { conditions }, ageMs));
}

export const cordonedNode = (name: string): FakeObject => ({ ...node(name), spec: { unschedulable: true } });

export const cordonMessage =
  '0/2 nodes are available: 1 node(s) had untolerated taint {node-role.kubernetes.io/control-plane: }, 1 node(s) were unschedulable. preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling.';

export const deletedVolume = (ageMs: number): FakeObject => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: {
    name: 'pv-blog',
    deletionTimestamp: timeBefore(ageMs),
    finalizers: ['kubernetes.io/pv-protection'],
  },
});
