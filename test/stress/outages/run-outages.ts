import assert from 'node:assert/strict';
import { findLeader, readStatus, waitForSameData } from '../../support/etcd/ask-members.js';
import { startNodeCluster } from '../../support/etcd/node-cluster.js';
import { eventually } from '../../support/eventually.js';
import { type PeerProxy, startPeerProxy } from '../../support/network/peer-network.js';
import { WireClient } from '../../support/wire/wire-client.js';
import { readHistory } from '../crash/read-history.js';
import { findContradiction } from '../simulation/history/registers.js';
import { Random } from '../simulation/host/random.js';
import { Clients } from './clients.js';
import { faults, listRunning, type Scene } from './faults.js';

export interface OutageOptions {
  /** At least 3. */
  readonly members: number;
  /** Each round has every kind of fault once. */
  readonly rounds: number;
  /** Decides about the members and durations of faults. Real processes do not repeat a run exactly. */
  readonly seed: number;
  readonly report: (line: string) => void;
}

/** The log is short, so that a member that was away often needs the leader's database. */
const flags = ['--snapshot-count=200', '--snapshot-catchup-entries=100'];

/** Breaks a cluster of processes under load again and again. Rejects if a response was wrong or a write is lost. */
export async function runOutages({ members, rounds, seed, report }: OutageOptions): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const proxies = new Map<string, PeerProxy>();
  const advertisePeer = async (url: string) => {
    const proxy = await startPeerProxy(url);
    cleanUp.defer(() => proxy.stop());
    proxies.set(proxy.url, proxy);
    return proxy.url;
  };
  const random = new Random(seed);
  const clients = new Clients(random.fork());
  cleanUp.defer(() => clients.stop());
  const cluster = await startNodeCluster(members, { flags, advertisePeer });
  cleanUp.defer(() => cluster.stop());
  const scene = { cluster, clients, proxies, random };
  for (const { address } of cluster.members) {
    clients.add(address);
  }
  try {
    for (let round = 1; round <= rounds; round += 1) {
      await runRound(scene);
      report(
        `round ${round}: ${clients.operations.length} requests, ${clients.writes.length} writes acknowledged`,
      );
    }
    await clients.stop();
    await checkHistory(scene);
  } catch (error) {
    for (const member of listRunning(scene)) {
      report(`the log of ${member.name} ends with:\n${member.log().slice(-3_000)}`);
    }
    throw error;
  }
}

async function runRound(scene: Scene): Promise<void> {
  const { writes } = scene.clients;
  for (const [name, fault] of Object.entries(faults)) {
    await fault(scene);
    const wanted = writes.length + 100;
    await eventually(`writes continue after "${name}"`, () => writes.length >= wanted);
    // A later restart would hide a member that has stopped by itself.
    for (const member of listRunning(scene)) {
      await eventually(`${member.name} responds after "${name}"`, () => readStatus(member));
    }
  }
}

async function checkHistory(scene: Scene): Promise<void> {
  const { operations, writes } = scene.clients;
  assert.equal(findContradiction(operations), undefined);
  await waitForSameData(listRunning(scene));
  const client = new WireClient((await findLeader(listRunning(scene))).address);
  const { events } = await eventually('the history is read', async () => {
    const history = await readHistory(client, {});
    return history.revision > 0 && history;
  }).finally(() => client.close());
  const lost = writes.filter(({ revision, event }) => events.get(revision) !== event);
  assert.deepEqual(lost, [], 'each acknowledged write is at its revision');
  assert.equal(new Set(events.values()).size, events.size, 'no write was applied twice');
}
