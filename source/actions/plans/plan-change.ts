/**
 * The checks of a host are made with the plan, and the steps themselves follow from the host's state. So a plan with
 * host steps is made again after a wait, and runs only if it is still the plan that the operator has confirmed.
 */

import { message, type Text } from '../../messages/message.js';
import { failedChecks, listNewDoubts, type MaintenancePlan, type PlanResult, type PlanStep } from './plan.js';
import { listEffects, nameStep } from './step-kinds.js';

export const hasHostSteps = (plan: MaintenancePlan): boolean =>
  plan.steps.some((step) => listEffects(step, plan).some(({ kind }) => kind === 'changes-host'));

/** A plan can differ once because a probe has timed out, or because it has caught another phase of a crash loop. */
const attemptsMax = 3;

/**
 * Returns a clause that says what has changed, or undefined if the confirmed plan may run. A difference counts if each
 * attempt finds one. `needless` counts at once: no timeout gives that result, and a later timeout could hide it.
 */
export async function findPlanChange(
  confirmed: MaintenancePlan,
  planAgain: () => Promise<PlanResult>,
): Promise<Text | undefined> {
  for (let attempt = 1; ; attempt += 1) {
    const planned = await planAgain();
    const change = planned.kind === 'plan' ? comparePlans(confirmed, planned.plan) : planned.reason;
    if (change === undefined || planned.kind === 'needless' || attempt === attemptsMax) {
      return change;
    }
  }
}

function comparePlans(confirmed: MaintenancePlan, plan: MaintenancePlan): Text | undefined {
  const doubts = listNewDoubts(plan, confirmed).filter(({ isInconclusive }) => isInconclusive !== true);
  const [obstacle] = [...failedChecks(plan.checks), ...doubts];
  if (obstacle !== undefined) {
    return obstacle.text;
  }
  if (plan.title !== confirmed.title) {
    return message`the plan would now be “${plan.title}”`;
  }
  return compareSteps(confirmed.steps.filter(hasSignature), plan.steps.filter(hasSignature));
}

const readSignature = (step: PlanStep): string | undefined =>
  step.kind === 'host-command' || step.kind === 'replace-data' ? step.signature : nameStep(step);

const hasSignature = (step: PlanStep): boolean => readSignature(step) !== undefined;

function compareSteps(before: readonly PlanStep[], now: readonly PlanStep[]): string | undefined {
  const findUnmatched = (steps: readonly PlanStep[], others: readonly PlanStep[]) =>
    steps.find((step) => !others.some((other) => readSignature(other) === readSignature(step)));
  const [added, dropped] = [findUnmatched(now, before), findUnmatched(before, now)];
  if (added !== undefined) {
    const isAltered = before.some((step) => nameStep(step) === nameStep(added));
    return isAltered
      ? `the step “${nameStep(added)}” would not do what the plan has shown`
      : `the plan would now have the step “${nameStep(added)}”`;
  }
  if (dropped !== undefined) {
    return `the plan would no longer have the step “${nameStep(dropped)}”`;
  }
  return before.map(readSignature).join() === now.map(readSignature).join()
    ? undefined
    : 'the steps would now run in another order';
}
