import { type EtcdVersion, etcdVersions } from '../../support/etcd/etcd-binaries.js';
import { startNodeCore } from './node-core-process.js';
import { cpuSeconds } from './process-usage.js';
import { startRealEtcd } from './real-etcd.js';

/** A server under test: one member whose data is in the temporary directory. */
export interface Target {
  readonly name: string;
  readonly port: number;
  pid(): number;
  /** User and system time since the start of the process. */
  cpuSeconds(): number;
  /** Ends the server with SIGTERM. Its data stays. */
  terminate(): Promise<void>;
  /** Starts the server again on its data and port. Resolves when it is ready. */
  restart(): Promise<void>;
  /** Ends the server and removes its data. */
  stop(): Promise<void>;
}

/** node-core and a real etcd. Both run all the time, on the same disk. */
export interface Pair<T = Target> {
  readonly ours: T;
  readonly peer: T;
}

export async function startPair(): Promise<Pair> {
  const ours = await startNodeCore();
  try {
    return { ours, peer: await startPeer() };
  } catch (error) {
    await ours.stop();
    throw error;
  }
}

export async function stopPair({ ours, peer }: Pair): Promise<void> {
  await Promise.all([ours.stop(), peer.stop()]);
}

/** Starts etcd 3.6, or the version in `ETCDSCOPE_BENCH_ETCD`. */
async function startPeer(): Promise<Target> {
  const asked = process.env['ETCDSCOPE_BENCH_ETCD'];
  const version = etcdVersions.find((candidate: EtcdVersion) => candidate === asked) ?? '3.6';
  const etcd = await startRealEtcd(version, [`--quota-backend-bytes=${8 * 2 ** 30}`]);
  return {
    name: `etcd ${etcd.version}`,
    port: Number(new URL(etcd.endpoints[0] ?? '').port),
    pid: () => etcd.pids()[0] ?? 0,
    cpuSeconds: () => cpuSeconds(etcd.pids()[0] ?? 0),
    terminate: () => etcd.terminate(),
    restart: () => etcd.restart(),
    stop: () => etcd.stop(),
  };
}
