/** Makes the plan of a new or an unfinished repair. */

import type { PlanCheck, PlanDraft } from '../../../actions/plans/plan.js';
import { listBreaks } from '../../../actions/repair/choose-remedy.js';
import type { Journal } from '../../../actions/repair/journal.js';
import { omitNeedlessRestarts } from '../../../actions/repair/needless-restarts.js';
import type { RemedyContext, RemedyStep } from '../../../actions/repair/remedy.js';
import { addKeptData, type Repair } from '../../../actions/repair/repair-plan.js';
import { explainStale, listRemainingSteps } from '../../../actions/repair/resume.js';
import { hasRivalQuorum } from '../../../triage/etcd/rival-quorum.js';
import type { RepairSession } from './session.js';

export type PlannedRepair = Repair & { readonly plan: PlanDraft };

/** @returns the steps that are left, and the reason why they must not run any more, if there is one */
export async function examineUnfinished(
  session: RepairSession,
  journal: Journal,
  diagnosis: RemedyContext,
): Promise<{ readonly remaining: readonly RemedyStep[]; readonly stale: string | undefined }> {
  const remaining = await omitNeedlessRestarts(
    journal,
    await listRemainingSteps(journal, session),
    diagnosis,
    session.invocation.io.now(),
  );
  const stale = explainStale(journal, remaining, {
    choices: diagnosis.choices,
    isHealthy: listBreaks(diagnosis.findings).length === 0,
    isServing: await session.holds({ kind: 'member-serves' }),
    hasRival: hasRivalQuorum(diagnosis.etcd),
    nowMs: session.invocation.io.now(),
  });
  return { remaining, stale };
}

/** @param remaining the steps from `examineUnfinished`, if the repair is resumed */
export async function planJournal(
  session: RepairSession,
  journal: Journal,
  remaining: readonly RemedyStep[] | undefined,
  diagnosis: RemedyContext,
  checks: readonly PlanCheck[],
): Promise<PlannedRepair> {
  const isResumed = remaining !== undefined;
  const steps = remaining ?? (await listRemainingSteps(journal, session));
  const preview = await session.preview(journal, steps);
  const repair = { journal: addKeptData(journal, preview), isResumed, steps, preview };
  const login = await session.checkLogin(repair, diagnosis);
  return { ...repair, plan: await session.plan(repair, diagnosis, [...checks, ...login]) };
}
