import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import type { TestContext } from 'node:test';
import { freePorts } from './free-ports.js';

/** Passes each connection to the next of these URLs, as a TCP balancer does, until the test ends. Returns its own URL. */
export async function startRelay(t: TestContext, targets: readonly string[]): Promise<string> {
  const sockets = new Set<Socket>();
  let connections = 0;
  const server = createServer((near) => {
    const { hostname, port } = new URL(targets[connections++ % targets.length] ?? '');
    const far = connect(Number(port), hostname);
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(one);
      one.on('error', () => {}).on('close', () => other.destroy());
      one.pipe(other);
    }
  });
  const [port] = await freePorts(1);
  await once(server.listen(port, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    for (const socket of sockets) {
      socket.destroy();
    }
  });
  return `http://127.0.0.1:${port}`;
}
