import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { explainError } from '../../base/errors/explain-error.js';
import { describeStop } from '../../base/errors/hangup.js';
import { leaseField } from '../../base/text/json-output.js';
import { byteSize, formatCount } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { UnknownOutcomeError } from '../../etcd/client/errors.js';
import { noCommandFlags } from '../../messages/command-flags.js';
import { commandText } from '../../messages/command-text.js';
import type { Text } from '../../messages/message.js';
import { renderText } from '../../messages/render.js';
import { type Actor, type AuditEntry, AuditError, type AuditLog, auditLine } from './audit.js';
import { checkPlan } from './effects/check-plan.js';
import { canResume, restartAdvice } from './interruption.js';
import { joinSizes } from './join-sizes.js';
import { replacementDetails } from './new-member-log.js';
import {
  canRun,
  changesCluster,
  findStep,
  type HostPlan,
  type LoggedBatch,
  type MaintenancePlan,
  type PlanDraft,
  type PlanStep,
} from './plan.js';
import { type Recheck, recheckPlan } from './plan-change.js';
import { describeRemainingSpace } from './remaining-space.js';
import { formatRevisions } from './revision-ranges.js';
import { findDropReason } from './same-cluster.js';
import { openUndo, settleLastStep } from './settle-undo.js';
import { type GatePorts, StepGate, type StepObstacle } from './step-gate.js';
import { kindOf } from './step-kinds.js';
import type { StepReport } from './step-report.js';
import type { PerformedStep, StepOutcome, StepRun } from './steps.js';
import { formatProof } from './undo-proof.js';

export interface MaintenancePorts extends GatePorts {
  readonly client: GatePorts['client'] & StepRun['ports']['client'];
  readonly audit: AuditLog;
  readonly actor: Actor;
  /** Makes a snapshot known to triage and `repair`. Never rejects. */
  rememberSnapshot(clusterId: bigint, path: string): Promise<void>;
  /** If true, a plan that changes the cluster fails before its first step. */
  readonly isReadOnly?: boolean;
}

export type RunEvent =
  /** The plan is being made again. Sent at the start, and with each `progress` of that work. */
  | { readonly type: 'plan-checking'; readonly progress?: string }
  /** The plan still holds. Later events count these steps, whose order may be new. */
  | { readonly type: 'plan-checked'; readonly plan: MaintenancePlan }
  | StepEvent;

/** `step` counts from 0. */
export type StepEvent =
  /** Sent before each step, and repeated with the obstacle while one keeps the step from starting. */
  | {
      readonly type: 'step-checking';
      readonly step: number;
      readonly obstacle: string | undefined;
    }
  | { readonly type: 'step-started'; readonly step: number; readonly atMs: number }
  /** Sent at most a few times a second, by steps that know how much is left or what they wait for. */
  | { readonly type: 'step-progressed'; readonly step: number; readonly progress: StepReport }
  | { readonly type: 'step-ended'; readonly step: number; readonly result: StepResult };

/** The outcome is `failed` also when the step was done but could not be written to the audit log. */
export type StepResult = StepOutcome;

/** `stopped` means that the run ended on request, between two steps. */
export interface RunResult {
  readonly outcome: 'done' | 'stopped' | 'failed';
  /** One sentence, which advice may follow. */
  readonly message: string;
  readonly steps: readonly StepResult[];
  readonly auditPath: string;
  /** True if nothing was done, because the cluster is not proven to be the planned cluster. A new plan may run. */
  readonly isUnproven?: boolean;
  /** Set if nothing was done, because the plan was made again: a clause that says what has changed. */
  readonly change?: Text;
}

export interface RunOptions {
  /** True if the plan was confirmed before it was made, as with `--yes`, so that it has waited for nobody. */
  readonly isPreconfirmed?: boolean;
  /** Takes a lock that the steps need. */
  readonly waitForTurn?: (() => Promise<void>) | undefined;
  /** Called before the first audit line, if the plan holds. @param latest the plan that was made last */
  readonly begin?: (latest: PlanDraft) => Promise<void>;
}

/** An older plan has waited, whatever its caller says: for a suspended terminal, for example. */
const freshMaxMs = 10_000;

/**
 * Runs a confirmed plan. A plan with host steps is made again first, unless it has only just been made, and runs only
 * if it is still the same. A failure of the cluster is in the result, and does not reject.
 * @param stop ends the run after the current step
 */
export async function runPlan(
  confirmed: MaintenancePlan,
  ports: MaintenancePorts,
  stop: AbortSignal,
  report: (event: RunEvent) => void,
  options: RunOptions = {},
): Promise<RunResult> {
  const unstarted = { outcome: 'failed', steps: [], auditPath: ports.audit.path } as const;
  const refusal = explainNoRun(confirmed, ports);
  if (refusal !== undefined) {
    return { ...unstarted, message: refusal };
  }
  await options.waitForTurn?.();
  if (confirmed.planAgain === undefined || isFresh(confirmed, options, ports.nowMs())) {
    await options.begin?.(confirmed);
    return runSteps(confirmed, ports, stop, report);
  }
  const recheck = await checkAgain(confirmed, ports, stop, report);
  if (recheck.kind === 'stopped') {
    return { ...unstarted, outcome: 'stopped', message: stoppedText(0, confirmed, stop) };
  }
  if (recheck.kind === 'changed') {
    const clause = dropPeriod(renderText(recheck.change, ports.commandFlags));
    const message = `nothing was done, because the state has changed since the plan was made: ${clause}`;
    return { ...unstarted, message, change: recheck.change };
  }
  report({ type: 'plan-checked', plan: recheck.plan });
  await options.begin?.(recheck.latest);
  return runSteps(recheck.plan, ports, stop, report);
}

function isFresh({ checkedAtMs }: HostPlan, options: RunOptions, nowMs: number): boolean {
  if (options.isPreconfirmed !== true || options.waitForTurn !== undefined) {
    return false;
  }
  return checkedAtMs !== undefined && nowMs - checkedAtMs < freshMaxMs;
}

async function checkAgain(
  confirmed: HostPlan,
  ports: MaintenancePorts,
  signal: AbortSignal,
  report: (event: RunEvent) => void,
): Promise<Recheck | { readonly kind: 'stopped' }> {
  report({ type: 'plan-checking' });
  const onProgress = (progress: string) => report({ type: 'plan-checking', progress });
  try {
    const recheck = await recheckPlan(confirmed, async () => {
      signal.throwIfAborted();
      const planned = await confirmed.planAgain({ signal, onProgress });
      return planned.kind === 'plan'
        ? { kind: 'plan', plan: await checkPlan(planned.plan, { ...ports, signal }) }
        : planned;
    });
    return signal.aborted ? { kind: 'stopped' } : recheck;
  } catch (error) {
    if (signal.aborted) {
      return { kind: 'stopped' };
    }
    throw error;
  }
}

/**
 * Before each step it probes the cluster again, and the checks of the step's effects must pass. Every step leaves a
 * line in the audit log, and the run ends when that cannot be written.
 */
async function runSteps(
  plan: MaintenancePlan,
  ports: MaintenancePorts,
  stop: AbortSignal,
  report: (event: RunEvent) => void,
): Promise<RunResult> {
  const steps: StepResult[] = [];
  const isDropped = (): boolean => findDropReason(stop) !== undefined;
  const isStopAsked = (): boolean => stop.aborted && !isDropped();
  const endRun = (outcome: RunResult['outcome'], message: string, obstacle?: StepObstacle): RunResult => {
    const isNothingLeft = outcome === 'done' || steps.at(-1)?.keys?.isComplete === true;
    const isPlanOutdated = isDropped() || obstacle?.kind === 'obsolete' || obstacle?.kind === 'unproven';
    return {
      outcome,
      message: isNothingLeft || isPlanOutdated ? message : addRestartAdvice(message, plan),
      steps,
      auditPath: ports.audit.path,
      ...(obstacle?.kind === 'unproven' && steps.length === 0 && { isUnproven: true }),
    };
  };
  const endBefore = async (
    step: PlanStep,
    outcome: RunResult['outcome'],
    message: string,
    obstacle?: StepObstacle,
  ): Promise<RunResult> => {
    await ports.audit.append(auditLine(ports.actor, unstartedEntry(plan, step, message, ports.nowMs())));
    return endRun(outcome, message, obstacle);
  };
  const gate = new StepGate(plan, ports, stop);
  try {
    await ports.audit.append(auditLine(ports.actor, confirmationEntry(plan, ports.nowMs())));
    for (const [index, step] of plan.steps.entries()) {
      const reportObstacle = (obstacle?: Text) =>
        report({
          type: 'step-checking',
          step: index,
          obstacle: obstacle && renderText(obstacle, ports.commandFlags),
        });
      const obstacle = await gate.waitUntilClear(step, reportObstacle);
      if (isStopAsked()) {
        return await endBefore(step, 'stopped', stoppedText(index, plan, stop));
      }
      if (obstacle !== undefined) {
        return await endBefore(
          step,
          'failed',
          `stopped before step ${index + 1}: ${renderText(obstacle.text, ports.commandFlags)}`,
          obstacle,
        );
      }
      report({ type: 'step-started', step: index, atMs: ports.nowMs() });
      const onProgress = limitRate(ports, (progress) =>
        report({ type: 'step-progressed', step: index, progress }),
      );
      const checkBatch = gate.createBatchCheck(step);
      const recordBatch = (batch: LoggedBatch) =>
        ports.audit.append(auditLine(ports.actor, createBatchEntry(plan, batch, ports.nowMs())));
      const result = await performAndRecord(plan, step, { ports, stop, onProgress, checkBatch, recordBatch });
      steps.push(result);
      if (step.kind === 'save-snapshot' && result.outcome === 'done') {
        await ports.rememberSnapshot(plan.clusterId, step.path);
      }
      report({ type: 'step-ended', step: index, result });
      const { stops } = kindOf(step);
      if (result.outcome === 'failed' && stops !== 'after' && isStopAsked()) {
        return endRun('stopped', stops === 'in-part' ? result.message : stoppedText(index, plan, stop));
      }
      if (result.outcome === 'failed') {
        return endRun('failed', result.message);
      }
    }
  } catch (error) {
    if (!(error instanceof AuditError)) {
      throw error;
    }
    return endRun('failed', safeText(error.message));
  }
  return endRun('done', doneText(plan, steps, ports));
}

function explainNoRun(plan: MaintenancePlan, { isReadOnly }: MaintenancePorts): string | undefined {
  if (isReadOnly === true && changesCluster(plan)) {
    return 'this session is read-only, so nothing was done: type :write to allow changes';
  }
  return canRun(plan) ? undefined : 'the plan’s checks do not pass; nothing was done';
}

function doneText(
  plan: MaintenancePlan,
  steps: readonly StepResult[],
  { commandFlags }: MaintenancePorts,
): string {
  const { action, title } = plan;
  if (action === 'reclaim') {
    const advice = describeRemainingSpace(plan, joinSizes(steps));
    return advice === undefined
      ? freedText(plan, steps)
      : `${freedText(plan, steps)}, but ${renderText(advice.text, commandFlags)}: ${commandText(advice.commands[0], commandFlags)}`;
  }
  // Only the step knows the id of a new lease, and which leases or keys it has left out.
  const isToldByStep =
    action === 'grant-lease' || action === 'revoke-leases' || (steps[0]?.keys?.skipped ?? 0) > 0;
  return `done: ${(isToldByStep ? steps[0]?.message : undefined) ?? title}`;
}

const progressPauseMs = 250;

function limitRate(
  { nowMs }: MaintenancePorts,
  report: (progress: StepReport) => void,
): (progress: StepReport) => void {
  let reportedMs: number | 'never' = 'never';
  return (progress) => {
    if (reportedMs === 'never' || nowMs() - reportedMs >= progressPauseMs) {
      reportedMs = nowMs();
      report(progress);
    }
  };
}

function addRestartAdvice(message: string, plan: MaintenancePlan): string {
  return canResume(plan) ? `${dropPeriod(message)}. ${restartAdvice}` : message;
}

/** Says how much smaller the files of all members are now, and why the steps have reported more. */
function freedText(plan: MaintenancePlan, steps: readonly StepResult[]): string {
  const joined = joinSizes(steps);
  const net = sumFreed(joined);
  const gross = sumFreed(
    steps.flatMap(({ sizes }, index) => (plan.steps[index]?.kind === 'defragment' ? sizes : [])),
  );
  const isLess = net < gross && byteSize(net) !== byteSize(gross);
  const note = isLess ? ` (${byteSize(gross)} minus the growth during the run)` : '';
  return `done: freed ${byteSize(net)} on ${formatCount(joined.length, 'member')}${note}`;
}

const sumFreed = (sizes: StepResult['sizes']): number =>
  sizes.reduce((sum, { before, after }) => sum + Math.max(0, before.dbSize - after.dbSize), 0);

function stoppedText(stepsDone: number, plan: MaintenancePlan, stop: AbortSignal): string {
  return stepsDone === 0
    ? `${describeStop(stop)}, before anything was done`
    : `${describeStop(stop)}, after ${stepsDone} of ${formatCount(plan.steps.length, 'step')}`;
}

function confirmationEntry(plan: MaintenancePlan, atMs: number): AuditEntry {
  return {
    atMs,
    action: 'confirm',
    context: plan.confirmation,
    clusterId: plan.clusterId,
    member: undefined,
    endpoint: undefined,
    outcome: 'confirmed',
    details: {
      plan: plan.title,
      steps: plan.steps.length,
      // A run that is killed leaves only this line, and its undo needs the revision.
      ...(findStep(plan, 'change-keys') ?? findStep(plan, 'write'))?.details,
      ...describeUndo(openUndo(plan)),
      ...(plan.replacement === undefined ? {} : replacementDetails(plan.replacement)),
    },
  };
}

function createBatchEntry(plan: MaintenancePlan, batch: LoggedBatch, atMs: number): AuditEntry {
  const { details, ...entry } = confirmationEntry(plan, atMs);
  if (batch.kind === 'restored') {
    const { keys, revision, durationMs } = batch;
    const isKnown = revision !== undefined;
    const ofBatch = {
      count: keys.length,
      keys: keys.map((key) => keyText(key)).join(' '),
      revision: revision ?? 0,
      duration_ms: durationMs,
      message: `${formatCount(keys.length, 'key')} ${isKnown ? 'restored' : 'may have been restored'}`,
    };
    return { ...entry, action: 'restore-keys', outcome: isKnown ? 'done' : 'unknown', details: ofBatch };
  }
  const { plan: _title, steps: _steps, undo: _undo, left_out: _leftOut, ...ofRun } = details;
  return { ...entry, action: 'batch', outcome: 'done', details: { ...ofRun, revision: batch.revision } };
}

function describeUndo(plan: MaintenancePlan | undefined): AuditEntry['details'] {
  const commands = plan?.undoCommands?.map((command) => commandText(command, noCommandFlags)) ?? [];
  const proof = plan?.undoable?.proof;
  return {
    ...(commands.length > 0 && { undo: commands.join('\n') }),
    ...(proof && { proof: formatProof(proof) }),
  };
}

async function performAndRecord(
  plan: MaintenancePlan,
  step: PlanStep,
  run: StepRun & { readonly ports: MaintenancePorts },
): Promise<StepResult> {
  const { ports } = run;
  const startedMs = ports.nowMs();
  const performed = explainDrop(await attemptStep(step, run), step, run.stop);
  const outcome = {
    sizes: [],
    durationMs: ports.nowMs() - startedMs,
    ...performed,
    message: renderText(performed.message, ports.commandFlags),
  };
  try {
    await ports.audit.append(auditLine(ports.actor, stepEntry(plan, step, outcome, startedMs)));
    return outcome;
  } catch (error) {
    if (!(error instanceof AuditError)) {
      throw error;
    }
    const message = `${outcome.message}, but ${safeText(error.message)}`;
    return { ...outcome, outcome: 'failed', message };
  }
}

/** A step takes every stop for the operator's request, and its advice to resume does not fit another history. */
function explainDrop(performed: PerformedStep, step: PlanStep, stop: AbortSignal): PerformedStep {
  const reason = findDropReason(stop);
  if (reason === undefined || (performed.outcome === 'done' && kindOf(step).stops === 'after')) {
    return performed;
  }
  const progress = performed.keys === undefined ? '' : ` after ${formatCount(performed.keys.changed, 'key')}`;
  return { ...performed, outcome: 'failed', message: `stopped${progress}: ${reason.text}` };
}

async function attemptStep(step: PlanStep, run: StepRun): Promise<PerformedStep> {
  try {
    return await kindOf(step).perform(step, run);
  } catch (error) {
    // Every failure needs its line in the audit log, also an abort and an internal error.
    if (error instanceof ExpectedError) {
      const mayBeApplied = error instanceof UnknownOutcomeError;
      return { outcome: 'failed', mayBeApplied, message: safeText(explainError(error)) };
    }
    if (run.stop.aborted) {
      return { outcome: 'failed', mayBeApplied: false, message: describeStop(run.stop) };
    }
    // An internal error does not say how far the step has come.
    return { outcome: 'failed', mayBeApplied: true, message: safeText(explainError(error)) };
  }
}

function stepEntry(plan: MaintenancePlan, step: PlanStep, result: StepOutcome, atMs: number): AuditEntry {
  const { outcome, mayBeApplied, message, durationMs, response, keys } = result;
  const { member, auditDetails } = kindOf(step);
  const at = member?.(step);
  const revisions = keys?.end && formatRevisions(keys.writes.map(({ revision }) => revision));
  return {
    atMs,
    action: kindOf(step).auditAction?.(step) ?? step.kind,
    context: plan.confirmation,
    clusterId: plan.clusterId,
    member: at?.name,
    endpoint: at?.endpoint || undefined,
    outcome: mayBeApplied === true ? 'unknown' : outcome,
    details: {
      ...auditDetails(step, result),
      ...(step === plan.steps.at(-1) &&
        describeUndo(plan.action === 'repair' ? plan : settleLastStep(plan, result))),
      ...leaseField(response?.id ?? 0n),
      ...(keys && { count: keys.changed }),
      ...(keys?.end && { applied: keys.end.applied, last_revision: keys.end.revision }),
      ...(revisions !== undefined && { revisions }),
      duration_ms: durationMs,
      message,
    },
  };
}

/** Without this line, a run that ends before a step would look like a run that was killed after some changes. */
function unstartedEntry(plan: MaintenancePlan, step: PlanStep, message: string, atMs: number): AuditEntry {
  const entry = stepEntry(plan, step, { outcome: 'failed', message, sizes: [], durationMs: 0 }, atMs);
  return step.kind === 'change-keys'
    ? { ...entry, details: { ...entry.details, count: 0, applied: 0 } }
    : entry;
}
