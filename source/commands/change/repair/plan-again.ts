/** Makes the plan of a repair again after its confirmation, from a new diagnosis. */

import type { HostPlan } from '../../../actions/plans/plan.js';
import { chooseAgain, explainRecovery } from '../../../actions/repair/choose-again.js';
import { chooseRemedy } from '../../../actions/repair/choose-remedy.js';
import { checkGaps } from '../../../actions/repair/gaps.js';
import { judgeJournal } from '../../../actions/repair/judge-journal.js';
import { explainFileChange, hashFiles } from '../../../actions/repair/kept-files.js';
import { focusOn } from '../../../actions/repair/local-members.js';
import type { Remedy, RepairContext } from '../../../actions/repair/remedy.js';
import type { Repair } from '../../../actions/repair/repair-plan.js';
import { collectFailedReads } from '../../../host/failed-reads.js';
import { planJournal } from './plan-journal.js';
import type { RepairSession } from './session.js';

/**
 * Call this before the plan is shown, because it notes the state of the files that the steps change.
 * @param onRemedy gets the remedy of each new plan
 */
export async function preparePlanAgain(
  session: RepairSession,
  { journal, isResumed, steps }: Repair,
  before: RepairContext,
  onRemedy: (remedy: Remedy) => void,
): Promise<HostPlan['planAgain']> {
  const { member } = journal.remedy;
  const hashes = await hashFiles(steps, before.host);
  return async () => {
    const now = { ...(await session.diagnose()), directory: journal.directory };
    const unfinished = isResumed ? await judgeJournal(journal, now, session.invocation.io.now()) : undefined;
    const reason =
      explainRecovery(steps, before, now) ??
      explainFileChange(hashes, await hashFiles(steps, now.host)) ??
      (unfinished?.kind === 'continues' ? undefined : unfinished?.reason) ??
      (unfinished !== undefined && unfinished.journal !== journal
        ? 'its next steps are done already'
        : undefined);
    if (reason !== undefined) {
      return { kind: 'needless', reason };
    }
    const { value: chosen, failed } = await collectFailedReads(async () =>
      isResumed ? undefined : chooseRemedy(now),
    );
    const gaps = checkGaps(now, failed);
    const remedy =
      chosen === undefined
        ? journal.remedy
        : chooseAgain(
            journal,
            focusOn(before, member),
            { ...focusOn(now, member), hasNewGaps: gaps.length > 0 },
            chosen,
          );
    if ('kind' in remedy) {
      return remedy;
    }
    const { plan } = await planJournal(session, { ...journal, remedy }, unfinished?.remaining, now, gaps);
    onRemedy(remedy);
    return { kind: 'plan', plan };
  };
}
