import assert from 'node:assert/strict';
import type { MaintenancePlan } from '../../../source/actions/plans/plan.js';
import { passCheck } from '../../../source/actions/plans/plan-checks.js';
import { rowText } from '../../../source/base/text/rows.js';
import { createConfirmation } from '../../../source/inspector/actions/dialog.js';
import { initialActions } from '../../../source/inspector/actions/state.js';
import { dialogView } from '../../../source/inspector/actions/view/dialog.js';
import { dialogRoom } from '../../../source/inspector/components/dialog.js';

const room = dialogRoom({ columns: 80, rows: 24 });

/** Returns the dialog of a plan at 80×24, where changes are allowed. */
export function drawPlan(plan: MaintenancePlan) {
  const state = { ...initialActions, isWritable: true, dialog: createConfirmation(plan) };
  const { lines, prompt } = dialogView(state, room, { nowMs: 0 }) ?? assert.fail();
  return { text: lines.map(rowText).join('\n'), fits: lines.length <= room.rows && prompt !== undefined };
}

/** Asserts that the plan needs no scrolling at 80×24 if all its checks pass. Returns its text. */
export function assertPlanFits(plan: MaintenancePlan): string {
  const { text, fits } = drawPlan({ ...plan, checks: [passCheck('a leader')] });
  assert.ok(fits, text);
  return text;
}
