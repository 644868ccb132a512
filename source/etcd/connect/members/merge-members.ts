/** Makes one list of members from the sources on this host, and recognizes their cluster in a response. */

import type { StoredCluster } from '../../../host/member-data/stored-cluster.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import type { HostEtcd } from '../../distributions/installation.js';
import type {
  KnownMember,
  KnownMembers,
  MemberSource,
  Recognition,
  RespondingCluster,
} from '../../distributions/known-members.js';
import { isFarBelow } from '../../identity/choose-side.js';
import { formatEndpointUrl, parseEndpointUrl } from '../endpoint.js';
import type { KnownCluster } from './known-clusters.js';
import { parseInitialCluster, sharesUrl } from './member-urls.js';

export interface MemberSources {
  readonly etcd: HostEtcd;
  /** The members on this host, each with a client URL that leads to it, if there are several. */
  readonly local?: readonly KnownMember[];
  readonly stored: StoredCluster | undefined;
  /** `--etcd-servers` of this host's API server. */
  readonly etcdServers: readonly string[];
  readonly remembered: KnownCluster | undefined;
  /** True when the client URL of a member may be guessed from its peer URL. */
  readonly canGuess: boolean;
}

export function mergeMembers(sources: MemberSources): KnownMembers {
  const { etcd, local = [], stored, etcdServers, remembered } = sources;
  const data = stored?.members ?? [];
  const lists: readonly (readonly [MemberSource, readonly KnownMember[]])[] = [
    ['configuration', [...local, ...listConfigured(etcd)]],
    ['memory', listRemembered(etcd, remembered)],
    ['api-server', listApiServerMembers(sources)],
  ];
  const fallbacks = lists.flatMap(([, members]) => members).reduce(addMember, []);
  const complete = (member: KnownMember): KnownMember => addClientUrls(member, fallbacks, sources);
  const members = (data.length > 0 ? data : fallbacks).map(complete);
  const all = [...members, ...fallbacks.map(complete)];
  const urls = [
    ...all.flatMap(listReachableUrls),
    ...local.flatMap(({ clientUrls }) => clientUrls),
    ...etcdServers,
  ];
  return {
    members,
    sources:
      data.length > 0 ? ['data'] : lists.flatMap(([source, list]) => (list.length > 0 ? [source] : [])),
    clientUrls: [...new Set(urls)].filter((url) => !sharesUrl([url], etcd.clientUrls)),
    ownClientUrls: etcd.clientUrls,
    recognize: (cluster) => recognizeCluster(cluster, members, all, sources),
  };
}

export const createMember = (fields: Partial<KnownMember>): KnownMember => ({
  id: undefined,
  name: '',
  peerUrls: [],
  clientUrls: [],
  isLearner: false,
  ...fields,
});

/** Lists this host's member and the members of `--initial-cluster`. */
export function listConfigured(etcd: HostEtcd): readonly KnownMember[] {
  const { name = '', peerUrls, clientUrls } = etcd;
  const urlsByName = parseInitialCluster(etcd);
  const own = { name, clientUrls, peerUrls: peerUrls.length > 0 ? peerUrls : (urlsByName.get(name) ?? []) };
  return [own, ...[...urlsByName].map(([other, urls]) => ({ name: other, peerUrls: urls }))].map(
    createMember,
  );
}

/** The files of the first release have only peer URLs, without a scheme. */
function listRemembered(
  { peerUrls }: HostEtcd,
  remembered: KnownCluster | undefined,
): readonly KnownMember[] {
  const scheme = peerUrls[0]?.startsWith('https:') === true ? 'https' : 'http';
  return (
    remembered?.members ??
    (remembered?.peers ?? []).map((peer) => createMember({ peerUrls: [`${scheme}://${peer}`] }))
  );
}

/** An API server that does not use this host's member may use another cluster. */
function listApiServerMembers({ etcd, etcdServers }: MemberSources): readonly KnownMember[] {
  return sharesUrl(etcdServers, etcd.clientUrls)
    ? etcdServers.map((url) => createMember({ clientUrls: [url] }))
    : [];
}

export function addMember(members: readonly KnownMember[], added: KnownMember): readonly KnownMember[] {
  const same = members.find((member) => isSameMember(member, added));
  if (same === undefined) {
    return [...members, added];
  }
  const merged = {
    id: same.id ?? added.id,
    name: same.name || added.name,
    peerUrls: same.peerUrls.length > 0 ? same.peerUrls : added.peerUrls,
    clientUrls: same.clientUrls.length > 0 ? same.clientUrls : added.clientUrls,
    isLearner: same.isLearner || added.isLearner,
  };
  return members.map((member) => (member === same ? merged : member));
}

function isSameMember(one: KnownMember, other: KnownMember): boolean {
  if (other.peerUrls.length > 0) {
    return sharesUrl(one.peerUrls, other.peerUrls);
  }
  const hosts = other.clientUrls.map((url) => parseEndpointUrl(url)?.host);
  const isOnSameHost = one.peerUrls.some((url) => hosts.includes(parseEndpointUrl(url)?.host));
  return sharesUrl(one.clientUrls, other.clientUrls) || (one.clientUrls.length === 0 && isOnSameHost);
}

/** The loopback URL of a member on another host would lead to this host instead. */
export function listReachableUrls({ peerUrls, clientUrls }: KnownMember): readonly string[] {
  return peerUrls.every(isLoopbackUrl) ? clientUrls : clientUrls.filter((url) => !isLoopbackUrl(url));
}

/**
 * Gives a member without client URLs the URLs from `fallbacks`. Otherwise it guesses them from the member's peer host
 * and the client port of this host's member.
 */
export function addClientUrls(
  member: KnownMember,
  fallbacks: readonly KnownMember[],
  { etcd, canGuess }: Pick<MemberSources, 'etcd' | 'canGuess'>,
): KnownMember {
  if (member.clientUrls.length > 0) {
    return member;
  }
  const named = fallbacks.find(({ peerUrls }) => sharesUrl(peerUrls, member.peerUrls))?.clientUrls ?? [];
  const own = parseEndpointUrl(
    etcd.clientUrls.findLast((url) => !isLoopbackUrl(url)) ?? etcd.clientUrls[0] ?? '',
  );
  const guessed = member.peerUrls.flatMap((url) => {
    const peer = isLoopbackUrl(url) ? undefined : parseEndpointUrl(url);
    return canGuess && own !== undefined && peer !== undefined
      ? [formatEndpointUrl({ ...own, host: peer.host })]
      : [];
  });
  return { ...member, clientUrls: named.length > 0 ? named : guessed };
}

/**
 * Decides whether a cluster that responds is this host's cluster. A guessed URL may lead to another etcd, such as the
 * etcd for Kubernetes' events.
 */
function recognizeCluster(
  { endpoint, clusterId, revision, hasLeader, peerUrls }: RespondingCluster,
  members: readonly KnownMember[],
  all: readonly KnownMember[],
  sources: MemberSources,
): Recognition {
  const { stored, remembered } = sources;
  const comparable = isLoopbackUrl(endpoint) ? peerUrls : peerUrls.filter((url) => !isLoopbackUrl(url));
  const isListed = (member: KnownMember): boolean => sharesUrl(member.peerUrls, comparable);
  const isRelated =
    clusterId === stored?.clusterId ||
    clusterId === remembered?.clusterId ||
    all.some(isListed) ||
    listApiServerMembers(sources).some(({ clientUrls }) => sharesUrl(clientUrls, [endpoint]));
  if (!isRelated) {
    return 'unrelated';
  }
  // This host's stored cluster supersedes the responding cluster only if it has no members yet, as after a rejoin, or if
  // this user has seen it. Otherwise the member may have lost its data, and bootstrapped a cluster by accident.
  const isChosen = stored?.members.length === 0 || stored?.clusterId === remembered?.clusterId;
  if (!hasLeader && isChosen && (stored?.clusterId ?? clusterId) !== clusterId) {
    return 'superseded';
  }
  const knownRevision = stored?.revision ?? remembered?.revision;
  const listsMajority = 2 * members.filter(isListed).length > members.length;
  const lacksData =
    knownRevision !== undefined && (isFarBelow(revision, knownRevision) || 2 * revision < knownRevision);
  return peerUrls.length > 0 && !listsMajority && lacksData ? 'breakaway' : 'own';
}
