import { type MaintenancePlan, type PlanResult, refusePlan } from '../../actions/plans/plan.js';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Text } from '../../messages/message.js';
import type { Services } from './services.js';

interface Planned {
  readonly kind: string;
  readonly plan?: MaintenancePlan;
  readonly reason?: Text;
}

/** The steps identify a plan, because a dialog shows an adapted copy of it. */
const planners = new WeakMap<MaintenancePlan['steps'], () => Promise<Planned>>();

/**
 * Makes a plan for a dialog, and adds the checks of its effects. Any other result of planning stays as it is. A plan that
 * may have read two histories is made again.
 */
export async function checkPlanned<Result extends Planned>(
  prepare: () => Promise<Result>,
  services: Services,
): Promise<Result> {
  let isOutdated = false;
  const stopListening = services.client.onDiscontinuity(() => {
    isOutdated = true;
  });
  const planned = await planOnce(prepare, services).finally(stopListening);
  return isOutdated && planned.plan !== undefined ? checkPlanned(prepare, services) : planned;
}

async function planOnce<Result extends Planned>(
  prepare: () => Promise<Result>,
  services: Services,
): Promise<Result> {
  const planned = await prepare();
  if (planned.plan === undefined) {
    return planned;
  }
  planners.set(planned.plan.steps, () => checkPlanned(prepare, services));
  const { checkPlan } = await import('../../actions/plans/effects/check-plan.js');
  const { addIdentity } = await import('../../actions/plans/same-cluster.js');
  return { ...planned, plan: await addIdentity(await checkPlan(planned.plan, services), services) };
}

/** Repeats the planning of `checkPlanned`, so that the operator confirms a plan of the present state. Never rejects. */
export async function renewPlan({ steps }: MaintenancePlan): Promise<PlanResult> {
  try {
    const planned = await planners.get(steps)?.();
    return planned?.plan === undefined
      ? refusePlan(
          planned?.reason ?? 'the data has changed since the plan was made. Choose the action again.',
        )
      : { kind: 'plan', plan: planned.plan };
  } catch (error) {
    return refusePlan(safeText(explainError(error)));
  }
}
