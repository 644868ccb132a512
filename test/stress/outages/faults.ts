import { setTimeout as pause } from 'node:timers/promises';
import { ClusterService } from '../../../proto/generated/etcdserverpb.js';
import { askMember, findLeader, readStatus } from '../../support/etcd/ask-members.js';
import type { NodeCluster, NodeClusterMember } from '../../support/etcd/node-cluster.js';
import { eventually } from '../../support/eventually.js';
import type { PeerProxy } from '../../support/network/peer-network.js';
import type { Random } from '../simulation/host/random.js';
import type { Clients } from './clients.js';

/** A cluster of processes under load, which the faults below break and repair. */
export interface Scene {
  readonly cluster: NodeCluster;
  readonly clients: Clients;
  /** The way to each member, by its peer URL. */
  readonly proxies: ReadonlyMap<string, PeerProxy>;
  readonly random: Random;
}

/** Each fault resolves when all members run and are connected again. */
export const faults: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  'kill a minority': async (scene) => kill(scene, await drawMinority(scene)),
  'pause a minority': pauseMinority,
  'cut off a minority': cutOffMinority,
  'kill all': (scene) => kill(scene, listRunning(scene)),
  'restart one after the other': restartInTurn,
  'replace a member': replaceMember,
};

export const listRunning = ({ cluster }: Scene) => cluster.members.filter(({ isRunning }) => isRunning);

/** Lets a fault last for less than an election timeout, or for several. */
const endure = ({ random }: Scene) => pause(random.between(200, 4_000));

/** The leader is among them more often than not. */
async function drawMinority(scene: Scene): Promise<NodeClusterMember[]> {
  const { random } = scene;
  const members = listRunning(scene);
  const leader = members.indexOf(await findLeader(members));
  const first = random.chance(0.5) ? leader : random.drawBelow(members.length);
  return [...members, ...members].slice(first, first + random.between(1, (members.length - 1) >> 1));
}

async function kill(scene: Scene, members: readonly NodeClusterMember[]): Promise<void> {
  await Promise.all(members.map((member) => member.end('SIGKILL')));
  await endure(scene);
  await Promise.all(members.map((member) => member.start()));
}

async function pauseMinority(scene: Scene): Promise<void> {
  const minority = await drawMinority(scene);
  for (const member of minority) {
    member.signal('SIGSTOP');
  }
  await endure(scene);
  for (const member of minority) {
    member.signal('SIGCONT');
  }
}

const readId = (member: NodeClusterMember) =>
  eventually(`${member.name} responds`, async () => (await readStatus(member))?.header?.memberId);

/** Now and then the minority can still open connections to the others. */
async function cutOffMinority(scene: Scene): Promise<void> {
  const { proxies, random } = scene;
  const minority = await drawMinority(scene);
  const isOneWay = random.chance(0.3);
  for (const other of listRunning(scene).filter((member) => !minority.includes(member))) {
    for (const member of minority) {
      proxies.get(member.peerUrl)?.block((await readId(other)).toString(16));
      if (!isOneWay) {
        proxies.get(other.peerUrl)?.block((await readId(member)).toString(16));
      }
    }
  }
  await endure(scene);
  for (const proxy of proxies.values()) {
    proxy.unblock();
  }
}

async function restartInTurn(scene: Scene): Promise<void> {
  for (const member of listRunning(scene)) {
    await member.end('SIGTERM');
    await member.start();
  }
}

/** A change of the members may be carried out although it fails, so each step looks at the member list. */
async function replaceMember(scene: Scene): Promise<void> {
  const { cluster, clients } = scene;
  const lost = await findLeader(listRunning(scene));
  const lostId = await readId(lost);
  await lost.end('SIGKILL');
  clients.remove(lost.address);
  const asked = await findLeader(listRunning(scene));
  const findListed = async (peerUrl: string) => {
    const { members } = await eventually('the members are listed', () =>
      askMember(asked, ClusterService.memberList, { linearizable: true }),
    );
    return members.find(({ peerURLs }) => peerURLs.includes(peerUrl));
  };
  await eventually(`${lost.name} is removed`, async () => {
    await askMember(asked, ClusterService.memberRemove, { id: lostId });
    return (await findListed(lost.peerUrl)) === undefined;
  });
  const name = `m${cluster.members.length + 1}`;
  const { peerUrl, join } = await cluster.prepareMember(name);
  const { id } = await eventually(`${name} is added`, async () => {
    await askMember(asked, ClusterService.memberAdd, { peerURLs: [peerUrl], isLearner: true });
    return findListed(peerUrl);
  });
  const all = [...listRunning(scene), { name, peerUrl }];
  const joined = await join(all.map((member) => `${member.name}=${member.peerUrl}`).join());
  clients.add(joined.address);
  await eventually(`${name} votes`, async () => {
    await askMember(asked, ClusterService.memberPromote, { id });
    return (await findListed(peerUrl))?.isLearner === false;
  });
}
