import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import type { FakeCluster } from '../../../support/inspector/fake-cluster.js';
import { startMs } from '../../../support/inspector/harness.js';

/** A Kubernetes cluster with names as long as operators and registries make them. */

type Fields = Readonly<Record<string, unknown>>;

const ago = (minutes: number): string =>
  new Date(startMs - minutes * 60_000).toISOString().replace(/\.\d+Z/u, 'Z');

/** Returns the text of a stored object. API servers can store JSON in place of protobuf. */
function stored(apiVersion: string, kind: string, metadata: Fields, rest: Fields): string {
  return JSON.stringify({ apiVersion, kind, metadata: { creationTimestamp: ago(90), ...metadata }, ...rest });
}

export interface PodOptions {
  readonly restarts?: number;
  /** Why the container waits; it runs without a reason. */
  readonly waiting?: string;
  readonly labels?: Fields;
  readonly owner?: Fields;
  readonly node?: string;
  readonly minutes?: number;
}

export function pod(namespace: string, name: string, options: PodOptions = {}): string {
  const {
    restarts = 0,
    waiting,
    labels = {},
    owner,
    node = 'ip-10-0-131-84.eu-central-1.compute.internal',
  } = options;
  const state =
    waiting === undefined ? { running: { startedAt: ago(80) } } : { waiting: { reason: waiting } };
  const metadata = {
    namespace,
    name,
    labels,
    uid: `uid-of-${name}`,
    creationTimestamp: ago(options.minutes ?? 90),
    ...(owner === undefined ? {} : { ownerReferences: [owner] }),
  };
  return stored('v1', 'Pod', metadata, {
    spec: { nodeName: node, containers: [{ name: 'main', image: 'registry.example.com/main:1' }] },
    status: {
      phase: 'Running',
      podIPs: [{ ip: '10.128.14.201' }],
      conditions: [{ type: 'Ready', status: waiting === undefined ? 'True' : 'False' }],
      containerStatuses: [
        {
          name: 'main',
          ready: waiting === undefined,
          started: waiting === undefined,
          restartCount: restarts,
          state,
          ...(restarts === 0 ? {} : { lastState: { terminated: { exitCode: 1, finishedAt: ago(5) } } }),
        },
      ],
    },
  });
}

const tuning = 'cluster-node-tuning-operator-webhook-controller-manager';
const tuningSpace = 'openshift-cluster-node-tuning-operator';
const replicaSet = {
  apiVersion: 'apps/v1',
  kind: 'ReplicaSet',
  name: 'web-6d4b75cb6d',
  uid: 'uid-of-rs',
  controller: true,
};

const pods: Readonly<Record<string, string>> = Object.fromEntries(
  (
    [
      ['kube-system', 'etcd-ip-10-0-131-84.eu-central-1.compute.internal', {}],
      ['kube-system', 'kube-controller-manager-master-1', { restarts: 3 }],
      [tuningSpace, `${tuning}-7f485b7dfd-6bnxf`, {}],
      [tuningSpace, `${tuning}-7f485b7dfd-xk2vp`, { waiting: 'CrashLoopBackOff', restarts: 128 }],
      ['shop', 'web-6d4b75cb6d-2x9lq', { labels: { app: 'web' }, owner: replicaSet }],
      [
        'shop',
        'web-6d4b75cb6d-8s7mn',
        { labels: { app: 'web' }, owner: replicaSet, waiting: 'ImagePullBackOff' },
      ],
      ['shop', 'batch-29384720-x7k2p', { node: 'node-b', minutes: 3 }],
    ] as const
  ).map(([namespace, name, options]) => [
    `/registry/pods/${namespace}/${name}`,
    pod(namespace, name, options),
  ]),
);

const deployment = stored(
  'apps/v1',
  'Deployment',
  { namespace: 'shop', name: 'web', uid: 'uid-of-web' },
  {
    spec: {
      replicas: 2,
      selector: { matchLabels: { app: 'web' } },
      template: { spec: { containers: [{ name: 'web', image: 'registry.example.com/shop/web:1.2.3' }] } },
    },
    status: { replicas: 2, readyReplicas: 1, updatedReplicas: 2, availableReplicas: 1 },
  },
);

const replicas = stored(
  'apps/v1',
  'ReplicaSet',
  {
    namespace: 'shop',
    name: 'web-6d4b75cb6d',
    uid: 'uid-of-rs',
    ownerReferences: [
      { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: 'uid-of-web', controller: true },
    ],
  },
  {
    spec: { replicas: 2, selector: { matchLabels: { app: 'web' } } },
    status: { replicas: 2, readyReplicas: 1 },
  },
);

const definition = stored(
  'apiextensions.k8s.io/v1beta1',
  'CustomResourceDefinition',
  { name: 'widgets.acme.io' },
  {
    spec: {
      group: 'acme.io',
      scope: 'Namespaced',
      names: { plural: 'widgets', singular: 'widget', kind: 'Widget', shortNames: ['wd'] },
      versions: [{ name: 'v1', served: true, storage: true }],
      additionalPrinterColumns: [{ name: 'Size', type: 'integer', JSONPath: '.spec.size' }],
    },
  },
);

const node = (name: string, ready: string): string =>
  stored(
    'v1',
    'Node',
    { name },
    { status: { conditions: [{ type: 'Ready', status: ready }], nodeInfo: { kubeletVersion: 'v1.34.3' } } },
  );

const event = stored(
  'v1',
  'Event',
  { namespace: 'shop', name: 'web-6d4b75cb6d-8s7mn.17f' },
  {
    involvedObject: { kind: 'Pod', namespace: 'shop', name: 'web-6d4b75cb6d-8s7mn' },
    type: 'Warning',
    reason: 'Failed',
    message: 'Failed to pull image "registry.example.com/shop/web:1.2.3": not found\n',
    source: { component: 'kubelet', host: 'node-a' },
    firstTimestamp: ago(60),
    lastTimestamp: ago(2),
    count: 17,
  },
);

export const objectsCluster: FakeCluster = {
  ...demoCluster,
  keys: {
    ...pods,
    '/registry/deployments/shop/web': deployment,
    '/registry/replicasets/shop/web-6d4b75cb6d': replicas,
    '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.acme.io': definition,
    '/registry/acme.io/widgets/shop/large': stored(
      'acme.io/v1',
      'Widget',
      { namespace: 'shop', name: 'large' },
      { spec: { size: 12 } },
    ),
    '/registry/events/shop/web-6d4b75cb6d-8s7mn.17f': event,
    '/registry/minions/node-a': node('node-a', 'True'),
    '/registry/minions/node-b': node('node-b', 'Unknown'),
    '/registry/namespaces/shop': stored('v1', 'Namespace', { name: 'shop' }, { status: { phase: 'Active' } }),
    '/registry/pods/shop/\x1b[31mred': pod('shop', '\x1b[31mred'),
  },
};
