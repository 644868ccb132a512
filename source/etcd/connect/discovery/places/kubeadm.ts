import { dirname } from 'node:path';
import type { HostFiles } from '../../../../host/host-files.js';
import { parking } from '../../../../host/manifests/directory.js';
import { isLoopbackUrl } from '../../../../host/network/address-syntax.js';
import type { Settings } from '../../../../host/settings.js';
import type { Installation } from '../../../distributions/installation.js';
import { usualEtcdManifest } from '../../../distributions/kinds/static-pod.js';
import { ConnectionError } from '../../connection-error.js';
import type { Candidate, ClientPair, DiscoveryPlace } from '../candidate.js';
import { clientRenewal, createCandidate, createPair } from '../etcd-server.js';
import { ignoreUnreadable } from '../optional-files.js';
import { findParked } from '../parked-manifest.js';
import { withConfigurationFile } from '../settings-file.js';
import { findStaticPod, type StaticPod } from '../static-pod.js';
import { findUsualClients } from '../usual-clients.js';

const source = 'kubeadm';

/**
 * An etcd that runs as a static pod next to the API server, set up by kubeadm or a tool that uses kubeadm.
 */
export const kubeadm: DiscoveryPlace = {
  source,
  searchedPaths: usualEtcdManifest,
  detect,
  identify: async () => ({ kind: 'kubeadm' }),
};

/** The static pod, while its manifest is outside the kubelet's directory, so that it does not run. */
export const parkedPod: DiscoveryPlace = {
  source: 'stopped pod',
  searchedPaths: `${parking.directory}/etcd.yaml${parking.suffix}`,
  detect: (host) => findParked(host, (pod, manifest) => createPodCandidate(host, pod, manifest)),
};

async function detect(host: HostFiles): Promise<Candidate | undefined> {
  const pod = await findStaticPod(host, 'etcd', source, (name) => name === 'etcd-pod.yaml');
  if (pod === undefined && (await host.exists(usualEtcdManifest))) {
    throw new ConnectionError(`manifest ${usualEtcdManifest} (${source}) runs no etcd: give --endpoints.`);
  }
  return pod && createPodCandidate(host, pod, pod.path);
}

/** @param manifest the path at which the kubelet runs the pod */
async function createPodCandidate(host: HostFiles, pod: StaticPod, manifest: string): Promise<Candidate> {
  const { hostPath, path, variables, user, launch } = pod;
  const parkedManifest = path === manifest ? undefined : path;
  const settings = await withConfigurationFile(pod.settings, host, source, hostPath);
  const certificate = settings.get('cert-file');
  const isKubeadm = manifest.endsWith('/etcd.yaml');
  const installation: Installation = {
    kind: isKubeadm ? 'kubeadm' : 'static-pod',
    manifest,
    ...(isKubeadm && (await isExternalEtcd(host, settings)) && { isExternal: true }),
  };
  return createCandidate(settings, {
    source: isKubeadm ? source : 'static pod',
    evidence: `${isKubeadm ? 'kubeadm' : 'static pod'} manifest ${path}`,
    installation,
    hostPath,
    user,
    parkedManifest,
    launch,
    clients: isKubeadm
      ? listClientsNextTo(certificate && hostPath(certificate), installation)
      : await findUsualClients(host, variables, certificate, hostPath),
  });
}

/**
 * Lists the certificate of the liveness probe first, because it has the least privilege, then the API
 * server's.
 */
function listClientsNextTo(
  serverCertificate: string | undefined,
  installation: Installation,
): readonly ClientPair[] {
  if (serverCertificate === undefined) {
    return [];
  }
  const directory = dirname(serverCertificate);
  const ofProbe = createPair(directory, 'healthcheck-client');
  const ofApiServer = createPair(dirname(directory), 'apiserver-etcd-client');
  return [
    { ...ofProbe, renewal: clientRenewal(installation, `etcd-${ofProbe.name}`) },
    { ...ofApiServer, renewal: clientRenewal(installation, ofApiServer.name) },
  ];
}

/**
 * Distinguishes kubeadm's external etcd from its stacked etcd. The manifests of both look the same.
 * kubeadm points the API server of a stacked master to the loopback address, or to `--advertise-client-urls` if that
 * was overridden.
 */
async function isExternalEtcd(host: HostFiles, etcd: Settings): Promise<boolean> {
  const apiServer = await ignoreUnreadable(findStaticPod(host, 'kube-apiserver', 'kubeadm'));
  const servers = apiServer?.settings.get('etcd-servers');
  if (servers === undefined) {
    // The manifest of a master may have been moved away to stop the control plane.
    return !(await host.exists('/etc/kubernetes/controller-manager.conf'));
  }
  return !servers.split(',').some(isLoopbackUrl) && servers !== etcd.get('advertise-client-urls');
}
