/** Arguments that a finding, a plan and the inspector derive from the evidence in the same way. */

import { calendarDay, clockTime } from '../../../base/text/quantities.js';
import type { ClusterEvidence } from './evidence.js';
import { newestRevision } from './responding-members.js';

/** The file name has the time of the first probe, so that no earlier snapshot is overwritten. */
export function nameSnapshot({ history }: ClusterEvidence): string {
  const day = calendarDay(history.sinceMs).replaceAll('-', '');
  const time = clockTime(history.sinceMs).replaceAll(':', '');
  return `etcd-${day}-${time}.db`;
}

const keptMax = 10_000;
const keptPart = 0.1;

/**
 * Keeps enough revisions for clients that list and then watch. Of a short history it keeps a tenth, so that
 * there is something to remove.
 */
export function revisionsToKeep(evidence: ClusterEvidence): number {
  return Math.min(keptMax, Math.floor(newestRevision(evidence) * keptPart));
}
