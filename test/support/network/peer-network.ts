import { connect, createServer, type Socket } from 'node:net';

/**
 * The way to the peer port of one member. It can be closed for single senders, which etcd's members name in
 * each request.
 */
export interface PeerProxy {
  /** `http://127.0.0.1:PORT`, for the member to advertise */
  readonly url: string;
  /** Breaks the connections from a member, and refuses new ones. `id` is hexadecimal. */
  block(id: string): void;
  /** Accepts all members again. */
  unblock(): void;
  stop(): void;
}

const sender = /^X-Server-From: (\w+)\r$/imu;

/** @param target the peer URL at which the member listens */
export async function startPeerProxy(target: string): Promise<PeerProxy> {
  const senders = new Map<Socket, string | undefined>();
  const blocked = new Set<string>();
  const isBlocked = (id: string | undefined): boolean => id !== undefined && blocked.has(id);
  const server = createServer((near) => {
    senders.set(near, undefined);
    const far = connect(Number(new URL(target).port), '127.0.0.1');
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      one.on('error', () => {});
      one.on('close', () => other.destroy());
    }
    near.on('close', () => senders.delete(near));
    far.pipe(near);
    // A connection is used again for other requests, and not every request names its sender.
    near.on('data', (bytes) => {
      const id = sender.exec(bytes.toString('latin1'))?.[1] ?? senders.get(near);
      senders.set(near, id);
      if (isBlocked(id)) {
        near.destroy();
      } else {
        far.write(bytes);
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  return {
    url: `http://127.0.0.1:${typeof address === 'object' ? address?.port : 0}`,
    block: (id) => {
      blocked.add(id);
      for (const [socket, from] of senders) {
        if (isBlocked(from)) {
          socket.destroy();
        }
      }
    },
    unblock: () => blocked.clear(),
    stop: () => {
      server.close();
      for (const socket of senders.keys()) {
        socket.destroy();
      }
    },
  };
}
