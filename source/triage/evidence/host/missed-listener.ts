import type { ClusterEvidence } from '../cluster/evidence.js';

/** Lists the given endpoints that accept no connection, and that no known member advertises. */
export const listUnreachedEndpoints = ({ members, deadEndpoints }: ClusterEvidence): readonly string[] => [
  ...members.flatMap(({ id, endpoint, status }) =>
    id === undefined && !status.known && status.why.reason === 'unreachable' ? (endpoint ?? []) : [],
  ),
  ...deadEndpoints.map(({ endpoint }) => endpoint),
];
