import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdVersion } from '../etcd/etcd-binaries.js';
import { type EtcdProcess, spawnEtcd } from '../etcd/etcd-process.js';
import { startEtcd } from '../etcd/start-etcd.js';
import { freePorts } from '../network/free-ports.js';
import { bundle } from '../program/bundle.js';

/** The servers that get the same requests. */
export type SubjectName = 'node-core' | EtcdVersion;

export interface Subject {
  readonly name: SubjectName;
  /** `host:port` of the client URL, without TLS. */
  readonly address: string;
  stop(): Promise<void>;
}

/** A node-core member in a separate process, which can be killed and started again. */
export interface NodeCoreProcess {
  readonly address: string;
  readonly url: string;
  readonly dataDirectory: string;
  readonly pid: number;
  log(): string;
  kill(): Promise<void>;
  terminate(): Promise<void>;
  start(): Promise<void>;
  /** Kills the process and removes its data. */
  stop(): Promise<void>;
}

export async function startNodeCore(
  flags: readonly string[] = [],
  nodeFlags: readonly string[] = [],
): Promise<NodeCoreProcess> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-node-'));
  const dataDirectory = join(directory, 'data');
  const [clientPort, peerPort] = await freePorts(2);
  const url = `http://127.0.0.1:${clientPort}`;
  const peerUrl = `http://127.0.0.1:${peerPort}`;
  const args = [
    ...[...nodeFlags, bundle, 'node'],
    '--name=m1',
    `--data-dir=${dataDirectory}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=m1=${peerUrl}`,
    ...flags,
  ];
  let running: EtcdProcess = await spawnEtcd(process.execPath, args);
  return {
    address: `127.0.0.1:${clientPort}`,
    url,
    dataDirectory,
    get pid() {
      return running.pid;
    },
    log: () => running.log(),
    kill: () => running.end('SIGKILL'),
    terminate: () => running.end('SIGTERM'),
    async start() {
      running = await spawnEtcd(process.execPath, args);
    },
    async stop() {
      await running.end('SIGKILL');
      await rm(directory, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}

export async function startSubject(name: SubjectName, flags: readonly string[]): Promise<Subject> {
  if (name === 'node-core') {
    const member = await startNodeCore(flags);
    return { name, address: member.address, stop: () => member.stop() };
  }
  const cluster = await startEtcd({ version: name, flags });
  const address = (cluster.endpoints[0] ?? '').replace('http://', '');
  return { name, address, stop: () => cluster.stop() };
}
