import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { filterAsync } from '../../../base/collections.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import {
  canonicalHost,
  isLoopback,
  isLoopbackUrl,
  isWildcard,
} from '../../../host/network/address-syntax.js';
import { findAliasAddress } from '../../../host/network/host-aliases.js';
import { hasAddress } from '../../../host/network/local-address.js';
import { observeOrDefault } from '../../../host/observe.js';
import type { MemberEvidence } from '../../evidence/cluster/evidence.js';

/** The place that a URL names on this host. */
export interface PeerAddress {
  readonly url: string;
  readonly host: string;
  readonly port: number;
  /** Its IP addresses, without loopback addresses. */
  readonly addresses: readonly string[];
  /** The one of them that this host has. */
  readonly localAddress: string | undefined;
}

const lookupTimeoutMs = 1_000;

export async function resolveUrl(url: string): Promise<PeerAddress> {
  const { host = '', port = 0 } = parseEndpointUrl(url) ?? {};
  const gap = { probe: `the lookup of ${host}`, hides: 'peers', isTentative: true } as const;
  const looking = async () => (host === '' ? [] : lookup(findAliasAddress(host) ?? host, { all: true }));
  const found = await observeOrDefault(
    gap,
    looking().catch(() => []),
    [],
    lookupTimeoutMs,
  );
  const addresses = found
    .map(({ address }) => canonicalHost(address))
    .filter((each) => !isLoopback(each) && !isWildcard(each));
  const [localAddress] = await filterAsync(addresses, hasAddress);
  return { url, host, port, addresses, localAddress };
}

/** Another member, with the places that its URLs name on this host. */
export interface Peer {
  readonly member: MemberEvidence;
  readonly places: readonly PeerAddress[];
  /** The names and addresses from which it may call. */
  readonly hosts: readonly string[];
}

/** Lists the addresses to which a name of the member leads, and a URL with another host too. */
export function listSharedAddresses(
  places: readonly PeerAddress[],
  all: readonly PeerAddress[],
): readonly string[] {
  return places
    .filter(isNamed)
    .flatMap((place) =>
      all
        .filter((other) => other.port === place.port && other.host !== place.host && !places.includes(other))
        .flatMap((other) => other.addresses.filter((each) => place.addresses.includes(each))),
    );
}

export const isNamed = ({ url, host }: PeerAddress): boolean => isIP(host) === 0 && !isLoopbackUrl(url);

export async function locatePeer(member: MemberEvidence): Promise<Peer> {
  const resolveAll = (urls: readonly string[]) => Promise.all(urls.filter(parseEndpointUrl).map(resolveUrl));
  const [places, ofClients] = await Promise.all([resolveAll(member.peerUrls), resolveAll(member.clientUrls)]);
  const hosts = [...places, ...ofClients].flatMap(({ url, host, addresses }) =>
    isLoopbackUrl(url) ? [] : [host, ...addresses],
  );
  return { member, places, hosts };
}
