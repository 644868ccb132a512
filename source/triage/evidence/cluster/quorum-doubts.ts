/**
 * Decides why a quorum may exist or come back, although no linearizable read has succeeded. Triage, `recover` and
 * `repair` all ask this before they lead to a new cluster.
 */

import { type DownMember, findDownMember, isListComplete } from '../host/down-member.js';
import { findHostEtcd, findLocal } from '../host/own-member.js';
import { listBrokenVoterPaths } from '../peers/broken-paths.js';
import { findRivalOfData } from '../split-brain/sides.js';
import { isPending } from '../start/cause.js';
import { isDefragmenting } from './defragmentation.js';
import type { ClusterEvidence, MemberEvidence } from './evidence.js';
import { measureMargin } from './margin.js';
import { mayBeHealthy } from './member-state.js';
import { findNewerEntryCrash, type NewerEntryCrash } from './newer-entry.js';
import { isQuorumLost } from './quorum.js';
import { findRespondingMembers, findVoters } from './responding-members.js';

export type QuorumDoubt =
  | { readonly kind: 'other-cluster' | 'hung-disk' | 'defragmenting' | 'broken-path' }
  | { readonly kind: 'no-agreement' | 'unknown-members' }
  | { readonly kind: 'rival'; readonly rival: NonNullable<ReturnType<typeof findRivalOfData>> }
  | { readonly kind: 'start-pending'; readonly down: DownMember }
  | { readonly kind: 'newer-entry'; readonly crash: NewerEntryCrash }
  | { readonly kind: 'has-leader'; readonly member: MemberEvidence }
  | { readonly kind: 'unprobed'; readonly members: readonly MemberEvidence[] };

/** The most decisive reason comes first. */
export function listQuorumDoubts(evidence: ClusterEvidence): readonly QuorumDoubt[] {
  const down = findDownMember(evidence);
  const rival = findRivalOfData(evidence);
  const crash = findNewerEntryCrash(evidence);
  const responding = findRespondingMembers(evidence);
  // A learner starts no election, so it names its last leader forever.
  const led = responding.find(({ member, status }) => status.leader !== undefined && !member.isLearner);
  const unprobed = findVoters(evidence).filter(mayBeHealthy);
  const mayBeEnough = unprobed.length > 0 && measureMargin(evidence).spare + unprobed.length >= 0;
  const isDiskHung = findHostEtcd(evidence) !== undefined && findLocal(evidence)?.hungDisk !== undefined;
  const doubts: readonly (QuorumDoubt | false)[] = [
    (evidence.isUndecided || evidence.otherClusters.length > 0) && { kind: 'other-cluster' },
    rival !== undefined && { kind: 'rival', rival },
    isDiskHung && { kind: 'hung-disk' },
    isDefragmenting(evidence) && { kind: 'defragmenting' },
    down?.causes.some(isPending) === true && { kind: 'start-pending', down },
    crash !== undefined && { kind: 'newer-entry', crash },
    led !== undefined && { kind: 'has-leader', member: led.member },
    listBrokenVoterPaths(evidence).length > 0 && { kind: 'broken-path' },
    mayBeEnough && { kind: 'unprobed', members: unprobed },
    responding.length > 0 && !isQuorumLost(evidence) && { kind: 'no-agreement' },
    responding.length === 0 && !isListComplete(evidence) && { kind: 'unknown-members' },
  ];
  return doubts.filter((doubt) => doubt !== false);
}
