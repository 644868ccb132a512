/** Finds out who has an address that this host lacks. A second host with that address would cut the first host off. */

import { isIP } from 'node:net';
import { hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { readPeerCluster, readPeerTls } from '../../../etcd/client/peer-port.js';
import { parseInitialCluster } from '../../../etcd/connect/members/member-urls.js';
import { createMember } from '../../../etcd/connect/members/merge-members.js';
import { readHostData } from '../../../etcd/connect/members/read-members.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import type { HostFiles } from '../../../host/host-files.js';
import { hasProvenNetwork } from '../../../host/host-view.js';
import type { StoredCluster } from '../../../host/member-data/stored-cluster.js';
import { isLoopback } from '../../../host/network/address-syntax.js';
import { type HostAddress, isInSubnet, readNetwork } from '../../../host/network/addresses.js';
import { connectPort } from '../../../host/network/connect-port.js';
import { type FlagUrl, formatAddress, formatUrl, parseUrls } from '../../../host/network/flag-urls.js';
import { resolveHost } from '../../../host/network/resolve-host.js';
import { findValue } from '../../../host/probe-result.js';
import type { AddressHolder, HoldingMember } from '../../evidence/network/move.js';

const timeoutMs = 1_500;

/** The port that this host has served at the address, in place of the peer port of its member. */
export interface PortProbe {
  readonly port: number;
  readonly connect?: typeof connectPort;
}

interface Search {
  readonly host: HostFiles;
  readonly etcd: HostEtcd;
  readonly address: string;
  readonly stored: StoredCluster | undefined;
  readonly present: readonly HostAddress[];
}

/**
 * Asks this host's files, and then the address. Undefined is no proof that the address is free, because a firewall can
 * hide a host.
 * @param etcd undefined on a master with an external etcd
 */
export async function findHolder(
  host: HostFiles,
  etcd: HostEtcd | undefined,
  address: string,
  probe?: PortProbe,
): Promise<AddressHolder | undefined> {
  if (etcd === undefined) {
    return probe && probeAddress(address, probe);
  }
  const search = await prepareSearch(host, etcd, address);
  const listed = await searchFiles(search);
  if (listed !== undefined || (probe === undefined && !(await hasProvenNetwork(host)))) {
    return listed;
  }
  const url = { ...findPeerUrl(search), host: address, ...(probe && { port: probe.port }) };
  // etcd logs a bare connection to a TLS port, so the complete request comes first.
  return (await askPeerPort(search, url)) ?? probeAddress(address, probe ?? url);
}

/** Finds the other member that has the address according to this host's files. It sends no request. */
export const findListedHolder = async (
  host: HostFiles,
  etcd: HostEtcd,
  address: string,
): Promise<HoldingMember | undefined> => searchFiles(await prepareSearch(host, etcd, address));

/** Empty for a name if this process may have another resolver than the host. */
export const resolveOnHost = async (host: HostFiles, name: string): Promise<readonly string[]> =>
  isIP(name) !== 0 || (await hasProvenNetwork(host)) ? resolveHost(name) : [];

async function prepareSearch(host: HostFiles, etcd: HostEtcd, address: string): Promise<Search> {
  const [stored, { addresses }] = await Promise.all([readHostData(host, etcd), readNetwork()]);
  return { host, etcd, address, stored: findValue(stored), present: addresses };
}

function findPeerUrl({ etcd, stored }: Search): FlagUrl {
  const entry = stored?.members.find(({ id }) => id === stored.memberId);
  const urls = [...etcd.peerUrls, ...(entry?.peerUrls ?? []), etcd.settings?.get('listen-peer-urls') ?? ''];
  return parseUrls('', urls.join())[0] ?? { flag: '', scheme: 'http', host: '', port: 2380 };
}

async function searchFiles(search: Search): Promise<HoldingMember | undefined> {
  const stored = search.stored?.members ?? [];
  const initial = [...parseInitialCluster(search.etcd)].map(([name, peerUrls]) =>
    createMember({ name, peerUrls }),
  );
  const entries = await resolveMembers(search, stored.length > 0 ? stored : initial);
  const own = findOwnEntry(search, entries);
  const other = own && findOtherEntry(search, entries, own);
  // If this host has neither address, its data may be the copy, and not its settings.
  if (other === undefined || (other.name === search.etcd.name && !isHere(search, own))) {
    return undefined;
  }
  const source = stored.length > 0 ? 'the member list in the data of this host' : '--initial-cluster';
  return describeMember(search, other, own, source);
}

async function askPeerPort(search: Search, url: FlagUrl): Promise<AddressHolder | undefined> {
  const { host, etcd, address, stored } = search;
  const cluster = await readPeerCluster(formatUrl(url), { tls: await readPeerTls(host, etcd), timeoutMs });
  if (cluster === undefined) {
    return undefined;
  }
  const entries = await resolveMembers(search, cluster.members);
  const responder = entries.find(({ peers }) =>
    peers.some((each) => each.host === address && each.port === url.port),
  );
  const isNamesake = responder !== undefined && responder.name === etcd.name;
  const place = formatAddress(url);
  if (stored?.clusterId !== undefined && stored.clusterId !== cluster.clusterId) {
    const reason = `a member of another cluster, ${hexId(cluster.clusterId)}, responds at ${place}`;
    // It may be the rescued original of a clone. Triage can also take it for this host's cluster, so that a move would
    // change its member list.
    return { kind: 'server', reason };
  }
  if (responder === undefined) {
    return { kind: 'server', reason: `an etcd on another host responds at ${place}` };
  }
  const own = findOwnEntry(search, entries);
  if (responder === own || (isNamesake && !isHere(search, own))) {
    const name = nameEntry(responder);
    return { kind: 'twin', name, reason: `${name} runs on another host, and responds at ${place}` };
  }
  return describeMember(search, responder, own, `the member list that ${place} returns`);
}

async function probeAddress(
  address: string,
  { port, connect = connectPort }: PortProbe,
): Promise<AddressHolder | undefined> {
  const outcome = await connect({ host: address, port }, timeoutMs);
  if (outcome === 'open') {
    return { kind: 'server', reason: `another host serves port ${port} at the old address ${address}` };
  }
  return outcome === 'ECONNREFUSED' && !isLoopback(address)
    ? { kind: 'stranger', reason: `another machine responds at ${address}, where port ${port} is closed` }
    : undefined;
}

/** A member, with an address in place of each name in its URLs. */
interface Entry extends KnownMember {
  readonly peers: readonly FlagUrl[];
  readonly clients: readonly FlagUrl[];
}

function resolveMembers({ host }: Search, members: readonly KnownMember[]): Promise<readonly Entry[]> {
  const resolveUrls = async (urls: readonly string[]): Promise<readonly FlagUrl[]> => {
    const resolved = parseUrls('', urls.join()).map(async (url) =>
      (await resolveOnHost(host, url.host)).map((address) => ({ ...url, host: address })),
    );
    return (await Promise.all(resolved)).flat().filter((url) => !isLoopback(url.host));
  };
  return Promise.all(
    members.map(async (member) => {
      const [peers, clients] = await Promise.all([
        resolveUrls(member.peerUrls),
        resolveUrls(member.clientUrls),
      ]);
      return { ...member, peers, clients };
    }),
  );
}

const isHere = ({ present }: Search, entry: Entry | undefined): boolean =>
  entry?.peers.some(({ host }) => present.some(({ address }) => address === host)) === true;

/** The name is the weakest sign, because it is copied together with the other settings. */
function findOwnEntry(search: Search, entries: readonly Entry[]): Entry | undefined {
  const { stored, etcd } = search;
  if (stored?.memberId !== undefined && stored.members.length > 0) {
    return entries.find(({ id }) => id === stored.memberId);
  }
  const { port } = findPeerUrl(search);
  const here = entries.filter((each) => isHere(search, each) && each.peers.some((url) => url.port === port));
  return here[0] ?? entries.find(({ name }) => name === etcd.name);
}

/** Members with different ports can share a host, and all members can advertise one load balancer to clients. */
function findOtherEntry({ address }: Search, entries: readonly Entry[], own: Entry): Entry | undefined {
  const listPorts = (urls: readonly FlagUrl[]): readonly number[] =>
    urls.flatMap(({ host, port }) => (host === address ? [port] : []));
  const others = entries.filter((each) => each !== own);
  const ownPorts = listPorts(own.peers);
  const ofPeers = others.find(({ peers }) =>
    listPorts(peers).some((port) => ownPorts.length === 0 || ownPorts.includes(port)),
  );
  const isOwn = ownPorts.length + listPorts(own.clients).length > 0;
  return ofPeers ?? others.find(({ clients }) => !isOwn && listPorts(clients).length > 0);
}

/** A member that has not started has no name yet. */
const nameEntry = ({ name, id }: Entry): string => safeText(name) || `member ${hexId(id ?? 0n)}`;

function describeMember(
  { address, present, etcd }: Search,
  other: Entry,
  own: Entry | undefined,
  source: string,
): HoldingMember {
  const listed = [...(own?.peers ?? []), ...(own?.clients ?? [])].flatMap(({ host }) =>
    present.filter((each) => each.address === host),
  );
  const name = nameEntry(other);
  return {
    kind: 'member',
    name,
    reason: `${address} is the address of ${name} in ${source}`,
    hosts: parseUrls('', [...other.peerUrls, ...other.clientUrls].join()).map(({ host }) => host),
    hasItsName: other.name === etcd.name,
    ownName: own?.name ? safeText(own.name) : undefined,
    ownAddress: (listed.find((each) => isInSubnet(address, each)) ?? listed[0])?.address,
  };
}
