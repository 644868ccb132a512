import type { MaintenancePlan } from './plan.js';

/** True for a plan that has only the steps that are left, so that it can be made again after any end. */
export function canResume({ action, steps }: MaintenancePlan): boolean {
  return (
    action === 'reclaim' ||
    action === 'revoke-leases' ||
    action === 'replace-member' ||
    steps.some(({ kind }) => kind === 'await-member' || kind === 'change-keys')
  );
}

export const restartAdvice = 'Run it again to resume: what is done stays done';
