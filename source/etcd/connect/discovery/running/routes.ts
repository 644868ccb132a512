/** Finds the way from this host to the addresses of a cluster's local members. */

import { readCertificates } from '../../../../host/credentials/certificates.js';
import { ignoreFailedReads } from '../../../../host/failed-reads.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { isWildcard } from '../../../../host/network/address-syntax.js';
import type {
  LocalRoute,
  LocalRoutes,
  OpenRoute,
  ReachedUrl,
  SocketTarget,
} from '../../../../host/network/local-routes.js';
import { formatEndpointUrl, type HostAndPort, parseEndpointUrl } from '../../endpoint.js';
import { findDnsName, isIssuedFor } from '../choose-server.js';
import { keyOfInstance, type MemberInstance } from './instance.js';
import { describePeer, findClusterOf, type LocalCluster } from './local-clusters.js';
import { findInnerPort, includesTarget, isSelf, type Listener, parseAddresses } from './network.js';

/** The end of a connection. */
interface Arrival {
  readonly member: MemberInstance;
  /** The port in the member's network. */
  readonly port: number;
  /** True if the address leads there from this host too. */
  readonly isDirect: boolean;
}

const readUrls = ({ candidate }: MemberInstance, flag: string, fallback?: string): readonly HostAndPort[] =>
  parseAddresses(candidate.etcd.settings?.get(flag) ?? fallback);

const defaultClientUrl = 'http://localhost:2379';
const listListened = (member: MemberInstance) => readUrls(member, 'listen-client-urls', defaultClientUrl);
const listAdvertised = (member: MemberInstance) =>
  readUrls(member, 'advertise-client-urls', defaultClientUrl);

function describeListener(member: MemberInstance): Listener {
  const { network, listened, advertised } = describePeer(member);
  return { network, listened: [...listened, ...listListened(member)], advertised };
}

/** Finds the member at an address, as the host or the members understand it. A running member comes first. */
export function findArrival(
  { members, resolveOwn }: LocalCluster,
  target: SocketTarget,
): Arrival | undefined {
  const callers = [
    undefined,
    ...(isSelf(target.host) ? [] : members.flatMap(({ network }) => network ?? [])),
  ];
  const arrivals = callers.flatMap((from) =>
    members.flatMap((member) => {
      const port = findInnerPort(from, target, describeListener(member), resolveOwn);
      return port === undefined ? [] : { member, port, isDirect: from === undefined };
    }),
  );
  return arrivals.find(({ member }) => member.isRunning) ?? arrivals[0];
}

export const isClientPort = ({ member, port }: Arrival): boolean =>
  listListened(member).some((each) => each.port === port);

/** Finds a client URL that leads to the member. Its advertised URL comes first. */
export function findClientUrl(cluster: LocalCluster, member: MemberInstance): string | undefined {
  const [listened] = listListened(member);
  const urls = [
    ...listAdvertised(member).filter(({ host }) => !isWildcard(host)),
    ...parseAddresses(member.candidate.endpoints.join()),
    ...(listened ? describePeer(member).advertised.map(({ host }) => ({ ...listened, host })) : []),
  ];
  const found = urls.find((url) => {
    const arrival = findArrival(cluster, url);
    return arrival?.member === member && isClientPort(arrival);
  });
  return found && formatEndpointUrl(found);
}

/** A published port accepts connections while nothing listens behind it, so a peer port is probed at the address. */
function chooseTarget(arrival: Arrival, target: SocketTarget): SocketTarget | undefined {
  const { member, port, isDirect } = arrival;
  if (isDirect) {
    return target;
  }
  if (member.network === undefined) {
    const listened = describeListener(member).listened.find((each) => each.port === port);
    return listened && { host: isWildcard(listened.host) ? '127.0.0.1' : listened.host, port };
  }
  const published = member.network.ports
    .filter((each) => each.inside === port && each.port > 0)
    .map((each) => ({
      host: each.host === '' || isWildcard(each.host) ? '127.0.0.1' : each.host,
      port: each.port,
    }));
  const own = member.network.addresses.map((host) => ({ host, port }));
  return (isClientPort(arrival) ? [...published, ...own] : [...own, ...published])[0];
}

/**
 * Finds the name to verify. The certificate of a container need not be for any address that this host dials, so any of
 * its names will do. A member in the host's network must have the name that it advertises.
 */
async function chooseServerName(host: HostFiles, member: MemberInstance, names: readonly SocketTarget[]) {
  const [leaf] = await readCertificates(host, member.candidate.servingCertificate);
  const fitting = names.find(
    (each) => leaf && isIssuedFor(leaf, formatEndpointUrl({ ...each, secure: true })),
  );
  const isAdvertised = names.some((each) => includesTarget(listAdvertised(member), each));
  return fitting?.host ?? (member.network === undefined && isAdvertised ? undefined : findDnsName(leaf));
}

async function openRoute(host: HostFiles, arrival: Arrival, target: SocketTarget): Promise<LocalRoute> {
  if (!arrival.member.isRunning) {
    return { code: 'ECONNREFUSED' };
  }
  const dialled = chooseTarget(arrival, target);
  if (dialled === undefined) {
    return { code: 'EHOSTUNREACH' };
  }
  const route: OpenRoute = { host: dialled.host, port: dialled.port };
  return { ...route, serverName: await chooseServerName(host, arrival.member, [target, dialled]) };
}

export interface RouteSource {
  readonly openHost: () => HostFiles;
  /** Finds the local members of the connection. Undefined if there are fewer than two. */
  findCluster(host: HostFiles): Promise<LocalCluster | undefined>;
  /** The files that the cluster was just found in. */
  readonly host?: HostFiles | undefined;
  /** Each reading of the host adds the URLs of its members. */
  readonly reachedUrls: Map<string, ReachedUrl>;
}

interface Reading {
  readonly host: HostFiles;
  readonly cluster: LocalCluster | undefined;
}

/** The ages at which the host is read again: for a member that does not run, and for an address of no local member. */
const ageMaxMs = { down: 2_000, unknown: 30_000 };

/** Keeps the routes of one connection current. It stays with the members that it has found first. */
export class RouteTable implements LocalRoutes {
  readonly reachedUrls: Map<string, ReachedUrl>;
  readonly #source: RouteSource;
  #first: LocalCluster | undefined;
  #finished: Reading | undefined;
  #latest: { readonly reading: Promise<Reading>; atMs: number };

  constructor(source: RouteSource) {
    this.#source = source;
    this.reachedUrls = source.reachedUrls;
    this.#latest = this.#startReading(source.host ?? source.openHost());
  }

  async find(target: SocketTarget): Promise<LocalRoute | undefined> {
    const { host, cluster } = await this.#readFor((each) => findArrival(each, target)?.member);
    const present = cluster && findArrival(cluster, target);
    const earlier = this.#first && findArrival(this.#first, target);
    if (present !== undefined) {
      return openRoute(host, present, target);
    }
    if (earlier !== undefined) {
      // The member has another address now, or is gone.
      const member = cluster?.members.find((each) => keyOfInstance(each) === keyOfInstance(earlier.member));
      return member
        ? openRoute(host, { ...earlier, member, isDirect: false }, target)
        : { code: 'ECONNREFUSED' };
    }
    // This host's port of that number is not the container's.
    const isInner =
      isSelf(target.host) &&
      cluster?.members.some((each) => each.network && includesTarget(listAdvertised(each), target));
    return isInner ? { code: 'EHOSTUNREACH' } : undefined;
  }

  async findClientUrl(peerUrls: readonly string[]): Promise<string | undefined> {
    const findMember = (cluster: LocalCluster) =>
      parseAddresses(peerUrls.join()).flatMap((url) => findArrival(cluster, url)?.member ?? [])[0];
    const { cluster } = await this.#readFor(findMember);
    const member = cluster && findMember(cluster);
    return cluster && member && findClientUrl(cluster, member);
  }

  /** A reading stays valid for a member as long as its process lives. */
  async #readFor(findMember: (cluster: LocalCluster) => MemberInstance | undefined): Promise<Reading> {
    const latest = this.#latest;
    // The reading that a stopped member has caused must not delay the routes to the other members.
    const reading = this.#finished ?? (await latest.reading);
    const [member] = [reading.cluster, this.#first].flatMap((each) => (each && findMember(each)) ?? []);
    const pid = member?.program?.pid;
    if (pid !== undefined && (await this.#source.openHost().exists(`/proc/${pid}`))) {
      return reading;
    }
    const isOld = performance.now() - latest.atMs > ageMaxMs[member === undefined ? 'unknown' : 'down'];
    const hasEnded = pid !== undefined && reading.cluster?.members.some((each) => each === member) === true;
    if ((isOld || hasEnded) && (await latest.reading) === reading && this.#latest === latest) {
      this.#latest = this.#startReading(this.#source.openHost());
    }
    return this.#latest.reading;
  }

  #startReading(host: HostFiles) {
    const reading = ignoreFailedReads(() => this.#read(host)).catch(() => ({ host, cluster: undefined }));
    const started = { reading, atMs: performance.now() };
    void reading.then((finished) => {
      this.#finished = finished;
      started.atMs = performance.now();
    });
    return started;
  }

  async #read(host: HostFiles): Promise<Reading> {
    const cluster = this.#first ? await findAgain(host, this.#first) : await this.#source.findCluster(host);
    this.#first ??= cluster;
    for (const member of cluster?.members ?? []) {
      await this.#noteReachedUrl(host, member, cluster && findClientUrl(cluster, member));
    }
    return { host, cluster };
  }

  async #noteReachedUrl(host: HostFiles, member: MemberInstance, advertised: string | undefined) {
    const reached = parseEndpointUrl(member.candidate.endpoints[0] ?? '');
    if (advertised === undefined || reached === undefined || member.network === undefined) {
      return;
    }
    const name = reached.secure ? await chooseServerName(host, member, [reached]) : undefined;
    const serverName = name === reached.host ? undefined : name;
    this.reachedUrls.set(advertised, { url: formatEndpointUrl(reached), serverName });
  }
}

/** Finds the present state of these members, and the members that have joined them. The earlier members keep their order. */
export async function findAgain(
  host: HostFiles,
  { members }: LocalCluster,
): Promise<LocalCluster | undefined> {
  const found = await Promise.all(members.map((member) => findClusterOf(host, keyOfInstance(member))));
  const [first, ...rest] = found.filter((each) => each !== undefined);
  if (first === undefined) {
    return undefined;
  }
  const [own] = first.members;
  const others = [
    ...rest.map((each) => each.members[0]),
    ...[first, ...rest].flatMap((each) => each.members),
  ];
  return { ...first, members: [own, ...new Set(others.filter((each) => each !== own))] };
}
