import type { HostFiles } from '../../../etcd/connect/discovery/host-files.js';
import type { HostEvidence, HostKind } from '../evidence.js';
import { readHostCertificates } from './certificates.js';
import { HostReader } from './host-reader.js';
import { readKubeadmNode } from './kubeadm-node.js';
import type { ManifestProgram } from './manifest.js';
import { readStaticPods } from './static-pods.js';

/** Files that only one kind of installation has, the most particular first. */
const traces: readonly (readonly [path: string, kind: HostKind])[] = [
  ['/etc/kubernetes/static-pod-resources', 'openshift'],
  ['/var/lib/rancher/rke2/agent', 'rke2'],
  ['/var/lib/rancher/k3s/agent', 'k3s'],
  ['/var/lib/rancher/k3s/server', 'k3s'],
  ['/var/lib/k0s/pki', 'k0s'],
  ['/var/lib/kubelet/kubeadm-flags.env', 'kubeadm'],
  ['/etc/kubernetes/controller-manager.conf', 'kubeadm'],
  ['/etc/kubernetes/manifests', 'static-pods'],
];

/** Files that only a host with a control plane has. */
const masterTraces: Readonly<Record<HostKind, readonly string[]>> = {
  openshift: ['/etc/kubernetes/static-pod-resources/kube-apiserver-certs'],
  rke2: ['/var/lib/rancher/rke2/server'],
  k3s: ['/var/lib/rancher/k3s/server'],
  k0s: ['/var/lib/k0s/pki'],
  kubeadm: ['/etc/kubernetes/controller-manager.conf', '/etc/kubernetes/manifests/kube-apiserver.yaml'],
  'static-pods': [
    '/etc/kubernetes/manifests/kube-apiserver.yaml',
    '/etc/kubernetes/manifests/kube-apiserver.manifest',
  ],
};

export interface ReadHost {
  readonly files: HostFiles;
  readonly evidence: HostEvidence;
  /** The API server's manifest, when it could be read. */
  readonly apiServer: ManifestProgram | undefined;
  /** Fingerprints of the cluster's CAs, as this host has them. */
  readonly authorities: readonly string[];
}

/** Reads what this host's files say about Kubernetes. Undefined when they say nothing. */
export async function readKubernetesHost(files: HostFiles): Promise<ReadHost | undefined> {
  const areThere = await Promise.all(traces.map(([path]) => files.exists(path)));
  const kind = traces[areThere.indexOf(true)]?.[1];
  if (kind === undefined) {
    return undefined;
  }
  const host = new HostReader(files);
  const isMaster = (await Promise.all(masterTraces[kind].map((path) => files.exists(path)))).some(Boolean);
  const { pods, apiServer } = await readStaticPods(host, kind);
  const { certificates, authorities, nodeName } = await readHostCertificates(host, kind, apiServer);
  const node = kind === 'kubeadm' ? await readKubeadmNode(host, apiServer, nodeName) : undefined;
  return {
    evidence: {
      kind,
      isMaster,
      staticPods: pods,
      certificates,
      forbidden: [...host.forbidden].toSorted(),
      apiServerImage: apiServer?.image,
      node,
    },
    authorities,
    files,
    apiServer,
  };
}
