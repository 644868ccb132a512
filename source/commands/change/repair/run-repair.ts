/** Chooses between an unfinished repair and a new remedy, and runs the plan. */

import { canRun, type MaintenancePlan, type PlanCheck } from '../../../actions/plans/plan.js';
import { cautionCheck, failCheck, passCheck } from '../../../actions/plans/plan-checks.js';
import { formatChoices, hasChoice } from '../../../actions/repair/choices.js';
import { type ChosenRemedy, chooseRemedy, listBreaks } from '../../../actions/repair/choose-remedy.js';
import { needsClusterLock } from '../../../actions/repair/cluster-lock.js';
import { checkGaps, listOpenGaps, refuseGaps } from '../../../actions/repair/gaps.js';
import { lockRepairs } from '../../../actions/repair/host-lock.js';
import { type Journal, readJournal, removeJournal } from '../../../actions/repair/journal.js';
import { keepFiles, listFilesToKeep } from '../../../actions/repair/kept-files.js';
import { omitNeedlessRestarts } from '../../../actions/repair/needless-restarts.js';
import type { Choices, RemedyContext, RepairContext } from '../../../actions/repair/remedy.js';
import { addKeptData, type Repair } from '../../../actions/repair/repair-plan.js';
import { explainStale, isNewClusterPending, listRemainingSteps } from '../../../actions/repair/resume.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { isOnWorker } from '../../../etcd/connect/connection-error.js';
import { collectFailedReads } from '../../../host/failed-reads.js';
import { commandText } from '../../../messages/command-text.js';
import { onExamined } from '../../../messages/typed-command.js';
import { hasRivalQuorum } from '../../../triage/etcd/rival-quorum.js';
import type { ProgramCommands } from '../../program/program-commands.js';
import type { Invocation } from '../../shared/command.js';
import { type ConnectionTarget, withClient } from '../../shared/connection.js';
import { readIgnoredNames } from '../../shared/ignored-findings.js';
import { write } from '../../shared/output/write.js';
import { confirmAndRunPlan } from '../run-maintenance.js';
import { checkAgain, claimAgain, waitForClusterLock } from './last-check.js';
import { finishRepair, reportInterruption, reportNoRemedy } from './outcome.js';
import { findProcessObstacle, requireOwnCluster } from './own-cluster.js';
import { RepairSession } from './session.js';

export async function runRepair(
  invocation: Invocation,
  commands: ProgramCommands,
  choices: Choices,
): Promise<number> {
  const ignored = await readIgnoredNames(invocation);
  const session = new RepairSession(invocation, commands, choices, ignored);
  const lock = session.mayChange ? await lockRepairs() : undefined;
  try {
    await requireOwnCluster({ ...invocation, askPassword: session.request.askPassword });
    const diagnosis = await session
      .diagnose()
      .catch((error: unknown) =>
        isOnWorker(error) && !hasChoice(choices) && choices.change === undefined
          ? undefined
          : Promise.reject(error),
      );
    if (diagnosis === undefined) {
      return await (await import('./worker.js')).repairWorker(invocation, ignored, checkProcess(invocation));
    }
    return await withClient(session.request, (client, target) => repair(session, diagnosis, client, target));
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
  const { value, failed } = await collectFailedReads(async () => {
    const chosen = await chooseRemedy(diagnosis);
    return {
      chosen,
      fresh: await createJournal(chosen, diagnosis, io.now()),
      earlier: await readJournal(io.env),
    };
  });
  const { chosen, fresh, earlier } = value;
  const doubts = checkGaps(diagnosis, failed);
  const remaining = earlier === undefined ? [] : await listStepsToResume(earlier, session, diagnosis);
  const stale =
    earlier &&
    explainStale(earlier, remaining, {
      choices: diagnosis.choices,
      isHealthy: listBreaks(diagnosis.findings).length === 0,
      isServing: await session.holds({ kind: 'member-serves' }),
      hasRival: hasRivalQuorum(diagnosis.etcd),
      nowMs: io.now(),
    });
  const resumed = stale === undefined ? earlier : undefined;
  if (resumed !== undefined && remaining.length === 0) {
    await write(io.stderr, `The unfinished repair needs no further step: ${resumed.remedy.title}\n`);
    return finishRepair(session, resumed, undefined, commandFlags);
  }
  const again = earlier && commandText(onExamined('repair', ...formatChoices(earlier.choices)), commandFlags);
  const replaces = `this replaces the unfinished repair “${earlier?.remedy.title}” (${again})${stale === undefined ? '' : `: ${stale}`}`;
  // After a failure, the host may have another fault than before. The same choice must not be carried out twice.
  const order =
    resumed?.hasFailed === true && !hasChoice(diagnosis.choices) ? [fresh, resumed] : [resumed, fresh];
  const planned = await planFirst(
    session,
    diagnosis,
    order.filter((each) => each !== undefined),
    (journal) => [
      ...doubts,
      ...(earlier === undefined || journal === earlier ? [] : [cautionCheck(replaces)]),
    ],
    resumed,
  );
  const refusal = refuseGaps(diagnosis, planned?.plan.confirmation);
  // With gaps, "nothing to repair" is not proven. Scripts with --yes rely on the outcome `refused`.
  if (refusal !== undefined && (planned === undefined || isUnattended(invocation))) {
    return reportNoRemedy({ finding: undefined, proposal: refusal }, diagnosis, commandFlags, invocation);
  }
  if (planned === undefined) {
    if (earlier !== undefined && mayChange && chosen.finding === undefined) {
      await removeJournal(io.env);
      await write(io.stderr, `The unfinished repair “${earlier.remedy.title}” is dropped: ${stale}.\n`);
    }
    return reportNoRemedy(chosen, diagnosis, commandFlags, invocation);
  }
  return confirmAndRun(session, planned, { client, target, diagnosis });
}

const listStepsToResume = async (journal: Journal, session: RepairSession, diagnosis: RemedyContext) =>
  omitNeedlessRestarts(
    journal,
    await listRemainingSteps(journal, session),
    diagnosis,
    session.invocation.io.now(),
  );

const isUnattended = ({ flags }: Invocation): boolean =>
  flags.has('yes') && !flags.has('confirm') && !flags.has('dry-run');

/** An operator who thinks for longer than this gets a second triage before the first step. */
const planAgeMaxMs = 10_000;

async function confirmAndRun(
  session: RepairSession,
  { plan, ...repair }: Repair & { readonly plan: MaintenancePlan },
  { client, target, diagnosis }: { client: EtcdClient; target: ConnectionTarget; diagnosis: RepairContext },
): Promise<number> {
  const { invocation } = session;
  const { io } = invocation;
  const { journal, isResumed, steps } = repair;
  const shownAtMs = io.now();
  let releaseLock: (() => Promise<void>) | undefined;
  try {
    return await confirmAndRunPlan(client, { kind: 'plan', plan }, target, invocation, {
      async begin() {
        session.confirmedGaps = listOpenGaps(diagnosis);
        releaseLock = needsClusterLock(steps, diagnosis)
          ? await waitForClusterLock(client, invocation)
          : undefined;
        if (releaseLock !== undefined || io.now() - shownAtMs > planAgeMaxMs) {
          await checkAgain(session, repair, plan);
        }
        if (isNewClusterPending(journal, steps)) {
          await claimAgain(session, journal.choices);
        }
        await (isResumed || keepFiles(journal));
        await session.createPorts().record({ ...journal, hasFailed: false, updatedAtMs: io.now() });
      },
      end: (result) => finishRepair(session, journal, result, target.commandFlags),
      fail: (result) => reportInterruption(session, session.journal ?? journal, result, target.commandFlags),
    });
  } finally {
    await releaseLock?.();
  }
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
  resumed: Journal | undefined,
): Promise<(Repair & { readonly plan: MaintenancePlan }) | undefined> {
  const plans = [];
  for (const journal of journals) {
    const steps = await (journal === resumed
      ? listStepsToResume(journal, session, diagnosis)
      : listRemainingSteps(journal, session));
    const preview = await session.preview(journal, steps);
    const repair = { journal: addKeptData(journal, preview), isResumed: journal === resumed, steps, preview };
    const checks = [
      checkProcess(session.invocation),
      ...checkJournal(journal),
      ...(await session.checkLogin(repair, diagnosis)),
    ];
    const plan = await session.plan(repair, diagnosis, checks);
    if (canRun(plan)) {
      return { ...repair, plan };
    }
    plans.push({ ...repair, plan });
  }
  return plans.find(({ plan }) => plan.steps.length > 0);
}

export function checkProcess({ flags, io }: Invocation): PlanCheck {
  const obstacle = findProcessObstacle(io);
  return obstacle === undefined
    ? passCheck('the repair runs as root, and changes only this host and its cluster')
    : (flags.has('dry-run') ? cautionCheck : failCheck)(obstacle);
}
