import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../cluster/evidence.js';
import { findLocal } from '../host/own-member.js';

export function listLeftOverMembers(evidence: ClusterEvidence): readonly MemberEvidence[] {
  return evidence.members.filter(
    ({ id, status }) =>
      id !== undefined && !status.known && findValue(findLocal(evidence)?.leftOver)?.ids.includes(id),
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
export const isReadyForRemoval = (evidence: ClusterEvidence): boolean =>
  findValue(findLocal(evidence)?.leftOver)?.inV2Store === 'now';
