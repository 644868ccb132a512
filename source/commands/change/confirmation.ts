import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { isNamedLikeMember, stateClusterName } from '../../actions/plans/confirmation.js';
import { listDoubts, type MaintenancePlan, type PlanDraft } from '../../actions/plans/plan.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { renderForCaller } from '../../messages/caller.js';
import { doubtSign } from '../../triage/result/repair-advice.js';
import { askLine } from '../shared/ask-line.js';
import { type CommandIo, type Invocation, parseTextFlag, UsageError } from '../shared/command.js';

/** @throws ExpectedError if `--confirm` has another name, or the plan has a doubt and only `--yes` is given */
export function isConfirmedByFlags(plan: PlanDraft, flags: Invocation['flags']): boolean {
  const [given, name] = [parseTextFlag(flags, 'confirm'), plan.confirmation];
  if (given !== undefined && given !== name) {
    throw new ExpectedError(`not confirmed: --confirm is not ${name}; nothing was done`);
  }
  const doubts = listDoubts(plan).map(({ text }) => dropPeriod(renderForCaller(text)));
  if (given === undefined && flags.has('yes') && doubts.length > 0) {
    throw new ExpectedError(
      `nothing was done, because --yes is not enough for this plan: ${doubts.join('; ')} (${doubtSign} above). If the plan is right, run the command without --yes, or add --confirm ${shellWord(name)}`,
    );
  }
  return given !== undefined || flags.has('yes');
}

/**
 * Asks the operator to type the name of the cluster. @throws UsageError without a terminal: only --yes works
 * there
 */
export async function confirmPlan(plan: MaintenancePlan, io: CommandIo): Promise<void> {
  if (io.stdin.isTTY !== true && io.screen === undefined) {
    throw new UsageError(
      `cannot ask for confirmation without a terminal; read the plan with --dry-run, then add ${listDoubts(plan).length === 0 ? '--yes' : `--confirm ${shellWord(plan.confirmation)}`}`,
    );
  }
  const isAmbiguous = isNamedLikeMember(plan);
  const wanted = isAmbiguous ? `${plan.confirmation}, the cluster's name` : plan.confirmation;
  const declined = `not confirmed: the answer was not ${wanted}; nothing was done`;
  const note = isAmbiguous ? `${stateClusterName(plan)} ` : '';
  const typed = await (io.screen?.askName() ??
    askLine(`${note}Type ${plan.confirmation} to confirm: `, declined, io));
  if (typed.trim() !== plan.confirmation) {
    throw new ExpectedError(declined);
  }
}
