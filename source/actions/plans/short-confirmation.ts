import { hasAlarm } from '../../triage/evidence/cluster/storage.js';
import type { KeysStep, MaintenancePlan, PlanStep, WriteStep } from './plan.js';

export const shortConfirmation = 'y';

/** A lease can end before the undo, and take the key with it or leave it without an owner. */
function keepsLease({ before, value, lease, ttlSeconds }: WriteStep): boolean {
  if (before === undefined) {
    return true;
  }
  const isDeletion = value === undefined;
  if (isDeletion) {
    return before.lease === 0n;
  }
  return ttlSeconds === undefined && (lease === 'keep' || lease === before.lease);
}

function canUndoKeys({ change, effect: { wayBack } }: KeysStep): boolean {
  // An undelete only creates keys.
  if (wayBack === 'none') {
    return change === 'restore';
  }
  // `isOnlyCopy` is true if a copy, an import or a move replaces a value, and so perhaps a lease.
  switch (change) {
    case 'delete':
      return wayBack.hasNoLease === true;
    case 'move':
      return wayBack.hasNoLease === true && !wayBack.isOnlyCopy;
    case 'copy':
    case 'import':
      return !wayBack.isOnlyCopy;
    case 'restore':
      // An undo has no undo.
      return false;
  }
}

/** A new key needs no way back, because a deletion undoes it. */
function changesOneKeyReversibly(step: PlanStep): boolean {
  switch (step.kind) {
    case 'write':
      return (step.before === undefined || step.effect.wayBack !== 'none') && keepsLease(step);
    case 'change-keys':
      return step.details['planned'] === 1 && canUndoKeys(step);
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
