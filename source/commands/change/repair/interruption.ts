/** Ends a repair that was stopped or has failed before its last step was done. */

import type { RunResult } from '../../../actions/plans/run.js';
import { formatArguments } from '../../../actions/repair/choices.js';
import { type Journal, removeJournal } from '../../../actions/repair/journal.js';
import { actsOnOtherMember, changesMembers, needsChoices } from '../../../actions/repair/resume.js';
import type { RepairOutcome } from '../../../actions/repair/screen.js';
import { listBegunSteps } from '../../../actions/repair/start-again.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import { selectMember } from '../../../etcd/distributions/printed-steps.js';
import { onExamined } from '../../../messages/typed-command.js';
import { printOutcome } from './outcome.js';
import { describeRunningPrograms } from './running-programs.js';
import type { RepairSession } from './session.js';
import { type FailedRun, startAgain } from './start-again.js';
import { adviseWayBack } from './way-back.js';

type Advice = RepairOutcome['next'][number];

const adviseTriage: Advice = {
  text: 'To see the state of this host',
  runsHere: 'triage',
  commands: [onExamined('triage')],
};

function adviseContinuing(journal: Journal): Advice {
  const { remedy, step, choices } = journal;
  // With the flags, a much later run would replace the data a second time.
  const flags = needsChoices(journal, remedy.steps.slice(step))
    ? formatArguments(choices)
    : selectMember(choices);
  return {
    text: 'The repair is unfinished. To continue it',
    runsHere: 'repair',
    commands: [onExamined('repair', ...flags)],
  };
}

const warnOfStart = (obstacle: string): Advice => ({
  text: `The stopped programs were not started again, because ${obstacle}. Settle that before you start them`,
  commands: [],
});

/** After a failure, it starts the stopped programs again if it may. It then says what runs, and what to do next. */
export async function reportInterruption(
  session: RepairSession,
  journal: Journal,
  result: RunResult,
  run: FailedRun,
): Promise<number> {
  const { invocation } = session;
  const { remedy, step } = journal;
  const outcome = invocation.io.signal.aborted ? 'stopped' : result.outcome;
  const hasFailed = outcome === 'failed';
  // The journal still has the right step if this fails.
  await session
    .createPorts()
    .record({ ...journal, hasFailed })
    .catch(() => undefined);
  const start = hasFailed ? await startAgain(session, journal, run) : undefined;
  const isStarted = start !== undefined && start.obstacle === undefined;
  // A start does not bring back the members that a restore has removed.
  const isUndone =
    isStarted &&
    !listBegunSteps(journal).some((each) => changesMembers(each) || actsOnOtherMember(each)) &&
    !journal.earlier?.length;
  if (isUndone) {
    await removeJournal(invocation.io.env, journal).catch(() => undefined);
  }
  const next = [
    ...(hasFailed ? [adviseTriage] : []),
    ...(isUndone ? [] : [adviseContinuing(journal)]),
    ...(start?.obstacle === undefined ? [] : [warnOfStart(start.obstacle)]),
    ...(isStarted ? [] : await adviseWayBack(session, journal)),
  ];
  const started = isStarted ? '. No data was replaced, and the stopped programs were started again' : '';
  const running = await describeRunningPrograms(session, journal, isStarted);
  const message = `${remedy.steps[step]?.text ?? remedy.title}: ${dropPeriod(result.message)}${started}${running}`;
  return printOutcome({ outcome, message, findings: [], next, result }, run.ports.commandFlags, invocation);
}
