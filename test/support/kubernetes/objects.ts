import type { FakeKubernetes, FakeObject } from './fake-kubernetes.js';

/** Objects as real clusters have them, for a cluster that is looked at at `nowMs`. */
export const nowMs = new Date(2026, 10, 21, 10, 42, 7).getTime();
export const minuteMs = 60_000;

export const timeBefore = (ageMs: number): string =>
  new Date(nowMs - ageMs).toISOString().replace(/\.\d+/u, '');

/** Kubernetes writes the times of leases with microseconds. */
const microTimeBefore = (ageMs: number): string => new Date(nowMs - ageMs).toISOString().replace('Z', '000Z');

export function lease(namespace: string, name: string, ageMs = 4_000, holder = name): FakeObject {
  return {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name, namespace },
    spec: { holderIdentity: holder, leaseDurationSeconds: 40, renewTime: microTimeBefore(ageMs) },
  };
}

export function apiServerLease(hostname: string, ageMs = 4_000): FakeObject {
  const name = `apiserver-${hostname}`;
  const labels = {
    'apiserver.kubernetes.io/identity': 'kube-apiserver',
    'kubernetes.io/hostname': hostname,
  };
  return { ...lease('kube-system', name, ageMs), metadata: { name, namespace: 'kube-system', labels } };
}

export function node(name: string, ready: object = {}, labels: object = {}): FakeObject {
  const condition = {
    type: 'Ready',
    status: 'True',
    reason: 'KubeletReady',
    message: 'kubelet is posting ready status',
    lastTransitionTime: timeBefore(90 * minuteMs),
    ...ready,
  };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels, creationTimestamp: timeBefore(9_000 * minuteMs) },
    status: { conditions: [condition] },
  };
}

export function namespace(name: string, labels: object = {}, more: object = {}): FakeObject {
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels }, ...more };
}

export function pod(
  name: string,
  status: object = {},
  nodeName: string | undefined = 'master-1',
): FakeObject {
  const container = name.replace(/(?:-[a-f0-9]{6,10})?-[a-z0-9]{5}$/u, '');
  const running = { name: container, ready: true, restartCount: 0, state: { running: {} } };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'kube-system', creationTimestamp: timeBefore(600 * minuteMs) },
    spec: { containers: [{ name: container }], ...(nodeName === undefined ? {} : { nodeName }) },
    status: { phase: 'Running', containerStatuses: [running], ...status },
  };
}

export const crashing = (container: string): object => ({
  containerStatuses: [
    {
      name: container,
      ready: false,
      restartCount: 41,
      state: {
        waiting: {
          reason: 'CrashLoopBackOff',
          message: `back-off 5m0s restarting failed container=${container}`,
        },
      },
      lastState: { terminated: { exitCode: 1, reason: 'Error' } },
    },
  ],
});

export const neverStarted = (reason: string, message: string): object => ({
  phase: 'Pending',
  containerStatuses: [
    { name: 'main', ready: false, restartCount: 0, state: { waiting: { reason, message } } },
  ],
});

/** A workload that wants two pods, and was last written `ageMs` ago. Without a `status` it has none. */
export function workload(kind: string, name: string, status: object = {}, ageMs = 10 * minuteMs): FakeObject {
  const managedFields = [{ manager: 'kube-controller-manager', time: timeBefore(ageMs) }];
  const isDaemonSet = kind === 'DaemonSet';
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, namespace: 'kube-system', generation: 1, managedFields },
    spec: isDaemonSet ? {} : { replicas: 2 },
    status: { observedGeneration: 1, ...(isDaemonSet ? { desiredNumberScheduled: 2 } : {}), ...status },
  } as FakeObject;
}

export const replicaFailure = (message: string, ageMs = 10 * minuteMs): object => ({
  conditions: [
    {
      type: 'ReplicaFailure',
      status: 'True',
      reason: 'FailedCreate',
      message,
      lastTransitionTime: timeBefore(ageMs),
    },
  ],
});

export function service(namespace: string, name: string, type = 'ClusterIP'): FakeObject {
  return { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace }, spec: { type } };
}

export function endpoints(namespace: string, name: string, ready: readonly boolean[]): FakeObject {
  const labels = { 'kubernetes.io/service-name': name };
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: `${name}-x2x7k`, namespace, labels },
    endpoints: ready.map((each, index) => ({ addresses: [`10.1.0.${index}`], conditions: { ready: each } })),
  };
}

export interface FakeWebhook {
  readonly resources?: readonly string[];
  readonly apiGroups?: readonly string[];
  readonly failurePolicy?: string;
  readonly clientConfig?: object;
  readonly namespaceSelector?: object;
  readonly objectSelector?: object;
}

export function webhook(namespace: string, name: string, more: FakeWebhook = {}): FakeObject {
  const { resources = ['pods'], apiGroups = [''], ...rest } = more;
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name },
    webhooks: [
      {
        name: `${name}.acme.io`,
        clientConfig: { service: { namespace, name, port: 443 } },
        failurePolicy: 'Fail',
        rules: [{ apiGroups, apiVersions: ['*'], operations: ['CREATE', 'UPDATE'], resources, scope: '*' }],
        namespaceSelector: {},
        objectSelector: {},
        ...rest,
      },
    ],
  };
}

export function apiService(name: string, available: object): FakeObject {
  const condition = { type: 'Available', lastTransitionTime: timeBefore(60 * minuteMs), ...available };
  return {
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name },
    spec: { service: { namespace: 'kube-system', name: 'metrics-server', port: 443 } },
    status: { conditions: [condition] },
  };
}

/** A namespace that was deleted an hour ago, with its conditions by type. */
export function deletedNamespace(name: string, conditions: Readonly<Record<string, string>>): FakeObject {
  return {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, deletionTimestamp: timeBefore(60 * minuteMs) },
    spec: { finalizers: ['kubernetes'] },
    status: {
      phase: 'Terminating',
      conditions: Object.entries(conditions).map(([type, message]) => ({ type, message, status: 'True' })),
    },
  };
}

export function certificateRequest(name: string, signerName: string, status: object = {}): FakeObject {
  return {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { name, creationTimestamp: timeBefore(30 * minuteMs) },
    spec: { signerName, username: 'system:node:worker-1' },
    status,
  };
}

const masterLabels = { 'node-role.kubernetes.io/control-plane': '' };

/** Two nodes and what kubeadm sets up. All is healthy. */
export const healthyObjects: readonly FakeObject[] = [
  ...['default', 'kube-system', 'kube-node-lease', 'kube-public'].map((name) =>
    namespace(name, { 'kubernetes.io/metadata.name': name }),
  ),
  node('master-1', {}, masterLabels),
  node('worker-1'),
  pod('coredns-7d4b9c8f5b-x2x7k'),
  pod('kube-proxy-9k2lm', {}, 'worker-1'),
  lease('kube-node-lease', 'master-1'),
  lease('kube-node-lease', 'worker-1'),
  apiServerLease('master-1'),
  lease('kube-system', 'kube-controller-manager', 1_000, 'master-1_295772f9'),
  lease('kube-system', 'kube-scheduler', 1_000, 'master-1_029e584c'),
];

/** The healthy cluster with other objects; one of the same kind and name takes the place of the old one. */
export function kubernetesWith(
  objects: readonly FakeObject[],
  more: Omit<Partial<FakeKubernetes>, 'objects'> = {},
): FakeKubernetes {
  const idOf = ({ kind, metadata }: FakeObject) => `${kind} ${metadata.namespace} ${metadata.name}`;
  const changed = new Set(objects.map(idOf));
  // Leases that are still renewed were written last.
  return {
    apiServers: ['10.0.0.1'],
    objects: [...objects, ...healthyObjects.filter((object) => !changed.has(idOf(object)))],
    ...more,
  };
}
