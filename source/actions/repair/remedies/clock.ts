import { describeClock } from '../../../host/clock/judge-clock.js';
import { findClockProblem, isClockWrong } from '../../../triage/evidence/host/clock.js';
import { reportClock } from '../../../triage/single-rules.js';
import { type FindRemedy, refuse } from '../remedy.js';

/** Only the operator knows the date. Until it is set, no program accepts the certificates, and every other remedy fails. */
export const findClockRemedy: FindRemedy = (_, { etcd, kubernetes }) => {
  const problem = findClockProblem(etcd, kubernetes);
  if (!isClockWrong(problem)) {
    return undefined;
  }
  const { next, commands } = reportClock(problem);
  return refuse(describeClock(problem, problem.nowMs), next, commands);
};
