import { KVService } from '../../../proto/generated/etcdserverpb.js';
import { readStatus } from '../../support/etcd/ask-members.js';
import { type EtcdVersion, etcdVersions, findEtcd } from '../../support/etcd/etcd-binaries.js';
import {
  type NodeCluster,
  type NodeClusterMember,
  nodeCoreCommand,
  startNodeCluster,
} from '../../support/etcd/node-cluster.js';
import { eventually } from '../../support/eventually.js';
import { WireClient } from '../../support/wire/wire-client.js';
import type { LoadTarget } from './load-rows.js';
import { cpuSeconds } from './process-usage.js';
import type { Pair } from './target.js';

/** Three members of one program, each a process of its own. */
export interface ClusterTarget extends LoadTarget {
  readonly cluster: NodeCluster;
  /** The member that led when `settle` was called last. Loads go there. */
  readonly leader: NodeClusterMember;
  /** Waits until all running members follow the same leader. */
  settle(): Promise<void>;
}

const flags = [`--quota-backend-bytes=${8 * 2 ** 30}`];

/** Starts three members of node-core and three of a real etcd, with the same flags and on the same disk. */
export async function startClusters(): Promise<Pair<ClusterTarget>> {
  const asked = process.env['ETCDSCOPE_BENCH_ETCD'];
  const version = etcdVersions.find((candidate: EtcdVersion) => candidate === asked) ?? '3.6';
  const etcd = findEtcd(version);
  if (etcd === undefined) {
    throw new Error(`no etcd ${version} on this machine`);
  }
  const nodeOptions = (process.env['ETCDSCOPE_BENCH_NODE_OPTIONS'] ?? '').split(' ').filter(Boolean);
  const [node, ...nodeArgs] = nodeCoreCommand;
  const ours = await startCluster('node-core', [node, ...nodeOptions, ...nodeArgs]);
  try {
    return { ours, peer: await startCluster(`etcd ${version}`, [etcd.etcd]) };
  } catch (error) {
    await ours.cluster.stop();
    throw error;
  }
}

export async function stopClusters({ ours, peer }: Pair<ClusterTarget>): Promise<void> {
  // A profile is only written by a process that ends by itself.
  await Promise.all(ours.cluster.members.map((member) => member.end('SIGTERM')));
  await Promise.all([ours.cluster.stop(), peer.cluster.stop()]);
}

async function startCluster(name: string, command: readonly [string, ...string[]]): Promise<ClusterTarget> {
  const cluster = await startNodeCluster(3, { command, flags });
  let leader = await findLeader(cluster);
  return {
    name,
    cluster,
    get leader() {
      return leader;
    },
    get port() {
      return portOf(leader);
    },
    cpuSeconds: () =>
      cluster.members.reduce((sum, { pid }) => sum + (pid === undefined ? 0 : cpuSeconds(pid)), 0),
    async settle() {
      leader = await findLeader(cluster);
    },
  };
}

/** Directs the connections to all members in turns, and not only to the leader. */
export function spreadLoad(target: ClusterTarget): LoadTarget {
  const others = target.cluster.members.filter((member) => member !== target.leader);
  return {
    name: target.name,
    port: target.port,
    otherPorts: others.map(portOf),
    cpuSeconds: () => target.cpuSeconds(),
  };
}

export function portOf({ address }: NodeClusterMember): number {
  return Number(address.split(':')[1]);
}

function findLeader({ members }: NodeCluster): Promise<NodeClusterMember> {
  return eventually('all members follow one leader', async () => {
    const running = members.filter(({ isRunning }) => isRunning);
    const statuses = await Promise.all(running.map(readStatus));
    const [first] = statuses;
    const agree = first !== undefined && statuses.every((status) => status?.leader === first.leader);
    return agree
      ? running[statuses.findIndex((status) => status?.header?.memberId === first.leader)]
      : undefined;
  });
}

/** Counts the keys in a directory that one member holds by itself. Returns undefined while it does not respond. */
export async function countKeysAt(
  { address }: NodeClusterMember,
  directory: string,
): Promise<number | undefined> {
  const client = new WireClient(address);
  const request = {
    key: Buffer.from(directory),
    // '0' follows '/'.
    rangeEnd: Buffer.from(directory.replace(/\/$/u, '0')),
    countOnly: true,
    serializable: true,
  };
  const answer = await client.call(KVService.range, request);
  client.close();
  return 'response' in answer ? answer.response.count : undefined;
}
