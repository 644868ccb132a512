import type { MaintenancePlan, PlanStep } from './plan.js';

const stoppable: ReadonlySet<PlanStep['kind']> = new Set([
  'save-snapshot',
  'load-test',
  'change-keys',
  'await-member',
  'replace-data',
]);

/** True for a step that ends in the middle when the run is stopped, because that leaves nothing half done. */
export const stopsAtOnce = ({ kind }: PlanStep): boolean => stoppable.has(kind);

/** True for a plan that has only the steps that are left, so that it can be made again after any end. */
export function canResume({ action, steps }: MaintenancePlan): boolean {
  return (
    action === 'reclaim' ||
    action === 'replace-member' ||
    steps.some(({ kind }) => kind === 'await-member' || kind === 'change-keys')
  );
}

export const restartAdvice = 'Run it again to resume: what is done stays done';
