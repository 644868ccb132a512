import type { ConnectOptions } from '../connect/options.js';
import { parseEndpoint } from './endpoint-address.js';
import { EtcdError } from './errors.js';
import { createSecureConnection } from './secure-connection.js';

/**
 * Checks that a client can be created with these options. Does not connect.
 * @throws EtcdError `invalid-argument` for a missing or malformed endpoint, `tls` for unusable certificates.
 */
export function checkOptions({
  endpoints,
  socketPath,
  tls,
}: Pick<ConnectOptions, 'endpoints' | 'socketPath' | 'tls'>): void {
  if (endpoints.length === 0) {
    throw new EtcdError('invalid-argument', 'No endpoint was given: name one with --endpoints.', '');
  }
  if (socketPath === undefined) {
    endpoints.forEach(parseEndpoint);
  }
  if (tls !== undefined) {
    createSecureConnection(tls);
  }
}
