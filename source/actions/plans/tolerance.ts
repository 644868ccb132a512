import { formatCount } from '../../base/text/quantities.js';
import type { MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isRunning } from '../../triage/evidence/cluster/member-state.js';
import { quorumSize } from '../../triage/evidence/cluster/responding-members.js';

/**
 * Completes "The cluster then has …": the voting members, and how many of them may fail.
 * @param staying the voters that stay
 * @param joining the number of new voters
 */
export function describeTolerance(staying: readonly MemberEvidence[], joining = 0): string {
  const voters = staying.length + joining;
  if (voters === 0) {
    return 'no voting member';
  }
  const silent = staying.filter((member) => !isRunning(member)).length;
  const caveat = silent === 0 ? '' : `, but ${silent} ${silent === 1 ? 'does' : 'do'} not respond now`;
  return `${formatCount(voters, 'voting member')} and survives ${formatCount(voters - quorumSize(voters), 'failure')}${caveat}`;
}
