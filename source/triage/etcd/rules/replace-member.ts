import type { Verdict } from '../../finding.js';
import { etcdscopeCommand } from '../../typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../evidence.js';
import { findMemberOnHost } from '../host.js';
import { findRespondingMembers, memberLabel } from '../responding-members.js';
import { replacementCommand } from './repair-commands.js';

/**
 * Says how to replace a member whose data differs from the cluster's. It cannot come back as it is: it has to
 * be removed and added again, and then receives all data. The commands go to another member.
 */
export function suggestReplacement(
  evidence: ClusterEvidence,
  member: MemberEvidence | undefined,
): Pick<Verdict, 'next' | 'commands'> {
  const others = findRespondingMembers(evidence).filter((each) => each.member.id !== member?.id);
  const endpoint = others[0]?.member.endpoint;
  if (member?.id === undefined || endpoint === undefined || !evidence.quorumRead.known) {
    return {
      next: 'first start the members of this cluster that are down. Do not remove a member until writes work again',
    };
  }
  if (member === findMemberOnHost(evidence) && !member.status.known && evidence.host?.isSource === true) {
    return {
      next: `join ${memberLabel(member)} on this host to the cluster again. Its current data is moved aside and kept`,
      commands: [etcdscopeCommand('rejoin')],
    };
  }
  return {
    next: `stop etcd on ${memberLabel(member)} and move its data directory away. Then replace the member with a new, empty member. The member replace command shows how to start the new member, and waits until it has all data`,
    commands: [{ ...replacementCommand(member), endpoints: [endpoint] }],
  };
}
