import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { hasQuorum } from '../cluster/quorum.js';
import { isOnlyVoter } from '../data-directories/own-data.js';
import { findDownMember } from '../host/down-member.js';
import { findLocal } from '../host/own-member.js';

/** True if a quorum works that this host's data does not belong to. */
export function hasRivalQuorum(evidence: ClusterEvidence): boolean {
  const data = findDownMember(evidence)?.data;
  return hasQuorum(evidence)
    ? data === 'other-cluster' || data === 'ahead'
    : evidence.split?.rivals.some((rival) => rival.hasQuorum) === true;
}

/** True if this host's stopped member would be a quorum by itself on this directory, next to a rival quorum. */
export function startsSecondCluster(evidence: ClusterEvidence, directory: string): boolean {
  const stored = findValue(findLocal(evidence)?.stored);
  const isExamined = findDownMember(evidence)?.etcd.dataDirectory === directory;
  return isExamined && stored !== undefined && isOnlyVoter(stored) && hasRivalQuorum(evidence);
}
