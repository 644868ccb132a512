import { encodeObject, type PlainObject } from './encode-object.js';

/**
 * Nodes as a cloud provider's cluster has them, about 11 kB each: with the labels and annotations that the kubelet,
 * the provider and the network plugin write, with managed fields, and with the list of images that are on the node.
 */

const second = 1_000;
const startMs = Date.UTC(2026, 0, 1);
const timeAt = (seconds: number): string =>
  new Date(startMs + seconds * second).toISOString().replace('.000', '');

export const nodeNameOf = (number: number): string => `node-${String(number).padStart(5, '0')}`;

const ipOf = (number: number): string => `10.12.${(number >> 8) & 255}.${number & 255}`;
const uuidOf = (number: number): string =>
  `ec2f${number.toString(16).padStart(4, '0')}-9a1b-4c6a-b961-${(number * 7_919).toString(16).padStart(12, '0')}`;

function labelsOf(number: number): PlainObject {
  const zone = `eu-central-1${'abc'[number % 3] ?? 'a'}`;
  return {
    'beta.kubernetes.io/arch': 'amd64',
    'beta.kubernetes.io/instance-type': 'm6i.2xlarge',
    'beta.kubernetes.io/os': 'linux',
    'failure-domain.beta.kubernetes.io/region': 'eu-central-1',
    'failure-domain.beta.kubernetes.io/zone': zone,
    'kubernetes.io/arch': 'amd64',
    'kubernetes.io/hostname': nodeNameOf(number),
    'kubernetes.io/os': 'linux',
    ...(number % 333 === 0 ? { 'node-role.kubernetes.io/control-plane': '' } : {}),
    'node.kubernetes.io/instance-type': 'm6i.2xlarge',
    'topology.ebs.csi.aws.com/zone': zone,
    'topology.kubernetes.io/region': 'eu-central-1',
    'topology.kubernetes.io/zone': zone,
  };
}

const own = (...names: readonly string[]): PlainObject =>
  Object.fromEntries(names.map((name) => [name === '.' ? name : `f:${name}`, {}]));

const resources = ['cpu', 'ephemeral-storage', 'hugepages-1Gi', 'hugepages-2Mi', 'memory', 'pods'] as const;

const conditions = [
  ['MemoryPressure', 'False', 'KubeletHasSufficientMemory', 'kubelet has sufficient memory available'],
  ['DiskPressure', 'False', 'KubeletHasNoDiskPressure', 'kubelet has no disk pressure'],
  ['PIDPressure', 'False', 'KubeletHasSufficientPID', 'kubelet has sufficient PID available'],
  ['Ready', 'True', 'KubeletReady', 'kubelet is posting ready status'],
] as const;

function managedFieldsOf(number: number, created: string): readonly PlainObject[] {
  const write = (manager: string, fields: PlainObject, subresource = ''): PlainObject => ({
    manager,
    operation: 'Update',
    apiVersion: 'v1',
    time: created,
    fieldsType: 'FieldsV1',
    fieldsV1: fields,
    subresource,
  });
  const status = {
    'f:allocatable': own('.', ...resources),
    'f:capacity': own('.', ...resources),
    'f:conditions': Object.fromEntries(
      conditions.map(([type]) => [
        `k:{"type":"${type}"}`,
        own('.', 'lastHeartbeatTime', 'lastTransitionTime', 'message', 'reason', 'status', 'type'),
      ]),
    ),
    'f:images': {},
    'f:nodeInfo': own('bootID', 'machineID', 'systemUUID'),
  };
  return [
    write('kubelet', { 'f:metadata': { 'f:labels': own('.', ...Object.keys(labelsOf(number))) } }),
    write('kube-controller-manager', {
      'f:spec': { ...own('podCIDR'), 'f:podCIDRs': own('.', 'v:"10.244.0.0/24"') },
    }),
    write('kubelet', { 'f:status': status }, 'status'),
  ];
}

const images = Array.from({ length: 50 }, (_, at): PlainObject => {
  const digest = (at * 48_271).toString(16).padStart(8, '0').repeat(8);
  const name = `registry.example.com/team-${at % 7}/service-${at}`;
  return { names: [`${name}@sha256:${digest}`, `${name}:1.${at}.0`], sizeBytes: 20_000_000 + at * 997 };
});

function statusOf(number: number, created: number): PlainObject {
  const capacity = {
    cpu: '8',
    'ephemeral-storage': '104845292Ki',
    'hugepages-1Gi': '0',
    'hugepages-2Mi': '0',
    memory: '32386552Ki',
    pods: '110',
  };
  const isDown = number % 251 === 17;
  return {
    capacity,
    allocatable: { ...capacity, cpu: '7910m', memory: '31369720Ki' },
    conditions: conditions.map(([type, status, reason, message]) => ({
      type,
      status: isDown ? 'Unknown' : status,
      lastHeartbeatTime: timeAt(created + 300),
      lastTransitionTime: timeAt(created + 12),
      reason: isDown ? 'NodeStatusUnknown' : reason,
      message: isDown ? 'Kubelet stopped posting node status.' : message,
    })),
    addresses: [
      { type: 'InternalIP', address: ipOf(number) },
      { type: 'Hostname', address: nodeNameOf(number) },
    ],
    daemonEndpoints: { kubeletEndpoint: { Port: 10_250 } },
    nodeInfo: {
      machineID: uuidOf(number).replaceAll('-', ''),
      systemUUID: uuidOf(number),
      bootID: uuidOf(number + 1),
      kernelVersion: '6.12.41+deb13-cloud-amd64',
      osImage: 'Debian GNU/Linux 13 (trixie)',
      containerRuntimeVersion: 'containerd://2.1.4',
      kubeletVersion: 'v1.34.3',
      kubeProxyVersion: '',
      operatingSystem: 'linux',
      architecture: 'amd64',
    },
    images,
  };
}

/** The value of the node with this number. */
export function encodeNode(number: number): Buffer {
  const created = (number * 61) % 5_000_000;
  return encodeObject('v1', 'Node', {
    metadata: {
      name: nodeNameOf(number),
      uid: uuidOf(number + 2),
      creationTimestamp: timeAt(created),
      labels: labelsOf(number),
      annotations: {
        'alpha.kubernetes.io/provided-node-ip': ipOf(number),
        'csi.volume.kubernetes.io/nodeid': `{"ebs.csi.aws.com":"i-0${uuidOf(number).slice(0, 8)}"}`,
        'node.alpha.kubernetes.io/ttl': '0',
        'volumes.kubernetes.io/controller-managed-attach-detach': 'true',
      },
      managedFields: managedFieldsOf(number, timeAt(created)),
    },
    spec: {
      podCIDR: `10.${number >> 8}.${number & 255}.0/24`,
      podCIDRs: [`10.${number >> 8}.${number & 255}.0/24`],
      providerID: `aws:///eu-central-1a/i-0${uuidOf(number).slice(0, 8)}`,
      ...(number % 100 === 7 ? { unschedulable: true } : {}),
    },
    status: statusOf(number, created),
  });
}
