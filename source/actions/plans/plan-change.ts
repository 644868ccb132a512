/**
 * The checks of a host are made with the plan, and the steps themselves follow from the host's state. So a plan with
 * host steps is made again after a wait, and runs only if it is still the plan that the operator has confirmed.
 */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { message, type Text } from '../../messages/message.js';
import {
  failedChecks,
  type HostPlan,
  listNewDoubts,
  type PlanDraft,
  type PlanResult,
  type PlanStep,
  refusePlan,
} from './plan.js';
import { nameStep } from './step-kinds.js';

export type Recheck =
  /** `plan` is the confirmed plan, with its unordered steps in the order of `latest`. */
  | { readonly kind: 'holds'; readonly plan: HostPlan; readonly latest: PlanDraft }
  /** `change` is a clause that says what has changed. */
  | { readonly kind: 'changed'; readonly change: Text };

/** A plan can differ once because a probe has timed out, or because it has caught another phase of a crash loop. */
const attemptsMax = 3;

/**
 * A difference counts if each attempt finds one. `needless` counts at once: no timeout gives that result, and a later
 * timeout could hide it.
 */
export async function recheckPlan(
  confirmed: HostPlan,
  planAgain: () => Promise<PlanResult<PlanDraft>>,
): Promise<Recheck> {
  for (let attempt = 1; ; attempt += 1) {
    const planned = await planAgain().catch((error: unknown) =>
      error instanceof ExpectedError ? refusePlan(safeText(error.message)) : Promise.reject(error),
    );
    const recheck = judgePlanned(confirmed, planned);
    if (recheck.kind === 'holds' || planned.kind === 'needless' || attempt === attemptsMax) {
      return recheck;
    }
  }
}

function judgePlanned(confirmed: HostPlan, planned: PlanResult<PlanDraft>): Recheck {
  if (planned.kind !== 'plan') {
    return { kind: 'changed', change: planned.reason };
  }
  const latest = planned.plan;
  const change = comparePlans(confirmed, latest);
  if (change !== undefined) {
    return { kind: 'changed', change };
  }
  const steps = adoptOrder(confirmed.steps, latest.steps, isUnordered);
  return { kind: 'holds', plan: { ...confirmed, steps }, latest };
}

/** Puts the movable steps of `latest`, in their order, into the places of the movable steps of `confirmed`. */
export function adoptOrder<Step>(
  confirmed: readonly Step[],
  latest: readonly Step[],
  isMovable: (step: Step) => boolean,
): readonly Step[] {
  const movable = latest.filter(isMovable);
  return confirmed.map((step) => (isMovable(step) ? (movable.shift() ?? step) : step));
}

const isUnordered = (step: PlanStep): boolean => step.kind === 'host-command' && step.isUnordered === true;

function comparePlans(confirmed: PlanDraft, plan: PlanDraft): Text | undefined {
  const doubts = listNewDoubts(plan, confirmed).filter(({ isInconclusive }) => isInconclusive !== true);
  const [obstacle] = [...failedChecks(plan.checks), ...doubts];
  if (obstacle !== undefined) {
    return obstacle.text;
  }
  // The title of a rejoin names the voters, which another join changes. Its step has the cluster's id.
  if (plan.title !== confirmed.title && plan.action !== 'rejoin') {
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
  const readOrder = (steps: readonly PlanStep[]) =>
    steps.map((step) => (isUnordered(step) ? 'unordered' : readSignature(step))).join();
  return readOrder(before) === readOrder(now) ? undefined : 'the steps would now run in another order';
}
