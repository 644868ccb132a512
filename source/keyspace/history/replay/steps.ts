import { EtcdError } from '../../../etcd/client/errors.js';
import { countChangesMax, type ReplayBudget, type Steps } from './budgets.js';

/** What etcd has sent in one attempt. */
export interface Attempt {
  readonly bytes: number;
  readonly changes: number;
  /** False if etcd fell silent, and did not confirm that it has sent everything. */
  readonly isComplete: boolean;
}

const growthMax = 8;

/**
 * Begins with the newest few revisions, and starts again further back while they fit the budget. If a longer attempt
 * fails, the result is the attempt before it.
 * @throws EtcdError
 */
export async function replayInSteps<Result extends Attempt>(
  allRevisions: number,
  budget: ReplayBudget,
  steps: Steps,
  replayLast: (revisions: number) => Promise<Result>,
): Promise<Result> {
  let revisions = Math.min(allRevisions, steps.first);
  let result = await replayLast(revisions);
  while (revisions < allRevisions) {
    const next = chooseNextLength(revisions, Math.min(allRevisions, revisions + steps.added), result, budget);
    if (next === 'budget-spent') {
      break;
    }
    const longer = await replayLast(next).catch((error: unknown) =>
      error instanceof EtcdError ? ('failed' as const) : Promise.reject(error),
    );
    // A complete result is worth more than a longer result that may lack changes.
    if (longer === 'failed' || (result.isComplete && !longer.isComplete)) {
      break;
    }
    [revisions, result] = [next, longer];
  }
  return result;
}

/** Expects the older revisions to be as large as the replayed revisions. */
function chooseNextLength(
  replayed: number,
  allowed: number,
  { bytes, changes }: Attempt,
  budget: ReplayBudget,
): number | 'budget-spent' {
  const spentShare = Math.max(bytes / budget.bytes, changes / countChangesMax(budget));
  const growth = spentShare > 1 / growthMax ? 1 / spentShare : growthMax;
  const affordable = Math.floor(replayed * growth);
  if (affordable >= allowed) {
    return allowed;
  }
  // An attempt loads the replayed revisions again, so a small gain is not worth it.
  return affordable >= 2 * replayed ? affordable : 'budget-spent';
}
