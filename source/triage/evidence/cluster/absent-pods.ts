import type { ClusterEvidence, MemberEvidence } from './evidence.js';
import { mayRun } from './margin.js';
import { isDown, isRunning } from './member-state.js';
import { hasNeverRun, isUnpublished, mayVoteUnpublished } from './responding-members.js';

/** Lists the voters that are down or may never have started, and the learners that have never started. */
export const listAbsentPods = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  evidence.members.filter(
    (member) =>
      hasNeverRun(evidence, member) ||
      (!member.isLearner &&
        (isDown(member) || isUnpublished(member)) &&
        !isRunning(member) &&
        !mayVoteUnpublished(evidence, member) &&
        !mayRun(evidence, member)),
  );
