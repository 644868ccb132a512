import { encodeObject, type PlainObject } from './encode-object.js';

/**
 * Pods as a real cluster has them: made by a deployment, with the service account's volume, probes, conditions and
 * managed fields. Each has its own name, addresses and times; some crash, wait or have ended.
 */

const second = 1_000;
const startMs = Date.UTC(2026, 0, 1);
const timeAt = (seconds: number): string =>
  new Date(startMs + seconds * second).toISOString().replace('.000', '');

const isCrashing = (number: number): boolean => number % 97 === 5;
const isPending = (number: number): boolean => number % 211 === 7;

export const podNameOf = (number: number): string => `web-6774798b95-${number.toString(36).padStart(5, '0')}`;
export const podNamespaceOf = (number: number): string => `team-${number % 50}`;

const uidOf = (number: number, place: string): string =>
  `${number.toString(16).padStart(8, '0')}-${place}-46b3-baf4-${(number * 7_919).toString(16).padStart(12, '0')}`;

/** The managed fields of an object, which say who wrote which field. */
const managed = (manager: string, time: string, fields: PlainObject, subresource = ''): PlainObject => ({
  manager,
  operation: 'Update',
  apiVersion: 'v1',
  time,
  fieldsType: 'FieldsV1',
  fieldsV1: fields,
  subresource,
});

const own = (...names: readonly string[]): PlainObject =>
  Object.fromEntries(names.map((name) => [name === '.' ? name : `f:${name}`, {}]));

function metadataOf(number: number, created: string, started: string): PlainObject {
  const conditions = ['ContainersReady', 'Initialized', 'PodReadyToStartContainers', 'Ready'].map((type) => [
    `k:{"type":"${type}"}`,
    own('.', 'lastProbeTime', 'lastTransitionTime', 'status', 'type'),
  ]);
  const container = {
    ...own('.', 'image', 'imagePullPolicy', 'name', 'ports', 'terminationMessagePath'),
    'f:env': { '.': {}, 'k:{"name":"LOG_LEVEL"}': own('.', 'name', 'value') },
    'f:readinessProbe': own('.', 'failureThreshold', 'httpGet', 'periodSeconds', 'timeoutSeconds'),
    'f:resources': { '.': {}, 'f:limits': own('.', 'memory'), 'f:requests': own('.', 'cpu', 'memory') },
  };
  const spec = {
    'f:containers': { 'k:{"name":"web"}': container },
    ...own('dnsPolicy', 'restartPolicy', 'schedulerName', 'securityContext', 'terminationGracePeriodSeconds'),
  };
  const status = {
    'f:conditions': Object.fromEntries(conditions),
    ...own('containerStatuses', 'hostIP', 'hostIPs', 'phase', 'podIP', 'podIPs', 'startTime'),
  };
  const labels = { app: 'web', 'pod-template-hash': '6774798b95' };
  return {
    name: podNameOf(number),
    generateName: 'web-6774798b95-',
    namespace: podNamespaceOf(number),
    uid: uidOf(number, 'a866'),
    creationTimestamp: created,
    labels,
    ownerReferences: [
      {
        apiVersion: 'apps/v1',
        kind: 'ReplicaSet',
        name: 'web-6774798b95',
        uid: uidOf(number % 50, 'b977'),
        controller: true,
        blockOwnerDeletion: true,
      },
    ],
    managedFields: [
      managed('kube-controller-manager', created, {
        'f:metadata': {
          'f:labels': own('.', ...Object.keys(labels)),
          ...own('generateName', 'ownerReferences'),
        },
        'f:spec': spec,
      }),
      managed('kubelet', started, { 'f:status': status }, 'status'),
    ],
  };
}

const accessVolume = {
  name: 'kube-api-access-x7k2p',
  projected: {
    sources: [
      { serviceAccountToken: { expirationSeconds: 3_607, path: 'token' } },
      { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
      {
        downwardAPI: {
          items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }],
        },
      },
    ],
    defaultMode: 420,
  },
};

const image = 'registry.example.com/shop/web:1.27.3';

const webContainer = {
  name: 'web',
  image,
  ports: [{ name: 'http', containerPort: 8_080, protocol: 'TCP' }],
  env: [{ name: 'LOG_LEVEL', value: 'info' }],
  resources: { limits: { memory: '256Mi' }, requests: { cpu: '100m', memory: '256Mi' } },
  volumeMounts: [
    {
      name: accessVolume.name,
      readOnly: true,
      mountPath: '/var/run/secrets/kubernetes.io/serviceaccount',
    },
  ],
  readinessProbe: {
    httpGet: { path: '/healthz', port: 'http', scheme: 'HTTP' },
    timeoutSeconds: 1,
    periodSeconds: 10,
    successThreshold: 1,
    failureThreshold: 3,
  },
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
  imagePullPolicy: 'IfNotPresent',
};

const tolerations = ['not-ready', 'unreachable'].map((state) => ({
  key: `node.kubernetes.io/${state}`,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 300,
}));

function specOf(number: number): PlainObject {
  return {
    volumes: [accessVolume],
    containers: [webContainer],
    restartPolicy: 'Always',
    terminationGracePeriodSeconds: 30,
    dnsPolicy: 'ClusterFirst',
    serviceAccountName: 'default',
    serviceAccount: 'default',
    nodeName: `node-${String(number % 1_000).padStart(5, '0')}`,
    securityContext: {},
    schedulerName: 'default-scheduler',
    tolerations,
    priority: 0,
    enableServiceLinks: true,
    preemptionPolicy: 'PreemptLowerPriority',
  };
}

function containerStatusOf(number: number, created: number): PlainObject {
  const containerID = `containerd://${uidOf(number, 'c0de').replaceAll('-', '').repeat(2)}`;
  const digest = 'f5b9a5e3c2d14b6f9e8a7c6d5b4a39281706f5e4d3c2b1a09f8e7d6c5b4a3928';
  const status = {
    name: 'web',
    image,
    imageID: `registry.example.com/shop/web@sha256:${digest}`,
    containerID,
  };
  return isCrashing(number)
    ? {
        ...status,
        state: {
          waiting: {
            reason: 'CrashLoopBackOff',
            message: `back-off 5m0s restarting failed container=web pod=${podNameOf(number)}`,
          },
        },
        lastState: {
          terminated: {
            exitCode: 1,
            reason: 'Error',
            startedAt: timeAt(created + 600),
            finishedAt: timeAt(created + 603),
            containerID,
          },
        },
        ready: false,
        restartCount: 3 + (number % 40),
        started: false,
      }
    : {
        ...status,
        state: { running: { startedAt: timeAt(created + 4) } },
        lastState: {},
        ready: true,
        restartCount: 0,
        started: true,
      };
}

function statusOf(number: number, created: number): PlainObject {
  if (isPending(number)) {
    const message = '0/1000 nodes are available: 1000 Insufficient cpu.';
    const condition = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message };
    return { phase: 'Pending', conditions: [condition], qosClass: 'Burstable' };
  }
  const ready = isCrashing(number) ? 'False' : 'True';
  const conditions = [
    ['PodReadyToStartContainers', 'True', 3],
    ['Initialized', 'True', 0],
    ['Ready', ready, 9],
    ['ContainersReady', ready, 9],
    ['PodScheduled', 'True', 0],
  ] as const;
  const hostIP = `192.168.${number % 4}.${number % 250}`;
  const podIP = `10.${(number >> 16) & 255}.${(number >> 8) & 255}.${number & 255}`;
  return {
    phase: 'Running',
    conditions: conditions.map(([type, status, after]) => ({
      type,
      status,
      lastTransitionTime: timeAt(created + after),
    })),
    hostIP,
    podIP,
    startTime: timeAt(created),
    containerStatuses: [containerStatusOf(number, created)],
    qosClass: 'Burstable',
    podIPs: [{ ip: podIP }],
    hostIPs: [{ ip: hostIP }],
  };
}

function encode(number: number): Buffer {
  const created = (number * 61) % 5_000_000;
  return encodeObject('v1', 'Pod', {
    metadata: metadataOf(number, timeAt(created), timeAt(created + 9)),
    spec: specOf(number),
    status: statusOf(number, created),
  });
}

/** Encoding takes a while, so pods that are so far apart differ only in their names. */
const encodedPods = 2_000;
const encoded = new Map<number, Buffer>();

/** The value of the pod with this number. */
export function encodePod(number: number): Buffer {
  const like = number % encodedPods;
  const known = encoded.get(like) ?? encode(like);
  encoded.set(like, known);
  const pod = Buffer.from(known);
  const [oldName, name] = [podNameOf(like), podNameOf(number)];
  for (let at = pod.indexOf(oldName); at >= 0; at = pod.indexOf(oldName, at + 1)) {
    pod.write(name, at, 'latin1');
  }
  return pod;
}
