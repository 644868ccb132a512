import { campaign, isPromotable } from './election.js';
import { tickLeader } from './leader.js';
import type { Raft } from './raft.js';

/** Advances the time by one tick. */
export function tick(raft: Raft): void {
  if (raft.leadership !== undefined) {
    tickLeader(raft, raft.leadership);
    return;
  }
  raft.electionElapsed += 1;
  if (isPromotable(raft) && raft.electionElapsed >= raft.electionTimeout) {
    raft.electionElapsed = 0;
    if (raft.electionTimeout < raft.config.electionTicks) {
      // The timeout is short after the leader's process has ended. Without a response it grows to the usual one.
      raft.electionTimeout *= 2;
    }
    campaign(raft);
  }
}
