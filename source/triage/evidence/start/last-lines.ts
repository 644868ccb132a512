/** Says what the log shows about a member whose cause is not known. */

import { type Fact, findLogLine } from '../facts.js';
import type { LastRun, StartCause } from './cause.js';
import { type Dismissal, describeDismissal } from './witness.js';

export const describeEnding = (lastRun: LastRun | undefined): readonly string[] =>
  lastRun?.ending === undefined ? [] : [`its last run ended: ${lastRun.ending}`];

/** Lists the facts of a finding's evidence: the lines that are no cause, the end of the last run, and its last lines. */
export function describeLog(lastRun: LastRun | undefined, dismissed: readonly Dismissal[]): readonly Fact[] {
  const lines = (lastRun?.lastLines ?? []).filter(
    (line) => !dismissed.some(({ evidence }) => line === `"${findLogLine(evidence)}"`),
  );
  return [
    ...dismissed.flatMap(describeDismissal),
    ...describeEnding(lastRun),
    ...(lines.length === 0 ? [] : ['the last distinct lines of its log are', ...lines]),
  ];
}

/** The cause that stands in for log lines which the facts contradict. */
export const createUnknownCause = (
  lastRun: LastRun | undefined,
  dismissed: readonly Dismissal[],
): StartCause => ({
  id: 'unknown-failure',
  title: 'the cause is unknown',
  evidence: describeLog(lastRun, dismissed),
  concerns: 'unknown',
});
