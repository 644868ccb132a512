/** Finds the etcd of kubeadm. */

import { clientRenewal, type Installation } from '../../../installation/installation.js';
import { ConnectionError } from '../../connection-error.js';
import { createSighting, listPairsNextTo } from '../etcd-server.js';
import type { HostFiles } from '../host-files.js';
import { withConfigurationFile } from '../settings.js';
import { directoryOf } from '../shell-words.js';
import type { ClientPair, Place, Sighting } from '../sighting.js';
import { findStaticPod, manifestDirectory } from '../static-pod.js';
import { findUsualClients } from '../usual-clients.js';

const source = 'kubeadm';
const manifestPath = `${manifestDirectory}/etcd.yaml`;

/**
 * An etcd that runs as a static pod next to the API server, set up by kubeadm or a tool that uses kubeadm.
 */
export const kubeadm: Place = { source, looksAt: manifestPath, look };

async function look(host: HostFiles): Promise<Sighting | undefined> {
  const pod = await findStaticPod(host, 'etcd', source, (name) => name === 'etcd-pod.yaml');
  if (pod === undefined) {
    if (await host.exists(manifestPath)) {
      throw new ConnectionError(`manifest ${manifestPath} (${source}) runs no etcd: give --endpoints.`);
    }
    return undefined;
  }
  const { hostPath, path, variables } = pod;
  const settings = await withConfigurationFile(pod.settings, host, source, hostPath);
  const certificate = settings.get('cert-file');
  const isKubeadm = path.endsWith('/etcd.yaml');
  const installation: Installation = { kind: isKubeadm ? 'kubeadm' : 'static-pod', manifest: path };
  return createSighting(settings, {
    source: isKubeadm ? source : 'static pod',
    evidence: `${isKubeadm ? 'kubeadm' : 'static pod'} manifest ${path}`,
    installation,
    hostPath,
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
  const renew = (name: string) => clientRenewal(installation, name);
  return [
    ...listPairsNextTo(serverCertificate, ['healthcheck-client'], (name) => renew(`etcd-${name}`)),
    ...listPairsNextTo(directoryOf(serverCertificate), ['apiserver-etcd-client'], renew),
  ];
}
