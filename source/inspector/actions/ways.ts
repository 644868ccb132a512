/** The list of ways out of an outage in which each way can lose writes. */

import { clampIndex } from '../../base/text/list-window.js';
import { step } from '../state/step.js';
import type { WayFieldDialog, WaysDialog } from './dialog.js';
import { isOfRepair, planRepair } from './repair.js';
import type { ActionsState, ActionsStep } from './state.js';

export function moveAmongWays(state: ActionsState, dialog: WaysDialog, by: number): ActionsStep {
  const { cursor, ways } = dialog;
  const first = by === Number.POSITIVE_INFINITY ? by : 0;
  const moved = clampIndex(cursor === undefined ? first : cursor + by, ways.length);
  return step({ ...state, dialog: { ...dialog, cursor: moved } });
}

export function chooseWay(state: ActionsState, list: WaysDialog): ActionsStep {
  const way = list.cursor === undefined ? undefined : list.ways[list.cursor];
  if (way?.field !== undefined) {
    return step({ ...state, dialog: { kind: 'way-field', list, way, field: way.field, text: '' } });
  }
  return way === undefined ? step(state) : planRepair(state, { flags: way.flags, list });
}

/** The value is joined to its flag, so that it cannot become a flag itself. */
export function submitWayField(state: ActionsState, { list, way, field, text }: WayFieldDialog): ActionsStep {
  const value = text.trim();
  return value === ''
    ? step(state)
    : planRepair(state, { flags: [...way.flags, `${field.flag}=${value}`], list });
}

/** Leads from a way that was not started back to the list, so that the operator can compare plans. */
export function returnToWays(state: ActionsState): ActionsStep | undefined {
  const { dialog, repairChoice } = state;
  if (dialog?.kind === 'way-field') {
    return step({ ...state, dialog: dialog.list });
  }
  const isUnstarted =
    dialog?.kind === 'repaired'
      ? dialog.steps.length === 0
      : isOfRepair(dialog) && dialog?.kind !== 'running';
  return isUnstarted && repairChoice?.list !== undefined
    ? step({ ...state, dialog: repairChoice.list }, [{ type: 'stop-repair' }])
    : undefined;
}
