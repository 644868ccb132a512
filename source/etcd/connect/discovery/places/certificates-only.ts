/** Installations whose files on the host are only etcd's certificates, not its settings. */

import { type HostFiles, listNames } from '../../../../host/host-files.js';
import { sameOnHost } from '../../../../host/host-path.js';
import type { Installation } from '../../../distributions/installation.js';
import type { Candidate, ClientPair, DiscoveryPlace } from '../candidate.js';
import { createCandidate, createPair } from '../etcd-server.js';

interface Certificates {
  readonly authority: string;
  /** From the least to the most privileged. */
  readonly clients: readonly ClientPair[];
  /** Further flags that the installation always gives etcd. */
  readonly flags?: readonly (readonly [name: string, value: string])[];
}

/** RKE1 runs etcd in a Docker container. The member's certificate is named like `kube-etcd-10-0-0-1.pem`. */
export const rke1 = createPlace('RKE1', '/etc/kubernetes/ssl', { kind: 'rke1' }, findOfRke1);

async function findOfRke1(host: HostFiles, directory: string): Promise<Certificates> {
  const members = await listNames(host, directory, /^kube-etcd-.*(?<!-key)\.pem$/u);
  const clients = members.length === 0 ? [] : ['kube-node.pem', ...members];
  return {
    authority: `${directory}/kube-ca.pem`,
    clients: clients.map((file) => {
      const name = file.replace(/\.pem$/u, '');
      return { name, certificate: `${directory}/${file}`, key: `${directory}/${name}-key.pem` };
    }),
  };
}

/** Talos starts etcd itself. Its disk is visible from a pod. */
export const talos = createPlace('Talos', '/system/secrets/etcd', { kind: 'talos' }, findOfTalos);

async function findOfTalos(host: HostFiles, directory: string): Promise<Certificates> {
  const pair = createPair(directory, 'admin');
  return {
    authority: `${directory}/ca.crt`,
    clients: (await host.exists(pair.certificate)) ? [pair] : [],
    // From Talos 1.14 on, only this port serves metrics. The client port is asked first.
    flags: [['listen-client-http-urls', 'https://127.0.0.1:2383']],
  };
}

function createPlace(
  source: string,
  directory: string,
  installation: Installation,
  find: (host: HostFiles, directory: string) => Promise<Certificates>,
): DiscoveryPlace {
  const detect = async (host: HostFiles): Promise<Candidate | undefined> => {
    const { authority, clients, flags = [] } = await find(host, directory);
    if (clients.length === 0) {
      return undefined;
    }
    const settings = new Map([
      ['listen-client-urls', 'https://127.0.0.1:2379'],
      ['trusted-ca-file', authority],
      // Both keep the data there. RKE1 mounts that directory into its container.
      ['data-dir', '/var/lib/etcd'],
      ...flags,
    ]);
    return createCandidate(settings, {
      source,
      evidence: `${source} certificates in ${directory}`,
      installation,
      hostPath: sameOnHost,
      isGuess: true,
      clients,
    });
  };
  return { source, searchedPaths: directory, detect };
}
