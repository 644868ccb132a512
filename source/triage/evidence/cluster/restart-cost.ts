import { findDownMember, isListComplete } from '../host/down-member.js';
import { findMemberOnHost } from '../host/own-member.js';
import type { ClusterEvidence, MemberEvidence } from './evidence.js';
import { isRunning, mayVoteUnseen } from './member-state.js';
import { hasQuorum, isQuorumLost } from './quorum.js';
import {
  findCutOffVoters,
  findLeader,
  findVoters,
  listStatuses,
  memberLabel,
  namesOf,
  quorumSize,
} from './responding-members.js';

/** The cost of a restart of this host's member, while a quorum works. */
export type RestartCost =
  /** The member does not run, or there is no quorum to lose. */
  | { readonly kind: 'none' }
  /** The other voters keep the quorum. */
  | { readonly kind: 'spared'; readonly name: string }
  /**
   * The quorum is lost during the restart. `pause`: all voters are healthy, but there are too few. `outage`: other
   * voters are down.
   */
  | { readonly kind: 'pause' | 'outage'; readonly reason: string };

/** Only the other voters count, because the status of this host's member may have timed out although it votes. */
export function findRestartCost(evidence: ClusterEvidence): RestartCost {
  const member = findMemberOnHost(evidence);
  if (member === undefined || !hasQuorum(evidence) || findDownMember(evidence)?.isRunning === false) {
    return { kind: 'none' };
  }
  const [name, { missing, lacking }] = [memberLabel(member), countWithout(evidence, member)];
  if (lacking <= 0) {
    return { kind: 'spared', name };
  }
  const names = namesOf(missing);
  return missing.length === 0
    ? { kind: 'pause', reason: `etcd works now, and accepts no writes while ${name} restarts` }
    : {
        kind: 'outage',
        reason: `the quorum needs ${name}, because ${names} ${missing.length === 1 ? 'does' : 'do'} not serve: repair ${names} first`,
      };
}

/** `missing` are the other voters that are not seen to work. `lacking` is the number of votes that a quorum still needs. */
function countWithout(evidence: ClusterEvidence, member: MemberEvidence) {
  const [voters, cutOff] = [findVoters(evidence), findCutOffVoters(evidence)];
  const others = voters.filter((each) => each !== member);
  const missing = others.filter((each) => !isRunning(each) || cutOff.includes(each));
  const lacking = member.isLearner ? 0 : quorumSize(voters.length) - (others.length - missing.length);
  return { member, missing, lacking };
}

export const withoutMemberList =
  'whether the quorum holds meanwhile is unknown, because the member list was not read';

/**
 * Says in one sentence whether the quorum holds now while these members restart, one at a time. The member that the
 * quorum needs most decides. The text has no full stop.
 */
export function describeRestart(evidence: ClusterEvidence, members: readonly MemberEvidence[]): string {
  const [worst] = members
    .map((each) => countWithout(evidence, each))
    .toSorted((a, b) => b.lacking - a.lacking);
  if (worst === undefined || !isListComplete(evidence)) {
    return withoutMemberList;
  }
  const { member, missing, lacking } = worst;
  const [name, voters] = [memberLabel(member), findVoters(evidence)];
  const unseen = missing.filter(mayVoteUnseen);
  if (voters.length === 1 && !member.isLearner) {
    return `writes stop during the restart, because ${name} is the only voting member`;
  }
  const statuses = listStatuses(evidence);
  const hasNoLeader = statuses.length === voters.length && findLeader(statuses) === undefined;
  if (isQuorumLost(evidence) || (hasNoLeader && !hasQuorum(evidence))) {
    return 'the cluster has no quorum now, with or without the restart';
  }
  const unknown = `whether the quorum holds without ${name} is unknown, because`;
  if (lacking > 0 && lacking <= unseen.length) {
    return `${unknown} ${namesOf(unseen)} could not be asked`;
  }
  if (!hasQuorum(evidence)) {
    return `${unknown} no linearizable read was served`;
  }
  if (lacking <= 0) {
    return `the quorum holds now without ${members.length === 1 ? name : 'one of these members at a time'}`;
  }
  const down = missing.filter((each) => !unseen.includes(each));
  const reason =
    down.length === 0
      ? 'it needs both voting members'
      : `${namesOf(down)} ${down.length === 1 ? 'does' : 'do'} not serve`;
  return `the quorum does not hold now without ${name}, because ${reason}, so writes would stop`;
}
