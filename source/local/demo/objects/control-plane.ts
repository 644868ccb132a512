import { buildEntry, buildMetadata, type DemoEntry, deriveUid, formatTime, recordWrite } from './entry.js';

const master = 'master-1';
const masterAddress = '10.0.0.10';
export const workers = ['node-1', 'node-2', 'node-3'] as const;
const nodes = [master, ...workers];

export function buildNamespaces(createdMs: number): DemoEntry[] {
  return ['default', 'kube-node-lease', 'kube-system', 'monitoring', 'shop'].map((name) =>
    buildEntry(`namespaces/${name}`, {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: buildMetadata(name, createdMs),
      status: { phase: 'Active' },
    }),
  );
}

export function buildNodes(createdMs: number): DemoEntry[] {
  const since = formatTime(createdMs);
  return nodes.map((name, index) => {
    const role = name === master ? { 'node-role.kubernetes.io/control-plane': '' } : {};
    return buildEntry(`minions/${name}`, {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { ...buildMetadata(name, createdMs), labels: { 'kubernetes.io/hostname': name, ...role } },
      status: {
        conditions: [{ type: 'Ready', status: 'True', reason: 'KubeletReady', lastTransitionTime: since }],
        capacity: { cpu: '8', memory: '32Gi' },
        addresses: [{ type: 'InternalIP', address: `10.0.0.${index + 10}` }],
        nodeInfo: {
          kubeletVersion: 'v1.34.2',
          osImage: 'Debian GNU/Linux 13 (trixie)',
          kernelVersion: '6.12.48',
          architecture: 'amd64',
          containerRuntimeVersion: 'containerd://2.1.5',
        },
      },
    });
  });
}

interface Lease {
  readonly namespace: string;
  readonly name: string;
  readonly manager: string;
  readonly holderIdentity: string;
  readonly leaseDurationSeconds: number;
  readonly labels?: Readonly<Record<string, string>>;
}

const apiServerLease = 'apiserver-c4vwjftbvpc5os2vvzle4qg27a';

const leases: readonly Lease[] = [
  ...nodes.map((name) => ({
    namespace: 'kube-node-lease',
    name,
    manager: 'kubelet',
    holderIdentity: name,
    leaseDurationSeconds: 40,
  })),
  ...['kube-controller-manager', 'kube-scheduler'].map((name) => ({
    namespace: 'kube-system',
    name,
    manager: name,
    holderIdentity: `${master}_${deriveUid(name)}`,
    leaseDurationSeconds: 15,
  })),
  {
    namespace: 'kube-system',
    name: apiServerLease,
    manager: 'kube-apiserver',
    holderIdentity: `${apiServerLease}_${deriveUid(master)}`,
    leaseDurationSeconds: 3_600,
    labels: { 'apiserver.kubernetes.io/identity': 'kube-apiserver', 'kubernetes.io/hostname': master },
  },
];

function buildLease(lease: Lease, createdMs: number, nowMs: number): DemoEntry {
  const { namespace, name, manager, labels, holderIdentity, leaseDurationSeconds } = lease;
  const apiVersion = 'coordination.k8s.io/v1';
  const renewTime = new Date(nowMs).toISOString().replace('Z', '000Z');
  const spec = { holderIdentity, leaseDurationSeconds, renewTime };
  const managedFields = [recordWrite(manager, nowMs, apiVersion, { spec })];
  return buildEntry(`leases/${namespace}/${name}`, {
    apiVersion,
    kind: 'Lease',
    metadata: { ...buildMetadata(name, createdMs, namespace), labels, managedFields },
    spec,
  });
}

/** The writes that show that the API server, the controllers and the nodes are alive. */
export function buildHeartbeats(createdMs: number, nowMs: number): DemoEntry[] {
  const masterLease = buildEntry(`masterleases/${masterAddress}`, {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: { generation: Math.floor((nowMs - createdMs) / 10_000) },
    subsets: [{ addresses: [{ ip: masterAddress }] }],
  });
  return [{ ...masterLease, ttlSeconds: 15 }, ...leases.map((lease) => buildLease(lease, createdMs, nowMs))];
}
