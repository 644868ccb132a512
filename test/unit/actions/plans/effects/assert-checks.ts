import assert from 'node:assert/strict';
import type { PlanCheck } from '../../../../../source/actions/plans/plan.js';
import { renderPlain } from '../../../../../source/messages/render.js';

/** The decision of a check, and the facts that its text must have. */
export type Expected = readonly [decision: PlanCheck['result'] | `doubt ${string}`, facts: RegExp];

/** Asserts all checks, in their order. */
export function assertChecks(checks: readonly PlanCheck[], ...expected: readonly Expected[]): void {
  const actual = checks.map(({ result, doubt, text }, index) => {
    const facts = expected[index]?.[1];
    return [doubt === undefined ? result : `doubt ${doubt}`, facts?.test(renderPlain(text)) ? facts : text];
  });
  assert.deepEqual(actual, expected);
}

/** Asserts the checks that have not passed. */
export function assertObjections(checks: readonly PlanCheck[], ...expected: readonly Expected[]): void {
  assertChecks(
    checks.filter(({ result }) => result !== 'passed'),
    ...expected,
  );
}
