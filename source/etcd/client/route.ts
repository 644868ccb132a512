/** Finds out whether the URLs that a cluster lists mean on this host what they mean to the cluster. */

import { isIP } from 'node:net';
import { lookupInChild } from '../../base/lookup-in-child.js';
import { canonicalHost, isLoopback, isLoopbackUrl, isWildcard } from '../../host/network/address-syntax.js';
import { findAliasAddress } from '../../host/network/host-aliases.js';
import { isLocal } from '../../host/network/local-address.js';
import { findSocketHolders, type ListeningSocket, listListeningSockets } from '../../host/network/sockets.js';
import { parseEndpointUrl } from '../connect/endpoint.js';
import { readMetricsPage } from '../metrics/reading.js';
import type { Endpoint } from './api.js';
import type { ListedMember } from './cluster-vote.js';

export type Route =
  | 'direct'
  /** The cluster lists a named loopback address. That vouches only for its other loopback URLs. */
  | 'loopback'
  /** Nothing shows that the way is direct. */
  | 'tunnel'
  /** The member list could not be read. */
  | 'unknown';

export interface RoutePorts {
  /** Sends no credentials. */
  readMetricsPage(url: string, timeoutMs: number): Promise<string>;
  readonly timeoutMs: number;
}

/** A URL with the addresses of its host. */
export interface Place {
  readonly url: string;
  readonly addresses: readonly string[];
  readonly port: number | undefined;
}

/** Never rejects. */
export async function findRoute(
  endpoints: readonly Endpoint[],
  members: readonly ListedMember[],
  ports: RoutePorts,
): Promise<Route> {
  const locateAll = (urls: readonly string[]) =>
    Promise.all(urls.map((url) => locateUrl(url, ports.timeoutMs)));
  const [named, clients, peers] = await Promise.all([
    locateAll(endpoints),
    locateAll(members.flatMap(({ clientURLs }) => clientURLs)),
    locateAll(members.flatMap(({ peerURLs }) => peerURLs).filter((url) => !isLoopbackUrl(url))),
  ]);
  // A Unix socket can be forwarded too.
  const local = named.filter(({ addresses, port }) => port === undefined || addresses.some(leadsToThisHost));
  const kinds = await Promise.all(local.map((place) => judgeLocalEndpoint(place, clients, peers)));
  if (kinds.includes('tunnel')) {
    return 'tunnel';
  }
  const remote = named.filter((place) => !local.includes(place));
  if (
    kinds.includes('member') ||
    remote.some((place) => isAmong(clients, place)) ||
    (await Promise.all(remote.map(({ url }) => isAlsoAtListedUrl(url, members, ports)))).includes(true)
  ) {
    return 'direct';
  }
  return kinds.includes('listed') ? 'loopback' : 'tunnel';
}

const isAmong = (places: readonly Place[], { url, addresses, port }: Place): boolean =>
  places.some(
    (each) =>
      each.url === url ||
      (each.port === port && each.addresses.some((address) => addresses.includes(address))),
  );

const leadsToThisHost = (address: string): boolean => isLoopback(address) || isWildcard(address);

/**
 * A tunnel and a member can both listen at 127.0.0.1:2379, and a cluster may even list that URL. Only the member
 * listens at one of the cluster's other addresses too.
 */
async function judgeLocalEndpoint(
  endpoint: Place,
  clients: readonly Place[],
  peers: readonly Place[],
): Promise<'member' | 'listed' | 'tunnel' | 'closed'> {
  const sockets = await listListeningSockets().catch(() => undefined);
  const listener = sockets && findListener(sockets, endpoint);
  const others = [...clients.filter(({ addresses }) => !addresses.some(leadsToThisHost)), ...peers].flatMap(
    (place) => findListener(sockets ?? [], place) ?? [],
  );
  if (listener !== undefined && (await sharesProcess(listener, others))) {
    return 'member';
  }
  if (isAmong(clients, endpoint)) {
    return 'listed';
  }
  // A firewall rule can forward a port without a listener, so a closed port vouches for nothing either.
  return sockets !== undefined && endpoint.port !== undefined && listener === undefined ? 'closed' : 'tunnel';
}

function findListener(
  sockets: readonly ListeningSocket[],
  { addresses, port }: Place,
): ListeningSocket | undefined {
  const own = addresses.filter((address) => isLocal(address) || isWildcard(address));
  return sockets.find(
    (socket) =>
      socket.port === port && own.some((address) => socket.host === address || isWildcard(socket.host)),
  );
}

/** Without root, the processes of other users are hidden. An operator's tunnel is not, so two hidden holders count as one. */
async function sharesProcess(
  listener: ListeningSocket,
  others: readonly ListeningSocket[],
): Promise<boolean> {
  if (others.length === 0) {
    return false;
  }
  const holders = await findSocketHolders([listener, ...others].map(({ link }) => link)).catch(
    () => undefined,
  );
  return (
    holders !== undefined &&
    others.some(({ link }) => holders.get(link)?.pid === holders.get(listener.link)?.pid)
  );
}

/**
 * True if the process behind a DNS name or a load balancer also responds at its listed URL. Its start time tells it from
 * a member of a twin cluster, which has the same ids.
 */
async function isAlsoAtListedUrl(
  endpoint: Endpoint,
  members: readonly ListedMember[],
  ports: RoutePorts,
): Promise<boolean> {
  const read = (url: string) =>
    ports.readMetricsPage(url, ports.timeoutMs).then(
      (page) => readMetricsPage(page, 0),
      () => undefined,
    );
  const { memberId, startedAtMs } = (await read(endpoint)) ?? {};
  const urls = members.find(({ id }) => id === memberId)?.clientURLs ?? [];
  const readings = await Promise.all(urls.filter((url) => !isLoopbackUrl(url)).map(read));
  return (
    startedAtMs !== undefined &&
    readings.some((reading) => reading?.memberId === memberId && reading?.startedAtMs === startedAtMs)
  );
}

export async function locateUrl(url: string, timeoutMs: number): Promise<Place> {
  const address = parseEndpointUrl(url);
  if (address === undefined) {
    return { url, addresses: [], port: undefined };
  }
  const host = findAliasAddress(address.host) ?? address.host;
  return { url, addresses: (await resolveHost(host, timeoutMs)).map(canonicalHost), port: address.port };
}

function resolveHost(host: string, timeoutMs: number): Promise<readonly string[]> {
  if (isIP(host) !== 0 || isLoopback(host)) {
    return Promise.resolve(isIP(host) === 0 ? ['127.0.0.1', '::1'] : [host]);
  }
  return new Promise((resolve) => {
    setTimeout(resolve, timeoutMs, []).unref();
    lookupInChild(host, { all: true }, (_error, found) =>
      resolve(Array.isArray(found) ? found.map(({ address }) => address) : []),
    );
  });
}
