import { recallDeletion } from '../../../actions/keys/delete-plan.js';
import { recallImport } from '../../../actions/keys/import-plan.js';
import { recallPut } from '../../../actions/keys/recall-put.js';
import { recallTransfer } from '../../../actions/keys/transfer-plan.js';
import { prepareUndo, type UndoRequest } from '../../../actions/keys/undo-plan.js';
import { type PlanResult, refusePlan } from '../../../actions/plans/plan.js';
import type { UndoableChange } from '../../../actions/plans/undoable.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { Services } from '../../effects/services.js';
import type { ActionsEffect } from '../state.js';
import { readKeyFile } from './import.js';
import { createUndoPorts } from './keys.js';

/** Plans the undo of a change of this session, as the command `undo` does. Never rejects. */
export async function planUndo(
  { change, title, contextName }: Extract<ActionsEffect, { type: 'plan-undo' }>,
  services: Services,
  signal: AbortSignal,
): Promise<PlanResult> {
  try {
    const ports = { ...createUndoPorts(services), signal };
    const { revision, proof, command } = change;
    const request = { ...(await recall(change, signal)), revision, proof, command, bypasses: false };
    const planned = await prepareUndo(ports, request, contextName);
    return planned.kind === 'plan'
      ? { ...planned, plan: { ...planned.plan, title: `Undo: ${title}` } }
      : planned;
  } catch (error) {
    return refusePlan(safeText(explainError(error)));
  }
}

async function recall(
  change: UndoableChange,
  signal: AbortSignal,
): Promise<Omit<UndoRequest, 'revision' | 'bypasses'>> {
  switch (change.change) {
    case 'put':
      return recallPut(change.key);
    case 'delete':
      return recallDeletion(change.selection, change.revision);
    case 'import':
      return recallImport(await readKeyFile(change.path, { signal }), change.path);
    default:
      return recallTransfer({ ...change, overwrites: true, bypasses: false }, change.revision);
  }
}
