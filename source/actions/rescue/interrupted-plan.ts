import { safeText } from '../../base/text/safe-text.js';
import { message, type Text } from '../../messages/message.js';
import { type PlanDraft, type PlanResult, refusePlan } from '../plans/plan.js';
import { passCheck } from '../plans/plan-checks.js';
import { formatSteps, startLines } from '../recovery/steps.js';
import type { LocalMember } from './local-member.js';
import { createFinishingStep } from './replace-data.js';

/** Plans the rest of a swap that a crash of the host interrupted. The new data was already verified and confirmed. */
export function planInterruptedSwap(
  action: Extract<PlanDraft['action'], 'rescue' | 'rejoin'>,
  member: LocalMember,
  obstacle: Text | undefined,
): PlanResult<PlanDraft> {
  const { name, directories, etcd } = member;
  const data = safeText(directories.data);
  if (obstacle !== undefined) {
    return refusePlan(message`the swap of ${data} was interrupted, and cannot be finished: ${obstacle}`);
  }
  return {
    kind: 'plan',
    plan: {
      action,
      title: `Finish the interrupted swap of ${data}`,
      found: [`${data} has neither its old data nor the new data in place.`],
      happens: ['Completes the renames. The old data stays in a directory whose name begins with "before-".'],
      sameAs: [],
      checks: [passCheck('the new data was complete before the swap began')],
      undo: 'Stop etcd, and exchange the new data with the old.',
      confirmation: safeText(name),
      clusterId: 0n,
      evidence: undefined,
      steps: [createFinishingStep(member)],
      next: formatSteps([{ text: 'Here: start etcd, unless it runs by now', lines: startLines(etcd) }]),
    },
  };
}
