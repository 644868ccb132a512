import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../network/free-ports.js';
import { type EtcdVersion, findEtcd } from './etcd-binaries.js';
import { spawnEtcd } from './etcd-process.js';

/** Three members whose connections to each other can be cut, pair by pair. */
export interface PartitionedEtcd {
  /** Client URLs by member. */
  readonly endpoints: readonly string[];
  /** Cuts the connections between two members, by their ids in hexadecimal, in both directions. */
  cut(one: string, other: string): void;
  heal(): void;
  stop(): Promise<void>;
}

/** A connection between members, and who opened it. */
interface Link {
  readonly near: Socket;
  readonly to: string;
  readonly from: string;
}

const senderPattern = /^x-server-from: *([0-9a-f]+)/imu;

export async function startPartitionedEtcd(version: EtcdVersion): Promise<PartitionedEtcd> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-partition-'));
  const ports = await freePorts(9);
  const members = [0, 1, 2].map((index) => ({
    name: `m${index + 1}`,
    clientUrl: `http://127.0.0.1:${ports[index * 3]}`,
    peerPort: ports[index * 3 + 1] ?? 0,
    proxyPort: ports[index * 3 + 2] ?? 0,
  }));
  const links = new Set<Link>();
  const isCut = new Set<string>();
  const pair = (one: string, other: string): string => [one, other].toSorted().join();

  const serve = (peerPort: number, proxyPort: number): Promise<Server> =>
    new Promise((resolve) => {
      const server = createServer((near) => {
        near.on('error', () => {});
        // Members send their own id and that of the member they want.
        near.once('data', (head) => {
          const text = head.toString('latin1');
          const from = senderPattern.exec(text)?.[1] ?? '';
          const to = /^x-raft-to: *([0-9a-f]+)/imu.exec(text)?.[1] ?? '';
          const link = { near, from, to };
          if (isCut.has(pair(from, to))) {
            near.destroy();
            return;
          }
          links.add(link);
          const far = connect(peerPort, '127.0.0.1');
          far.on('error', () => near.destroy());
          far.on('close', () => near.destroy());
          near.on('close', () => {
            links.delete(link);
            far.destroy();
          });
          far.write(head);
          near.pipe(far).pipe(near);
        });
      });
      server.listen(proxyPort, '127.0.0.1', () => resolve(server));
    });

  const servers = await Promise.all(members.map(({ peerPort, proxyPort }) => serve(peerPort, proxyPort)));
  const cluster = members.map(({ name, proxyPort }) => `${name}=http://127.0.0.1:${proxyPort}`).join();
  const processes = await Promise.all(
    members.map(({ name, clientUrl, peerPort, proxyPort }) =>
      spawnEtcd(findEtcd(version)?.etcd ?? '', [
        `--name=${name}`,
        `--data-dir=${join(directory, name)}`,
        `--listen-client-urls=${clientUrl}`,
        `--advertise-client-urls=${clientUrl}`,
        `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
        `--initial-advertise-peer-urls=http://127.0.0.1:${proxyPort}`,
        `--initial-cluster=${cluster}`,
      ]),
    ),
  );
  return {
    endpoints: members.map(({ clientUrl }) => clientUrl),
    cut(one, other) {
      isCut.add(pair(one, other));
      for (const { near, from, to } of links) {
        if (isCut.has(pair(from, to))) {
          near.destroy();
        }
      }
    },
    heal: () => isCut.clear(),
    async stop() {
      await Promise.all(processes.map((each) => each.end('SIGKILL')));
      for (const { near } of links) {
        near.destroy();
      }
      for (const server of servers) {
        server.close();
      }
      await rm(directory, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}
