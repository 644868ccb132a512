/** The I/O of one run of `repair`. */

import { rmdir } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { makeDirectory } from '../../../../node-core/shared/make-directory.js';
import { checkHostSteps } from '../../../actions/plans/effects/check-plan.js';
import { checkRootRole } from '../../../actions/plans/effects/root-role.js';
import type { PlanCheck, PlanDraft } from '../../../actions/plans/plan.js';
import type { SpaceAdvice } from '../../../actions/plans/remaining-space.js';
import { runProgram } from '../../../actions/plans/run-program.js';
import { type Journal, nameRepairDirectory, writeJournal } from '../../../actions/repair/journal.js';
import { focusOn } from '../../../actions/repair/local-members.js';
import { canStartAdded } from '../../../actions/repair/remedies/services.js';
import type {
  Choices,
  Condition,
  RemedyContext,
  RemedyStep,
  RepairContext,
} from '../../../actions/repair/remedy.js';
import { findPreviewedStep, planRepair, type Repair } from '../../../actions/repair/repair-plan.js';
import { changesMembers } from '../../../actions/repair/resume.js';
import type { RepairPorts } from '../../../actions/repair/run-step.js';
import { findWaitObstacle } from '../../../actions/repair/wait-obstacle.js';
import { findChosenKey } from '../../../etcd/connect/discovery/chosen-member.js';
import { dropIfUnread } from '../../../host/failed-reads.js';
import { openHost } from '../../../host/host-files.js';
import { readDataVersion } from '../../../host/last-write.js';
import type { Gap } from '../../../host/probe-budget.js';
import { findLoginRefusal, hasQuorum } from '../../../triage/evidence/cluster/quorum.js';
import { findHostEtcd } from '../../../triage/evidence/host/own-member.js';
import type { ProgramCommands } from '../../program/program-commands.js';
import type { Invocation } from '../../shared/command.js';
import { type ConnectionRequest, withClient } from '../../shared/connection.js';
import { checkCondition, findStartObstacle } from './conditions.js';
import { diagnose, examineWait } from './diagnose.js';
import { NestedCommands } from './nested.js';
import { findProcessObstacle } from './own-cluster.js';

export class RepairSession {
  readonly invocation: Invocation;
  readonly request: ConnectionRequest;
  /** False for a dry run, and for a process that may not change this host. */
  readonly mayChange: boolean;
  /** The journal as it was written last. */
  journal: Journal | undefined;
  confirmedGaps: readonly Gap[] = [];
  /** True once a step has read the stopped member's data, and found it damaged. */
  hasFoundDamage = false;
  /** The advice that follows from the results of the steps. */
  readonly advice: SpaceAdvice[] = [];
  /** Ends the work that a step has left running. */
  readonly end = new AbortController();
  readonly #commands: ProgramCommands;
  /** The first diagnosis. */
  #planned: RemedyContext | undefined;
  readonly #choices: Choices;
  readonly #ignored: readonly string[];

  constructor(
    invocation: Invocation,
    request: ConnectionRequest,
    commands: ProgramCommands,
    choices: Choices,
    ignored: readonly string[],
  ) {
    this.invocation = invocation;
    this.request = request;
    this.#commands = commands;
    this.mayChange = !invocation.flags.has('dry-run') && findProcessObstacle(invocation.io) === undefined;
    this.#choices = choices;
    this.#ignored = ignored;
  }

  /** @param acceptsCluster true if the repair has put other data in place on purpose */
  async diagnose(acceptsCluster = false): Promise<RepairContext> {
    const { env, now } = this.invocation.io;
    const given = { choices: this.#choices, directory: nameRepairDirectory(env, now()) };
    const flags = acceptsCluster
      ? new Map(this.request.flags).set('accept-cluster', true)
      : this.request.flags;
    const diagnosis = await diagnose({ ...this.request, flags }, given, this.#ignored);
    this.#planned ??= diagnosis;
    return { ...diagnosis, confirmedGaps: this.confirmedGaps };
  }

  readonly holds = (condition: Condition): Promise<boolean> =>
    checkCondition(condition, this.request).catch(() => false);

  /** Unlike `holds`, it returns undefined if a read has failed. */
  readonly check = (condition: Condition): Promise<boolean | undefined> =>
    dropIfUnread(() => checkCondition(condition, this.request)).catch(() => undefined);

  async preview(journal: Journal, steps: readonly RemedyStep[]): Promise<Repair['preview']> {
    const { directory } = journal;
    const step = findPreviewedStep(steps);
    if (step === undefined) {
      return undefined;
    }
    // A plan checks the directory of the file that it saves.
    const isNew = (await makeDirectory(directory)) !== undefined;
    try {
      return { step, planned: await this.#nest(journal).preview(step) };
    } finally {
      await (isNew && rmdir(directory));
    }
  }

  /** Checks the login for the member changes that no preview covers. Without a quorum, etcd serves no login. */
  async checkLogin({ steps, preview }: Repair, { etcd }: RemedyContext): Promise<readonly PlanCheck[]> {
    const isPreviewed = preview !== undefined && preview.step.command.words[0] !== 'rescue';
    return steps.some(changesMembers) &&
      !isPreviewed &&
      (hasQuorum(etcd) || findLoginRefusal(etcd) !== undefined)
      ? withClient(this.request, (client) => checkRootRole({ client, signal: this.request.io.signal }))
      : [];
  }

  /** Returns the plan with the checks of its steps. */
  async plan(repair: Repair, diagnosis: RemedyContext, checks: readonly PlanCheck[]): Promise<PlanDraft> {
    const { signal, now: nowMs } = this.invocation.io;
    return checkHostSteps(planRepair(repair, diagnosis, checks, this.createPorts(repair.preview)), {
      signal,
      nowMs,
    });
  }

  #nest(journal: Journal | undefined): NestedCommands {
    return new NestedCommands(this.#commands, this.request, {
      plannedAtMs: journal?.plannedAtMs,
      repairEnd: this.end.signal,
    });
  }

  createPorts(preview?: Repair['preview']): RepairPorts {
    const { io } = this.invocation;
    return {
      holds: this.holds,
      findStartObstacle: async (step) => {
        const obstacle = await findStartObstacle(openHost(io.env));
        const isAdded =
          obstacle !== undefined && step?.isFirstStart && canStartAdded((await this.diagnose()).etcd);
        return isAdded ? undefined : obstacle;
      },
      findWaitObstacle: (condition, sinceMs, signal) =>
        examineWait(condition, this.request, signal).then(
          (found) =>
            findWaitObstacle(found, sinceMs, this.#planned && focusOn(this.#planned, findChosenKey())),
          () => undefined,
        ),
      runCommand: (step, task) =>
        step.command.program === 'host'
          ? runProgram(step, io.env).then(() => undefined)
          : this.#nest(this.journal).run(step, step === preview?.step ? preview.planned : undefined, {
              ...task,
              onAdvice: (advice) => this.advice.push(advice),
              onPlan: ({ salvage }) => {
                this.hasFoundDamage ||= salvage !== undefined;
              },
            }),
      record: async (journal) => {
        const readVersion = (member: string | undefined) =>
          readDataVersion(
            openHost(io.env),
            this.#planned && findHostEtcd(focusOn(this.#planned, member).etcd),
          );
        const sequels = journal.remedy.sequels?.map(async (each) => ({
          ...each,
          dataVersion: await readVersion(each.member),
        }));
        const remedy = { ...journal.remedy, ...(sequels && { sequels: await Promise.all(sequels) }) };
        const dataVersion = await readVersion(remedy.member);
        // The steps have the journal of the plan, which was made before anybody read what runs.
        this.journal = {
          ...journal,
          remedy,
          dataVersion,
          ranBefore: journal.ranBefore ?? this.journal?.ranBefore,
        };
        await writeJournal(io.env, this.journal);
      },
      nowMs: io.now,
      pause: (ms) => pause(ms),
    };
  }
}
