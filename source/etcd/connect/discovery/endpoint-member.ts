/** Finds the member that given endpoints name, on a host that runs several instances of etcd. */

import { safeText } from '../../../base/text/safe-text.js';
import { guardMemberData, type HostFiles } from '../../../host/host-files.js';
import { isLoopbackUrl, resolveLocalhost } from '../../../host/network/address-syntax.js';
import type { HostEtcd } from '../../distributions/installation.js';
import { distributionOf } from '../../distributions/registry.js';
import { formatEndpointUrl, parseEndpointUrl } from '../endpoint.js';
import type { ConnectionFlagName } from '../flags.js';
import { parseEndpoint } from '../parse-connection.js';
import { formatFlags } from './discover.js';
import type { CertificateFiles } from './disk-certificates.js';
import { findClientAddress, listManagers } from './kops/managers.js';
import { readKopsMember } from './kops/member.js';
import { findFirst, ignoreUnreadable } from './optional-files.js';
import { findCandidate } from './running/instance.js';
import { listContainers } from './running/list-instances.js';
import { connectTo, isNode } from './running/search.js';

interface GivenConnection {
  readonly nowMs: number;
  readFlag(name: ConnectionFlagName): string | undefined;
  acceptsConnections(endpoint: string): Promise<boolean>;
}

interface EndpointMember {
  readonly etcd: HostEtcd;
  readonly certificateFiles: CertificateFiles | undefined;
}

/**
 * The member only describes the cluster: its credentials are never used for the connection.
 * @param ofFiles the result of `findMember`
 */
export async function findEndpointMember(
  host: HostFiles,
  ofFiles: HostEtcd | undefined,
  given: GivenConnection,
): Promise<EndpointMember | undefined> {
  const endpoints = (given.readFlag('endpoints') ?? '')
    .split(',')
    .flatMap((text) => (text.trim() === '' ? [] : parseEndpoint(text.trim(), '--endpoints', false)));
  const found =
    ofFiles === undefined
      ? await findContainer(host, endpoints, given)
      : distributionOf(ofFiles.installation).managedClusters &&
        (await ignoreUnreadable(findManaged(host, endpoints, given)));
  return found && { ...found, etcd: { ...found.etcd, isChosenByEndpoint: true } };
}

function toAddress(url: string): string {
  const address = parseEndpointUrl(url);
  return address === undefined ? url : `${resolveLocalhost(address.host)}:${address.port}`;
}

async function findContainer(
  host: HostFiles,
  endpoints: readonly string[],
  { nowMs, acceptsConnections }: GivenConnection,
): Promise<EndpointMember | undefined> {
  const named = ((await isNode(host)) ? [] : await listContainers(host)).flatMap((instance) => {
    const candidate = findCandidate(instance);
    const endpoint = endpoints.find((url) => candidate?.endpoints.map(toAddress).includes(toAddress(url)));
    return candidate && endpoint ? { candidate, endpoint, isRunning: instance.isRunning } : [];
  });
  // Another container or a tunnel may have taken the port of a stopped container.
  const isOwner = await Promise.all(
    named.map(async (each) => each.isRunning || !(await acceptsConnections(each.endpoint))),
  );
  const [only, ...others] = named.filter((_, at) => isOwner[at]);
  if (only === undefined || others.length > 0) {
    return undefined;
  }
  const { etcd, files } = await connectTo(only.candidate, {
    host,
    nowMs,
    clientIsGiven: true,
    authorityIsGiven: true,
  });
  return etcd && { etcd, certificateFiles: files };
}

/** Finds the member of a kops cluster other than `main`. Each cluster has its own client port. */
const findManaged = (host: HostFiles, endpoints: readonly string[], { readFlag }: GivenConnection) =>
  findFirst(listManagers(host), async (manager): Promise<EndpointMember | undefined> => {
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
    return { etcd, certificateFiles: undefined };
  });
