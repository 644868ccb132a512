import type { ClusterEvidence } from './evidence.js';
import { findCutOffVoters, findVoters, isRunning, mayBeHealthy, quorumSize } from './responding-members.js';

export interface Margin {
  readonly voters: number;
  /** Voters that respond, and are not cut off from the other voters. */
  readonly responding: number;
  readonly needed: number;
  /** The number of voters that may still fail. Negative when fewer respond than a quorum needs. */
  readonly spare: number;
  /** Voters that could not be asked and may be healthy. */
  readonly unprobed: number;
}

export function measureMargin(evidence: ClusterEvidence): Margin {
  const all = findVoters(evidence);
  const responding = all.filter(isRunning).length - findCutOffVoters(evidence).length;
  const needed = quorumSize(all.length);
  const unprobed = all.filter(
    ({ status, contact }) => !status.known && mayBeHealthy(status.why) && contact === undefined,
  ).length;
  return { voters: all.length, responding, needed, spare: responding - needed, unprobed };
}
