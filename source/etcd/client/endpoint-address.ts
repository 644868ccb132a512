import { isIP } from 'node:net';
import { type HostAndPort, parseEndpointUrl } from '../connect/endpoint.js';
import type { Endpoint } from './api.js';
import { EtcdError } from './errors.js';

/** The host and port of a member. `secure` is true for `https`. */
export interface EndpointAddress extends HostAndPort {
  /** The URL as callers and messages write it. */
  readonly endpoint: Endpoint;
  /** Unix socket that is used in place of host and port. */
  readonly socketPath?: string;
}

/** @throws EtcdError `invalid-argument` when the text is not an `http`, `https`, `unix` or `unixs` URL. */
export function parseEndpoint(endpoint: Endpoint): EndpointAddress {
  const [, secure, socketPath] = /^unix(s?):(?:\/\/)?(.+)$/u.exec(endpoint) ?? [];
  if (socketPath !== undefined) {
    // Go's client takes the socket's file name for the server's name. It is HOST:PORT by convention.
    const [, host = '', port = 0] = /([^/]*?)(?::(\d+))?$/u.exec(socketPath) ?? [];
    return { endpoint, host, port: Number(port), secure: secure === 's', socketPath };
  }
  const address = parseEndpointUrl(endpoint);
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
  const host = isIP(address.host) === 6 ? `[${address.host}]` : address.host;
  return `dns:${host}:${address.port}`;
}
