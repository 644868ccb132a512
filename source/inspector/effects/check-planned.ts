import type { MaintenancePlan } from '../../actions/plans/plan.js';
import type { Services } from './services.js';

/** Adds the checks of its effects to a plan before a dialog shows it. Any other result of planning stays as it is. */
export async function checkPlanned<
  Planned extends { readonly kind: string; readonly plan?: MaintenancePlan },
>(planned: Planned, services: Services): Promise<Planned> {
  if (planned.plan === undefined) {
    return planned;
  }
  const { checkPlan } = await import('../../actions/plans/effects/check-plan.js');
  const { addIdentity } = await import('../../actions/plans/same-cluster.js');
  return { ...planned, plan: await addIdentity(await checkPlan(planned.plan, services), services) };
}
