/** Derives the settings that etcd-manager gives etcd from the manager's own files, so also while etcd is down. */

import { filterAsync } from '../../../../base/collections.js';
import { isReadHung } from '../../../../host/disk-probe.js';
import { expandPlace } from '../../../../host/expand-place.js';
import { type HostFiles, listNames } from '../../../../host/host-files.js';
import { type Settings, settingsFromVariables } from '../../../../host/settings.js';
import type { HostEtcd, ManagerSettings } from '../../../distributions/installation.js';
import { locateManagerKeys, nameManagerKey } from '../../../distributions/procedures/kops-join.js';
import { formatEndpointUrl, parseEndpointUrl } from '../../endpoint.js';
import type { Candidate } from '../candidate.js';
import { clientRenewal, createPair, createRemoteCandidate, parseQuota, splitUrls } from '../etcd-server.js';
import { ignoreUnreadable } from '../optional-files.js';
import { maskSettings } from '../shown-settings.js';
import type { StaticPod } from '../static-pod.js';
import { addMemberAliases } from './addresses.js';
import { findClientAddress, findMainManager } from './managers.js';
import { decodeManagerState, type ManagerNode, type ManagerState } from './state.js';

/** Container-Optimized OS has a read-only /srv, and older versions of kops use the last directory. */
const clientDirectories = ['/srv/kubernetes', '/etc/srv/kubernetes', '/etc/kubernetes/pki'].map(
  (parent) => `${parent}/kube-apiserver`,
);

/** Finds the main cluster without the API server's manifest. */
export async function findManagedEtcd(host: HostFiles): Promise<Candidate | undefined> {
  const manager = await ignoreUnreadable(findMainManager(host));
  const served = manager && findClientAddress(manager);
  if (manager === undefined || served === undefined) {
    return undefined;
  }
  const [directory] = await filterAsync(clientDirectories, (each) => host.exists(`${each}/etcd-ca.crt`));
  const used = createRemoteCandidate({
    source: 'kops',
    evidence: `etcd-manager manifest ${manager.path}`,
    endpoints: [formatEndpointUrl(served)],
    ...(directory !== undefined && {
      authority: `${directory}/etcd-ca.crt`,
      client: createPair(directory, 'etcd-client'),
    }),
  });
  return addKopsMember(host, used);
}

/** Adds this host's member to the etcd that the API server uses, and makes the members' names resolve. */
export async function addKopsMember(host: HostFiles, used: Candidate): Promise<Candidate> {
  const manager = await ignoreUnreadable(findMainManager(host));
  await addMemberAliases(host);
  const { etcd, others } = await readKopsMember(host, manager, used.endpoints);
  return {
    ...used,
    clients: used.clients?.map((pair) => ({ ...pair, renewal: clientRenewal(etcd.installation) })),
    // Only a certificate shows who responds.
    otherEndpoints: others
      .flatMap((node) => splitUrls(node.clientUrls.join()))
      .filter((url) => url.startsWith('https:')),
    etcd,
  };
}

export async function readKopsMember(
  host: HostFiles,
  manager: StaticPod | undefined,
  clientUrls: readonly string[],
  cluster?: ManagerSettings['cluster'],
): Promise<{ readonly etcd: HostEtcd; readonly others: readonly ManagerNode[] }> {
  const volume = await findVolume(host, parseEndpointUrl(clientUrls[0] ?? '')?.port);
  const nodes = volume?.nodes ?? [];
  const keys = await listNames(host, locateManagerKeys(cluster?.name));
  const named = nodes.filter(({ name }) => keys.includes(nameManagerKey(name)));
  const own = named.length === 1 ? named[0] : undefined;
  const installation: HostEtcd['installation'] = {
    kind: 'kops',
    ...(cluster && { cluster }),
    backupStore: manager?.settings.get('backup-store'),
    ...(manager?.variables.has('S3_ENDPOINT') && { storeServer: manager.variables.get('S3_ENDPOINT') }),
  };
  // The manager passes its own `ETCD_*` variables on.
  const passed = settingsFromVariables(manager?.variables ?? new Map());
  return {
    others: nodes.filter((node) => node !== own),
    etcd: {
      installation,
      name: own?.name,
      peerUrls: splitUrls(own?.peerUrls.join() ?? ''),
      clientUrls,
      metricsUrls: [],
      quotaBytes: manager && parseQuota(manager.settings),
      dataDirectory: volume && `${volume.path}/data/${volume.token}`,
      ...(volume &&
        own && { settings: maskSettings(new Map([...derivePeerSettings(volume, own), ...passed])) }),
    },
  };
}

function derivePeerSettings({ path, token, nodes }: ManagerVolume, own: ManagerNode): Settings {
  const peers = `${path}/pki/${token}/peers`;
  return new Map([
    ['advertise-client-urls', own.clientUrls.join()],
    [
      'initial-cluster',
      nodes.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`)).join(),
    ],
    ['peer-cert-file', `${peers}/me.crt`],
    ['peer-key-file', `${peers}/me.key`],
    ['peer-trusted-ca-file', `${peers}/ca.crt`],
  ]);
}

/** The names that etcd-manager's cloud providers give their mount points begin with these words. */
const mountPrefixes = ['master', 'hcloud', 'scw', 'linode'];

interface ManagerVolume extends ManagerState {
  readonly path: string;
}

/**
 * Finds the volume of the cluster with this client port. Undefined unless exactly one fits. etcd-manager mounts one
 * volume for each etcd cluster, and no manifest says where.
 */
async function findVolume(host: HostFiles, port: number | undefined): Promise<ManagerVolume | undefined> {
  const fitting: ManagerVolume[] = [];
  const withoutState: ManagerVolume[] = [];
  for (const path of await listVolumes(host)) {
    if (await host.actualPath(`${path}/state`).then(isReadHung, () => false)) {
      continue;
    }
    const state = await host.read(`${path}/state`).then(decodeManagerState, () => undefined);
    if (state === undefined) {
      withoutState.push(
        ...(await listNames(host, `${path}/data`)).map((token) => ({ path, token, nodes: [] })),
      );
    } else if (state.nodes.some(({ clientUrls: [url = ''] }) => parseEndpointUrl(url)?.port === port)) {
      fitting.push({ path, ...state });
    }
  }
  const found = fitting.length > 0 ? fitting : withoutState;
  return found.length === 1 ? found[0] : undefined;
}

/** Other mounts are not touched, because a network file system may hang. */
async function listVolumes(host: HostFiles): Promise<readonly string[]> {
  const places = ['/mnt', '/mnt/disks'].flatMap((parent) =>
    mountPrefixes.map((prefix) => `${parent}/${prefix}-*`),
  );
  return (await Promise.all(places.map((place) => expandPlace(host, place)))).flat();
}
