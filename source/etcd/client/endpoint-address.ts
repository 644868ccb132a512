import { isIP } from 'node:net';
import { aliasOptions, findAliasAddress } from '../../host/network/host-aliases.js';
import type { OpenRoute } from '../../host/network/local-routes.js';
import { type HostAndPort, parseEndpointUrl, parseSocketUrl } from '../connect/endpoint.js';
import type { Endpoint } from './api.js';
import { EtcdError } from './errors.js';

/** The host and port of a member. `secure` is true for `https`. */
export interface EndpointAddress extends HostAndPort {
  /** The URL as callers and messages write it. */
  readonly endpoint: Endpoint;
  /** Unix socket that is used in place of host and port. */
  readonly socketPath?: string;
  /** The way to a local member, which is dialled in place of host and port. */
  readonly via?: OpenRoute | undefined;
}

/** @throws EtcdError `invalid-argument` when the text is not an `http`, `https`, `unix` or `unixs` URL. */
export function parseEndpoint(endpoint: Endpoint): EndpointAddress {
  const address = parseSocketUrl(endpoint) ?? parseEndpointUrl(endpoint);
  if (address === undefined) {
    throw new EtcdError(
      'invalid-argument',
      `"${endpoint}" is not an endpoint: write it as http://HOST:PORT or https://HOST:PORT.`,
      '',
      endpoint,
    );
  }
  return { endpoint, ...address };
}

/** The address of a server on a Unix socket. */
export function socketAddress(endpoint: Endpoint, socketPath: string): EndpointAddress {
  return { endpoint, host: 'localhost', port: 0, secure: false, socketPath };
}

/** The target of a gRPC channel: a Unix socket, or `dns:`, which may also be an IP address. */
export function channelTarget(address: EndpointAddress): string {
  if (address.socketPath !== undefined) {
    return `unix:${address.socketPath}`;
  }
  const target = address.via ?? address;
  const dialed = findAliasAddress(target.host) ?? target.host;
  const host = isIP(dialed) === 6 ? `[${dialed}]` : dialed;
  return `dns:${host}:${target.port}`;
}

/** The options of `net.connect` that lead to the address. */
export function dialOptions(address: EndpointAddress) {
  const { host, port } = address.via ?? address;
  return address.socketPath === undefined
    ? { host, port, ...aliasOptions(host) }
    : { path: address.socketPath };
}

/** False for the server of a file, whose socket the operator does not know. */
export const isSocketUrl = ({ endpoint }: EndpointAddress): boolean => parseSocketUrl(endpoint) !== undefined;
