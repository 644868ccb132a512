import { connect, createServer, type Server } from 'node:net';

/** A listening socket that reserves its address. It sends this process's id to each client. */
export interface SocketClaim {
  release(): Promise<void>;
}

/** Time for the holder to send its process id for the error message. On an overloaded host, that takes seconds. */
const responseTimeoutMs = 3_000;

/** @returns undefined if another socket already listens on that address */
export function claimSocket(address: string): Promise<SocketClaim | undefined> {
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.end(`${process.pid}\n`);
  });
  server.unref();
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error),
    );
    server.listen({ path: address, exclusive: true }, () => resolve({ release: () => close(server) }));
  });
}

function close(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
  });
}

/**
 * @returns undefined if nothing listens there. The pid is undefined if the holder is stopped or too busy to
 * respond.
 */
export function findSocketHolder(address: string): Promise<{ pid: number | undefined } | undefined> {
  const socket = connect(address);
  let response = '';
  return new Promise((resolve) => {
    const finish = () => {
      socket.destroy();
      const pid = Number.parseInt(response, 10);
      resolve({ pid: Number.isSafeInteger(pid) ? pid : undefined });
    };
    socket.setEncoding('latin1').setTimeout(responseTimeoutMs, finish);
    socket.on('data', (text) => {
      response += text;
    });
    socket.on('end', finish);
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT' || error.code === 'ECONNREFUSED') {
        resolve(undefined);
      } else {
        finish();
      }
    });
  });
}
