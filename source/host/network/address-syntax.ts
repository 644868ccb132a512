/**
 * Decides from the text alone whether a host is loopback or a wildcard. A host is a name, or an IP address without
 * brackets. `local-address.ts` asks the machine about all other addresses.
 */

import { isIP, SocketAddress } from 'node:net';

/** Looks for a colon first, because Node's pattern takes 7 ms to compile. */
export const isIpv6 = (host: string): boolean => host.includes(':') && isIP(host) === 6;

/** Gives all spellings of an IPv6 address one form. An IPv4-mapped address becomes its IPv4 address. */
export function canonicalHost(host: string): string {
  return isIpv6(host) && !host.includes('%')
    ? new SocketAddress({ address: host, family: 'ipv6' }).address.replace(/^::ffff:(?=.*\.)/u, '')
    : host;
}

/** True for a host that leads every machine to itself. Names are not resolved, so only `localhost` counts. */
export const isLoopback = (host: string): boolean =>
  /^(?:localhost|127\.[\d.]+|::1)$/iu.test(canonicalHost(host));

/** True for a listen address that stands for all addresses of a machine. */
export const isWildcard = (host: string): boolean => ['0.0.0.0', '::'].includes(canonicalHost(host));

/** Returns the host after the `//` of a URL with any scheme, or an empty text. */
export function findUrlHost(url: string): string {
  const [, bracketed, plain = ''] = /\/\/(?:\[([^\]]*)\]|([^:/]*))/u.exec(url) ?? [];
  return bracketed ?? plain;
}

export const isLoopbackUrl = (url: string): boolean => isLoopback(findUrlHost(url));

/** Go listens on 127.0.0.1 for `localhost`. Other hosts stay as they are. */
export const resolveLocalhost = (host: string): string => (host === 'localhost' ? '127.0.0.1' : host);

export const formatEndpoint = (host: string, port: number): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`;
