import { createServer } from 'node:net';
import { InvariantError } from '../base/errors/invariant-error.js';

/**
 * Finds loopback TCP ports that are free now. Another process may take one before it is used. The server must
 * then be started again with other ports.
 */
export async function findFreePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  try {
    return await Promise.all(servers.map(listenAnywhere));
  } finally {
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  }
}

function listenAnywhere(server: ReturnType<typeof createServer>): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      if (address === null || typeof address === 'string') {
        reject(new InvariantError('the system gave a listening socket without a port'));
      } else {
        resolve(address.port);
      }
    });
  });
}
