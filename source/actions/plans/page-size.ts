import { findValue } from '../../host/probe-result.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findLocal, findMemberOnHost } from '../../triage/evidence/host/own-member.js';

export const usualPageBytes = 4_096;

/** bbolt uses the system's page size, which can be 16 or 64 KiB on ARM64. etcd's API does not report it. */
export function findPageBytes(evidence: ClusterEvidence): number {
  const disks = findMemberOnHost(evidence) && findValue(findLocal(evidence)?.disks);
  return disks?.[0]?.pageBytes ?? usualPageBytes;
}
