/** Follows the path to each peer step by step: name, route, TCP and TLS. It tells a network fault from a lost member. */

import {
  isCertificateFailure,
  type PeerCluster,
  type PeerFailure,
  type PeerOptions,
  readPeerCluster,
  readPeerTls,
  requestPeerCluster,
  tryHandshake,
} from '../../../etcd/client/peer-port.js';
import { type HostAndPort, parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import { listConfigured } from '../../../etcd/connect/members/merge-members.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import type { HostFiles } from '../../../host/host-files.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { connectPort } from '../../../host/network/connect-port.js';
import { isSameSocket, parseUrls } from '../../../host/network/flag-urls.js';
import { isRepeatedProbe, noteFailure, noteGap } from '../../../host/probe-budget.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { isUnstarted } from '../../evidence/cluster/responding-members.js';
import { findDownMember, isListComplete } from '../../evidence/host/down-member.js';
import { findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import type { BrokenPath, PathFault, PeerPaths, UnreachedMember } from '../../evidence/peers/evidence.js';
import { listWorkingVoters } from '../../evidence/start/member-list.js';
import { listListeners, type Member, readMember } from '../configuration/member.js';
import { findDialErrors, findRejectedCallers, isProxyError } from './dial-errors.js';
import { findInboundFault } from './inbound-path.js';
import { readMemberAccess } from './member-access.js';
import { probeOutboundPath } from './outbound-path.js';
import { findOtherScheme } from './peer-scheme.js';
import { findPeerProxy } from './proxy-variables.js';

const timeoutMs = 1_500;
/** The timeout for the other ports of a silent peer. It is short, because most such hosts are off. */
const hostTimeoutMs = 500;
const sshPort = 22;
/** sshd logs each connection, so a host that has responded there is not asked again for this long. */
const sshAgeMaxMs = 300_000;

/**
 * Probes the peer URLs of the member list in parallel, with one request each while they work. Undefined without peers,
 * and where this process may not see the network as etcd does. Never rejects.
 */
export async function probePeerPaths(
  host: HostFiles,
  etcd: HostEtcd,
  evidence: ClusterEvidence,
  earlier: readonly BrokenPath[],
): Promise<PeerPaths | undefined> {
  const { probedAtMs } = evidence;
  const own = findMemberOnHost(evidence);
  // A member that was added and has never started has no name.
  const members = evidence.members.filter(({ name }) => name !== '');
  const unstarted = evidence.members.filter((each) => each !== own && isUnstarted(each));
  const voters = findDownMember(evidence) === undefined ? [] : listWorkingVoters(evidence);
  const setup =
    members.length < 2 && voters.length + unstarted.length === 0
      ? undefined
      : await readMember(host, etcd, probedAtMs).catch((error: unknown) =>
          noteFailure({ probe: 'the probe of the paths to the peers', hides: 'peers' }, error),
        );
  if (setup?.view.hasNetwork !== true || setup.launch?.hasHostNetwork === false) {
    return undefined;
  }
  const clusterId = findValue(findLocal(evidence)?.stored)?.clusterId ?? evidence.clusterId;
  const options = { tls: await readPeerTls(host, etcd), timeoutMs };
  // If only one member has started, no peer connects to it, so its own peer URL is not probed.
  const asked = members.length < 2 ? voters : members;
  const [results, unreached] = await Promise.all([
    Promise.all(asked.map(async (member) => [member, await requestAnyUrl(member, options)] as const)),
    findUnreached(setup, unstarted),
  ]);
  const responses = new Map<KnownMember | undefined, Response>(results);
  const proven = asked.filter(
    (member) => member !== own && responses.get(member)?.clusterId === clusterId && clusterId !== undefined,
  );
  const hasLeader = own?.status.known === true && own.status.value.leader !== undefined;
  const dialErrors = await findDialErrors(host, etcd, hasLeader ? [] : proven, probedAtMs);
  const findFault = async (
    member: KnownMember,
    recent: PathFault | undefined,
  ): Promise<PathFault | undefined> => {
    const { isConnected = true, outcome } = responses.get(member) ?? {};
    const move = isConnected ? undefined : await findMove(member, etcd, clusterId, options);
    if (move !== undefined || member === own) {
      const hasStarted = own?.status.known === true || waitsWithoutListener(evidence, setup, member);
      const observed = { isConnected, hasStarted, hasPeers: proven.length > 0 };
      return move ?? findInboundFault(member, observed).catch(() => undefined);
    }
    if (outcome === undefined) {
      const line = dialErrors.get(member);
      return line === undefined ? undefined : explainDial(setup, member, line);
    }
    return isConnected
      ? explainHandshake(member, outcome, options)
      : explainFailedConnection(member, outcome, responses.get(own)?.outcome, recent);
  };
  // If no peer runs, the scheme explains nothing, and must not stand in the way of a recovery.
  const canCompare =
    isListComplete(evidence) &&
    results.some(([member, { isConnected = true }]) => member !== own && isConnected);
  const probe = async (member: KnownMember): Promise<readonly BrokenPath[]> => {
    const { name, isLearner, peerUrls } = member;
    const url = peerUrls[0] ?? '';
    const recent = earlier.find((each) => each.url === url && probedAtMs - each.seenAtMs < sshAgeMaxMs);
    const scheme = canCompare ? await findOtherScheme(url, responses.get(member) ?? {}, options) : undefined;
    const fault = scheme ?? (await findFault(member, recent?.fault));
    if (fault === undefined) {
      return [];
    }
    return [fault === recent?.fault ? recent : { name, url, isLearner, fault, seenAtMs: probedAtMs }];
  };
  const [broken, calls] = await Promise.all([
    Promise.all(asked.map(probe)),
    probeOutboundPath(
      (own ?? etcd).peerUrls[0] ?? '',
      setup.settings,
      voters.map((voter) => ({ url: voter.peerUrls[0] ?? '', ...responses.get(voter) })),
      options,
    ),
  ]);
  const closed = results.flatMap(([{ name }, { isConnected }]) => (isConnected === false ? name : []));
  const isBlocked = broken.flat().some(({ fault }) => fault.step === 'tcp' || fault.step === 'inbound');
  const access = isBlocked ? await readMemberAccess(host, evidence.members) : undefined;
  const lists = results.flatMap(([member, { members: listed }]) =>
    member === own || listed === undefined ? [] : { peerUrls: member.peerUrls, members: listed },
  );
  return {
    broken: broken.flat(),
    proven: proven.map(({ name }) => name),
    closed,
    calls,
    unreached,
    access,
    ...(findLocal(evidence)?.stored && { lists }),
  };
}

/**
 * Before its first quorum, a member responds to no client. Its client port is then open, but another process could
 * hold that port. So its settings must lack the peer URL too.
 */
function waitsWithoutListener(evidence: ClusterEvidence, setup: Member, { peerUrls }: KnownMember): boolean {
  const [url] = parseUrls('', peerUrls[0] ?? '');
  const listeners = listListeners(setup).filter(({ flag }) => flag === 'listen-peer-urls');
  return (
    findLocal(evidence)?.isListening === true &&
    url !== undefined &&
    listeners.length > 0 &&
    !listeners.some((listener) => isSameSocket(url, listener))
  );
}

/**
 * Finds added members that have never started, and whose peer URL looks wrong. A host that is up refuses the connection
 * until its member starts, so silence is a fault. So is a connection that etcd has rejected because it came from
 * another address than its certificate names.
 */
async function findUnreached(
  { host, etcd, nowMs }: Member,
  unstarted: readonly KnownMember[],
): Promise<readonly UnreachedMember[]> {
  const targets = unstarted.flatMap(({ peerUrls: [url = '', other] }) => {
    const address = other === undefined ? parseEndpointUrl(url) : undefined;
    return address === undefined ? [] : [{ url, host: address.host, port: address.port }];
  });
  const addresses = targets.map((target) => target.host);
  const [callers, probed] = await Promise.all([
    findRejectedCallers(host, etcd, addresses, nowMs),
    Promise.all(
      targets.map(async ({ url, ...address }) => ({
        url,
        address,
        outcome: await connectPort(address, timeoutMs),
      })),
    ),
  ]);
  return probed.flatMap(({ url, address, outcome }) => {
    const caller = callers.get(address.host);
    const isSilent = mayBeFiltered(outcome) || outcome === 'ENETUNREACH';
    return isSilent || caller !== undefined ? [{ url, isSilent, caller }] : [];
  });
}

async function explainDial(setup: Member, { peerUrls }: KnownMember, line: string): Promise<PathFault> {
  const proxy = isProxyError(line) ? await findPeerProxy(setup, peerUrls[0] ?? '') : undefined;
  return { step: 'dial', line, proxy };
}

type Response = Partial<PeerCluster & PeerFailure>;

/** Returns the result of the URL that works best, because peers try each URL. */
async function requestAnyUrl({ peerUrls }: KnownMember, options: PeerOptions): Promise<Response> {
  const urls = peerUrls.filter((url) => parseEndpointUrl(url) !== undefined);
  const all: readonly Response[] = await Promise.all(urls.map((url) => requestPeerCluster(url, options)));
  return (
    all.find(({ outcome }) => outcome === undefined) ??
    all.find(({ isConnected }) => isConnected) ??
    all[0] ??
    {}
  );
}

const noteLatePeer = ([url]: readonly string[]): void =>
  noteGap({ probe: `the request to ${url}`, hides: 'peers', isTentative: true });

async function explainHandshake(
  { peerUrls }: KnownMember,
  outcome: string,
  options: PeerOptions,
): Promise<PathFault | undefined> {
  const address = parseEndpointUrl(peerUrls[0] ?? '');
  if (outcome === 'timeout') {
    noteLatePeer(peerUrls);
  }
  // etcd closes a stalled connection after 5 s, which is before the timeout of a repeated probe.
  if (outcome === 'timeout' || (outcome === 'ECONNRESET' && isRepeatedProbe())) {
    return address && findPacketLoss(address, options);
  }
  // Without these files, as for a user who may not read the key, the handshake is not the handshake of etcd.
  const hasFiles = Object.values(options.tls).every((file) => file !== undefined);
  return hasFiles && isCertificateFailure(outcome) ? { step: 'certificate', error: outcome } : undefined;
}

/**
 * @param ownOutcome the result of the connection to the peer URL of this host's member
 * @param recent the fault that a recent probe has found for this member
 */
async function explainFailedConnection(
  member: KnownMember,
  outcome: string,
  ownOutcome: string | undefined,
  recent: PathFault | undefined,
): Promise<PathFault | undefined> {
  if (outcome === 'EAI_AGAIN') {
    noteLatePeer(member.peerUrls);
  }
  // The name of a deleted host or pod does not resolve either. So a missing name is a fault of DNS only if this
  // member's own name is missing too.
  if (outcome === 'EAI_AGAIN' || (outcome === 'ENOTFOUND' && ownOutcome === outcome)) {
    return { step: 'name' };
  }
  if (outcome === 'ENETUNREACH') {
    return { step: 'route' };
  }
  return recent?.step === 'tcp' && recent.otherPort === sshPort && mayBeFiltered(outcome)
    ? recent
    : findBlockedPort(member, outcome);
}

/** A firewall causes these results, but so does a host that is off. */
const mayBeFiltered = (outcome: string): boolean => ['timeout', 'EHOSTUNREACH', 'EACCES'].includes(outcome);

/** A stopped etcd refuses connections too, so then only an open client port shows a fault. */
async function findBlockedPort(member: KnownMember, outcome: string): Promise<PathFault | undefined> {
  const [client] = listPorts(member, []);
  if (outcome === 'ECONNREFUSED') {
    const isServing = client !== undefined && (await connectPort(client, timeoutMs)) === 'open';
    return isServing ? { step: 'tcp', otherPort: client.port } : undefined;
  }
  const otherPort = mayBeFiltered(outcome) ? await findResponsivePort(member) : undefined;
  // The request also times out if this process has had no CPU. A bare connection needs none.
  const peer = otherPort && outcome === 'timeout' ? parseEndpointUrl(member.peerUrls[0] ?? '') : undefined;
  if (peer !== undefined && !mayBeFiltered(await connectPort(peer, hostTimeoutMs))) {
    noteLatePeer(member.peerUrls);
    return undefined;
  }
  // The SSH port is tried only after the client port has failed.
  const clientPort = otherPort === sshPort ? client?.port : undefined;
  return otherPort === undefined ? undefined : { step: 'tcp', otherPort, clientPort };
}

/**
 * Finds a sign that the host of a member is up: its client port, or else the SSH port, which firewalls usually leave
 * open, accepts or refuses a connection. Sends nothing.
 */
export async function findResponsivePort(member: KnownMember): Promise<number | undefined> {
  for (const address of listPorts(member, [sshPort])) {
    if (['open', 'ECONNREFUSED'].includes(await connectPort(address, hostTimeoutMs))) {
      return address.port;
    }
  }
  return undefined;
}

/** Lists the member's client port, if it is at the peer address, and the other ports of that address. */
function listPorts({ peerUrls: [url = ''], clientUrls }: KnownMember, others: readonly number[]) {
  const host = isLoopbackUrl(url) ? undefined : parseEndpointUrl(url)?.host;
  const client = clientUrls.map(parseEndpointUrl).find((each) => each?.host === host);
  return host === undefined ? [] : [client?.port ?? [], others].flat().map((port) => ({ host, port }));
}

/** Checks whether the cluster responds at another URL that this host's configuration has for the member. */
async function findMove(
  { name, peerUrls }: KnownMember,
  etcd: HostEtcd,
  clusterId: bigint | undefined,
  options: PeerOptions,
): Promise<PathFault | undefined> {
  const [url] = listConfigured(etcd).find((each) => each.name === name)?.peerUrls ?? [];
  if (url === undefined || clusterId === undefined || isLoopbackUrl(url) || sharesUrl([url], peerUrls)) {
    return undefined;
  }
  return (await readPeerCluster(url, options))?.clusterId === clusterId
    ? { step: 'moved', to: url }
    : undefined;
}

/**
 * Tells an MTU that is too low from a frozen process, because both stall a TLS handshake. A running process rejects an
 * unsupported cipher with a small packet, which passes a link that drops the large packet with its certificate.
 */
async function findPacketLoss(address: HostAndPort, { tls }: PeerOptions): Promise<PathFault | undefined> {
  const unsupported = { maxVersion: 'TLSv1.2', ciphers: 'DHE-RSA-AES128-GCM-SHA256' } as const;
  // The last handshake rules out a process that was frozen only during the request.
  const isLossy =
    address.secure &&
    (await tryHandshake(address, unsupported, timeoutMs)).startsWith('ERR_SSL') &&
    (await tryHandshake(address, tls, timeoutMs)) === 'timeout';
  return isLossy ? { step: 'tls' } : undefined;
}
