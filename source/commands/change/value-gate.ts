/** No list of names recognizes every secret, so output that nobody reads before the change has no values. */

import type { MaintenancePlan } from '../../actions/plans/plan.js';
import type { Invocation } from '../shared/command.js';

/** True if the operator has asked for values, or reads them at a prompt or in a dry run. */
export function mayShowValues({ flags, io }: Invocation): boolean {
  if (flags.has('show-secrets') || flags.has('dry-run')) {
    return true;
  }
  const isConfirmed = flags.has('yes') || flags.has('confirm');
  return !isConfirmed && (io.stdin.isTTY === true || io.screen !== undefined);
}

/** Returns the plan as this command may print it. The keys and the sizes of their values always stay. */
export function gateValues(plan: MaintenancePlan, invocation: Invocation): MaintenancePlan {
  const { action, preview = [], sameAs } = plan;
  if (mayShowValues(invocation) || !preview.some(({ isValue }) => isValue)) {
    return plan;
  }
  return {
    ...plan,
    // The command of a deletion is the only one that is known to lack the value.
    sameAs: action === 'delete' ? sameAs : [],
    preview: [
      ...preview.filter(({ isValue }) => !isValue),
      { lines: ['values are not printed; --dry-run shows them before a change'] },
    ],
  };
}
