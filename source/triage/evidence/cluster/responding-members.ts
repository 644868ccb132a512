/** Queries about the members in the evidence: which members respond, which member leads, and how to name them. */

import { cacheLast } from '../../../base/cache-last.js';
import { formatList } from '../../../base/text/format-list.js';
import { hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { findFailure, findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence, MemberStatus } from './evidence.js';
import { isInState, isOutOfReach, isRunning, isUnstarted, mayBeHealthy } from './member-state.js';

/** A member that returned its status. */
export interface RespondingMember {
  readonly member: MemberEvidence;
  readonly status: MemberStatus;
}

export const listStatuses = ({ members }: ClusterEvidence): readonly MemberStatus[] =>
  members.flatMap(({ status }) => findValue(status) ?? []);

export const findRespondingMembers = cacheLast((evidence: ClusterEvidence): readonly RespondingMember[] => {
  return evidence.members.flatMap((member) =>
    member.status.known ? [{ member, status: member.status.value }] : [],
  );
});

/** The role of a member that runs. Undefined behind a proxy, where each status may come from another member. */
export function findRole(
  evidence: ClusterEvidence,
  member: MemberEvidence,
): 'leader' | 'follower' | 'learner' | undefined {
  if (!isRunning(member) || evidence.isProxied === true) {
    return undefined;
  }
  if (member.status.known ? member.status.value.isLearner : member.isLearner) {
    return 'learner';
  }
  const leader = findLeader(listStatuses(evidence));
  return leader !== undefined && leader.id === member.id ? 'leader' : 'follower';
}

/** `2 of 3 responding`, or `3 of 3 running, 1 reached from here`. `all` is the text after "of". */
export function describeResponding({ members }: ClusterEvidence, all: string): string {
  const responding = members.filter(({ status }) => status.known).length;
  const running = members.filter(isRunning).length;
  return running === responding
    ? `${responding} of ${all} responding`
    : `${running} of ${all} running, ${responding} reached from here`;
}

export function findVoters(evidence: ClusterEvidence): readonly MemberEvidence[] {
  return evidence.members.filter((member) => !member.isLearner);
}

/** The number of voters that must agree before an entry is committed. */
export function quorumSize(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/** The member's name for a screen. If it has none: its endpoint, else its peer URL, else its id. */
export function memberLabel(member: MemberEvidence): string {
  const place = member.name || member.endpoint || member.peerUrls[0];
  return safeText(place ?? (member.id === undefined ? 'a member' : hexId(member.id)));
}

export const namesOf = (members: readonly MemberEvidence[]): string => formatList(members.map(memberLabel));

/** The name of the member with this id, or the id as etcdctl prints it. */
export function labelOf(evidence: ClusterEvidence, id: bigint): string {
  const member = evidence.members.find((each) => each.id === id);
  return member === undefined || evidence.isProxied === true ? hexId(id) : memberLabel(member);
}

/**
 * The leader in the newest term for which a member reports one. Undefined when no member sees a leader. A learner
 * counts only if no voter responds: it starts no election, so it names its last leader forever.
 */
export function findLeader(
  statuses: readonly MemberStatus[],
): { readonly id: bigint; readonly term: number } | undefined {
  const voters = statuses.filter(({ isLearner }) => !isLearner);
  const newest = (voters.length > 0 ? voters : statuses)
    .toSorted((a, b) => b.term - a.term)
    .find((status) => status.leader !== undefined);
  return newest?.leader === undefined ? undefined : { id: newest.leader, term: newest.term };
}

/**
 * Voters that serve clients but have no contact with the leader that a majority follows. They do not count
 * for the quorum. Empty while no majority agrees on a leader.
 */
export function findCutOffVoters(evidence: ClusterEvidence): readonly MemberEvidence[] {
  const leader = findLeader(listStatuses(evidence));
  const voters = findVoters(evidence);
  const isFollowing = ({ status }: MemberEvidence): boolean =>
    status.known && status.value.leader === leader?.id;
  return leader === undefined || voters.filter(isFollowing).length < quorumSize(voters.length)
    ? []
    : voters.filter((member) => member.status.known && !isFollowing(member));
}

/** The leader with its own status. Undefined when there is no leader, or it does not respond. */
export function findRespondingLeader(evidence: ClusterEvidence): RespondingMember | undefined {
  const leader = findLeader(listStatuses(evidence));
  return findRespondingMembers(evidence).find(
    ({ member }) => member.id !== undefined && member.id === leader?.id,
  );
}

type Advertised = Pick<MemberEvidence, 'id' | 'clientUrls' | 'peerUrls'>;

/**
 * True when a member advertises only loopback URLs although clients on other hosts use it: its peer URL is no
 * loopback, or another member advertises the same URL. Such a URL leads each client to its own host, so what
 * responds there must not be taken for the member.
 */
export function advertisesLoopback(member: Advertised, all: readonly Advertised[]): boolean {
  const { clientUrls, peerUrls } = member;
  if (clientUrls.length === 0 || !clientUrls.every(isLoopbackUrl) || all.length < 2) {
    return false;
  }
  const others = all.filter(({ id }) => id !== member.id).flatMap((other) => other.clientUrls);
  return peerUrls.some((url) => !isLoopbackUrl(url)) || clientUrls.some((url) => others.includes(url));
}

/** etcd lists an added member without a name until the end of its first start. */
export const isListedAsNew = ({ name }: Pick<MemberEvidence, 'name'>): boolean => name === '';

/**
 * True for a silent member of the list without a client URL, which etcd publishes at the end of a member's first start.
 * A member from `--initial-cluster` has its name before that, and an added member has none.
 */
export const isUnpublished = ({ id, clientUrls, status }: MemberEvidence): boolean =>
  id !== undefined && clientUrls.length === 0 && !status.known;

/**
 * True for a voter that has not published itself, if the quorum may have its vote. A new member votes for some seconds
 * before it publishes its name, and a read that the other voters are too few for shows that.
 */
export function mayVoteUnpublished(evidence: ClusterEvidence, member: MemberEvidence): boolean {
  if (member.isLearner || !isUnpublished(member)) {
    return false;
  }
  const voters = findVoters(evidence);
  const others = voters.filter((each) => isRunning(each) || (!isUnpublished(each) && mayBeHealthy(each)));
  return isRunning(member) || (evidence.quorumRead.known && others.length < quorumSize(voters.length));
}

/** Decides for the other members what `judgeMemberPast` decides for this host's member. */
export const hasNeverRun = (evidence: ClusterEvidence, member: MemberEvidence): boolean =>
  isUnstarted(member) && !mayVoteUnpublished(evidence, member);

/** `m2 at https://10.0.0.2:2379 and m3 at https://10.0.0.3:2379`. */
export const formatAddresses = (members: readonly MemberEvidence[]): string =>
  formatList(
    members.map((member) =>
      member.name === '' || member.clientUrls[0] === undefined
        ? memberLabel(member)
        : `${memberLabel(member)} at ${safeText(member.clientUrls[0])}`,
    ),
  );

const withheldReason = 'the login may leave a tunnel only over verified TLS';
export const twinReason =
  'the advertised URLs lead to another etcd with the same ids, such as the original of a cloned machine';

function explainUnusedUrl({ isWithheld, hasTwin }: MemberEvidence): string | undefined {
  if (hasTwin === true) {
    return twinReason;
  }
  return isWithheld === true ? withheldReason : undefined;
}

/** Says why this host has no status of these members. The text has no full stop. */
export function describeOutOfReach(members: readonly MemberEvidence[]): string {
  const reason = members.map(explainUnusedUrl).find(Boolean);
  return reason !== undefined
    ? `${formatAddresses(members)} ${members.length === 1 ? 'is' : 'are'} not probed, because ${reason}`
    : `this host cannot reach ${formatAddresses(members)}`;
}

/** Says why a member responds only at another URL than it advertises. */
export function describeDetour(member: MemberEvidence): string {
  const reason = explainUnusedUrl(member);
  return reason === undefined
    ? 'its advertised URL cannot be reached from here'
    : `its advertised URL is not probed, because ${reason}`;
}

/**
 * The reason why one of these members does not serve this client although it may run: the network, TLS, or the user.
 * The text has no full stop.
 */
export function describeRefusal(members: readonly MemberEvidence[]): string | undefined {
  const hidden = members.filter(isOutOfReach);
  if (hidden.length > 0) {
    const host = hidden.some(({ isWithheld }) => isWithheld) ? "a member's host" : 'a host that can';
    return `${describeOutOfReach(hidden)}: run etcdscope on ${host}, or forward a port to each member and name them all with --endpoints`;
  }
  const refused = members.find((member) => isInState(member, 'not-permitted', 'tls'));
  return refused && findFailure(refused.status)?.replace(/\.$/u, '');
}

/** The reason why nothing can be done to any member. The text has no full stop. */
export function describeMissingMembers({ members }: ClusterEvidence): string {
  return describeRefusal(members) ?? 'no member responds';
}

/** New log entries a second over the last ten probes. 0 when there was only one probe. */
export function entriesPerSecond(evidence: ClusterEvidence): number {
  const recent = evidence.history.samples.slice(-10);
  const first = recent[0];
  const last = recent.at(-1);
  if (first === undefined || last === undefined || last.atMs <= first.atMs) {
    return 0;
  }
  const newest = (indexes: readonly { readonly raftIndex: number }[]) =>
    Math.max(0, ...indexes.map(({ raftIndex }) => raftIndex));
  const grown = newest(last.members) - newest(first.members);
  return Math.max(0, (grown * 1000) / (last.atMs - first.atMs));
}

/**
 * True if neither a status nor a read was served. Both are needed, because a user who may not ask for a status can
 * still read.
 */
export const isSilent = (evidence: ClusterEvidence): boolean =>
  findRespondingMembers(evidence).length === 0 && !evidence.quorumRead.known;

/** The newest revision that a member reports; 0 when none responds. */
export const newestRevision = (evidence: ClusterEvidence): number =>
  Math.max(0, ...listStatuses(evidence).map(({ revision }) => revision));

/**
 * True if the cluster has provably begun with data, as after a restore: a Raft entry raises the revision by at most one.
 * Entries that write no key can hide that later.
 */
export const isFromSnapshot = (evidence: ClusterEvidence): boolean =>
  listStatuses(evidence).some(({ revision, raftIndex }) => raftIndex > 0 && revision > raftIndex + 1);

/** Returns the highest number of keys in the members' metrics. Undefined if no metrics have a key. */
export const findKeyCount = ({ members }: ClusterEvidence): number | undefined =>
  Math.max(
    0,
    ...members.map(({ metrics }) => (metrics?.known && metrics.value.readings.at(-1)?.keys) || 0),
  ) || undefined;

/** Finds members by a name, a hexadecimal id or a peer URL. Several members can have one name. */
export const findMembersCalled = (
  members: readonly MemberEvidence[],
  text: string,
): readonly MemberEvidence[] =>
  members.filter(
    ({ id, name, peerUrls }) =>
      name === text || peerUrls.includes(text) || (id !== undefined && hexId(id) === text.toLowerCase()),
  );
