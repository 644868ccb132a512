import { findValue } from '../../../host/probe-result.js';
import { describeLeaseSpace, fillsDatabase, isMostlyUnused } from '../../../keyspace/leases/pile.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { listStatuses } from '../cluster/responding-members.js';

export const measureUsedBytes = (evidence: ClusterEvidence): number =>
  Math.max(0, ...listStatuses(evidence).map(({ dbSize, dbSizeInUse = dbSize }) => dbSizeInUse));

/** Describes the leases if most have no keys, and they may take this share of the database. */
export function describeFillingLeases(evidence: ClusterEvidence, share?: number): string | undefined {
  const [leases, usedBytes] = [findValue(evidence.leases), measureUsedBytes(evidence)];
  return leases && isMostlyUnused(leases) && fillsDatabase(leases, usedBytes, share)
    ? describeLeaseSpace(leases, usedBytes)
    : undefined;
}
