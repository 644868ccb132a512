import type { EtcdClient } from '../../etcd/client/api.js';
import type { LocalCluster } from './cluster.js';
import { fillDatabase, freeSpace, planFill, writeSmallValues } from './drill-data.js';
import { growCluster } from './grow.js';
import type { Order, OwnMembers } from './own-members.js';
import { waitUntilServing } from './retry.js';

/**
 * Gives the inspector control over a local cluster.
 * @param client writes the data of drills; it must stay open as long as the cluster
 */
export function controlCluster(cluster: LocalCluster, client: EtcdClient): OwnMembers {
  /** True from the moment at which the members get a small quota. */
  let isFilled = false;
  let stopWriting = new AbortController();
  let writing: Promise<void> = Promise.resolve();
  const fill = async (signal: AbortSignal) => {
    await waitUntilServing(client, cluster.clientUrls);
    const plan = await planFill(client, cluster.clientUrls);
    isFilled = true;
    await restartAll(cluster, client, plan.quotaBytes);
    await fillDatabase(client, plan, signal);
  };
  /** Waits for the writes of an order that is given up. */
  const endWriting = async () => {
    stopWriting.abort();
    await writing.catch(() => undefined);
    stopWriting = new AbortController();
  };
  const bringBack = async () => {
    await endWriting();
    cluster.joinAll();
    await Promise.all(cluster.members.map((member) => member.bringBack()));
    if (isFilled) {
      await waitUntilServing(client, cluster.clientUrls);
      await freeSpace(client, cluster.clientUrls);
      await restartAll(cluster, client, undefined);
      isFilled = false;
    }
  };
  const carryOut = async (order: Order): Promise<void> => {
    switch (order.type) {
      case 'cut':
      case 'join':
        return cluster.setCut(order.one, order.other, order.type === 'cut');
      case 'open-peer-port':
        return cluster.members[0]?.openPeerPort();
      case 'add':
        return cluster.add(order.name, order.peerPort);
      case 'grow':
        writing = growCluster(cluster, client, order.count, stopWriting.signal);
        return writing;
      case 'remove':
        return cluster.remove(order.name);
      case 'write':
        writing = writeSmallValues(client, cluster.find(order.through).clientUrl, stopWriting.signal);
        return writing;
      case 'fill':
        writing = fill(stopWriting.signal);
        return writing;
      case 'bring-back':
        return bringBack();
      default:
        return cluster.find(order.name)[order.type]();
    }
  };
  return {
    isTemporary: cluster.isTemporary,
    canGrow: cluster.canGrow,
    list: () => cluster.list(),
    follow: (listener, signal) => cluster.follow(listener, signal),
    carryOut,
  };
}

/** Restarts one member after the other, so that the cluster keeps its quorum. */
async function restartAll(
  { members, clientUrls }: LocalCluster,
  client: EtcdClient,
  quotaBytes: number | undefined,
): Promise<void> {
  for (const member of members) {
    await member.restart(quotaBytes);
  }
  await waitUntilServing(client, clientUrls);
}
