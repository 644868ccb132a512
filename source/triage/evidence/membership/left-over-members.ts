import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';

export function listLeftOverMembers({ host, members }: ClusterEvidence): readonly MemberEvidence[] {
  return members.filter(
    ({ id, status }) => id !== undefined && !status.known && findValue(host?.leftOver)?.ids.includes(id),
  );
}

/** The cluster as Raft has it. The other rules would take the left-over members for voters that are down. */
export function omitLeftOverMembers(evidence: ClusterEvidence): ClusterEvidence {
  const leftOver = listLeftOverMembers(evidence);
  return leftOver.length === 0
    ? evidence
    : { ...evidence, members: evidence.members.filter((member) => !leftOver.includes(member)) };
}

/** etcd 3.6 panics when it removes a member that its v2 store lacks. Only this host's store is known. */
export const isReadyForRemoval = ({ host }: ClusterEvidence): boolean =>
  findValue(host?.leftOver)?.inV2Store === 'now';
