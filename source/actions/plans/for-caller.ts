/** Planners write their commands for a root shell. This adapts a plan to the caller. */

import { addSudoInText, addSudoToScript } from '../../base/sudo/embedded-commands.js';
import type { CommandFlags } from '../../etcd/distributions/typed-command.js';
import type { MaintenancePlan } from './plan.js';

export function adaptPlan(plan: MaintenancePlan, { sudo }: CommandFlags): MaintenancePlan {
  const { happens, checks, instead, start, next } = plan;
  return sudo === undefined
    ? plan
    : {
        ...plan,
        happens: happens.map((text) => addSudoInText(text, sudo)),
        checks: checks.map((check) => ({ ...check, text: addSudoInText(check.text, sudo) })),
        instead: instead && addSudoInText(instead, sudo),
        ...(start && { start: addSudoToScript(start, sudo) }),
        ...(next && { next: addSudoToScript(next, sudo) }),
      };
}
