/** Finds the member that given endpoints name, on a host that runs several instances of etcd. */

import { safeText } from '../../../base/text/safe-text.js';
import { guardMemberData, type HostFiles } from '../../../host/host-files.js';
import { findUrlHost, isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { isLocal } from '../../../host/network/local-address.js';
import type { LocalRoutes, ReachedUrl } from '../../../host/network/local-routes.js';
import type { HostEtcd } from '../../distributions/installation.js';
import { distributionOf } from '../../distributions/registry.js';
import { formatEndpointUrl, parseEndpointUrl } from '../endpoint.js';
import type { ConnectionFlagName } from '../flags.js';
import { parseEndpoint } from '../parse-connection.js';
import { formatFlags } from './discover.js';
import { findClientAddress, listManagers } from './kops/managers.js';
import { readKopsMember } from './kops/member.js';
import { mayHaveLocalPeers } from './local-peers.js';
import { findFirst, ignoreUnreadable } from './optional-files.js';
import { findMemberOfFiles } from './place-list.js';
import type { DescribedCluster } from './running/connect-cluster.js';
import { listContainers, listPrograms } from './running/list-instances.js';
import { isTemporary } from './running/process.js';

interface GivenConnection {
  readonly nowMs: number;
  readFlag(name: ConnectionFlagName): string | undefined;
  acceptsConnections(endpoint: string): Promise<boolean>;
}

const listEndpoints = ({ readFlag }: GivenConnection): readonly string[] =>
  (readFlag('endpoints') ?? '')
    .split(',')
    .flatMap((text) => (text.trim() === '' ? [] : parseEndpoint(text.trim(), '--endpoints', false)));

/**
 * The member only describes the cluster: its credentials are never used for the connection.
 * @param ofFiles the result of `findMember`
 */
export async function findEndpointMember(
  host: HostFiles,
  ofFiles: HostEtcd | undefined,
  given: GivenConnection,
): Promise<DescribedCluster | undefined> {
  const endpoints = listEndpoints(given);
  if (ofFiles !== undefined && distributionOf(ofFiles.installation).managedClusters) {
    return ignoreUnreadable(findManaged(host, endpoints, given));
  }
  if (!(await mayNameInstance(host, ofFiles, endpoints, given))) {
    return undefined;
  }
  const { describeNamedCluster } = await import('./running/named-cluster.js');
  return describeNamedCluster(host, ofFiles, { ...given, endpoints });
}

/** Spares the usual hosts the description of their processes. */
async function mayNameInstance(
  host: HostFiles,
  ofFiles: HostEtcd | undefined,
  endpoints: readonly string[],
  { acceptsConnections }: GivenConnection,
): Promise<boolean> {
  if ((await listContainers(host)).length > 0) {
    return true;
  }
  if (ofFiles !== undefined) {
    return mayHaveLocalPeers(host, ofFiles);
  }
  const programs = endpoints.some((url) => isLocal(findUrlHost(url))) ? await listPrograms(host) : [];
  if (programs.filter((each) => !isTemporary(each.settings.get('data-dir') ?? '', each)).length <= 1) {
    return false;
  }
  const { mayHavePeerProcess } = await import('./running/peer-processes.js');
  return mayHavePeerProcess(host, programs, { endpoints, acceptsConnections });
}

/** Undefined on a host without containers of etcd. */
export async function createEndpointRoutes(
  given: GivenConnection,
  openHost: () => HostFiles,
  reachedUrls: Map<string, ReachedUrl>,
): Promise<LocalRoutes | undefined> {
  const opened = openHost();
  if ((await listContainers(opened)).length === 0) {
    return undefined;
  }
  const { findNamedCluster } = await import('./running/named-cluster.js');
  const { RouteTable } = await import('./running/routes.js');
  const findCluster = async (host: HostFiles) => {
    const named = { ...given, endpoints: listEndpoints(given) };
    const cluster = await findNamedCluster(host, await findMemberOfFiles(host), named);
    return cluster !== undefined && cluster.members.length > 1 ? cluster : undefined;
  };
  return new RouteTable({ openHost, host: opened, findCluster, reachedUrls });
}

/** Finds the member of a kops cluster other than `main`. Each cluster has its own client port. */
const findManaged = (host: HostFiles, endpoints: readonly string[], { readFlag }: GivenConnection) =>
  findFirst(listManagers(host), async (manager): Promise<DescribedCluster | undefined> => {
    const name = /^etcd-([\w-]+)$/u.exec(manager.settings.get('cluster-name') ?? '')?.[1];
    const served = findClientAddress(manager);
    const domain = manager.settings.get('dns-suffix')?.replace(/^\.?/u, '.');
    const isOfCluster = (url: string) => {
      const address = parseEndpointUrl(url);
      return (
        address?.port === served?.port && (isLoopbackUrl(url) || (domain && address?.host.endsWith(domain)))
      );
    };
    if (name === undefined || served === undefined || !endpoints.some(isOfCluster)) {
      return undefined;
    }
    const clientUrls = [formatEndpointUrl(served)];
    const files = (['cacert', 'cert', 'key'] as const).flatMap((flag) => {
      const path = readFlag(flag);
      return path === undefined ? [] : [[flag, safeText(path)] as const];
    });
    const { etcd } = await readKopsMember(host, manager, clientUrls, {
      name,
      flags: formatFlags(new Map(files), clientUrls),
    });
    if (etcd.dataDirectory !== undefined) {
      guardMemberData(etcd.dataDirectory);
    }
    // The host's certificates and Kubernetes are examined with `main`.
    return { etcd: { ...etcd, isChosenByEndpoint: true }, certificateFiles: undefined };
  });
