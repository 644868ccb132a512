/**
 * Finds out which members of a cluster run. It asks each one by itself, whichever cluster it belongs to by now, and
 * needs no quorum, no password and no valid client certificate.
 */

import type { EtcdClient } from '../client/api.js';
import { answerTimeoutMs, askStatus } from '../cluster/status.js';
import { isLoopbackUrl } from '../connect/endpoint.js';
import type { KnownMember } from '../installation/known-members.js';
import { compareNaturally } from '../presentation/natural-order.js';
import { safeText } from '../presentation/safe-text.js';
import { plainUrl } from '../triage/host.js';
import { type PeerTls, type PortState, probePort, readPeerClusterId, readPeerRevision } from './peer-port.js';

export interface ProbedMember {
  /** Safe text. */
  readonly label: string;
  readonly member: KnownMember;
  /** `open` for each member that runs. */
  readonly port: PortState;
  /** The client URL at which it has responded. */
  readonly endpoint?: string | undefined;
  /** Always false for a learner, which begins no election, and so names its last leader for ever. */
  readonly hasLeader: boolean;
  readonly clusterId?: bigint | undefined;
  readonly revision?: number | undefined;
}

export const isRunning = ({ port }: ProbedMember): boolean => port === 'open';

export const sharesUrl = (one: readonly string[], other: readonly string[]): boolean =>
  one.some((url) => other.map(plainUrl).includes(plainUrl(url)));

/** Loopback client URLs say nothing, because all members may advertise the same. */
export function isSameMember(one: KnownMember, other: KnownMember): boolean {
  return one.peerUrls.length > 0 && other.peerUrls.length > 0
    ? sharesUrl(one.peerUrls, other.peerUrls)
    : sharesUrl(one.clientUrls, other.clientUrls);
}

/** Joins lists of members. The first list that has a member names it, and all give their client URLs. */
export function joinMembers(...lists: readonly (readonly KnownMember[])[]): readonly KnownMember[] {
  const joined: KnownMember[] = [];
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
  const clientUrls = member.clientUrls.filter(
    (url) => (isOnThisHost || !isLoopbackUrl(url)) && (!needsTls || url.startsWith('https:')),
  );
  const timeoutMs = answerTimeoutMs(client);
  const urls = [...peerUrls, ...clientUrls];
  const states = await Promise.all(urls.map((url) => probePort(url, timeoutMs)));
  const port = (['open', 'closed'] as const).find((state) => states.includes(state)) ?? 'unreachable';
  const isOpen = (url: string): boolean => states[urls.indexOf(url)] === 'open';
  const responses = await Promise.all(
    clientUrls.filter(isOpen).map(async (endpoint) => ({
      endpoint,
      status: await askStatus(client, endpoint, ports.nowMs, signal),
    })),
  );
  signal.throwIfAborted();
  for (const { endpoint, status } of responses) {
    if (status.known) {
      const { clusterId, revision, leader, isLearner } = status.value;
      return {
        label,
        member,
        port,
        endpoint,
        clusterId,
        revision,
        hasLeader: leader !== undefined && !isLearner,
      };
    }
  }
  const peerUrl = peerUrls.find(isOpen)?.replace(/\/$/u, '');
  const options = { tls: ports.peerTls, timeoutMs, signal };
  const clusterId = peerUrl === undefined ? undefined : await readPeerClusterId(peerUrl, options);
  const revision =
    peerUrl === undefined || clusterId === undefined
      ? undefined
      : await readPeerRevision(peerUrl, { ...options, timeoutMs: hashTimeoutMs });
  signal.throwIfAborted();
  return { label, member, port, clusterId, revision, hasLeader: false };
}
