import { connect, createServer, type Socket } from 'node:net';
import { freePorts } from './free-ports.js';

/** A TCP proxy in front of a member, to break connections without stopping the member. */
export interface TcpProxy {
  /** `http://127.0.0.1:PORT` */
  readonly endpoint: string;
  /** Breaks all connections, and refuses new ones. */
  cut(): Promise<void>;
  /** Accepts connections again, on the same port. */
  restore(): Promise<void>;
  /** Stops the traffic on the present connections, and keeps them open, like a frozen member. */
  freeze(): void;
  /** Breaks all connections after clients have received this many more bytes. Resolves when it has. */
  breakAfter(bytes: number): Promise<void>;
  /** Breaks all connections, and leads new ones to another server, like a tunnel that is opened again. */
  pointTo(target: string): void;
  stop(): Promise<void>;
}

export async function startProxy(target: string): Promise<TcpProxy> {
  let { hostname, port } = new URL(target);
  const sockets = new Set<Socket>();
  let bytesLeft = Number.POSITIVE_INFINITY;
  let broken = () => {};

  const breakAll = () => {
    for (const socket of sockets) {
      socket.destroy();
    }
    sockets.clear();
  };
  const keep = (socket: Socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
    socket.on('close', () => sockets.delete(socket));
  };
  const server = createServer((near) => {
    const far = connect(Number(port), hostname);
    keep(near);
    keep(far);
    near.pipe(far);
    far.on('data', (bytes) => {
      bytesLeft -= bytes.length;
      near.write(bytes);
      if (bytesLeft <= 0) {
        bytesLeft = Number.POSITIVE_INFINITY;
        breakAll();
        broken();
      }
    });
    far.on('close', () => near.destroy());
    near.on('close', () => far.destroy());
  });
  const listen = (at: number) => new Promise<void>((resolve) => server.listen(at, '127.0.0.1', resolve));
  const cut = () =>
    new Promise<void>((resolve) => {
      server.close(() => resolve());
      breakAll();
    });
  const [own = 0] = await freePorts(1);
  await listen(own);
  return {
    endpoint: `http://127.0.0.1:${own}`,
    cut,
    restore: () => listen(own),
    freeze: () => {
      for (const socket of sockets) {
        socket.unpipe();
        socket.removeAllListeners('data').pause();
      }
    },
    breakAfter: (bytes) => {
      bytesLeft = bytes;
      return new Promise((resolve) => {
        broken = resolve;
      });
    },
    pointTo: (other) => {
      ({ hostname, port } = new URL(other));
      breakAll();
    },
    stop: cut,
  };
}
