/** Decides whether this host's member has ever run. On its own host, a new member looks like a member that was wiped. */

import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { findValue } from '../../../host/probe-result.js';
import type { CauseId } from '../../causes/catalogue.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { isListedAsNew, quorumSize } from '../cluster/responding-members.js';
import { hasNoWrites } from '../data-directories/own-data.js';
import { findHostEtcd, findLocal, findMemberOnHost } from '../host/own-member.js';
import { listPeerLists, type PeerList } from '../peers/responses.js';

/**
 * - `lost`: the member or its cluster has run.
 * - `added`: the other members prove that it was added, and has not joined.
 * - `never-started`: its settings allow no first start, and nothing shows an earlier run. A reinstalled host can look
 *   the same, so this changes only the advice: it permits no start, and no text states it as a fact.
 */
export type MemberPast = 'lost' | 'added' | 'never-started' | 'unknown';

/** Undefined unless the data directory is known to be empty, or to be from a failed first start. */
export function judgeMemberPast(evidence: ClusterEvidence): MemberPast | undefined {
  const local = findLocal(evidence);
  if (local?.stored?.known !== true || local?.stored.value !== undefined) {
    return findOtherInitialList(evidence) && 'never-started';
  }
  const addition = findAddition(evidence);
  if (addition !== undefined) {
    return isAdditionProven(evidence, addition) ? 'added' : 'unknown';
  }
  if (showsEarlierRun(evidence)) {
    return 'lost';
  }
  return local?.start?.causes.some(({ id }) => settingCauses.includes(id)) ? 'never-started' : 'unknown';
}

/** True if a log shows a start that has failed. systemd writes no fatal line if it has not even run the program. */
export function hasTriedToStart(evidence: ClusterEvidence): boolean {
  const { lastRun, causes = [], dismissed = [] } = findLocal(evidence)?.start ?? {};
  return (
    lastRun?.fatal !== undefined ||
    dismissed.length > 0 ||
    causes.some(({ witness }) => witness !== undefined)
  );
}

/** Finds a peer that has bootstrapped with other members or another token than this host, if neither has ever had a leader. */
export function findOtherInitialList(evidence: ClusterEvidence): PeerList | undefined {
  const own = findValue(findLocal(evidence)?.stored)?.members ?? [];
  if (own.length === 0 || hasHadLeader(own) || !hasNoWrites(evidence) || showsEarlierRun(evidence)) {
    return undefined;
  }
  // etcd derives a member's id from its peer URLs and the token.
  const hasOtherId = ({ id }: KnownMember) =>
    id !== undefined && own.every((each) => each.id !== undefined && each.id !== id);
  return listPeerLists(evidence).find(
    ({ members }) => members.length > 0 && (!haveSameUrls(members, own) || members.every(hasOtherId)),
  );
}

const joinUrls = (members: readonly KnownMember[]): string =>
  members
    .flatMap(({ peerUrls }) => peerUrls)
    .toSorted()
    .join();

export const haveSameUrls = (one: readonly KnownMember[], other: readonly KnownMember[]): boolean =>
  joinUrls(one) === joinUrls(other);

/** A member needs a leader to publish its client URLs. */
const hasHadLeader = (members: readonly KnownMember[]): boolean =>
  members.some(({ clientUrls }) => clientUrls.length > 0);

const settingCauses: readonly CauseId[] = [
  'initial-cluster',
  'duplicate-name',
  'unknown-flag',
  'invalid-flag',
  'conflicting-flags',
];

/** A member list, and the entry of this host's member in it. */
export interface Addition {
  readonly members: readonly KnownMember[];
  readonly own: KnownMember;
}

/** Undefined unless every member list that was read shows this host's member as unstarted. The lists may be stale. */
export function findAddition(evidence: ClusterEvidence): Addition | undefined {
  const urls = (findMemberOnHost(evidence) ?? findHostEtcd(evidence))?.peerUrls ?? [];
  const lists = listMemberLists(evidence);
  const entries = lists.map((members) => members.find(({ peerUrls }) => sharesUrl(peerUrls, urls)));
  const [[members], [own]] = [lists, entries];
  const isNew = entries.every(
    (each) =>
      each !== undefined && each.id === own?.id && isListedAsNew(each) && each.clientUrls.length === 0,
  );
  return members && own && isNew ? { members, own } : undefined;
}

function listMemberLists(evidence: ClusterEvidence) {
  const { membership, members, quorumRead } = evidence;
  const ofClient: readonly (readonly KnownMember[])[] = membership.known ? [members] : [];
  const ofPeers = quorumRead.known ? [] : listPeerLists(evidence);
  return [...ofClient, ...ofPeers.map((list) => list.members)];
}

/**
 * A voter that was down or cut off has missed the member's start. An empty member would give that voter a quorum, and
 * the writes since then would be lost. So the voters that were not asked must be too few for a quorum with the member.
 * A learner cannot join without a quorum.
 */
function isAdditionProven(evidence: ClusterEvidence, { members, own }: Addition): boolean {
  const asked = listPeerLists(evidence).flatMap(({ peerUrls }) => peerUrls);
  const voters = members.filter(({ isLearner }) => !isLearner);
  const others = voters.filter(({ peerUrls }) => !sharesUrl(peerUrls, asked));
  return evidence.quorumRead.known || (!own.isLearner && others.length < quorumSize(voters.length));
}

function showsEarlierRun(evidence: ClusterEvidence): boolean {
  const { knownFrom, backups = [] } = evidence;
  const local = findLocal(evidence);
  return (
    listMemberLists(evidence).some(hasHadLeader) ||
    local?.start?.lastRun?.hasEverServed === true ||
    local?.start?.causes.some(({ id }) => id === 'empty-directory') === true ||
    knownFrom.includes('memory') ||
    backups.some(({ newest }) => newest !== undefined) ||
    [local?.newerData, local?.absentMounts].some((found) => findValue<readonly unknown[]>(found)?.length)
  );
}
