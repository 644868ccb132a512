/** Starts the programs again that a failed repair has stopped. The confirmed plan has announced this. */

import { checkHostSteps } from '../../../actions/plans/effects/check-plan.js';
import {
  failedChecks,
  listDoubts,
  type PlanDraft,
  type PlanResult,
  refusePlan,
} from '../../../actions/plans/plan.js';
import { type MaintenancePorts, type RunEvent, runPlan } from '../../../actions/plans/run.js';
import { nameStep } from '../../../actions/plans/step-kinds.js';
import type { Journal, Programs } from '../../../actions/repair/journal.js';
import type { RemedyContext } from '../../../actions/repair/remedy.js';
import { describeDiagnosedHost, toHostStep } from '../../../actions/repair/repair-plan.js';
import { runStep } from '../../../actions/repair/run-step.js';
import {
  anotherClusterRuns,
  explainNoStart,
  explainUnknownPrograms,
  findStoppedPrograms,
  listStartSteps,
} from '../../../actions/repair/start-again.js';
import { describeRival } from '../../../actions/rescue/cluster-claim.js';
import { isRunning, joinMembers, memberAt } from '../../../actions/rescue/probe-members.js';
import { listHostMembers, locateMember, probeSituation } from '../../../actions/rescue/situation.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import { sharesUrl } from '../../../etcd/connect/members/member-urls.js';
import { renderForCaller } from '../../../messages/caller.js';
import { withClient } from '../../shared/connection.js';
import { ProgressLine } from '../../shared/progress.js';
import type { RepairSession } from './session.js';
import { isDataReplaced, unknownData } from './way-back.js';

/** The plan that has failed, with the diagnosis that it was made from. */
export interface FailedRun {
  readonly plan: PlanDraft;
  readonly diagnosis: RemedyContext;
  readonly ports: MaintenancePorts;
}

/** Undefined if there was nothing to start. `obstacle` is a clause that follows "because". */
export type StartResult = { readonly obstacle: string | undefined } | undefined;

/** Never rejects. */
export async function startAgain(
  session: RepairSession,
  journal: Journal,
  run: FailedRun,
): Promise<StartResult> {
  const stopped = findStoppedPrograms(journal);
  const unknownPrograms = explainUnknownPrograms(journal);
  if (stopped === undefined && unknownPrograms === undefined) {
    return undefined;
  }
  const isReplaced = await isDataReplaced(session, journal);
  if (isReplaced === true) {
    return undefined;
  }
  const unknown = isReplaced === undefined ? unknownData : unknownPrograms;
  if (stopped === undefined || unknown !== undefined) {
    return { obstacle: unknown };
  }
  const line = new ProgressLine(session.invocation.io);
  line.announce('checking whether the stopped programs may start again …');
  const obstacle = await checkAndStart(session, journal, stopped, run, line).catch((error: unknown) =>
    safeText(explainError(error)),
  );
  line.end();
  return { obstacle: obstacle && dropPeriod(obstacle) };
}

/** A member needs an election before it serves again. */
const servingMaxMs = 10_000;

async function checkAndStart(
  session: RepairSession,
  journal: Journal,
  stopped: Programs,
  run: FailedRun,
  line: ProgressLine,
): Promise<string | undefined> {
  if (session.hasFoundDamage) {
    return 'the data of etcd is damaged';
  }
  const { signal, now: nowMs } = session.invocation.io;
  const planAgain = () => planStart(session, journal, stopped, run);
  const planned = await planAgain();
  if (planned.kind !== 'plan') {
    return renderForCaller(planned.reason);
  }
  const { ports } = run;
  const plan = { ...planned.plan, planAgain };
  const report = (event: RunEvent): void => {
    const started = event.type === 'step-started' ? plan.steps[event.step] : undefined;
    if (started !== undefined) {
      line.announce(`${nameStep(started)} …`);
    }
  };
  const result = await runPlan(plan, ports, signal, report, { isPreconfirmed: true });
  if (result.outcome !== 'done') {
    return result.message;
  }
  const endMs = nowMs() + servingMaxMs;
  while (
    stopped.hasEtcd &&
    !signal.aborted &&
    nowMs() < endMs &&
    !(await session.holds({ kind: 'member-serves' }))
  ) {
    await ports.pause(500);
  }
  return undefined;
}

async function planStart(
  session: RepairSession,
  journal: Journal,
  stopped: Programs,
  { plan: failed, diagnosis: planned }: FailedRun,
): Promise<PlanResult<PlanDraft>> {
  const { signal, now: nowMs } = session.invocation.io;
  const stepPorts = session.createPorts();
  const [diagnosis, rival] = await Promise.all([session.diagnose(), findRival(session, journal)]);
  const obstacle =
    rival ?? explainNoStart(journal, stopped, diagnosis.etcd) ?? (await stepPorts.findStartObstacle());
  if (obstacle !== undefined) {
    return refusePlan(obstacle);
  }
  const steps = listStartSteps(stopped, planned.etcd).map((step) =>
    toHostStep(step, undefined, (task) => runStep(step, stepPorts, task)),
  );
  const { action, confirmation, clusterId } = failed;
  const title = `Start again what “${journal.remedy.title}” has stopped`;
  const plan = await checkHostSteps<PlanDraft>(
    {
      ...{ action, title, confirmation, clusterId, steps, host: describeDiagnosedHost(diagnosis) },
      ...{ happens: [], sameAs: [], checks: [], undo: '', evidence: undefined },
    },
    { signal, nowMs },
  );
  const [objection] = [...failedChecks(plan.checks), ...listDoubts(plan)];
  return objection === undefined ? { kind: 'plan', plan } : refusePlan(objection.text);
}

/** Triage knows neither a rescue that runs on another host, nor a cluster that only `--join` names. */
async function findRival(
  { request }: RepairSession,
  { choices: { joinUrl } }: Journal,
): Promise<string | undefined> {
  const { env: environment, signal, now: nowMs } = request.io;
  const member = await locateMember({ environment }, {});
  const named = joinUrl === undefined ? [] : [joinUrl];
  const known = joinMembers(
    await listHostMembers(member, { environment }),
    named.map((url) => memberAt(url)),
  );
  const { others } = await withClient(request, (client, { readHost }) =>
    probeSituation(member, known, {
      client,
      readHost,
      environment,
      signal,
      nowMs,
      onProgress: () => undefined,
    }),
  );
  const rescued = others.find(({ claimant }) => claimant !== undefined);
  if (rescued !== undefined) {
    return describeRival(rescued.label);
  }
  const ownCluster = member.stored?.clusterId;
  const hasRival = others
    .filter(isRunning)
    .some(
      ({ clusterId = ownCluster, member: { peerUrls } }) =>
        clusterId !== ownCluster || sharesUrl(peerUrls, named),
    );
  return hasRival ? anotherClusterRuns : undefined;
}
