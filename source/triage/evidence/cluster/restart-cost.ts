import { findDownMember } from '../host/down-member.js';
import { findMemberOnHost } from '../host/own-member.js';
import type { ClusterEvidence } from './evidence.js';
import { hasQuorum } from './quorum.js';
import {
  findCutOffVoters,
  findVoters,
  isRunning,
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
  const [name, voters, cutOff] = [memberLabel(member), findVoters(evidence), findCutOffVoters(evidence)];
  const others = voters.filter((each) => each !== member);
  const missing = others.filter((each) => !isRunning(each) || cutOff.includes(each));
  if (member.isLearner || others.length - missing.length >= quorumSize(voters.length)) {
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
