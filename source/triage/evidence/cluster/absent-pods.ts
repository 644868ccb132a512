import type { ClusterEvidence, MemberEvidence } from './evidence.js';
import { mayRun } from './margin.js';
import { isRunning, isUnpublished, isUnstarted } from './responding-members.js';

export const isDown = ({ status }: MemberEvidence): boolean =>
  !status.known && ['unreachable', 'timeout'].includes(status.why.reason);

/** Lists the voters that are down or may never have started, and the learners that have never started. */
export const listAbsentPods = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  evidence.members.filter(
    (member) =>
      isUnstarted(member) ||
      (!member.isLearner &&
        (isDown(member) || isUnpublished(member)) &&
        !isRunning(member) &&
        !mayRun(evidence, member)),
  );
