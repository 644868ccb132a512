/** Static pods whose manifests and certificates the real kubeadm writes. */

import { execFileSync } from 'node:child_process';
import { kubernetesBinary } from '../../../support/kubernetes/api-server.js';
import type { ClientCertificate } from '../checks/gateway.js';
import type { Host } from '../hosts/host.js';
import { Kubelet } from '../hosts/kubelet.js';
import { imageDirectory, manifestDirectory } from '../hosts/static-pod.js';
import { installTools } from '../hosts/tools.js';
import { type Layout, listClusterFlags, type Setup } from './layout.js';

export const etcdPki = '/etc/kubernetes/pki/etcd';

export function readEtcdCertificate(host: Host): ClientCertificate {
  const read = (name: string): string => host.read(`${etcdPki}/${name}`);
  return { ca: read('ca.crt'), cert: read('healthcheck-client.crt'), key: read('healthcheck-client.key') };
}

const kubeadm = '/opt/kubeadm';

/** The operator gets only the commands of kubeadm that need no API server. */
const offlineKubeadm = `#!/bin/sh
case "$*" in
  'certs '* | 'init phase certs '* | 'config print '* | 'config images list '* | version*) exec ${kubeadm} "$@" ;;
esac
echo "kubeadm: the game day has only its offline commands" >&2
exit 1
`;

/** kubeadm chooses etcd's flags by the tag of the image. ECDSA keys take milliseconds, so nothing has to be cached. */
function formatConfiguration(host: Host, setup: Setup): string {
  const apiVersion = 'kubeadm.k8s.io/v1beta4';
  const release = /[\d.]+/u.exec(execFileSync(setup.etcd.etcd, ['--version'], { encoding: 'utf8' }))?.[0];
  const extraArgs = Object.entries(listClusterFlags('https', setup)).map(([name, value]) => ({
    name,
    value,
  }));
  return [
    {
      apiVersion,
      kind: 'InitConfiguration',
      localAPIEndpoint: { advertiseAddress: host.address },
      nodeRegistration: { name: host.name, criSocket: 'unix:///run/containerd/containerd.sock' },
    },
    {
      apiVersion,
      kind: 'ClusterConfiguration',
      kubernetesVersion: 'v1.34.3',
      encryptionAlgorithm: 'ECDSA-P256',
      etcd: { local: { imageTag: `${release}-0`, extraArgs } },
    },
  ]
    .map((document) => JSON.stringify(document, undefined, 1))
    .join('\n---\n');
}

export async function runPhases(host: Host, setup: Setup, phases: readonly string[]): Promise<Kubelet> {
  for (const file of host === setup.first ? [] : ['ca.crt', 'ca.key']) {
    host.write(`${etcdPki}/${file}`, setup.first.read(`${etcdPki}/${file}`), 0o600);
  }
  host.write('/tmp/kubeadm.yaml', `---\n${formatConfiguration(host, setup)}\n`);
  await host.run(
    phases.map((phase) => `${kubeadm} init phase ${phase} --config /tmp/kubeadm.yaml`).join('\n'),
  );
  host.write('/usr/bin/kubeadm', offlineKubeadm, 0o755);
  const kubelet = new Kubelet(host);
  await installTools(host, kubelet, ['crictl', 'systemctl']);
  return kubelet;
}

const staticPod = {
  checksCorruption: true,
  scheme: 'https',
  readCertificate: readEtcdCertificate,
  keyPrefix: '/registry/configmaps/default/',
  dataDirectory: '/var/lib/etcd',
  listMounts: ({ etcd }) => ({ [`${imageDirectory}/etcd`]: etcd, [kubeadm]: kubernetesBinary('kubeadm') }),
  flagsPath: `${manifestDirectory}/etcd.yaml`,
  addFlag: (content, flag) => content.replace(/^ {4}- etcd\n/mu, `$&    - ${flag}\n`),
} as const satisfies Partial<Layout>;

/** Masters. The manifest of the first names only itself. The API server has its manifest, but does not run. */
export const stackedLayout: Layout = {
  ...staticPod,
  name: 'kubeadm-stacked',
  growsFromOne: true,
  hasIdleApiServer: true,
  install: (host, setup) =>
    runPhases(host, setup, ['certs all', 'kubeconfig all', 'control-plane apiserver', 'etcd local']),
};

/** Hosts that run only etcd, as in Kubernetes' guide "Set up a High Availability etcd Cluster with kubeadm". */
export const externalLayout: Layout = {
  ...staticPod,
  name: 'kubeadm-external',
  growsFromOne: false,
  async install(host, setup) {
    const certificates = [
      'etcd-ca',
      'etcd-server',
      'etcd-peer',
      'etcd-healthcheck-client',
      'apiserver-etcd-client',
    ];
    const kubelet = await runPhases(host, setup, [
      ...certificates.map((name) => `certs ${name}`),
      'etcd local',
    ]);
    host.write(
      '/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf',
      '[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --config=/etc/systemd/system/kubelet.service.d/kubelet.conf\nRestart=always\n',
    );
    if (host !== setup.first) {
      await host.run(`rm ${etcdPki}/ca.key`);
    }
    return kubelet;
  },
};
