import type { EtcdClient } from '../../etcd/client/api.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import { type ConnectionRequest, type ConnectionTarget, withClient } from './connection.js';

/** `withClient` for a command that only reads, and shows the contents of values. Its flags include `keyringFlags`. */
export function withDecryptingClient<T>(
  invocation: ConnectionRequest,
  use: (client: EtcdClient, target: ConnectionTarget) => Promise<T>,
): Promise<T> {
  return withClient(invocation, (client, target) =>
    use(createDecryptingClient(client, target.openKeyring), target),
  );
}
