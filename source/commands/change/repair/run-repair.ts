/** Chooses between an unfinished repair and a new remedy, and runs the plan. */

import { canRun, type PlanCheck } from '../../../actions/plans/plan.js';
import { cautionCheck, failCheck, passCheck } from '../../../actions/plans/plan-checks.js';
import { hasChoice } from '../../../actions/repair/choices.js';
import { chooseRemedy } from '../../../actions/repair/choose-remedy.js';
import { needsClusterLock } from '../../../actions/repair/cluster-lock.js';
import { checkGaps, listOpenGaps, refuseGaps } from '../../../actions/repair/gaps.js';
import { lockRepairs } from '../../../actions/repair/host-lock.js';
import { beginSequel, type Journal, readJournal } from '../../../actions/repair/journal.js';
import { canDropJournal, judgeJournal, orderPlans } from '../../../actions/repair/judge-journal.js';
import { keepFiles, listFilesToKeep } from '../../../actions/repair/kept-files.js';
import { focusOn, listLocalEtcds, onMember } from '../../../actions/repair/local-members.js';
import type {
  Choices,
  ChosenRemedy,
  RemedyContext,
  RemedyStep,
  RepairContext,
} from '../../../actions/repair/remedy.js';
import { adoptRemovals } from '../../../actions/repair/repair-plan.js';
import { checkUnfinished, replaceJournal } from '../../../actions/repair/replace-journal.js';
import { isNewClusterPending } from '../../../actions/repair/resume.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { isOnWorker } from '../../../etcd/connect/connection-error.js';
import { collectFailedReads } from '../../../host/failed-reads.js';
import type { ProgramCommands } from '../../program/program-commands.js';
import type { Invocation } from '../../shared/command.js';
import { type ConnectionTarget, withClient } from '../../shared/connection.js';
import { readIgnoredNames } from '../../shared/ignored-findings.js';
import { createPrinter } from '../../shared/output/printer.js';
import { linesText, write } from '../../shared/output/write.js';
import { confirmAndRunPlan } from '../run-maintenance.js';
import { reportInterruption } from './interruption.js';
import { claimAgain, waitForClusterLock } from './last-check.js';
import { dropJournal, finishRepair, reportNoRemedy } from './outcome.js';
import { createOwnRequest, findProcessObstacle, selectOwnCluster } from './own-cluster.js';
import { preparePlanAgain } from './plan-again.js';
import { type PlannedRepair, planJournal } from './plan-journal.js';
import { readRunningPrograms } from './running-programs.js';
import { RepairSession } from './session.js';

export async function runRepair(
  invocation: Invocation,
  commands: ProgramCommands,
  choices: Choices,
): Promise<number> {
  const ignored = await readIgnoredNames(invocation);
  const request = createOwnRequest(invocation);
  const { key, dataDirectory, commandFlags } = await selectOwnCluster({
    ...invocation,
    askPassword: request.askPassword,
  });
  const session = new RepairSession(invocation, request, commands, { ...choices, dataDirectory }, ignored);
  const lock = session.mayChange ? await lockRepairs() : undefined;
  try {
    return await onMember(key, async () => {
      const diagnosis = await session
        .diagnose()
        .catch((error: unknown) =>
          isOnWorker(error) && !hasChoice(choices) && choices.change === undefined
            ? undefined
            : Promise.reject(error),
        );
      if (diagnosis === undefined) {
        return (await import('./worker.js')).repairWorker(invocation, ignored, checkProcess(invocation));
      }
      return withClient(request, (client, target) =>
        repair(session, diagnosis, client, { ...target, commandFlags: commandFlags ?? target.commandFlags }),
      );
    });
  } finally {
    session.end.abort();
    await lock?.release();
  }
}

async function repair(
  session: RepairSession,
  diagnosis: RepairContext,
  client: EtcdClient,
  target: ConnectionTarget,
): Promise<number> {
  const { invocation, mayChange } = session;
  const { io } = invocation;
  const { commandFlags } = target;
  if (commandFlags.withoutAddress !== undefined) {
    await createPrinter(invocation).hint(linesText(target.notes));
  }
  const { value, failed } = await collectFailedReads(async () => {
    const chosen = await chooseRemedy(diagnosis);
    return {
      chosen,
      fresh: await createJournal(chosen, diagnosis, io.now()),
      stored: await readJournal(io.env, listLocalEtcds(diagnosis.etcd)),
    };
  });
  const { chosen, fresh, stored } = value;
  const doubts = checkGaps(diagnosis, failed);
  const judgement = stored && (await judgeJournal(stored, diagnosis, io.now()));
  const earlier = judgement?.journal;
  if (judgement?.kind === 'continues' && judgement.remaining.length === 0) {
    await write(
      io.stderr,
      `The unfinished repair needs no further step: ${judgement.journal.remedy.title}\n`,
    );
    return finishRepair(session, judgement.journal, undefined, commandFlags);
  }
  const journals = { resumed: earlier, new: fresh && judgement ? replaceJournal(fresh, judgement) : fresh };
  const planned = await planFirst(
    session,
    diagnosis,
    orderPlans(judgement, diagnosis).flatMap((kind) => journals[kind] ?? []),
    (journal) => [...doubts, ...(judgement === undefined ? [] : checkUnfinished(journal, judgement))],
    (journal) => (journal === earlier ? judgement?.remaining : undefined),
  );
  const refusal = refuseGaps(diagnosis, planned?.plan.confirmation);
  // With gaps, "nothing to repair" is not proven. Scripts with --yes rely on the outcome `refused`.
  if (refusal !== undefined && (planned === undefined || isUnattended(invocation))) {
    return reportNoRemedy({ finding: undefined, proposal: refusal }, diagnosis, commandFlags, invocation);
  }
  if (planned === undefined) {
    if (judgement !== undefined && judgement.kind !== 'continues' && mayChange && canDropJournal(diagnosis)) {
      await dropJournal(judgement, diagnosis, io);
      return reportNoRemedy(chosen, diagnosis, commandFlags, invocation, 'nothing else was done');
    }
    return reportNoRemedy(chosen, diagnosis, commandFlags, invocation);
  }
  return confirmAndRun(session, planned, { client, target, diagnosis });
}

const isUnattended = ({ flags }: Invocation): boolean =>
  flags.has('yes') && !flags.has('confirm') && !flags.has('dry-run');

async function confirmAndRun(
  session: RepairSession,
  { plan, ...repair }: PlannedRepair,
  { client, target, diagnosis }: { client: EtcdClient; target: ConnectionTarget; diagnosis: RepairContext },
): Promise<number> {
  const { invocation } = session;
  const { isResumed, steps } = repair;
  let { journal } = repair;
  const { commandFlags } = target;
  const planAgain = await preparePlanAgain(session, repair, diagnosis, (latest) => {
    journal = adoptRemovals(repair.journal, latest);
  });
  session.confirmedGaps = listOpenGaps(diagnosis);
  let releaseLock: (() => Promise<void>) | undefined;
  const takeLock = async () => {
    releaseLock = await waitForClusterLock(client, invocation);
  };
  try {
    return await confirmAndRunPlan(
      client,
      { kind: 'plan', plan: { ...plan, planAgain } },
      target,
      invocation,
      {
        waitForTurn: needsClusterLock(steps, focusOn(diagnosis, journal.remedy.member))
          ? takeLock
          : undefined,
        begin: () =>
          onMember(journal.remedy.member, async () => {
            if (isNewClusterPending(journal, steps)) {
              await claimAgain(session, journal.choices);
            }
            await (isResumed || keepFiles(journal));
            const ranBefore = journal.ranBefore ?? (await readRunningPrograms(session, journal));
            const updatedAtMs = invocation.io.now();
            await session.createPorts().record({ ...journal, ranBefore, hasFailed: false, updatedAtMs });
          }),
        end: (result) => finishRepair(session, findLastSequel(journal), result, commandFlags),
        fail: (result, ports) => {
          const latest = session.journal ?? journal;
          const run = { plan, diagnosis: focusOn(diagnosis, latest.remedy.member), ports };
          return onMember(latest.remedy.member, () => reportInterruption(session, latest, result, run));
        },
      },
    );
  } finally {
    await releaseLock?.();
  }
}

function findLastSequel(journal: Journal): Journal {
  const sequel = beginSequel(journal);
  return sequel === undefined ? journal : findLastSequel(sequel);
}

async function createJournal(
  { finding, proposal }: ChosenRemedy,
  { choices, directory, host }: RemedyContext,
  nowMs: number,
): Promise<Journal | undefined> {
  if (proposal === undefined || !('steps' in proposal)) {
    return undefined;
  }
  return {
    remedy: proposal,
    owner: proposal.member,
    finding,
    choices,
    directory,
    kept: await listFilesToKeep(proposal.steps, host),
    plannedAtMs: nowMs,
    step: 0,
    hasFailed: false,
    updatedAtMs: nowMs,
  };
}

/** Returns the first plan whose checks pass, or else the first plan. */
async function planFirst(
  session: RepairSession,
  diagnosis: RemedyContext,
  journals: readonly Journal[],
  checkJournal: (journal: Journal) => readonly PlanCheck[],
  findRemaining: (journal: Journal) => readonly RemedyStep[] | undefined,
): Promise<PlannedRepair | undefined> {
  const plans = [];
  for (const journal of journals) {
    const checks = [checkProcess(session.invocation), ...checkJournal(journal)];
    const planned = await planJournal(session, journal, findRemaining(journal), diagnosis, checks);
    if (canRun(planned.plan)) {
      return planned;
    }
    plans.push(planned);
  }
  return plans.find(({ plan }) => plan.steps.length > 0);
}

export function checkProcess({ flags, io }: Invocation): PlanCheck {
  const obstacle = findProcessObstacle(io);
  return obstacle === undefined
    ? passCheck('the repair runs as root, and changes only this host and its cluster')
    : (flags.has('dry-run') ? cautionCheck : failCheck)(obstacle);
}
