import { cacheLast } from '../../../base/cache-last.js';
import type { ClusterEvidence, MemberEvidence } from './evidence.js';
import { findMeasuredMembers, findMembersInContact } from './measured-members.js';
import { isOutOfReach, isRunning, mayVoteUnseen } from './member-state.js';
import { findCutOffVoters, findVoters, quorumSize } from './responding-members.js';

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

export const measureMargin = cacheLast((evidence: ClusterEvidence): Margin => {
  const all = findVoters(evidence);
  const responding = all.filter(isRunning).length - findCutOffVoters(evidence).length;
  const needed = quorumSize(all.length);
  const unprobed = all.filter(mayVoteUnseen).length;
  return { voters: all.length, responding, needed, spare: responding - needed, unprobed };
});

/**
 * True for a member that does not respond here, but runs: others hear from it. Also true when the cluster has
 * a quorum that the responding members cannot form: some silent members must then be running, and the metrics
 * may say which.
 */
export function mayRun(evidence: ClusterEvidence, { id }: MemberEvidence): boolean {
  const peers = findMeasuredMembers(evidence).flatMap(({ metrics }) => metrics.readings.at(-1)?.peers ?? []);
  const mayBeConnected = peers.length === 0 || peers.some((peer) => peer.id === id && peer.isConnected);
  return (
    findMembersInContact(evidence, id).length > 0 ||
    (mayBeConnected && evidence.quorumRead.known && measureMargin(evidence).spare < 0)
  );
}

/** Counts the voters behind a tunnel of which not even the peer connection is known. */
export const countUnseenVoters = (evidence: ClusterEvidence): number =>
  findVoters(evidence).filter((member) => isOutOfReach(member) && !isRunning(member)).length;
