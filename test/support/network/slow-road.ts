import { connect, createServer, type Socket } from 'node:net';

/** The way to the peer port of one member, where a large request stops halfway. */
export interface SlowRoad {
  /** `http://127.0.0.1:PORT`, for the member to advertise */
  readonly url: string;
  /** Resolves when a request has stopped after its first bytes. */
  readonly stopped: Promise<void>;
  /** Lets everything pass from now on. */
  open(): void;
  close(): void;
}

/**
 * @param target the peer URL at which the member listens
 * @param bytesMax bytes that pass on one connection to the member before it stops
 */
export async function startSlowRoad(target: string, bytesMax: number): Promise<SlowRoad> {
  const sockets = new Set<Socket>();
  const stopped = Promise.withResolvers<void>();
  let isOpen = false;
  const server = createServer((near) => {
    const far = connect(Number(new URL(target).port), '127.0.0.1');
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(one);
      one.on('error', () => {});
      one.on('close', () => {
        sockets.delete(one);
        other.destroy();
      });
    }
    far.pipe(near);
    let passed = 0;
    near.on('data', (bytes) => {
      passed += bytes.length;
      far.write(bytes);
      if (!isOpen && passed > bytesMax) {
        near.pause();
        stopped.resolve();
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  return {
    url: `http://127.0.0.1:${typeof address === 'object' ? address?.port : 0}`,
    stopped: stopped.promise,
    open: () => {
      isOpen = true;
      for (const socket of sockets) {
        socket.resume();
      }
    },
    close: () => {
      server.close();
      for (const socket of sockets) {
        socket.destroy();
      }
    },
  };
}
