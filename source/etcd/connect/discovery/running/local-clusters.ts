/** Finds the clusters that have several members on this host. */

import { isIP } from 'node:net';
import { compareHostNames } from '../../../../base/text/natural-order.js';
import { type HostFiles, oncePerHost, readText } from '../../../../host/host-files.js';
import type { StoredCluster } from '../../../../host/member-data/stored-cluster.js';
import { parseHosts } from '../../../../host/network/hosts-file.js';
import { isLocal } from '../../../../host/network/local-address.js';
import { findValue } from '../../../../host/probe-result.js';
import type { HostEtcd } from '../../../distributions/installation.js';
import { parseInitialCluster } from '../../members/member-urls.js';
import { groupPeers, type Peer } from './group-peers.js';
import {
  findCandidate,
  type Instance,
  isMemberInstance,
  keyOfInstance,
  type MemberInstance,
} from './instance.js';
import { isNode } from './kubernetes-node.js';
import { listInstances } from './list-instances.js';
import { isSelf, parseAddresses, type ResolveOwn } from './network.js';
import { listUnitInstances } from './units.js';

/** The local members of one cluster. */
export interface LocalCluster {
  readonly members: readonly [MemberInstance, ...MemberInstance[]];
  readonly resolveOwn: ResolveOwn;
}

interface Survey {
  /** The clusters with two or more local members, which are sorted by name. */
  readonly clusters: readonly LocalCluster[];
  /** The processes and containers that are in none of these clusters. */
  readonly singles: readonly Instance[];
  /** All units, and the processes and containers that no unit runs. */
  readonly all: readonly Instance[];
  readonly resolveOwn: ResolveOwn;
}

export const surveyInstances = oncePerHost(async (host): Promise<Survey> => {
  const instances = await listInstances(host);
  const units = await listUnitInstances(host, instances);
  const others = instances.filter((each) => !units.some(({ child }) => child === each));
  const all = [...units, ...others];
  const related = others.filter(({ isUnrelated }) => !isUnrelated);
  const eligible = related.length > 0 && (await isNode(host)) ? units : [...units, ...related];
  const members = omitLeftovers(eligible)
    .filter(isMemberInstance)
    .toSorted((one, other) => compareHostNames(nameOf(one), nameOf(other)));
  const resolveOwn = await createResolver(host, members.length > 1 ? members : []);
  const groups = members.length > 1 ? await groupMembers(host, members, resolveOwn) : [];
  const clusters = groups.flatMap(([first, ...rest]): readonly LocalCluster[] =>
    first === undefined || rest.length === 0 ? [] : [{ members: [first, ...rest], resolveOwn }],
  );
  const grouped = new Set<Instance | undefined>(clusters.flatMap((each) => each.members));
  const children = units.filter((unit) => grouped.has(unit)).map(({ child }) => child);
  const singles = instances.filter((each) => !grouped.has(each) && !children.includes(each));
  return { clusters, singles, all, resolveOwn };
});

const nameOf = ({ candidate }: MemberInstance): string => candidate.etcd.name ?? '';

export const findData = (instance: Instance): string | undefined =>
  findCandidate(instance)?.etcd?.dataDirectory;

/**
 * Leaves out a stopped instance whose data another instance runs on. Any other stopped instance counts, or a crash
 * would send the operator's commands to the etcd next to it.
 */
export function omitLeftovers(instances: readonly Instance[], all = instances): readonly Instance[] {
  const inUse = all.flatMap((each) => (each.isRunning && findData(each)) || []);
  return instances.filter((each) => each.isRunning || !inUse.includes(findData(each) ?? ''));
}

/** The data is read only if the flags do not show that all are one cluster, as after members were added. */
async function groupMembers(host: HostFiles, members: readonly MemberInstance[], resolveOwn: ResolveOwn) {
  const group = (stored: readonly (StoredCluster | undefined)[]) =>
    groupPeers(
      members.map((instance, at) => ({ ...describePeer(instance, stored[at]), instance })),
      resolveOwn,
    ).map((peers) => peers.map(({ instance }) => instance));
  const byFlags = group([]);
  if (byFlags.length === 1) {
    return byFlags;
  }
  const { readHostData } = await import('../../members/read-members.js');
  const reading = members.map(async ({ candidate }) => findValue(await readHostData(host, candidate.etcd)));
  return group(await Promise.all(reading));
}

const defaultPeerUrl = 'http://localhost:2380';

export function describePeer(instance: MemberInstance, stored?: StoredCluster): Peer {
  const { etcd } = instance.candidate;
  const configured = [...parseInitialCluster(etcd)].map(([name, peerUrls]) => ({ name, peerUrls }));
  const own = [
    ...configured.filter(({ name }) => name === etcd.name),
    ...(stored?.members.filter(({ id }) => id === stored.memberId) ?? []),
  ];
  const advertised = [...etcd.peerUrls, ...own.flatMap(({ peerUrls }) => peerUrls)];
  return {
    network: instance.network,
    names: [nameOf(instance), ...own.map(({ name }) => name)],
    listened: parseAddresses(etcd.settings?.get('listen-peer-urls') ?? defaultPeerUrl),
    advertised: parseAddresses(advertised.join() || defaultPeerUrl),
    listed: [...configured, ...(stored?.members ?? [])].flatMap(({ name, peerUrls }) =>
      parseAddresses(peerUrls.join()).map((address) => ({ ...address, name })),
    ),
    isRunning: instance.isRunning,
    project: etcd.container?.compose?.project,
    clusterId: stored?.clusterId,
  };
}

/** Asks the DNS only for the names that a member advertises, and that no container has. */
async function createResolver(host: HostFiles, members: readonly MemberInstance[]): Promise<ResolveOwn> {
  const ofContainers = members.flatMap(
    ({ network }) => network?.attachments.flatMap(({ hosts }) => hosts) ?? [],
  );
  const names = members
    .filter(({ network }) => network === undefined || network.ports.length > 0)
    .flatMap((member) => [
      ...describePeer(member).advertised,
      ...parseAddresses(member.candidate.etcd.settings?.get('advertise-client-urls')),
    ])
    .map((address) => address.host)
    .filter((name) => isIP(name) === 0 && !isSelf(name) && !ofContainers.includes(name));
  const listed = names.length === 0 ? [] : parseHosts(await readText(host, '/etc/hosts'));
  const resolving = [...new Set(names)].map(async (name) => {
    const addresses = listed.filter(([each]) => each === name).map(([, address]) => address);
    if (addresses.length > 0 || (await host.actualPath('/')) !== '/') {
      return [name, addresses] as const;
    }
    return [
      name,
      await (await import('../../../../host/network/resolve-host.js')).resolveHost(name),
    ] as const;
  });
  const resolved = new Map<string, readonly string[]>(await Promise.all(resolving));
  // A running member proves the address that it listens at, also below another root directory.
  const bound = members
    .filter(({ network, program }) => network === undefined && program !== undefined)
    .flatMap((member) => describePeer(member).listened.map((address) => address.host));
  const known = new Map<string, readonly string[]>();
  return (name) => {
    const own =
      known.get(name) ??
      (resolved.get(name) ?? [name]).filter((each) => bound.includes(each) || isLocal(each));
    known.set(name, own);
    return own;
  };
}

/** Finds a unit, a container or a process by the result of `keyOf`. */
export async function findInstance(host: HostFiles, key: string): Promise<MemberInstance | undefined> {
  const { all, singles } = await surveyInstances(host);
  return [...all, ...singles].filter(isMemberInstance).find((each) => keyOfInstance(each) === key);
}

/** Finds the cluster of an instance, with that instance first. The cluster may have no other local member. */
export async function findClusterOf(host: HostFiles, key: string): Promise<LocalCluster | undefined> {
  const { clusters, resolveOwn } = await surveyInstances(host);
  const own = await findInstance(host, key);
  const cluster = own && clusters.find(({ members }) => members.includes(own));
  return own && putFirst(cluster ?? { members: [own], resolveOwn }, own);
}

export const putFirst = (cluster: LocalCluster, own: MemberInstance): LocalCluster => ({
  ...cluster,
  members: [own, ...cluster.members.filter((each) => each !== own)],
});

/** Lists the local members of a member's cluster, that member first. Empty if it is gone. */
export const findLocalCluster = async (host: HostFiles, key: string): Promise<readonly HostEtcd[]> =>
  (await findClusterOf(host, key))?.members.map(({ candidate }) => candidate.etcd) ?? [];

/** Lists every unit, container and process of etcd whose settings can be read, of whatever cluster. */
export const listLocalMembers = async (host: HostFiles): Promise<readonly HostEtcd[]> =>
  (await surveyInstances(host)).all.flatMap((instance) => findCandidate(instance)?.etcd ?? []);
