import type { SizeChange, StepOutcome } from './steps.js';

/** Joins the changes of each member: from its size before the first step to its size after the last step. */
export function joinSizes(steps: readonly Pick<StepOutcome, 'sizes'>[]): readonly SizeChange[] {
  const joined = new Map<string, SizeChange>();
  for (const change of steps.flatMap(({ sizes }) => sizes)) {
    joined.set(change.member, { ...change, before: joined.get(change.member)?.before ?? change.before });
  }
  return [...joined.values()];
}
