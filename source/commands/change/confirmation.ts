import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { isNamedLikeMember } from '../../actions/plans/confirmation.js';
import { listDoubts, type MaintenancePlan, type PlanResult, refusePlan } from '../../actions/plans/plan.js';
import { findPlanChange, hasHostSteps } from '../../actions/plans/plan-change.js';
import { InvariantError } from '../../base/errors/invariant-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { renderForCaller } from '../../messages/caller.js';
import { doubtSign } from '../../triage/repair-advice.js';
import { askLine } from '../shared/ask-line.js';
import { type CommandIo, type Invocation, UsageError } from '../shared/command.js';
import { ProgressLine, withProgress } from '../shared/progress.js';
import { parseTextFlag } from '../shared/text-flag.js';

/** @throws ExpectedError if `--confirm` has another name, or the plan has a doubt and only `--yes` is given */
export function isConfirmedByFlags(plan: MaintenancePlan, flags: Invocation['flags']): boolean {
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
  const declined = `not confirmed: the answer was not ${plan.confirmation}; nothing was done`;
  const note = isNamedLikeMember(plan)
    ? "This asks for the cluster's name. The cluster is named after one of its members.\n"
    : '';
  const typed = await (io.screen?.askName() ??
    askLine(`${note}Type ${plan.confirmation} to confirm: `, declined, io));
  if (typed.trim() !== plan.confirmation) {
    throw new ExpectedError(declined);
  }
}

/**
 * Makes a plan with host steps again, after it has waited.
 * @param check adds the checks that follow from the steps
 * @throws ExpectedError if the confirmed plan must not run any more
 */
export async function refuseIfChanged(
  confirmed: MaintenancePlan,
  planAgain: ((task: Task) => Promise<PlanResult>) | undefined,
  check: (plan: MaintenancePlan) => Promise<MaintenancePlan>,
  { io, flags }: Invocation,
): Promise<void> {
  if (!hasHostSteps(confirmed)) {
    return;
  }
  if (planAgain === undefined) {
    throw new InvariantError(`the plan of ${confirmed.action} has host steps, but cannot be made again`);
  }
  let latest = confirmed;
  new ProgressLine(io).announce('checking that the plan still holds …');
  const change = await findPlanChange(confirmed, async () => {
    const planned = await withProgress(io, planAgain).catch((error: unknown) =>
      error instanceof ExpectedError ? refusePlan(safeText(error.message)) : Promise.reject(error),
    );
    io.signal.throwIfAborted();
    if (planned.kind !== 'plan') {
      return planned;
    }
    latest = await check(planned.plan);
    return { kind: 'plan', plan: latest };
  });
  if (change !== undefined) {
    const next = io.screen === undefined ? 'run the command again for a new plan' : 'plan again';
    throw new ExpectedError(
      `nothing was done, because the state has changed since the plan was made: ${dropPeriod(renderForCaller(change))}; ${next}`,
    );
  }
  // With --yes, nobody has accepted that the evidence may be incomplete.
  isConfirmedByFlags(latest, flags);
}
