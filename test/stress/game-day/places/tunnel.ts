import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Server } from 'node:net';
import { pipeline } from 'node:stream';
import type { Host } from '../hosts/host.js';
import { gameAddress } from '../hosts/network.js';

const port = 12_379;

/** A socket stays in the network namespace of the process that has opened it. */
const handOverSocket = `const server = net.createServer().listen(${port}, '127.0.0.1', () => process.send('', server, () => process.exit()))`;

/** Forwards one port to the member as `ssh -L` does, and ends all other routes to the hosts. Returns its address. */
export async function openTunnel(laptop: Host, member: Host): Promise<string> {
  await laptop.run(`ip route flush dev eth0; ip route add ${gameAddress} dev eth0`);
  const child = spawn(
    'nsenter',
    [`--target=${laptop.pid}`, '--net', process.execPath, '-e', handOverSocket],
    {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    },
  );
  const [, server] = (await once(child, 'message')) as [string, Server];
  server.on('connection', (socket) =>
    pipeline(socket.setNoDelay(), connect(2379, member.address).setNoDelay(), socket, () => undefined),
  );
  return `127.0.0.1:${port}`;
}
