import { findClockProblem, isClockWrong, reportClock } from '../../clock.js';
import { defineRule } from '../../finding.js';
import type { ClusterEvidence } from '../evidence.js';

export const clockRule = defineRule(
  'clock',
  'TLS',
  ['clock-behind', 'clock-ahead'],
  (evidence: ClusterEvidence) => {
    const problem = findClockProblem(evidence);
    return isClockWrong(problem)
      ? [{ ...reportClock(problem), code: `clock-${problem.state}` as const }]
      : [];
  },
  { all: ['about-clock', 'blames-no-file'] },
);
