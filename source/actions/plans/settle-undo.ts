/** A plan's undo commands exist only for a run: a plan that has not run has nothing to take back. */

import { listStatuses } from '../../triage/evidence/cluster/responding-members.js';
import { findStep, type MaintenancePlan } from './plan.js';
import { joinRevisions } from './revision-ranges.js';
import type { StepOutcome } from './steps.js';
import { fitsInCommand, formatProof, type UndoProof } from './undo-proof.js';

/** Returns the plan as it is shown before its run. Only a repair names its way back first, because it can end the session. */
export const withholdUndoCommands = (plan: MaintenancePlan): MaintenancePlan =>
  plan.action === 'repair' ? plan : { ...plan, undoCommands: [] };

/** Returns the plan with the undo for a run that has not ended, or never will. */
export const openUndo = (plan: MaintenancePlan): MaintenancePlan =>
  addProof(plan, { writes: [], isComplete: false });

/** Returns the plan with the undo of its ended run. Undefined if the run has changed nothing, or has no such command. */
export function settleUndo(
  plan: MaintenancePlan,
  steps: readonly StepOutcome[],
): MaintenancePlan | undefined {
  return plan.undoCommands?.length && steps.length === plan.steps.length
    ? settleLastStep(plan, steps.at(-1))
    : undefined;
}

/** Returns the plan with its undo commands, or undefined if its last step has left nothing to undo. */
export function settleLastStep(
  plan: MaintenancePlan,
  step: StepOutcome | undefined,
): MaintenancePlan | undefined {
  if (step === undefined) {
    return undefined;
  }
  // Only a change of keys has a proof.
  if (plan.undoable === undefined) {
    return step.outcome === 'done' ? plan : undefined;
  }
  const proof = proveStep(step);
  const hasWrittenNothing = proof.isComplete && proof.writes.length === 0;
  return hasWrittenNothing ? undefined : addProof(plan, proof);
}

function proveStep({ write, keys, mayBeApplied }: StepOutcome): UndoProof {
  if (write?.kind === 'written') {
    return { writes: [[write.revision, write.revision]], isComplete: true };
  }
  if (keys === undefined) {
    return { writes: [], isComplete: mayBeApplied !== true };
  }
  const all = joinRevisions(keys.writes.map(({ revision }) => revision));
  if (fitsInCommand(all)) {
    return { writes: all, isComplete: keys.end !== undefined };
  }
  // The command names only the first revision and the unsealed revisions. An undo recognizes the rest by the seal.
  const unsealed = keys.writes.filter(({ isSealed }, at) => at === 0 || !isSealed);
  return { writes: joinRevisions(unsealed.map(({ revision }) => revision)), isComplete: false };
}

function addProof(plan: MaintenancePlan, ofRun: UndoProof): MaintenancePlan {
  const { undoable, undoCommands: [first, ...others] = [], evidence, steps } = plan;
  if (undoable === undefined || first?.program !== 'etcdscope') {
    return plan;
  }
  const statuses = evidence === undefined ? [] : listStatuses(evidence);
  const raft = {
    term: Math.max(0, ...statuses.map(({ term }) => term)),
    index: Math.max(0, ...statuses.map(({ raftIndex }) => raftIndex)),
  };
  const proof = { ...ofRun, raft, seal: findStep({ steps }, 'change-keys')?.seal };
  const command = { ...first, words: [...first.words, `--proof=${formatProof(proof)}`] };
  return { ...plan, undoable: { ...undoable, proof, command }, undoCommands: [command, ...others] };
}
