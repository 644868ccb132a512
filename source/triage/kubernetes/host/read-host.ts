import { isIP } from 'node:net';
import { findNodeInstallation } from '../../../etcd/connect/discovery/discover.js';
import { controlPlaneOf } from '../../../etcd/distributions/registry.js';
import { findCertificateDirectory } from '../../../host/credentials/directory.js';
import { findKeyPath, kubeconfigPath, pairPath } from '../../../host/credentials/kubeadm.js';
import { readKubeconfig } from '../../../host/credentials/kubeconfig.js';
import { type HostFiles, hasAny } from '../../../host/host-files.js';
import { HostReader } from '../../../host/host-reader.js';
import { readKubeletSettings } from '../../../host/kubelet/settings.js';
import { isLoopback } from '../../../host/network/address-syntax.js';
import type { ApiEndpoint, HostEvidence, KubeadmNode } from '../evidence.js';
import { readHostCertificates } from './certificates.js';
import type { ManifestProgram } from './manifest-program.js';
import { readStaticPods } from './static-pods.js';

export interface KubernetesHost {
  readonly files: HostFiles;
  readonly evidence: HostEvidence;
  readonly apiServer: ManifestProgram | undefined;
  readonly programs: ReadonlyMap<string, ManifestProgram | undefined>;
  /** Fingerprints of the cluster's CAs, as this host has them. */
  readonly authorities: readonly string[];
}

/** Reads what this host's files say about Kubernetes. Undefined when they say nothing. */
export async function readKubernetesHost(files: HostFiles): Promise<KubernetesHost | undefined> {
  const installation = await findNodeInstallation(files);
  if (installation === undefined) {
    return undefined;
  }
  const host = new HostReader(files);
  const layout = controlPlaneOf(installation);
  const isMaster = await hasAny(files, layout.masterMarkers);
  const { pods, programs, isPartial } = await readStaticPods(host, layout);
  const apiServer = programs.get('kube-apiserver');
  const { certificates, authorities, nodeName } = await readHostCertificates(host, installation, programs);
  const node = layout.hasKubeletFiles ? await readKubeadmNode(host, programs, nodeName) : undefined;
  return {
    evidence: {
      ...installation,
      isMaster,
      staticPods: pods,
      ...(isPartial && { hasUnreadManifests: true }),
      certificates,
      forbidden: [...host.forbidden].toSorted(),
      apiServerImage: apiServer?.launch.image || undefined,
      node,
    },
    authorities,
    files,
    programs,
    apiServer,
  };
}

/** Reads the names and addresses that kubeadm needs to write a file of this node again. */
async function readKubeadmNode(
  host: HostReader,
  programs: KubernetesHost['programs'],
  name: string | undefined,
): Promise<KubeadmNode> {
  const { get, configuration } = await readKubeletSettings(host.files);
  const certificates = await findCertificateDirectory(host.files);
  return {
    name,
    usesHostname:
      get('hostnameOverride').kind === 'absent' && (get('cloudProvider').value ?? 'external') === 'external',
    hostname: (await host.readOrEmpty('/proc/sys/kernel/hostname')).trim().toLowerCase() || undefined,
    apiEndpoint: await findApiEndpoint(host, programs),
    kubeletServer: await readServer(host, 'kubelet'),
    hasAuthorityKey: await host.files.exists(findKeyPath(pairPath(certificates, 'ca'))),
    paths: {
      certificates,
      kubeletCertificates: get('certDirectory').value,
      kubeletConfiguration: configuration?.path,
    },
  };
}

const readServer = async (host: HostReader, name: string): Promise<string | undefined> =>
  (await readKubeconfig(host, kubeconfigPath(name))).server;

/** kubeadm writes the same address into the API server's manifest, two kubeconfigs and the manifest of a stacked etcd. */
async function findApiEndpoint(
  host: HostReader,
  programs: KubernetesHost['programs'],
): Promise<ApiEndpoint | undefined> {
  const peerUrl = programs.get('etcd')?.settings.get('initial-advertise-peer-urls');
  const apiServer = programs.get('kube-apiserver');
  const candidates = [
    {
      address: apiServer?.settings.get('advertise-address') ?? '',
      port: Number(apiServer?.settings.get('secure-port') ?? 6443),
    },
    parseEndpoint(await readServer(host, 'controller-manager')),
    parseEndpoint(await readServer(host, 'scheduler')),
    { ...parseEndpoint(peerUrl), port: 6443 },
  ];
  return candidates.find(({ address }) => isIP(address) !== 0 && !isLoopback(address));
}

function parseEndpoint(url = ''): ApiEndpoint {
  const [, address = '', port = '443'] = /^https:\/\/\[?([\da-f.:]+?)\]?(?::(\d+))?\/?$/iu.exec(url) ?? [];
  return { address, port: Number(port) };
}
