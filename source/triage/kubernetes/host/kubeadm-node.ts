/** Reads the names and addresses that kubeadm needs to write a file of this node again. */

import { isIP } from 'node:net';
import { findYamlValue, itemsOf, textOf } from '../../../etcd/connect/discovery/yaml/yaml-value.js';
import type { ApiEndpoint, KubeadmNode } from '../evidence.js';
import type { HostReader } from './host-reader.js';
import { findProgram, type ManifestProgram } from './manifest.js';

export async function readKubeadmNode(
  host: HostReader,
  apiServer: ManifestProgram | undefined,
  name: string | undefined,
): Promise<KubeadmNode> {
  return {
    name,
    apiEndpoint: await findApiEndpoint(host, apiServer),
    kubeletServer: await readServer(host, 'kubelet'),
    hasAuthorityKey: await host.files.exists('/etc/kubernetes/pki/ca.key'),
  };
}

async function readServer(host: HostReader, kubeconfig: string): Promise<string | undefined> {
  const file = await host.readYaml(`/etc/kubernetes/${kubeconfig}.conf`);
  const [cluster] = file.kind === 'yaml' ? itemsOf(findYamlValue(file.value, 'clusters')) : [];
  return textOf(findYamlValue(cluster, 'cluster', 'server'));
}

/** kubeadm writes the same address into the API server's manifest, two kubeconfigs and the manifest of a stacked etcd. */
async function findApiEndpoint(
  host: HostReader,
  apiServer: ManifestProgram | undefined,
): Promise<ApiEndpoint | undefined> {
  const etcd = await host.readYaml('/etc/kubernetes/manifests/etcd.yaml');
  const peerUrl =
    etcd.kind === 'yaml'
      ? findProgram(etcd.value, 'etcd')?.settings.get('initial-advertise-peer-urls')
      : undefined;
  const candidates = [
    {
      address: apiServer?.settings.get('advertise-address') ?? '',
      port: Number(apiServer?.settings.get('secure-port') ?? 6443),
    },
    parseEndpoint(await readServer(host, 'controller-manager')),
    parseEndpoint(await readServer(host, 'scheduler')),
    { ...parseEndpoint(peerUrl), port: 6443 },
  ];
  return candidates.find(({ address }) => isIP(address) !== 0 && !/^(?:127\.|::1$)/u.test(address));
}

function parseEndpoint(url = ''): ApiEndpoint {
  const [, address = '', port = '443'] = /^https:\/\/\[?([\da-f.:]+?)\]?(?::(\d+))?\/?$/iu.exec(url) ?? [];
  return { address, port: Number(port) };
}
