import type { ClusterEvidence } from '../cluster/evidence.js';
import { isInState } from '../cluster/member-state.js';

/** Lists the given endpoints that accept no connection, and that no known member advertises. */
export const listUnreachedEndpoints = ({ members, deadEndpoints }: ClusterEvidence): readonly string[] => [
  ...members.flatMap((member) =>
    member.id === undefined && isInState(member, 'unreachable') ? (member.endpoint ?? []) : [],
  ),
  ...deadEndpoints.map(({ endpoint }) => endpoint),
];
