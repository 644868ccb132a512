import { dropPeriod } from '../../../base/text/sentence.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { findFailure } from '../../../host/probe-result.js';
import { type DownMember, findDownMember, isDamaged, isListComplete } from '../host/down-member.js';
import { findHostEtcd, findMemberOnHost } from '../host/own-member.js';
import { findPeerRow, isUnconnected } from '../peers/responses.js';
import type { ClusterEvidence, MemberEvidence } from './evidence.js';
import { countUnseenVoters, measureMargin } from './margin.js';
import { isInState, isRunning } from './member-state.js';
import {
  findRespondingMembers,
  findVoters,
  isListedAsNew,
  isSilent,
  namesOf,
  quorumSize,
} from './responding-members.js';

/**
 * On k0s, only this host's member can be asked, and after a restart without a quorum it serves no request. Lists the
 * other voters whose peer ports are closed, if that proves that the quorum is lost.
 */
export function findLossByPeerPorts(
  evidence: ClusterEvidence,
): { readonly down: DownMember; readonly closed: readonly MemberEvidence[] } | undefined {
  const down = isSilent(evidence) ? findDownMember(evidence) : undefined;
  if (down === undefined || distributionOf(down.etcd.installation).clientReach !== 'own-host') {
    return undefined;
  }
  const { needed, unprobed } = measureMargin(evidence);
  const closed = findVoters(evidence).filter((each) => {
    const row = findPeerRow(evidence, each);
    return row !== undefined && isUnconnected(row.response) && row.hasConnection !== true;
  });
  return unprobed === 0 || unprobed - closed.length >= needed ? undefined : { down, closed };
}

/**
 * True if all members respond, but the first linearizable read timed out, and the members have not yet been asked one
 * by one.
 */
export const isReadUnconfirmed = ({
  quorumRead,
  hasReadTimeout,
  memberReads,
  members,
}: ClusterEvidence): boolean =>
  quorumRead.known &&
  hasReadTimeout === true &&
  memberReads === undefined &&
  members.every(({ status }) => status.known);

/** etcd 3.6 tells its status only after a login, and a member without a leader serves no login. */
export const isLoginImpossible = ({ quorumRead, members }: ClusterEvidence): boolean =>
  !quorumRead.known &&
  quorumRead.why.reason === 'no-leader' &&
  members.some((each) => isInState(each, 'not-permitted'));

/** Returns the refusal if the cluster wants another login. The text has no full stop. */
export function findLoginRefusal(evidence: ClusterEvidence): string | undefined {
  const results = [evidence.quorumRead, ...evidence.members.map(({ status }) => status)];
  const refused = results.find((result) => !result.known && result.why.reason === 'not-permitted');
  return refused === undefined || isLoginImpossible(evidence)
    ? undefined
    : dropPeriod(findFailure(refused) ?? '');
}

export const cannotServe: ReadonlySet<string> = new Set(['no-leader', 'timeout', 'unreachable', 'failed']);

/**
 * True when the quorum is lost. The finding about the quorum then names the members that are down, so other
 * rules do not.
 */
export function isQuorumLost(evidence: ClusterEvidence): boolean {
  const { quorumRead } = evidence;
  const { responding, spare, unprobed } = measureMargin(evidence);
  // A failed read says nothing about members that were not asked, unless a member that runs has failed it.
  return (
    spare + countUnseenVoters(evidence) < 0 &&
    !quorumRead.known &&
    ((responding > 0 && cannotServe.has(quorumRead.why.reason)) ||
      spare + unprobed < 0 ||
      findLossByPeerPorts(evidence) !== undefined)
  );
}

/** True when a linearizable read was served, or when enough members respond and this user may not read. */
export function hasQuorum(evidence: ClusterEvidence): boolean {
  const { quorumRead, membership } = evidence;
  return (
    quorumRead.known ||
    (quorumRead.why.reason === 'not-permitted' && membership.known && measureMargin(evidence).spare >= 0)
  );
}

/** Replaces "quorum is lost" behind a tunnel, where the other members may have a quorum without those that respond. */
export function describeTunnelView(evidence: ClusterEvidence): string | undefined {
  const voters = findVoters(evidence);
  const unreached = voters.filter(({ contact }) => contact?.isConnected === false);
  const reached = findRespondingMembers(evidence).map(({ member }) => member);
  return findHostEtcd(evidence) === undefined && unreached.length >= quorumSize(voters.length)
    ? `no quorum at ${namesOf(reached)}`
    : undefined;
}

/**
 * Lists the voters that were added and have never started, and so have no name. Empty if a quorum is possible without
 * them.
 */
export function listRequiredUnstartedVoters(evidence: ClusterEvidence): readonly MemberEvidence[] {
  // Only the database has the name of a member that joined after the last Raft snapshot.
  const hasNames = evidence.membership.known || !isDamaged(findDownMember(evidence));
  const voters = hasNames && isListComplete(evidence) ? findVoters(evidence) : [];
  const own = findMemberOnHost(evidence);
  const awaited = voters.filter((each) => isListedAsNew(each) && each !== own && !isRunning(each));
  return voters.length - awaited.length < quorumSize(voters.length) ? awaited : [];
}
