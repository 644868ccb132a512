import { hasAlarm } from '../../triage/evidence/cluster/storage.js';
import type { MaintenancePlan, PlanStep, WriteStep } from './plan.js';

export const shortConfirmation = 'y';

/** A lease can end before the undo, and take the key with it or leave it without an owner. */
function keepsLease({ before, value, lease, ttlSeconds }: WriteStep): boolean {
  if (before === undefined) {
    return true;
  }
  return value === undefined
    ? before.lease === 0n
    : ttlSeconds === undefined && (lease === 'keep' || lease === before.lease);
}

/** A new key needs no way back, because a deletion undoes it. */
function changesOneKeyReversibly(step: PlanStep): boolean {
  switch (step.kind) {
    case 'write':
      return (step.before === undefined || step.effect.wayBack !== 'none') && keepsLease(step);
    case 'change-keys': {
      const { wayBack } = step.effect;
      if (step.details['planned'] !== 1) {
        return false;
      }
      if (wayBack === 'none') {
        return step.change === 'restore';
      }
      if (step.change === 'delete') {
        return wayBack.hasNoLease === true;
      }
      // A write that replaces a value may also replace a lease. A move also deletes its source.
      const canBeUndone =
        step.change === 'move' ? wayBack.hasNoLease === true : ['copy', 'import'].includes(step.change);
      return canBeUndone && !wayBack.isOnlyCopy;
    }
    default:
      return false;
  }
}

/**
 * True if the inspector accepts `y` in place of the cluster's name: for a change of one key that can be undone. A plan
 * for a key of Kubernetes always has a warning, and a full cluster refuses the write that undoes a deletion.
 */
export function acceptsShortConfirmation(plan: MaintenancePlan): boolean {
  const { steps, checks, evidence, isBypass, hasUnselectedMarks } = plan;
  return (
    steps.length === 1 &&
    steps.every(changesOneKeyReversibly) &&
    checks.every(({ result }) => result === 'passed') &&
    isBypass !== true &&
    hasUnselectedMarks !== true &&
    evidence !== undefined &&
    !hasAlarm(evidence, 'NOSPACE')
  );
}
