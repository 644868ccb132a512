/** Runs a command of etcdscope as a step of a repair, in this process. */

import { setTimeout as pause } from 'node:timers/promises';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { joinSizes } from '../../../actions/plans/join-sizes.js';
import {
  failedChecks,
  type MaintenancePlan,
  type PlanResult,
  refusePlan,
} from '../../../actions/plans/plan.js';
import { describeRemainingSpace, type SpaceAdvice } from '../../../actions/plans/remaining-space.js';
import { type MaintenancePorts, type RunEvent, runPlan } from '../../../actions/plans/run.js';
import type { RemedyStep } from '../../../actions/repair/remedy.js';
import { explainUnconfirmed } from '../../../actions/repair/repair-plan.js';
import type { StepTask } from '../../../actions/repair/run-step.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { InvariantError } from '../../../base/errors/invariant-error.js';
import { byteSize, duration, minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import type { Text } from '../../../messages/message.js';
import { renderText } from '../../../messages/render.js';
import { listAcceptedFlags } from '../../aliases/global-flags.js';
import { parseArguments } from '../../parse.js';
import type { ProgramCommands } from '../../program/program-commands.js';
import type { Invocation } from '../../shared/command.js';
import { type ConnectionRequest, findCluster } from '../../shared/connection.js';
import { ProgressLine } from '../../shared/progress.js';

/** A member that has just started or stopped needs a moment until the checks of the next command pass. */
const settleMaxMs = 30_000;
/** `member promote --wait` has no limit of its own. */
const catchUpMaxMs = 15 * minuteMs;

interface NestedTask extends StepTask {
  /** Gets each plan of the command, also a plan that must not run. */
  onPlan(plan: MaintenancePlan): void;
  onAdvice(advice: SpaceAdvice): void;
}

export class NestedCommands {
  readonly #commands: ProgramCommands;
  readonly #request: ConnectionRequest;
  readonly #repair: Pick<Invocation, 'plannedAtMs' | 'repairEnd'>;

  constructor(
    commands: ProgramCommands,
    request: ConnectionRequest,
    repair: Pick<Invocation, 'plannedAtMs' | 'repairEnd'>,
  ) {
    this.#repair = repair;
    this.#commands = commands;
    this.#request = request;
  }

  /** Returns the checked plan of a dry run. */
  async preview(step: RemedyStep): Promise<PlanResult> {
    return this.#plan(step, '--dry-run', async (planned) => planned).catch((error: unknown) => {
      this.#request.io.signal.throwIfAborted();
      return refusePlan(safeText(explainError(error)));
    });
  }

  /** @param previewed the plan that the operator has confirmed, if the command could be planned then */
  async run(step: RemedyStep, previewed: PlanResult | undefined, task: NestedTask): Promise<string> {
    const { now, signal } = this.#request.io;
    const endMs = now() + settleMaxMs;
    for (;;) {
      let hasBegun = false;
      try {
        return await this.#plan(step, '--yes', (planned, ports) =>
          this.#runPlanned(planned, previewed, ports, task, () => {
            hasBegun = true;
          }),
        );
      } catch (error) {
        if (hasBegun || !(error instanceof ExpectedError) || signal.aborted || now() >= endMs) {
          throw error;
        }
        task.onWait(safeText(error.message));
        await pause(1_000);
      }
    }
  }

  async #runPlanned(
    planned: PlanResult,
    previewed: PlanResult | undefined,
    ports: MaintenancePorts,
    { stop, onWait, onPlan, onAdvice }: NestedTask,
    onBegin: () => void,
  ): Promise<string> {
    const render = (text: Text) => renderText(text, ports.commandFlags);
    if (planned.kind === 'needless') {
      return render(planned.reason);
    }
    if (planned.kind === 'refused') {
      throw new ExpectedError(render(planned.reason));
    }
    const { plan } = planned;
    onPlan(plan);
    const failed = failedChecks(plan.checks).map(({ text }) => dropPeriod(render(text)));
    const obstacle = failed.join('; ') || explainUnconfirmed(plan, previewed);
    if (obstacle !== undefined) {
      throw new ExpectedError(render(obstacle));
    }
    onBegin();
    const line = new ProgressLine(this.#request.io);
    const report = (event: RunEvent): void => {
      if (event.type === 'step-ended' && plan.steps.length > 1) {
        line.announce(`  ${event.result.message}`);
      } else if (event.type === 'step-checking' && event.obstacle !== undefined) {
        onWait(event.obstacle);
      } else if (event.type === 'step-progressed') {
        const { progress } = event;
        onWait(
          'waitsFor' in progress ? progress.waitsFor : (progress.inWords ?? byteSize(progress.doneBytes)),
        );
      }
    };
    const limit = plan.steps.some(({ kind }) => kind === 'await-member')
      ? [AbortSignal.timeout(catchUpMaxMs)]
      : [];
    const result = await runPlan(plan, ports, AbortSignal.any([stop, ...limit]), report, {
      isPreconfirmed: true,
    });
    if (result.outcome !== 'done') {
      stop.throwIfAborted();
      const isLate = limit.some(({ aborted }) => aborted);
      throw new ExpectedError(
        isLate ? `the member has not caught up within ${duration(catchUpMaxMs)}` : result.message,
      );
    }
    const advice = describeRemainingSpace(plan, joinSizes(result.steps));
    if (advice !== undefined) {
      onAdvice(advice);
    }
    return (plan.steps.length === 1 ? result.steps[0]?.message : undefined) ?? result.message;
  }

  /** Runs the command up to its checked plan, and gives that to `use` while the command's connection is open. */
  async #plan<T>(
    { command: typed }: RemedyStep,
    gate: '--dry-run' | '--yes',
    use: (planned: PlanResult, ports: MaintenancePorts) => Promise<T>,
  ): Promise<T> {
    const [name = '', ...words] = typed.words;
    const command = await this.#commands.find(name);
    const endpoints = 'endpoints' in typed ? typed.endpoints : undefined;
    const connection =
      endpoints === undefined
        ? []
        : [
            `--endpoints=${endpoints.join()}`,
            // The request has the user already, perhaps with its password.
            ...(await findCluster(this.#request)).commandFlags.withoutEndpoints.filter(
              (word) => !word.startsWith('--user='),
            ),
          ];
    const rest = [...words, ...connection, gate];
    let used: { readonly result: T } | undefined;
    const takePlan: Invocation['takePlan'] = async (planned, ports) => {
      used = { result: await use(planned, ports) };
    };
    if (command !== undefined) {
      const parsed = parseArguments(rest, listAcceptedFlags(command), command);
      const flags = new Map([...this.#request.flags, ...parsed.flags]);
      await command.run({ ...this.#request, ...parsed, ...this.#repair, name, rest, flags, takePlan });
    }
    if (used === undefined) {
      throw new InvariantError(`the step ${name} of a repair has made no plan`);
    }
    return used.result;
  }
}
