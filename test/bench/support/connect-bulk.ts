import type { BulkConnection } from '../../../source/etcd/client/api.js';
import { openBulkConnection } from '../../../source/etcd/client/bulk-connection.js';
import { parseEndpoint } from '../../../source/etcd/client/endpoint-address.js';
import { createSecureConnection } from '../../../source/etcd/client/secure-connection.js';

/** Opens the connection of `check perf`, which uses too little CPU time to limit the server under test. */
export function connectBulk(port: number): Promise<BulkConnection> {
  const address = parseEndpoint(`http://127.0.0.1:${port}`);
  const secure = createSecureConnection(undefined, undefined);
  return openBulkConnection({ address, secure, token: undefined }, new AbortController().signal);
}
