import { formatCount } from '../../base/text/quantities.js';
import { quorumSize } from '../../triage/etcd/responding-members.js';

/** Completes "The cluster then has …": the voting members, and how many of them may fail. */
export function describeTolerance(voters: number): string {
  return voters < 1
    ? 'no voting member'
    : `${formatCount(voters, 'voting member')} and survives ${formatCount(voters - quorumSize(voters), 'failure')}`;
}
