/** Makes the plan of a new or an unfinished repair. */

import type { PlanCheck, PlanDraft } from '../../../actions/plans/plan.js';
import type { Journal } from '../../../actions/repair/journal.js';
import { focusOn, onMember } from '../../../actions/repair/local-members.js';
import type { RemedyContext, RemedyStep } from '../../../actions/repair/remedy.js';
import { addKeptData, type Repair } from '../../../actions/repair/repair-plan.js';
import { listRemainingSteps } from '../../../actions/repair/resume.js';
import type { RepairSession } from './session.js';

export type PlannedRepair = Repair & { readonly plan: PlanDraft };

/** @param remaining the steps from `judgeJournal`, if the repair is resumed */
export function planJournal(
  session: RepairSession,
  journal: Journal,
  remaining: readonly RemedyStep[] | undefined,
  context: RemedyContext,
  checks: readonly PlanCheck[],
): Promise<PlannedRepair> {
  const diagnosis = focusOn(context, journal.remedy.member);
  return onMember(journal.remedy.member, async () => {
    const isResumed = remaining !== undefined;
    const steps = remaining ?? (await listRemainingSteps(journal, session));
    const preview = await session.preview(journal, steps);
    const repair = { journal: addKeptData(journal, preview), isResumed, steps, preview };
    const login = await session.checkLogin(repair, diagnosis);
    return { ...repair, plan: await session.plan(repair, diagnosis, [...checks, ...login]) };
  });
}
