import { failedChecks, type PlanCheck } from '../../../../source/actions/plans/plan.js';
import { assertChecks } from './effects/assert-checks.js';

/** Asserts the checks that refuse a plan, in their order. Without a pattern, none may refuse it. */
export function assertRefusals(checks: readonly PlanCheck[], ...facts: readonly RegExp[]): void {
  assertChecks(failedChecks(checks), ...facts.map((each) => ['failed', each] as const));
}
