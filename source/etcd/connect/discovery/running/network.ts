/** Decides where a connection between two instances on this host ends. It does no I/O. */

import { isIP } from 'node:net';
import type { ContainerNetwork, PublishedPort } from '../../../../host/containers/container.js';
import {
  canonicalHost,
  isLoopback,
  isWildcard,
  resolveLocalhost,
} from '../../../../host/network/address-syntax.js';
import type { SocketTarget } from '../../../../host/network/local-routes.js';
import { type HostAndPort, parseEndpointUrl } from '../../endpoint.js';

/** The network of an instance that does not use the host's. */
export interface OwnNetwork extends ContainerNetwork {
  readonly ports: readonly PublishedPort[];
  /** The entries of `--add-host`. */
  readonly extraHosts: readonly string[];
  /** Its present IPv4 addresses. Empty unless etcd runs. */
  readonly addresses: readonly string[];
}

/** Returns the addresses of this host that a name or an address stands for. Empty for another host. */
export type ResolveOwn = (host: string) => readonly string[];

/** An instance as the target of a connection. */
export interface Listener {
  /** Undefined in the host's network. */
  readonly network: OwnNetwork | undefined;
  readonly listened: readonly SocketTarget[];
  readonly advertised: readonly SocketTarget[];
}

export const parseAddresses = (list = ''): readonly HostAndPort[] =>
  list.split(',').flatMap((url) => parseEndpointUrl(url.trim().toLowerCase()) ?? []);

const normalizeHost = (host: string): string => canonicalHost(resolveLocalhost(host.toLowerCase()));

export const formatTarget = ({ host, port }: SocketTarget): string => `${normalizeHost(host)} ${port}`;

export const includesTarget = (targets: readonly SocketTarget[], target: SocketTarget): boolean =>
  targets.some((each) => formatTarget(each) === formatTarget(target));

/** True for a host that means the caller's own network namespace. */
export const isSelf = (host: string): boolean => isLoopback(host) || isWildcard(host);

/**
 * Returns the port in the instance's network at which a connection arrives, or would arrive if the instance ran.
 * @param from the network of the caller, or undefined for the host's
 */
export function findInnerPort(
  from: OwnNetwork | undefined,
  target: SocketTarget,
  to: Listener,
  resolveOwn: ResolveOwn,
): number | undefined {
  const { port } = target;
  const host = applyExtraHosts(from, normalizeHost(target.host));
  if (isSelf(host) && from !== undefined) {
    return from.owner === to.network?.owner ? port : undefined;
  }
  if (isAttached(from, host, to)) {
    return port;
  }
  const own = isSelf(host) || host === hostGateway ? [host] : resolveOwn(host);
  const accepts = (bound: string): boolean =>
    own.some(
      (each) =>
        bound === '' ||
        isWildcard(bound) ||
        normalizeHost(bound) === (isWildcard(each) ? '127.0.0.1' : each) ||
        each === hostGateway,
    );
  if (to.network !== undefined) {
    return to.network.ports.find((each) => each.port === port && accepts(each.host))?.inside;
  }
  const isListening = to.listened.some((each) => each.port === port && accepts(each.host));
  // A member with a wrong listener is still the member that advertises the URL.
  return isListening || (own.length > 0 && includesTarget(to.advertised, target)) ? port : undefined;
}

/** Docker's word for an address of the host. */
const hostGateway = 'host-gateway';

function applyExtraHosts(from: OwnNetwork | undefined, host: string): string {
  const entry = from?.extraHosts.find((each) => each.toLowerCase().split(/[:=]/u)[0] === host);
  return entry?.slice(host.length + 1) ?? host;
}

/** The host reaches the address of a container, but does not resolve its names. */
function isAttached(from: OwnNetwork | undefined, host: string, to: Listener): boolean {
  const { attachments = [], addresses = [] } = to.network ?? {};
  const isAddress = isIP(host) !== 0;
  const isClaimed = !isSelf(host) && to.advertised.some((each) => normalizeHost(each.host) === host);
  return attachments.some(({ network, hosts, isDetached }) => {
    const isShared = from?.attachments.some((each) => each.network === network) ?? isAddress;
    const spellings = hosts.flatMap((name) => [name, `${name}.${network}`, `${name}.dns.podman`]);
    // A stop erases an address that the runtime has chosen, and a disconnection the aliases too.
    const isErased = addresses.length === 0 && from !== undefined && (isAddress || isDetached === true);
    return (
      isShared && ([...spellings, ...addresses].map(normalizeHost).includes(host) || (isErased && isClaimed))
    );
  });
}

export const countSharedNetworks = (one: OwnNetwork | undefined, other: OwnNetwork | undefined): number =>
  one?.attachments.filter(({ network }) => other?.attachments.some((each) => each.network === network))
    .length ?? 0;
