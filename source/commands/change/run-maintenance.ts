import { setTimeout as pause } from 'node:timers/promises';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { auditPath, machineActor, machineFiles, openAuditLog } from '../../actions/plans/audit-file.js';
import { checkPlan } from '../../actions/plans/effects/check-plan.js';
import { formatPatch } from '../../actions/plans/file-edit.js';
import { joinSizes } from '../../actions/plans/join-sizes.js';
import {
  canRun,
  failedChecks,
  isMemberRecovery,
  type MaintenancePlan,
  type NoPlan,
  type PlanResult,
} from '../../actions/plans/plan.js';
import { listUndoCommands, sizeText } from '../../actions/plans/plan-sections.js';
import {
  type MaintenancePorts,
  type RunEvent,
  type RunOptions,
  type RunResult,
  runPlan,
} from '../../actions/plans/run.js';
import { addIdentity, findDropReason, PlanDroppedError } from '../../actions/plans/same-cluster.js';
import { settleUndo, withholdUndoCommands } from '../../actions/plans/settle-undo.js';
import { nameStep } from '../../actions/plans/step-kinds.js';
import type { StepReport } from '../../actions/plans/step-report.js';
import { userHome } from '../../base/files/user-home.js';
import { type Json, leaseField } from '../../base/text/json-output.js';
import { hexId } from '../../base/text/quantities.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import { commandText } from '../../messages/command-text.js';
import type { Text } from '../../messages/message.js';
import { renderText } from '../../messages/render.js';
import { renderScript, type Script } from '../../messages/script.js';
import { probeCluster, type ReadHost } from '../../triage/probe.js';
import type { CommandIo, FlagSpec, Invocation } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { formatFlag } from '../shared/output/format.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter, type Printer } from '../shared/output/printer.js';
import { write } from '../shared/output/write.js';
import { ProgressLine } from '../shared/progress.js';
import { UnprovenPlanError } from '../shared/replan.js';
import { confirmPlan, isConfirmedByFlags } from './confirmation.js';
import { earlyUndoText, planText, undoText } from './plan-text.js';
import { gateValues } from './value-gate.js';

/** The flags of every command that changes a cluster. */
export const gateFlags: readonly FlagSpec[] = [
  { name: 'dry-run', type: 'boolean', description: 'show the plan and its checks, but change nothing' },
  { name: 'yes', type: 'boolean', description: 'do not ask for confirmation; the checks still apply' },
  formatFlag,
];

/** The flags of every command whose steps change this host. */
export const hostGateFlags: readonly FlagSpec[] = [
  {
    name: 'confirm',
    type: 'string',
    placeholder: 'NAME',
    description: "confirm with the name of this host's member, also a plan for which --yes is not enough",
  },
  ...gateFlags,
];

/** For every command whose plan shows values. */
export const showSecretsFlag: FlagSpec = {
  name: 'show-secrets',
  type: 'boolean',
  description: 'show the values in the plan without masks, also with --yes',
};

/** The flags of every command that changes a key. */
export const changeFlags: readonly FlagSpec[] = [
  {
    name: 'if-revision',
    type: 'string',
    placeholder: 'REVISION',
    description:
      'change the key only if its last change was at this revision; 0 means only if the key does not exist',
  },
  {
    name: 'bypass-kubernetes',
    type: 'boolean',
    description:
      'allow changing a key that belongs to Kubernetes; this bypasses the API server and its checks',
  },
  showSecretsFlag,
  { name: 'hex', type: 'boolean', description: 'KEY is hexadecimal' },
  ...gateFlags,
];

/** The work of a command around the run of its plan. */
export interface RunFrame extends Pick<RunOptions, 'waitForTurn'> {
  /** Called right before the first step. */
  begin?(): Promise<void>;
  /** Shows the result of a run that was done, in place of the usual text. @returns the exit code */
  end(result: RunResult, plan: MaintenancePlan): Promise<number>;
  /** The same for a run that was stopped or has failed. */
  fail?(result: RunResult, ports: MaintenancePorts): Promise<number>;
}

/**
 * Shows a plan, asks for confirmation and runs it. @returns 0 when the plan is done, needless or only shown
 * @throws Error with one sentence when the plan is refused, stopped or fails
 */
export async function confirmAndRunPlan(
  client: EtcdClient,
  planned: PlanResult,
  { commandFlags, readHost }: Pick<ConnectionTarget, 'commandFlags' | 'readHost'>,
  invocation: Invocation,
  frame?: RunFrame,
): Promise<number> {
  const { flags, io } = invocation;
  const printer = createPrinter(invocation);
  const ports = { ...createPorts(client, io, readHost), commandFlags };
  const render = (text: Text) => renderText(text, commandFlags);
  const check = (plan: MaintenancePlan) => checkPlan(plan, { ...ports, signal: io.signal });
  if (invocation.takePlan !== undefined) {
    await invocation.takePlan(
      planned.kind === 'plan' ? { ...planned, plan: await check(planned.plan) } : planned,
      ports,
    );
    return 0;
  }
  if (planned.kind !== 'plan') {
    return reportNoPlan(planned, printer, render);
  }
  const isAsked = !flags.has('yes') && !flags.has('confirm');
  let isWaiting = !flags.has('dry-run');
  const dropped = dropAtBreak(client, planned.plan, () => isWaiting);
  const plan = await check(planned.plan);
  const { prose } = printer;
  const view = {
    flags: commandFlags,
    showsSecrets: flags.has('show-secrets'),
    isDryRun: flags.has('dry-run'),
    isConfirmed: !isAsked,
    columns: prose.columns,
    rows: isAsked ? io.stdout.rows : undefined,
  };
  await write(prose, planText(gateValues(plan, invocation), view));
  io.screen?.showPlan(plan);
  if (!canRun(plan)) {
    await write(prose, snippetText(plan.next, commandFlags));
    const obstacles = failedChecks(plan.checks).map(({ text }) => dropPeriod(render(text)));
    throw new ExpectedError(
      `nothing was done: ${obstacles.join('; ')} (✖ above); fix this first, then run the command again`,
    );
  }
  if (flags.has('dry-run')) {
    await printer.print({
      json: () => planJson(plan, commandFlags),
      text: () => snippetText(plan.start, commandFlags),
      notes: () => 'dry run: nothing was done\n',
    });
    return 0;
  }
  const isConfirmed = isConfirmedByFlags(plan, flags);
  const identified = isConfirmed ? plan : await addIdentity(plan, { client, signal: io.signal });
  if (!isConfirmed) {
    await confirmPlan(plan, io);
  }
  refuseIfDropped(dropped);
  const progress = followRun(plan, { prose, io, commandFlags });
  let hasBegun = false;
  const report = (event: RunEvent): void => {
    isWaiting &&= event.type !== 'step-started';
    progress.show(event);
  };
  const result = await runPlan(identified, ports, AbortSignal.any([dropped, io.signal]), report, {
    isPreconfirmed: isConfirmed,
    waitForTurn: frame?.waitForTurn,
    async begin(latest) {
      // With --yes, nobody has accepted that the evidence of a new plan may be incomplete.
      isConfirmedByFlags(latest, flags);
      await frame?.begin?.();
      await write(prose, earlyUndoText(plan, view));
      hasBegun = true;
    },
  }).finally(progress.end);
  if (!hasBegun) {
    throw explainNoStart(result, io);
  }
  const settled = settleUndo(plan, result.steps);
  if (settled !== undefined && plan.action !== 'repair') {
    // The result may go to another stream, which still works.
    await write(prose, undoText(settled, view)).catch(() => undefined);
  }
  if (frame !== undefined && result.outcome === 'done') {
    return frame.end(result, plan);
  }
  if (frame?.fail !== undefined) {
    return frame.fail(result, ports);
  }
  refuseIfUnproven(result);
  const isOpen = result.outcome === 'done' && !isAwaited(plan);
  const previous = flags.has('prev-kv')
    ? (await import('./previous-keys.js')).viewPreviousKeys(plan, result, invocation)
    : undefined;
  await printer.print({
    json: () => ({
      ...resultJson(result, plan, commandFlags),
      undoCommands: settled && listUndoCommands(settled, commandFlags),
      prevKvs: previous?.json(),
    }),
    text: () => `${resultText(result)}${isOpen ? snippetText(plan.start ?? plan.next, commandFlags) : ''}`,
    etcdctl: async (format) =>
      result.outcome === 'done'
        ? (await import('./etcdctl-result.js')).formatAsResponse(
            format,
            client,
            plan,
            result,
            previous?.masked() ?? [],
          )
        : [],
  });
  await previous?.printText();
  if (result.outcome !== 'done') {
    throw new ExpectedError(result.message);
  }
  return 0;
}

/** Connects, plans a change on the present state of the cluster, and calls `confirmAndRunPlan`. */
export const planAndRun = (
  invocation: Invocation,
  plan: (client: EtcdClient, target: ConnectionTarget) => Promise<PlanResult>,
): Promise<number> =>
  withClient(invocation, async (client, target) =>
    confirmAndRunPlan(client, await plan(client, target), target, invocation),
  );

function explainNoStart({ message }: RunResult, io: CommandIo): ExpectedError {
  io.signal.throwIfAborted();
  const next = io.screen === undefined ? 'run the command again for a new plan' : 'plan again';
  return new ExpectedError(`${message}; ${next}`);
}

/** @returns 0 for a needless plan @throws ExpectedError for a refusal */
async function reportNoPlan(
  planned: NoPlan,
  printer: Printer,
  render: (text: Text) => string,
): Promise<number> {
  const reason = render(planned.reason);
  if (planned.kind === 'refused') {
    throw new ExpectedError(
      `${reason}${planned.mayBypass === true ? ' To change keys anyway, add --bypass-kubernetes.' : ''}`,
    );
  }
  await printer.print({
    json: () => ({ outcome: 'needless', message: reason }),
    notes: () => `nothing was done: ${reason}\n`,
  });
  return 0;
}

/**
 * Returns a signal that aborts if the history breaks, unless the plan itself replaces etcd's data. The client is closed
 * then, because a step that is stopped still finishes its batch and cleans up.
 * @param isWaiting true until the first step. An unknown history then drops the plan too
 */
function dropAtBreak(client: EtcdClient, plan: MaintenancePlan, isWaiting: () => boolean): AbortSignal {
  const dropped = new AbortController();
  if (!isMemberRecovery(plan)) {
    client.onDiscontinuity((found) => {
      if (found.kind === 'broken' || isWaiting()) {
        dropped.abort(new PlanDroppedError(found));
        client.close();
      }
    });
  }
  return dropped.signal;
}

function refuseIfDropped(dropped: AbortSignal): void {
  const reason = findDropReason(dropped);
  if (reason !== undefined) {
    const message = `nothing was done: ${reason.text}`;
    throw reason.kind === 'unproven' ? new UnprovenPlanError(message) : new ExpectedError(message);
  }
}

function refuseIfUnproven({ isUnproven, message }: RunResult): void {
  if (isUnproven === true) {
    throw new UnprovenPlanError(message);
  }
}

const isAwaited = ({ steps }: MaintenancePlan): boolean => steps.some(({ kind }) => kind === 'await-member');

/** The lines are not indented, so that they can be copied as they are. */
function snippetText(script: Script | undefined, flags: CommandFlags): string {
  const lines = renderScript(script ?? [], flags);
  return lines.length === 0 ? '' : `\n${lines.join('\n')}\n\n`;
}

function createPorts(client: EtcdClient, io: CommandIo, readHost: ReadHost | undefined) {
  return {
    client,
    readHost,
    collect: (silentEndpoints?: readonly string[]) =>
      probeCluster({ client, readHost, nowMs: io.now, silentEndpoints }),
    audit: openAuditLog(auditPath(io.env, userHome()), machineFiles),
    actor: machineActor(io.env),
    rememberSnapshot: async (clusterId: bigint, path: string) =>
      (await import('../../triage/probe-backups.js')).rememberSnapshot(io.env, clusterId, path),
    nowMs: io.now,
    pause: (ms: number) => pause(ms),
  };
}

function showReport(step: string, progress: StepReport, line: ProgressLine): void {
  if ('waitsFor' in progress) {
    line.show(`${step} waits: ${progress.waitsFor}`);
  } else if (progress.inWords === undefined) {
    line.showBytes(step, progress.doneBytes, progress.ofBytes);
  } else {
    line.show(`${step}: ${progress.inWords}`);
  }
}

function followRun(confirmed: MaintenancePlan, output: ProgressOutput) {
  const line = new ProgressLine(output.io);
  let plan = confirmed;
  return {
    show(event: RunEvent): void {
      plan = event.type === 'plan-checked' ? event.plan : plan;
      // Lost output aborts the signal, so the run stops between two steps and audits that.
      void showProgress(event, plan, line, output).catch(() => undefined);
    },
    end: () => line.end(),
  };
}

type ProgressOutput = Pick<Printer, 'prose'> & {
  readonly io: CommandIo;
  readonly commandFlags: CommandFlags;
};

async function showProgress(
  event: RunEvent,
  plan: MaintenancePlan,
  line: ProgressLine,
  { prose, io, commandFlags }: ProgressOutput,
): Promise<void> {
  io.screen?.showProgress(event);
  if (event.type === 'plan-checking') {
    return event.progress === undefined
      ? line.announce('checking that the plan still holds …')
      : line.show(event.progress);
  }
  if (event.type === 'plan-checked') {
    return line.end();
  }
  const step = `step ${event.step + 1} of ${plan.steps.length}`;
  const current = plan.steps[event.step];
  switch (event.type) {
    case 'step-checking':
      return event.obstacle === undefined ? undefined : line.show(`${step} waits: ${event.obstacle}`);
    case 'step-progressed':
      return showReport(step, event.progress, line);
    case 'step-started':
      line.end();
      if (current?.kind === 'await-member') {
        await write(prose, snippetText(plan.start, commandFlags));
      }
      return writeHint(io, `${step}: ${current === undefined ? '' : nameStep(current)} …\n`);
    case 'step-ended':
      line.end();
      return writeHint(io, `${step}: ${event.result.message}\n`);
  }
}

/** Leaves out the message of a failure, because the caller throws it. After a signal, the program shows only that. */
function resultText({ outcome, message, steps, auditPath: path }: RunResult): string {
  const sizes = joinSizes(steps).map((change) => `  ${sizeText(change)}\n`);
  const head = outcome === 'failed' ? '' : `${message}\n`;
  return `${head}${sizes.join('')}  audit log: ${path}\n`;
}

function planJson(plan: MaintenancePlan, flags: CommandFlags): Json {
  const { action, title, found, happens, sameAs, checks, undo, backup, start, next } = plan;
  const render = (text: Text) => renderText(text, flags);
  const undoCommands = listUndoCommands(withholdUndoCommands(plan), flags);
  return {
    action,
    title,
    clusterId: plan.clusterId === 0n ? undefined : hexId(plan.clusterId),
    ...(found === undefined ? {} : { found: found.map(render) }),
    salvage: plan.salvage?.json,
    noDamage: plan.noDamage,
    happens: happens.map(render),
    space: plan.space && {
      dbSizeBytesBefore: plan.space.before,
      dbSizeBytesAfterMin: plan.space.after?.low,
      dbSizeBytesAfterMax: plan.space.after?.high,
    },
    diff: plan.edits?.flatMap(formatPatch),
    sameAs: sameAs.map((command) => commandText(command, flags)),
    checks: checks.map(({ result, text, doubt }) => ({ result, text: render(text), doubt })),
    undo: render(undo),
    ...(undoCommands.length > 0 && { undoCommands }),
    ...(backup && { backup: { text: backup.text, command: commandText(backup.command, flags) } }),
    ...(start === undefined ? {} : { start: renderScript(start, flags).join('\n') }),
    ...(next === undefined ? {} : { next: renderScript(next, flags).join('\n') }),
  };
}

function resultJson(
  { outcome, message, steps, auditPath: path }: RunResult,
  { start, next, salvage, noDamage }: MaintenancePlan,
  flags: CommandFlags,
): { readonly [name: string]: Json | undefined } {
  return {
    outcome,
    message,
    auditLog: path,
    salvage: salvage?.json,
    noDamage,
    ...(start === undefined ? {} : { start: renderScript(start, flags).join('\n') }),
    ...(next === undefined || outcome !== 'done' ? {} : { next: renderScript(next, flags).join('\n') }),
    steps: steps.map((step) => ({
      outcome: step.outcome,
      message: step.message,
      durationMs: step.durationMs,
      ...(step.write?.kind === 'written' ? { revision: step.write.revision } : {}),
      ...leaseField(step.response?.id ?? 0n),
      changedKeys: step.keys?.changed,
      skippedKeys: step.keys?.skipped,
      sizes: step.sizes.map(({ member, before, after }) => ({
        member,
        dbSizeBytesBefore: before.dbSize,
        dbSizeBytesAfter: after.dbSize,
        ...(before.inUse === undefined ? {} : { inUseBytesBefore: before.inUse }),
        ...(after.inUse === undefined ? {} : { inUseBytesAfter: after.inUse }),
      })),
    })),
  };
}
