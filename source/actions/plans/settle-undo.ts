import type { MaintenancePlan } from './plan.js';
import type { StepOutcome } from './steps.js';

/** Returns the plan with the undo command that names its write. Undefined if it has none, or the write is not proven. */
export function settleUndo(
  plan: MaintenancePlan,
  steps: readonly StepOutcome[],
): MaintenancePlan | undefined {
  const write = steps.at(-1)?.write;
  const command = write?.kind === 'written' ? plan.createUndoCommand?.(write.revision) : undefined;
  return command && { ...plan, undoCommands: [command] };
}
