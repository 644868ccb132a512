/** Questions to the table of peers. No rule concludes anything else about a peer port. */

import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { namesOf } from '../cluster/responding-members.js';
import { findLocal, findMemberOnHost } from '../host/own-member.js';
import type { OwnRow, PeerResponse, PeerRow, PeerTable } from './evidence.js';

/** Undefined unless this is the host of a member, and this process sees the network as etcd does. */
export const findPeerTable = (evidence: ClusterEvidence): PeerTable | undefined =>
  findLocal(evidence)?.start?.peers ?? findLocal(evidence)?.checks?.peers;

export const findPeerRow = (evidence: ClusterEvidence, { id, peerUrls }: KnownMember): PeerRow | undefined =>
  findPeerTable(evidence)?.rows.find(
    ({ member }) => member !== undefined && member.id === id && sharesUrl(member.peerUrls, peerUrls),
  );

export const isUnconnected = ({ kind }: PeerResponse): boolean =>
  kind === 'unknown-name' || kind === 'no-route' || kind === 'refused' || kind === 'silent';

/** A proxy in front of a stopped member accepts a connection too, but gives none of these responses. */
const signsOfEtcd: readonly PeerResponse['kind'][] = [
  'member',
  'other-cluster',
  'other-scheme',
  'tls-fails',
  'hangs-up',
  'untested',
];

/** True if the member's peer port shows that etcd runs there. Such a member is not down, and no advice starts it. */
export function isResponding(evidence: ClusterEvidence, member: MemberEvidence): boolean {
  const own = findMemberOnHost(evidence);
  if (member === own) {
    const row = findPeerTable(evidence)?.own;
    return row?.isCalled === true || signsOfEtcd.some((kind) => kind === row?.response?.kind);
  }
  const row = findPeerRow(evidence, member);
  // At a loopback URL, or at the address of another member, the response may not be its own.
  const isMisled =
    row?.sharedAddress !== undefined ||
    (isLoopbackUrl(row?.url ?? '') && !own?.peerUrls.every(isLoopbackUrl));
  return (
    row?.hasConnection === true || (!isMisled && signsOfEtcd.some((kind) => kind === row?.response.kind))
  );
}

/** True if this host gets through to the member's peer port. */
export const isReached = ({ response, hasConnection }: PeerRow): boolean =>
  response.kind === 'member' || (response.kind === 'untested' && hasConnection === true);

export const listReachedMembers = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  evidence.members.filter((member) => {
    const row = findPeerRow(evidence, member);
    return row !== undefined && isReached(row);
  });

/** True if that member and this host's member both run in one cluster, so that the other dials this host. */
export function mustCall(
  evidence: ClusterEvidence,
  ownRow: OwnRow | undefined,
  { response }: PeerRow,
): boolean {
  const own = findMemberOnHost(evidence);
  const runs =
    ownRow?.isCalled === true ||
    ownRow?.response?.kind === 'member' ||
    (ownRow?.closure !== undefined && own?.status.known === true);
  return runs && response.kind === 'member' && response.members.some(({ id }) => id === own?.id);
}

/** The member list that another member has returned at its peer port. */
export interface PeerList {
  readonly peerUrls: readonly string[];
  readonly members: readonly KnownMember[];
}

/** Empty while this host's member serves. */
export const listPeerLists = (evidence: ClusterEvidence): readonly PeerList[] =>
  (findLocal(evidence)?.start?.peers?.rows ?? []).flatMap(({ member, response }) =>
    member !== undefined && 'members' in response
      ? { peerUrls: member.peerUrls, members: response.members }
      : [],
  );

/** `m2 does not respond, and m3 answers only on the peer port`, for members that returned no status. */
export function describeAbsence(evidence: ClusterEvidence, members: readonly MemberEvidence[]): string {
  const running = members.filter((member) => isResponding(evidence, member));
  const down = members.filter((member) => !running.includes(member));
  const clauses = [
    down.length > 0 && `${namesOf(down)} ${down.length === 1 ? 'does' : 'do'} not respond`,
    running.length > 0 &&
      `${namesOf(running)} ${running.length === 1 ? 'answers' : 'answer'} only on the peer port`,
  ];
  return clauses.filter(Boolean).join(', and ');
}
