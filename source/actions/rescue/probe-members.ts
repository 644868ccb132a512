/**
 * Finds out which members of a cluster run. It asks each member directly, whichever cluster it belongs to by
 * now, and needs no quorum, no password and no valid client certificate.
 */

import { compareNaturally } from '../../base/text/natural-order.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { responseTimeoutMs } from '../../etcd/client/capture-result.js';
import {
  type PeerTls,
  type PortState,
  probePort,
  readPeerCluster,
  readPeerRevision,
} from '../../etcd/client/peer-port.js';
import { locateUrl } from '../../etcd/client/route.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import { createMember } from '../../etcd/connect/members/merge-members.js';
import type { HostEtcd } from '../../etcd/distributions/installation.js';
import type { KnownMember } from '../../etcd/distributions/known-members.js';
import type { HostFiles } from '../../host/host-files.js';
import { isLoopback, isLoopbackUrl } from '../../host/network/address-syntax.js';
import { isInState } from '../../triage/evidence/cluster/member-state.js';
import { requestStatus } from '../../triage/probe.js';
import { findBlockingRules, findResponsivePort } from '../../triage/probe-host.js';
import { readClaim } from './cluster-claim.js';

export interface CandidateMember extends KnownMember {
  /** True if only a source that may be out of date names it. It then counts only while it runs under this name. */
  readonly isHint?: boolean;
}

export interface ProbedMember {
  readonly label: string;
  readonly member: CandidateMember;
  /** `open` for each member that runs. */
  readonly port: PortState;
  /** True if its host is up behind a firewall, so that it may run unseen. */
  readonly isBlocked?: boolean;
  /** The rule of this host's firewall that blocks its peer port. It may run unseen then too. */
  readonly blockingRule?: string;
  /** Set if a rescue holds its peer port. Its etcd does not run then, so `port` is `closed`. */
  readonly claimant?: string | undefined;
  /** True if its open peer port says nothing, so that a stalled rescue may hold it. It counts as running. */
  readonly isSilent?: boolean;
  /** Set if it has left the cluster before a restore, or is about to. It then does not count as running. */
  readonly removal?: 'done' | 'planned';
  /** Set if it is another member of this host. */
  readonly local?: HostEtcd;
  /** True if it runs, and the repair stops it first. `port` is `closed` then. */
  readonly isAboutToStop?: boolean;
  /** The client URL at which it has responded. */
  readonly endpoint?: string | undefined;
  /** Set if it tells its status only after a login that this client lacks. */
  readonly needsLogin?: boolean;
  /** Always false for a learner, which starts no election, and so names its last leader forever. */
  readonly hasLeader: boolean;
  readonly clusterId?: bigint | undefined;
  readonly revision?: number | undefined;
}

export const isRunning = ({ port, removal }: ProbedMember): boolean =>
  port === 'open' && removal === undefined;

/** A member of which only this URL is known. Its peer port tells the rest. */
export const memberAt = (peerUrl: string): KnownMember => createMember({ peerUrls: [peerUrl] });

/** Loopback client URLs say nothing, because all members may advertise the same. */
export function isSameMember(one: KnownMember, other: KnownMember): boolean {
  return one.peerUrls.length > 0 && other.peerUrls.length > 0
    ? sharesUrl(one.peerUrls, other.peerUrls)
    : sharesUrl(one.clientUrls, other.clientUrls);
}

/** Joins lists of members. The first list that has a member names it, and all give their client URLs. */
export function joinMembers(...lists: readonly (readonly CandidateMember[])[]): readonly CandidateMember[] {
  const joined: CandidateMember[] = [];
  for (const member of lists.flat()) {
    const index = joined.findIndex((each) => isSameMember(each, member));
    const first = joined[index] ?? member;
    const clientUrls = [...new Set([...first.clientUrls, ...member.clientUrls])];
    joined[index < 0 ? joined.length : index] = { ...first, name: first.name || member.name, clientUrls };
  }
  return joined.toSorted((one, other) => compareNaturally(one.name, other.name));
}

export interface ProbePorts {
  readonly client: EtcdClient;
  readonly peerTls: PeerTls;
  readonly signal: AbortSignal;
  nowMs(): number;
}

const hashTimeoutMs = 120_000;

/** @param isLocal true for this host's member: only its loopback URLs lead to it */
export async function probeMember(
  member: KnownMember,
  isLocal: boolean,
  ports: ProbePorts,
): Promise<ProbedMember> {
  const { client, signal } = ports;
  const { name, peerUrls } = member;
  const label = safeText(name || peerUrls[0] || member.clientUrls[0] || '');
  const isOnThisHost = isLocal || peerUrls.every(isLoopbackUrl);
  // A password must not be sent without TLS if the operator has asked for TLS.
  const needsTls = client.endpoints.some((url) => url.startsWith('https:'));
  const canProbe = (url: string): boolean =>
    (isOnThisHost || !isLoopbackUrl(url)) && (!needsTls || url.startsWith('https:'));
  const clientUrls = member.clientUrls.filter(canProbe);
  const options = { tls: ports.peerTls, timeoutMs: responseTimeoutMs(client), signal };
  const urls = [...peerUrls, ...clientUrls];
  const states = await Promise.all(urls.map((url) => probePort(url, options.timeoutMs)));
  const isOpen = (url: string): boolean => states[urls.indexOf(url)] === 'open';
  const port = (['open', 'closed'] as const).find((state) => states.includes(state)) ?? 'unreachable';
  const isBlocked =
    !isOnThisHost &&
    states[0] === 'unreachable' &&
    port !== 'open' &&
    (await findResponsivePort(member)) !== undefined;
  const silent = { label, member, port, isBlocked, hasLeader: false } as const;
  const { served, needsLogin } = await requestAnyStatus(clientUrls.filter(isOpen), ports);
  const peerUrl = peerUrls.find(isOpen);
  const cluster =
    served === undefined && peerUrl !== undefined ? await readPeerCluster(peerUrl, options) : undefined;
  signal.throwIfAborted();
  if (cluster === undefined || peerUrl === undefined) {
    const { claimant, isSilent } =
      served === undefined && peerUrl !== undefined ? await readClaim(peerUrl) : {};
    return claimant === undefined
      ? { ...silent, ...served, ...(needsLogin && { needsLogin }), ...(isSilent && { isSilent }) }
      : { ...silent, port: 'closed', claimant };
  }
  // This host may know no client URL of the member, or an old one.
  const advertised = cluster.members.find((each) => sharesUrl(each.peerUrls, peerUrls))?.clientUrls ?? [];
  const elsewhere = await requestAnyStatus(
    advertised.filter((url) => canProbe(url) && !clientUrls.includes(url)),
    ports,
  );
  if (elsewhere.served?.clusterId === cluster.clusterId) {
    return { ...silent, ...elsewhere.served };
  }
  const revision = await readPeerRevision(peerUrl, { ...options, timeoutMs: hashTimeoutMs });
  signal.throwIfAborted();
  return {
    ...silent,
    clusterId: cluster.clusterId,
    revision,
    ...((needsLogin || elsewhere.needsLogin) && { needsLogin: true }),
  };
}

/** Adds the rule to each member that this host's own firewall hides. A rule that rejects makes a port look closed. */
export async function addBlockingRules(
  members: readonly ProbedMember[],
  host: HostFiles,
  timeoutMs: number,
): Promise<readonly ProbedMember[]> {
  const unseen = members.filter(({ port, claimant }) => port !== 'open' && claimant === undefined);
  const places = unseen.flatMap((probed) =>
    probed.member.peerUrls.map(async (url) => {
      const { addresses, port = 0 } = await locateUrl(url, timeoutMs);
      return addresses
        .filter((address) => !isLoopback(address))
        .map((address) => ({ probed, address, port }));
    }),
  );
  const targets = (await Promise.all(places)).flat();
  const rules = await findBlockingRules(host, targets);
  return members.map((probed) => {
    const found = rules.find((rule, at) => rule !== undefined && targets[at]?.probed === probed);
    return found === undefined ? probed : { ...probed, blockingRule: found.rule };
  });
}

/** Hosts that have left the cluster are usually gone, so they get a shorter timeout. */
const hintTimeoutMs = 1_500;

/** False if nothing listens at the member's peer URLs, or if another cluster uses its host under another name. */
export async function isStillThere(
  { name, peerUrls }: KnownMember,
  { peerTls, signal }: ProbePorts,
): Promise<boolean> {
  const responses = peerUrls.map(async (url) => {
    if ((await probePort(url, hintTimeoutMs)) !== 'open') {
      return false;
    }
    const cluster = await readPeerCluster(url, { tls: peerTls, timeoutMs: hintTimeoutMs, signal });
    const listed = cluster?.members.find((each) => sharesUrl(each.peerUrls, peerUrls));
    return !name || !listed?.name || listed.name === name;
  });
  return (await Promise.all(responses)).includes(true);
}

/** Returns the status at the first of these client URLs that responds. */
async function requestAnyStatus(endpoints: readonly string[], { client, nowMs, signal }: ProbePorts) {
  const statuses = await Promise.all(
    endpoints.map((endpoint) => requestStatus({ client, nowMs, signal }, endpoint)),
  );
  const [served] = statuses.flatMap((status, at) => {
    if (!status.known) {
      return [];
    }
    const { clusterId, revision, leader, isLearner } = status.value;
    return [{ endpoint: endpoints[at], clusterId, revision, hasLeader: leader !== undefined && !isLearner }];
  });
  return {
    served,
    needsLogin: statuses.some((status) => isInState({ status }, 'not-permitted')),
  };
}
