/** The evidence and the advice for a program of the control plane that runs as a systemd unit. */

import { safeText } from '../../../../base/text/safe-text.js';
import { controlUnits } from '../../../../etcd/distributions/steps/operations.js';
import { reloadUnits, showService } from '../../../../etcd/distributions/supervisors/unit.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import type { ComponentUnit } from '../../../evidence/kubernetes/evidence.js';
import { isUnitDown, needsOnlyStart } from '../../../evidence/kubernetes/host-state.js';
import type { Advice } from '../../../result/finding.js';
import { buildStep, joinAdvice } from '../../advice.js';
import { adviseOnHostMemory } from './memory-kill.js';

/** Parts of the evidence. */
export function describeUnit(found: ComponentUnit | undefined): readonly string[] {
  if (found === undefined) {
    return [];
  }
  const { unit, state, end, isDisabled, needsReload } = found;
  const name = `${safeText(unit)}.service`;
  const activity = state === 'restarting' ? 'waits for its restart' : 'does not run';
  return [
    ...(isUnitDown(found) ? [`${name} ${activity}${end === undefined ? '' : `: ${end.text}`}`] : []),
    ...(isUnitDown(found) && isDisabled ? ['the unit is disabled'] : []),
    ...(needsReload ? [`systemd has not loaded the changed files of ${name}`] : []),
  ];
}

/** @param needsReload true if the operator may have edited the unit */
function adviseStart({ unit, isDisabled }: ComponentUnit, next: string, needsReload: boolean): Advice {
  return buildStep(
    next,
    ...(needsReload ? [reloadUnits.command] : []),
    ...(isDisabled ? [controlUnits('enable', [unit])] : []),
    controlUnits('restart', [unit]),
  );
}

/** Adds the restart after a correction. Unlike the kubelet, systemd does not act on a changed file. */
export const addRestart = (advice: Advice, unit: ComponentUnit | undefined): Advice =>
  unit === undefined
    ? advice
    : joinAdvice(advice, adviseStart(unit, `restart ${safeText(unit.unit)}.service`, true));

/** The advice for a unit that is down, if its log names no cause. */
export function adviseOnEnd(found: ComponentUnit): Advice {
  const { unit, end, needsReload } = found;
  const name = `${safeText(unit)}.service`;
  if (needsOnlyStart(found)) {
    return adviseStart(found, `start ${name}, unless it was stopped on purpose`, needsReload);
  }
  const search = buildStep(
    `find in the journal why ${name} has ended, and correct that`,
    ...showService(unit),
  );
  const limit = buildStep(
    'raise or remove the MemoryMax of the unit, if it has one',
    hostCommand('systemctl', 'show', '--property=MemoryMax', unit),
  );
  return addRestart(end?.reason === 'oom-kill' ? joinAdvice(limit, adviseOnHostMemory) : search, found);
}
