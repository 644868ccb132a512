import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { hasAlarm } from '../../triage/evidence/cluster/storage.js';
import { findFullest } from '../components/database-size.js';

/** The file of the fullest member, in bytes. */
export interface Fullness {
  readonly dbSize: number;
  /** Undefined if the member does not report it. */
  readonly dbSizeInUse: number | undefined;
  readonly hasNoSpace: boolean;
}

export function readFullness(evidence: ClusterEvidence | undefined): Fullness | undefined {
  const status = evidence && findFullest(evidence)?.status;
  return evidence === undefined || status === undefined
    ? undefined
    : { dbSize: status.dbSize, dbSizeInUse: status.dbSizeInUse, hasNoSpace: hasAlarm(evidence, 'NOSPACE') };
}

/** Fewer bytes are not worth a measurement or a row, whatever their share of the file. */
export const notableBytes = 10_000_000;

/** True once the file has doubled or halved, or NOSPACE has come or gone. */
export function differsMuch(before: Fullness, now: Fullness): boolean {
  const change = Math.abs(now.dbSize - before.dbSize);
  const isResized = change >= Math.max(notableBytes, Math.min(now.dbSize, before.dbSize));
  return isResized || now.hasNoSpace !== before.hasNoSpace;
}
