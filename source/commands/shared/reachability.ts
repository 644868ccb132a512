/** Quick checks of a port, before a client is created. */

import { dialOptions, parseEndpoint } from '../../etcd/client/endpoint-address.js';
import { systemEnvironment } from '../../etcd/client/environment.js';
import { createSecureConnection } from '../../etcd/client/secure-connection.js';
import type { LoopbackState } from '../../etcd/connect/resolve-connection.js';
import { connectPort } from '../../host/network/connect-port.js';

/** The kernel accepts a connection much faster, however busy the server is. */
const connectTimeoutMs = 300;
/** etcdctl's dial timeout, because a busy etcd or a tunnel must not count as absent. A closed port fails at once. */
const responseTimeoutMs = 2_000;

/**
 * Finds out whether a server listens on etcd's default address, and whether it uses TLS. Sends no request.
 */
export async function probeLoopback(port = 2379): Promise<LoopbackState> {
  const { probe } = await import('../../etcd/client/probe.js');
  const failure = await probe({
    address: parseEndpoint(`http://127.0.0.1:${port}`),
    secure: createSecureConnection(undefined),
    haveClientCertificate: false,
    boundMs: responseTimeoutMs,
    environment: systemEnvironment,
  });
  switch (failure?.reason) {
    case undefined:
      return 'plain';
    case 'server-speaks-tls':
      return 'tls';
    default:
      return 'silence';
  }
}

/** Returns true when the endpoint accepts connections. Sends nothing. */
export async function acceptsConnections(endpoint: string): Promise<boolean> {
  return (await connectPort(dialOptions(parseEndpoint(endpoint)), connectTimeoutMs)) === 'open';
}
