/** Keeps a repair from acting on evidence that has gaps, unless the operator confirms them. */

import { shellWord } from '../../../node-core/shared/shell-word.js';
import { describeGaps, type Gap } from '../../host/probe-budget.js';
import { hostCommand, onExamined } from '../../messages/typed-command.js';
import type { Examined } from '../../triage/result/diagnosis.js';
import { listGaps } from '../../triage/result/gaps.js';
import type { PlanCheck } from '../plans/plan.js';
import { unreadCheck } from '../plans/plan-checks.js';
import { hasChoice } from './choices.js';
import { type Choices, type Refusal, type RepairContext, refuse } from './remedy.js';

/**
 * A flag such as `--from` replaces etcd's data whatever is broken, so it needs complete evidence up to the consensus
 * link.
 */
export const listRepairGaps = (examined: Examined, choices: Choices): readonly Gap[] =>
  listGaps(examined, hasChoice(choices) ? 'consensus' : undefined);

type Evidence = Pick<RepairContext, 'examined' | 'choices' | 'confirmedGaps'>;

export const listOpenGaps = ({ examined, choices, confirmedGaps = [] }: Evidence): readonly Gap[] =>
  listRepairGaps(examined, choices).filter(
    ({ isTentative, probe }) => isTentative !== true && !confirmedGaps.some((gap) => gap.probe === probe),
  );

const explain = (gaps: readonly Gap[]): string | undefined =>
  gaps.length === 0 ? undefined : `the diagnosis is incomplete: ${describeGaps(gaps)}`;

/** Returns a clause that follows "because". Undefined if the evidence is complete enough to act on. */
export const explainGaps = (context: Evidence): string | undefined => explain(listOpenGaps(context));

/** @param unread the reads that failed while the steps were planned */
export function checkGaps(context: Evidence, unread: readonly Gap[]): readonly PlanCheck[] {
  const reason = explain([...unread, ...listOpenGaps(context)]);
  return reason === undefined ? [] : [unreadCheck('incomplete-evidence', reason)];
}

/** @param confirmation the name that confirms the plan, if there is a plan */
export function refuseGaps(context: Evidence, confirmation?: string): Refusal | undefined {
  const reason = explainGaps(context);
  const [question, command] = listOpenGaps(context).some((gap) => gap.isFailedRead)
    ? ['why the read fails', hostCommand('dmesg', '--level=err,warn')]
    : ['what is overloaded or hangs', hostCommand('uptime')];
  const text = `Find out ${question}, and correct it. Then run the same repair again`;
  const anyway =
    confirmation === undefined
      ? ''
      : `. To repair anyway, read the plan with --dry-run, then add --confirm ${shellWord(confirmation)}`;
  return reason === undefined ? undefined : refuse(reason + anyway, text, [command, onExamined('triage')]);
}
