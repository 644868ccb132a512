/** Prepares a member for its cluster: the peer ports, and whether it founds the cluster or joins it. */

import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import { removeUnusedSocket } from './api/rpc/transport/unix-socket.js';
import { discoverCluster } from './config/dns-discovery.js';
import { readInitialCluster } from './config/initial-cluster.js';
import type { NodeConfig, PeerConfig } from './config/node-config.js';
import { openTls } from './config/open-tls.js';
import { type FoundCluster, findCluster, findOwnId, JoinError } from './peers/find-cluster.js';
import { openPeerListener, type PeerListener } from './peers/listener.js';
import { createPeerClient, type PeerClient } from './peers/peer-client.js';
import type { PeerLinks } from './peers/peer-links.js';
import { peerRoutes } from './peers/routes.js';
import { Transport } from './peers/transport.js';
import type { NameService } from './ports/host-names.js';
import { ListenError } from './ports/listen-error.js';
import { realClock } from './ports/real-clock.js';
import type { TlsSource } from './ports/tls-source.js';
import type { PeerSettings } from './server/cluster/peer-network.js';
import type { Logger } from './server/logger.js';
import type { Founder } from './server/proposals/raft-log.js';
import { etcdVersion } from './server/version.js';
import { readBoundedFileSync, smallFileBytesMax } from './shared/bounded-read.js';
import { type DataOrigin, foundedOrigin, readOrigin } from './storage/import/data-origin.js';
import type { RestoredCluster } from './storage/import/import-database.js';
import { type FoundingCluster, foundingCluster } from './storage/membership/founding-cluster.js';
import { describeReplacement } from './storage/membership/replacement.js';

/** The connections with other members, over real ports. */
export interface OpenedPeerSettings extends Omit<PeerSettings, 'contacts'> {
  readonly client: PeerClient;
}

/** Prepares the connections with other members. @throws ConfigError */
export async function openPeerSettings(
  config: PeerConfig,
  dataDirectory: string,
  logger: Logger,
  links: PeerLinks | undefined,
): Promise<OpenedPeerSettings> {
  logger(
    'warn',
    'running with other members is new in etcdscope node: keep no data there that exists nowhere else',
  );
  const wallMs = () => realClock.wallMs();
  const tls = await openTls(config.tls, { dataDirectory, use: 'peer', wallMs, logger });
  const [localAddress] = config.localAddresses ?? [];
  if (config.localAddresses !== undefined && localAddress === undefined) {
    logger(
      'warn',
      'SetMemberLocalAddr has no effect: no --initial-advertise-peer-urls has an IP address of this host',
    );
  }
  const client = createPeerClient(() => connectionOptions(config, tls), links, localAddress);
  return {
    client,
    createTransport: (options) =>
      new Transport({
        ...options,
        identity: { ...options.identity, origin: readOrigin(join(dataDirectory, 'member')) },
        client,
        listen: (transport) => listenAtAll(config, tls, peerRoutes(transport, options.service)),
      }),
    isStrict: config.isStrict,
    maxLearners: config.maxLearners,
    comparison: config.comparison,
  };
}

/** The start of a member that has no data. */
export interface Foundation {
  readonly founder: Partial<Pick<Founder, 'cluster' | 'joined' | 'peerUrls'>>;
  readonly contacts: PeerSettings['contacts'];
  readonly origin: DataOrigin;
}

/**
 * Decides whether a member without data founds a cluster or joins one.
 * @param peers absent for a member that runs alone
 * @throws ConfigError, JoinError
 */
export async function chooseFoundation(
  config: NodeConfig,
  peers: Pick<OpenedPeerSettings, 'client'> | undefined,
  { names, logger }: { readonly names: NameService; readonly logger: Logger },
): Promise<Foundation> {
  const { discovery } = config.founding;
  const initial = readInitialCluster(config);
  if (peers === undefined) {
    return { founder: {}, contacts: [], origin: foundedOrigin };
  }
  const cluster = discovery === undefined ? initial : await discoverCluster(config, discovery, names);
  if (discovery !== undefined) {
    logger('info', 'got bootstrap from DNS for etcd-server', { nodes: [...cluster.values()].flat() });
  }
  const peerUrls = cluster.get(config.name) ?? [];
  const otherUrls = [...cluster].filter(([name]) => name !== config.name).flatMap(([, urls]) => urls);
  const found = await findCluster(peers.client, otherUrls);
  if (config.founding.state === 'new') {
    refuseSecondStart(found, foundingCluster(cluster, config.clusterToken), config.name);
    return { founder: { cluster, peerUrls }, contacts: [], origin: foundedOrigin };
  }
  const source = discovery === undefined ? '--initial-cluster' : '--discovery-srv';
  if (found === undefined) {
    throw new JoinError(
      `no member of the running cluster responds at ${otherUrls.join(', ') || `any URL: ${source} names no other member`}`,
    );
  }
  const memberId = findOwnId(found, cluster, config.name, etcdVersion, source);
  return {
    founder: { joined: { clusterId: found.id, memberId } },
    contacts: found.members,
    origin: found.origin,
  };
}

/**
 * Refuses restored data if the member has run in the restored cluster before, or the old cluster still runs and has the
 * same ids. The member would vote again, and lack writes that it has acknowledged.
 * @throws JoinError
 */
export async function requireFirstStart(
  { id, memberId, members }: RestoredCluster,
  { client }: Pick<OpenedPeerSettings, 'client'>,
): Promise<void> {
  const others = members.filter((member) => member.id !== memberId);
  const found = await findCluster(
    client,
    others.flatMap(({ peerUrls }) => peerUrls),
  );
  const own = found?.id === id ? found.members.find((member) => member.id === memberId) : undefined;
  if (own !== undefined && own.clientUrls.length > 0) {
    throw new JoinError(
      `${own.name} has run in this cluster before, and other members still run: to restore the cluster, stop all of them first. ` +
        `To replace only ${own.name}: ${describeReplacement(memberId)}`,
    );
  }
}

/**
 * Refuses a member that has lost its data and would found its cluster again. It may have voted before, and
 * would vote again. The advice must not reach a member of another cluster at the same URLs, founded with another
 * token: it would remove a member there.
 */
function refuseSecondStart(found: FoundCluster | undefined, founding: FoundingCluster, name: string): void {
  const founders = new Set(founding.members.map(({ id }) => id));
  const isSame = found?.id === founding.id || found?.members.some(({ id }) => founders.has(id));
  const ownUrls = founding.members.find((member) => member.name === name)?.peerUrls ?? [];
  const own = found?.members.find(({ peerUrls }) => peerUrls.some((url) => ownUrls.includes(url)));
  if (isSame === true && own !== undefined && own.clientUrls.length > 0) {
    throw new JoinError(
      `member ${own.id.toString(16)} has already been bootstrapped: ${name} has run in this cluster before, and its data is gone. ` +
        `Replace it: ${describeReplacement(own.id)}`,
    );
  }
}

/** Options of the connections to peers. Without a CA, self-signed certificates are not checked. */
function connectionOptions(
  { tls: settings, clientCertificate }: PeerConfig,
  tls: TlsSource | undefined,
): ConnectionOptions | undefined {
  if (tls === undefined) {
    return undefined;
  }
  const own =
    clientCertificate === undefined
      ? {}
      : {
          cert: readBoundedFileSync(clientCertificate.certFile, smallFileBytesMax),
          key: readBoundedFileSync(clientCertificate.keyFile, smallFileBytesMax),
        };
  const isChecked = settings?.certificate.kind === 'files';
  return { ...tls.context(), ...own, rejectUnauthorized: isChecked, ALPNProtocols: ['http/1.1'] };
}

async function listenAtAll(
  { listenUrls, checksAddress }: PeerConfig,
  tls: TlsSource | undefined,
  handle: RequestListener,
): Promise<PeerListener> {
  const listeners: PeerListener[] = [];
  const close = async () => {
    await Promise.all(listeners.map((listener) => listener.close()));
  };
  for (const { url, host, port, path, isSecure } of listenUrls) {
    try {
      if (path !== undefined) {
        await removeUnusedSocket(path);
      }
      listeners.push(
        await openPeerListener({ host, port, path, tls: isSecure ? tls : undefined, checksAddress, handle }),
      );
    } catch (error) {
      await close();
      throw new ListenError(`${url} for peers`, error);
    }
  }
  return { close };
}
