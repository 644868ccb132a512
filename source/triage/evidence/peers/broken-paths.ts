/** Decides which responses of the table are faults of a path. A stopped member or a lost host explains none of these. */

import { cacheLast } from '../../../base/cache-last.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { findMembersInContact } from '../cluster/measured-members.js';
import { isOfOtherCluster } from '../cluster/member-state.js';
import { isListedAsNew } from '../cluster/responding-members.js';
import { isMissingHere } from '../host/missing-member.js';
import { findLocal, findLocalOf, findMemberOnHost, findServingOnHost } from '../host/own-member.js';

import type { BlockingRule } from '../network/firewall.js';
import type { CertificateRefusal, DialError, HostSign, OwnRow, PeerRow, PeerTable } from './evidence.js';
import { findPeerRow, findPeerTable, isUnconnected, mustCall } from './responses.js';

export type PathFault =
  | { readonly step: 'name' | 'route' | 'large-packets' | 'hang-up' | 'no-peer-port' | 'other-cluster' }
  /** The member is listed at a loopback URL, or its name leads to another member. */
  | { readonly step: 'loopback' | 'shared-address' }
  | { readonly step: 'tcp'; readonly isRefused: boolean; readonly sign: HostSign | undefined }
  | { readonly step: 'firewall'; readonly rule: BlockingRule }
  | { readonly step: 'moved' | 'scheme' }
  | { readonly step: 'certificate'; readonly refusal: CertificateRefusal }
  /** The member's calls come from an address that is not its own, so this host rejects them. */
  | { readonly step: 'source'; readonly source: string }
  /** The member responds to this process, but etcd cannot call it. */
  | { readonly step: 'dial'; readonly error: DialError }
  /** The member responds, but has no connection to this host. */
  | { readonly step: 'no-calls' }
  /** The listed peer URL of this host's own member accepts no connection. */
  | { readonly step: 'own-port'; readonly closure: NonNullable<OwnRow['closure']> };

export interface BrokenPath {
  readonly member: MemberEvidence;
  readonly url: string;
  readonly fault: PathFault;
}

export const listBrokenPaths = cacheLast((evidence: ClusterEvidence): readonly BrokenPath[] => {
  const table = findPeerTable(evidence);
  const own = findMemberOnHost(evidence);
  const ownFault = table?.own && own && findOwnFault(evidence, table, table.own, own);
  const paths = evidence.members.flatMap((member) => {
    const row = member === own ? undefined : findPeerRow(evidence, member);
    const fault = row && !isStoppedHere(evidence, member, row) && findFault(evidence, member, row);
    return row && fault ? [{ member, url: row.url, fault }] : [];
  });
  const all = [
    ...(own && ownFault ? [{ member: own, url: table?.own?.url ?? '', fault: ownFault }] : []),
    ...paths,
  ];
  // The old addresses of members that have moved usually have no route either.
  const hasMoved = all.some(({ fault }) => fault.step === 'moved');
  return all.filter(
    ({ fault: { step } }) =>
      !(step === 'route' && hasMoved) && !(step === 'no-calls' && ownFault !== undefined),
  );
});

/**
 * The broken paths behind which other voters may run with all data. A new cluster must not be advised while there is
 * such a path. A fault of the own member's port hides nobody, and neither does a loopback URL or another cluster.
 */
export const listBrokenVoterPaths = (evidence: ClusterEvidence): readonly BrokenPath[] =>
  listBrokenPaths(evidence).filter(
    ({ member, fault: { step } }) =>
      !member.isLearner &&
      !isListedAsNew(member) &&
      step !== 'no-calls' &&
      step !== 'other-cluster' &&
      step !== 'loopback' &&
      (member !== findMemberOnHost(evidence) || step === 'moved' || step === 'scheme'),
  );

/** True if only this host's settings name that member, and they name it with a loopback URL. */
export const isLoopbackSetting = ({ member, fault }: BrokenPath): boolean =>
  fault.step === 'loopback' && member.id === undefined;

function findOwnFault(
  evidence: ClusterEvidence,
  { rows }: PeerTable,
  { response, closure, movedTo }: OwnRow,
  own: MemberEvidence,
): PathFault | undefined {
  if (
    own.peerUrls.every(isLoopbackUrl) &&
    rows.some((row) => isOnOtherHost(row.url, own.peerUrls[0] ?? ''))
  ) {
    return { step: 'loopback' };
  }
  // A member whose only peers have never started is not called.
  if (rows.every(({ member }) => member === undefined || isListedAsNew(member))) {
    return undefined;
  }
  if (movedTo !== undefined) {
    return { step: 'moved' };
  }
  // If no peer runs, the scheme explains nothing, and must not stand in the way of a recovery.
  const hasRunningPeer = rows.some((row) => !isUnconnected(row.response));
  if (response?.kind === 'other-scheme' || response?.kind === 'no-peer-port') {
    const step = response.kind === 'other-scheme' ? 'scheme' : response.kind;
    return hasRunningPeer && (step === 'scheme' || own.status.known) ? { step } : undefined;
  }
  // A member that has stopped since its status listens nowhere, whatever its flags say.
  const read = evidence.memberReads?.find(({ id }) => id === own.id)?.result;
  const hasStopped = read?.known === false && read.why.reason === 'unreachable';
  // An address that is not on this host may lead here through NAT or a proxy.
  const isUncalled = rows.some((row) => lacksCalls(evidence, row));
  const isProven = { blocked: true, 'not-listening': !hasStopped, 'other-address': isUncalled };
  return closure !== undefined && isProven[closure] ? { step: 'own-port', closure } : undefined;
}

/** Members on one host have different ports, and may use its loopback address. */
const isOnOtherHost = (url: string, loopbackUrl: string): boolean =>
  !isLoopbackUrl(url) && parseEndpointUrl(url)?.port === parseEndpointUrl(loopbackUrl)?.port;

const lacksCalls = (evidence: ClusterEvidence, row: PeerRow): boolean =>
  row.isCalling === false && mustCall(evidence, findPeerTable(evidence)?.own, row);

/** That this host is up says nothing about the path to a member that is stopped here. */
const isStoppedHere = (evidence: ClusterEvidence, member: MemberEvidence, { response }: PeerRow): boolean =>
  response.kind === 'refused' &&
  !member.status.known &&
  (findLocalOf(evidence, member)?.isListening === false || isMissingHere(evidence, member));

function findFault(evidence: ClusterEvidence, member: MemberEvidence, row: PeerRow): PathFault | undefined {
  const own = findMemberOnHost(evidence);
  const [ownUrl = ''] = (own ?? findLocal(evidence)?.etcd)?.peerUrls ?? [];
  if (member.peerUrls.every(isLoopbackUrl) && isOnOtherHost(ownUrl, row.url)) {
    return { step: 'loopback' };
  }
  if (row.response.kind === 'other-cluster') {
    return isOtherClusterReported(evidence, member, row.response.clusterId)
      ? undefined
      : { step: 'other-cluster' };
  }
  // The finding about a member that has never started says if its address is wrong.
  const isMisplaced =
    isListedAsNew(member) && (isUnconnected(row.response) || row.rejected?.isOtherSource === true);
  const incoming = isMisplaced && row.rejected?.isOtherSource === true ? undefined : findIncomingFault(row);
  if (incoming?.step === 'source' || isMisplaced) {
    return incoming;
  }
  const outgoing = findOutgoingFault(evidence, member, row);
  if (outgoing?.step === 'hang-up' && incoming !== undefined) {
    return incoming;
  }
  return (
    (outgoing && !isOverruled(evidence, member, row, outgoing) ? outgoing : incoming) ??
    (lacksCalls(evidence, row) ? { step: 'no-calls' } : undefined)
  );
}

/** The rules about a second cluster and about this host's data know more than the peer port shows. */
const isOtherClusterReported = (evidence: ClusterEvidence, member: MemberEvidence, id: bigint): boolean =>
  findServingOnHost(evidence) === undefined ||
  isOfOtherCluster(member) ||
  [...evidence.otherClusters, ...(evidence.split?.rivals ?? [])].some(({ clusterId }) => clusterId === id);

function findIncomingFault({ rejected }: PeerRow): PathFault | undefined {
  if (rejected === undefined) {
    return undefined;
  }
  const { refusal, isOtherSource, source } = rejected;
  if (refusal === undefined) {
    return { step: 'scheme' };
  }
  return isOtherSource ? { step: 'source', source } : { step: 'certificate', refusal };
}

function findOutgoingFault(
  evidence: ClusterEvidence,
  member: MemberEvidence,
  row: PeerRow,
): PathFault | undefined {
  const { response, sign, dialError } = row;
  if (row.movedTo !== undefined) {
    return { step: 'moved' };
  }
  if (row.sharedAddress !== undefined) {
    return { step: 'shared-address' };
  }
  const runs =
    sign?.kind === 'client-url' ||
    row.isCalling === true ||
    findMembersInContact(evidence, member.id).length > 0;
  switch (response.kind) {
    case 'unknown-name': {
      // The name of a deleted host or pod does not resolve either.
      const lacksOwnName = findPeerTable(evidence)?.own?.response?.kind === 'unknown-name';
      return !response.isFinal || lacksOwnName || runs ? { step: 'name' } : undefined;
    }
    case 'no-route':
      return { step: 'route' };
    case 'refused':
    case 'silent':
      return findBlockade(row, runs);
    case 'stalls':
      return response.losesLargePackets ? { step: 'large-packets' } : undefined;
    case 'other-scheme':
      return { step: 'scheme' };
    case 'tls-fails':
      return { step: 'certificate', refusal: response.refusal };
    case 'hangs-up':
      return { step: 'hang-up' };
    case 'no-peer-port':
      // Anything may have the address of a lost host by now.
      return member.status.known || runs ? { step: 'no-peer-port' } : undefined;
    default:
      if (dialError?.refusal !== undefined && response.kind === 'untested') {
        return { step: 'certificate', refusal: dialError.refusal };
      }
      return dialError && { step: 'dial', error: dialError };
  }
}

function findBlockade(
  { response, sign, blockingRule, isCalling }: PeerRow,
  runs: boolean,
): PathFault | undefined {
  if (blockingRule !== undefined) {
    return { step: 'firewall', rule: blockingRule };
  }
  const isRefused = response.kind === 'refused';
  // A member that has stopped a moment ago refuses, and was heard from.
  const isUp = sign !== undefined || isCalling === true || (runs && !isRefused);
  return isUp ? { step: 'tcp', isRefused, sign } : undefined;
}

/**
 * etcd may see the network differently than this process, for example by the `/etc/hosts` of its container. Its own live
 * connection counts more. Without the sockets, its metrics decide, although they do not tell the two directions apart.
 */
function isOverruled(
  evidence: ClusterEvidence,
  { id, status }: MemberEvidence,
  row: PeerRow,
  { step }: PathFault,
): boolean {
  // etcd keeps the connections on which it gets an HTTP error.
  if (step === 'no-peer-port' || step === 'shared-address') {
    return false;
  }
  if (row.hasConnection !== undefined || step === 'tcp' || findLocal(evidence)?.start !== undefined) {
    return row.hasConnection === true;
  }
  const seen = findValue(findMemberOnHost(evidence)?.metrics)?.peers;
  return seen === undefined
    ? status.known
    : seen.some((peer) => peer.id === id && peer.isConnected !== false);
}
