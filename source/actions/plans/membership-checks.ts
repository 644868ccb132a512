/** Checks that keep the quorum while members change. They are made before the plan and before each step. */

import { formatList } from '../../base/text/format-list.js';
import { formatCount, hexId } from '../../base/text/quantities.js';
import { isLoopbackUrl } from '../../host/network/address-syntax.js';
import { findFailure } from '../../host/probe-result.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { explainDataGap, promotionCommand } from '../../triage/advise.js';
import type { ClusterEvidence, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { mayRun } from '../../triage/evidence/cluster/margin.js';
import { findMembersInContact } from '../../triage/evidence/cluster/measured-members.js';
import {
  isLost,
  isOutOfReach,
  isRunning,
  isUnstarted,
  mayBeHealthy,
} from '../../triage/evidence/cluster/member-state.js';
import { raftLag, raftLagWarning } from '../../triage/evidence/cluster/raft-lag.js';
import {
  describeRefusal,
  findCutOffVoters,
  findRespondingLeader,
  findVoters,
  mayVoteUnpublished,
  memberLabel,
  quorumSize,
} from '../../triage/evidence/cluster/responding-members.js';
import { learnerProgress, listUnreached } from '../../triage/evidence/membership/learner-progress.js';
import {
  isReadyForRemoval,
  listLeftOverMembers,
  omitLeftOverMembers,
} from '../../triage/evidence/membership/left-over-members.js';
import { findNewMember } from './new-member.js';
import type { NewMember, PlanCheck, PlanMember, PlanStep } from './plan.js';
import {
  cautionCheck,
  checkInReach,
  checkMemberList,
  checkQuorum,
  failCheck,
  passCheck,
} from './plan-checks.js';

/** A step that changes the member list. */
export type MembershipStep = Extract<
  PlanStep,
  { readonly kind: 'remove-member' | 'promote-member' | 'add-member' | 'update-member' }
>;

export function checkMembership(evidence: ClusterEvidence, step: MembershipStep): readonly PlanCheck[] {
  const common = [...checkQuorum(evidence), ...checkMemberList(evidence)];
  if (!evidence.membership.known) {
    return common;
  }
  switch (step.kind) {
    case 'remove-member':
      return [...common, ...checkRemoval(evidence, step.member)];
    case 'promote-member':
      return [...common, checkPromotion(evidence, step.member)];
    case 'add-member':
      return [
        ...common,
        checkOtherNewMembers(evidence, step.member),
        ...checkSilentVoters(evidence),
        ...checkLoopbackPeers(evidence, step.member),
      ];
    case 'update-member':
      return [...common, checkUpdate(evidence, step.member)];
  }
}

/** The voting members before and after one of them leaves. */
interface Removal {
  readonly voters: number;
  readonly responding: number;
  readonly left: number;
  readonly leftResponding: number;
  readonly needed: number;
}

function measureRemoval(evidence: ClusterEvidence, id: bigint): Removal {
  const voters = findVoters(omitLeftOverMembers(evidence));
  const left = voters.filter((each) => each.id !== id);
  const count = (members: readonly MemberEvidence[]) => countSupporters(evidence, members);
  return {
    voters: voters.length,
    responding: count(voters),
    left: left.length,
    leftResponding: count(left),
    needed: quorumSize(left.length),
  };
}

/** Counts the members that respond, and that have contact with the leader: only they form a quorum. */
function countSupporters(evidence: ClusterEvidence, members: readonly MemberEvidence[]): number {
  const cutOff = findCutOffVoters(evidence);
  return members.filter((member) => isRunning(member) && !cutOff.includes(member)).length;
}

/** Says what a removal does to the quorum, as `2 of 3 voters respond; removing m3 leaves 2 of 2; …`. */
function describeRemoval(
  name: string,
  { voters, responding, left, leftResponding, needed }: Removal,
): string {
  const counts = `${responding} of ${voters} voters respond; removing ${name} leaves ${leftResponding} of ${left}`;
  if (leftResponding < needed) {
    return `${counts}; ${needed} ${needed === 1 ? 'is' : 'are'} needed`;
  }
  return `${counts}; then ${leftResponding === needed ? 'none' : leftResponding - needed} may fail`;
}

/** A voter may leave only if the voters that stay have a quorum of the smaller cluster. */
function checkRemoval(evidence: ClusterEvidence, { id, name }: PlanMember): readonly PlanCheck[] {
  const member = evidence.members.find((each) => each.id === id);
  if (member !== undefined && listLeftOverMembers(evidence).includes(member)) {
    return checkLeftOver(evidence, name);
  }
  if (member === undefined || member.isLearner) {
    return [passCheck(`${name} has no vote`)];
  }
  const removal = measureRemoval(evidence, id);
  if (removal.left === 0) {
    return [failCheck(`${name} is the only voting member`)];
  }
  const text = describeRemoval(name, removal);
  const keepsQuorum = removal.leftResponding >= removal.needed;
  const isGone = !isRunning(member) && !isOutOfReach(member);
  const staying = findVoters(evidence).filter((each) => each !== member);
  return [
    // Removing a lost member costs no margin, so this host need not reach the voters that stay.
    ...(isGone && keepsQuorum ? [] : checkInReach(staying)),
    keepsQuorum ? passCheck(text) : failCheck(text),
    ...checkIsLost(evidence, member),
  ];
}

function checkLeftOver(evidence: ClusterEvidence, name: string): readonly PlanCheck[] {
  if (!isReadyForRemoval(evidence)) {
    return [
      failCheck(
        `${name} is left over from before a restore, and etcd 3.6 would crash now: triage shows the way`,
      ),
    ];
  }
  const hasOthers = omitLeftOverMembers(evidence).members.length > 1;
  return [
    passCheck(`${name} is left over from before a restore, and has no vote`),
    ...(hasOthers
      ? [cautionCheck('another member crashes, unless triage on its host offers this removal too')]
      : []),
  ];
}

/** Warns when the member may not be lost at all. */
function checkIsLost(evidence: ClusterEvidence, member: MemberEvidence): readonly PlanCheck[] {
  const name = memberLabel(member);
  const { status } = member;
  if (status.known) {
    return [cautionCheck(`${name} still responds: it is not lost`)];
  }
  const contact = describeContact(evidence, member);
  if (contact !== undefined) {
    return [cautionCheck(contact)];
  }
  return mayBeHealthy(member)
    ? [cautionCheck(`${name} may be healthy, it could not be probed: ${findFailure(status)}`)]
    : [];
}

/** True when the member responds, or others hear from it. */
export function isBack(evidence: ClusterEvidence, { id }: PlanMember): boolean {
  const member = evidence.members.find((each) => each.id === id);
  return member !== undefined && (isRunning(member) || describeContact(evidence, member) !== undefined);
}

/** Says that a silent member runs, because others hear from it. Undefined when nothing shows that. */
export function describeContact(evidence: ClusterEvidence, member: MemberEvidence): string | undefined {
  if (member.contact?.isConnected === true) {
    return `${memberLabel(member)} runs: it has a peer connection. Only this host cannot reach it`;
  }
  const names = findMembersInContact(evidence, member.id);
  return names.length === 0
    ? undefined
    : `${memberLabel(member)} runs: ${formatList(names)} ${names.length === 1 ? 'hears' : 'hear'} from it. Only this host cannot reach it`;
}

function checkPromotion(evidence: ClusterEvidence, planned: PlanMember | NewMember): PlanCheck {
  const learner = findPlanned(evidence, planned);
  const name = learner === undefined ? planned.name : memberLabel(learner);
  if (learner !== undefined && !learner.isLearner) {
    return passCheck(`${name} votes already`);
  }
  const progress = learner === undefined ? undefined : learnerProgress(evidence, learner);
  if (progress === undefined) {
    return (
      checkInReach(listUnreached(evidence, learner))[0] ?? failCheck(`the progress of ${name} is not known`)
    );
  }
  if (progress.dataGap !== undefined) {
    return failCheck(explainDataGap(name, progress.dataGap));
  }
  return progress.isReady
    ? passCheck(`${name} has caught up`)
    : failCheck(`${name} is ${formatCount(progress.entries, 'entry', 'entries')} behind the leader`);
}

export function findPlanned(
  evidence: ClusterEvidence,
  planned: PlanMember | NewMember,
): MemberEvidence | undefined {
  return 'id' in planned
    ? evidence.members.find(({ id }) => id === planned.id)
    : findNewMember(evidence, planned);
}

export const describeStarting = (member: MemberEvidence): string =>
  `${memberLabel(member)} is probably starting, and the quorum may need its vote: check again in a few seconds`;

/** etcd accepts one learner at a time by default, and no new member while another has not started. */
export function checkOtherNewMembers(evidence: ClusterEvidence, planned: NewMember): PlanCheck {
  const own = findNewMember(evidence, planned);
  const waiting = evidence.members.find(
    (member) => member !== own && (member.isLearner || isUnstarted(member)),
  );
  if (waiting === undefined) {
    return passCheck('no other member is being added');
  }
  const name = memberLabel(waiting);
  if (mayVoteUnpublished(evidence, waiting)) {
    return failCheck(describeStarting(waiting));
  }
  return failCheck(
    isUnstarted(waiting)
      ? `${name} is being added: start or remove it first`
      : message`${name} is being added: promote or remove it first. To promote it, run ${promotionCommand(waiting.id ?? 0n)}`,
  );
}

/**
 * etcd adds no member while a voting member is not connected to the others. That is a caution, because a
 * member that does not respond here may be connected.
 */
function checkSilentVoters(evidence: ClusterEvidence): readonly PlanCheck[] {
  const silent = findSilentVoter(evidence);
  return silent === undefined
    ? []
    : [cautionCheck(`${memberLabel(silent)} does not respond: if it is down, etcd adds no member`)];
}

function checkLoopbackPeers({ members }: ClusterEvidence, planned: NewMember): readonly PlanCheck[] {
  const hasOnlyLoopback = ({ peerUrls }: Pick<NewMember, 'peerUrls'>) =>
    peerUrls.length > 0 && peerUrls.every(isLoopbackUrl);
  return (hasOnlyLoopback(planned) ? [] : members.filter(hasOnlyLoopback)).map((member) =>
    cautionCheck(
      message`${memberLabel(member)} has a loopback peer URL, which a member on another host cannot reach: first run "${onExamined('member', 'update', hexId(member.id ?? 0n), '--peer-urls=URL')}"`,
    ),
  );
}

/** Returns the first voting member that does not respond for a reason that may be its own. */
export function findSilentVoter(evidence: ClusterEvidence): MemberEvidence | undefined {
  return findVoters(evidence).find(isLost);
}

/**
 * A member is restarted to use its new URL, and is lost if the URL is wrong. So the other voters must have a quorum
 * without the member.
 */
function checkUpdate(evidence: ClusterEvidence, { id, name }: PlanMember): PlanCheck {
  const voters = findVoters(evidence);
  const member = voters.find((each) => each.id === id);
  if (member === undefined) {
    return passCheck(`${name} has no vote`);
  }
  if (voters.length === 1) {
    return cautionCheck(`${name} is the only voting member: the cluster stops while it restarts`);
  }
  const staying = voters.filter((each) => each !== member);
  const [others, needed] = [countSupporters(evidence, staying), quorumSize(voters.length)];
  const text = `${others} of ${voters.length} voters respond without ${name}, ${needed} ${needed === 1 ? 'is' : 'are'} needed while it restarts`;
  const [outOfReach] = checkInReach(staying);
  // The cluster gives up a working vote, so this host must see that the other voters keep up.
  if (isRunning(member) && outOfReach !== undefined) {
    return outOfReach;
  }
  if (others >= needed) {
    return passCheck(text);
  }
  if (isRunning(member)) {
    return failCheck(text);
  }
  // Too few voters respond here. If the member is down and a linearizable read works, the others have a quorum anyway.
  const isDown = member.contact?.isConnected === false || !mayRun(evidence, member);
  return isDown && evidence.quorumRead.known
    ? passCheck(`the quorum works without ${name}, which has no peer connection`)
    : failCheck(
        `${name} does not respond here, but may be running, and ${text}: start the other voters, or run this on a host that reaches them`,
      );
}

/** Checks for handing the leadership to a member. */
export function checkLeaderMove(evidence: ClusterEvidence, to: PlanMember): readonly PlanCheck[] {
  const member = evidence.members.find(({ id }) => id === to.id);
  const common = checkQuorum(evidence);
  if (member === undefined || !isRunning(member)) {
    return [...common, failCheck((member && describeRefusal([member])) ?? `${to.name} does not respond`)];
  }
  if (member.isLearner) {
    return [...common, failCheck(`${to.name} is a learner: promote it first`)];
  }
  if (findCutOffVoters(evidence).includes(member)) {
    return [...common, failCheck(`${to.name} has no contact with the leader`)];
  }
  const entries = member.status.known ? raftLag(evidence, member.status.value) : undefined;
  if (entries === undefined) {
    return [...common, cautionCheck(`${to.name} is connected, but its lag cannot be read from this host`)];
  }
  return [
    ...common,
    entries < raftLagWarning
      ? passCheck(`${to.name} has the whole log`)
      : failCheck(`${to.name} is ${formatCount(entries, 'entry', 'entries')} behind the leader`),
  ];
}

/** Returns the name of the present leader, if the plan has expected another leader. */
export function findOtherLeader(evidence: ClusterEvidence, from: PlanMember): string | undefined {
  const leader = findRespondingLeader(evidence)?.member;
  return leader === undefined || leader.id === from.id ? undefined : memberLabel(leader);
}
