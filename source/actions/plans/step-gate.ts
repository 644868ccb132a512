import { InvariantError } from '../../base/errors/invariant-error.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { captureResult } from '../../etcd/client/capture-result.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { Text } from '../../messages/message.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isInState } from '../../triage/evidence/cluster/member-state.js';
import { describeMissingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { MetricsReader } from '../../triage/probe.js';
import { BatchChecks } from './effects/batch-checks.js';
import { addNeededMetrics, type CheckPorts, deriveChecks, needsCluster } from './effects/derive-checks.js';
import type { CheckBatch } from './effects/effect.js';
import { isBack } from './membership-checks.js';
import { failedChecks, isMemberRecovery, type MaintenancePlan, type PlanStep } from './plan.js';
import { type ClusterChange, findDropReason, findReplacedCluster } from './same-cluster.js';
import { listEffects, type StepEffect } from './step-kinds.js';

export interface GatePorts extends CheckPorts {
  readonly client: CheckPorts['client'] & Pick<EtcdClient, 'checkHistory'>;
  /** The connection to the cluster that the plan changes. Results and audit lines are rendered with it. */
  readonly commandFlags: CommandFlags;
  /** Probes the cluster again. It waits only briefly for the members at `silentEndpoints`. */
  collect(silentEndpoints?: readonly string[]): Promise<ClusterEvidence>;
  pause(ms: number): Promise<void>;
}

export interface StepObstacle {
  /** The run waits only for a `transient` obstacle. After `obsolete`, the plan has no purpose any more. */
  readonly kind: 'transient' | 'final' | ClusterChange['kind'];
  readonly text: Text;
}

/** The time in which the cluster has to recover before the next step. */
const settleMaxMs = 60_000;
const settlePauseMs = 1_000;
/** A member that restarts is silent, too. The kubelet waits 10 s before it starts a failed container again. */
const absenceMinMs = 15_000;

/** The time for which a timeout of the plan's probe counts as the member's present state. */
const recentSilenceMs = 5_000;

const transient = (text: Text): StepObstacle => ({ kind: 'transient', text });

/** Makes the checks of a confirmed plan: before each step, and between its batches. */
export class StepGate {
  readonly #plan: MaintenancePlan;
  readonly #ports: GatePorts;
  readonly #stop: AbortSignal;
  readonly #metrics: MetricsReader;
  #evidence: ClusterEvidence | undefined;

  constructor(plan: MaintenancePlan, ports: GatePorts, stop: AbortSignal) {
    this.#plan = plan;
    this.#ports = ports;
    this.#stop = stop;
    this.#metrics = new MetricsReader(ports);
  }

  /**
   * Waits until the step may start. Returns undefined then, or the obstacle that is left after `settleMaxMs`. A member
   * that is removed because it is lost must still be away: for `absenceMinMs`, unless it was stopped for a rejoin.
   */
  async waitUntilClear(
    step: PlanStep,
    reportObstacle: (obstacle?: Text) => void,
  ): Promise<StepObstacle | undefined> {
    const stop = this.#stop;
    if (stop.aborted) {
      return findDropReason(stop);
    }
    // If the plan is dropped during the wait, that reason replaces any obstacle or error.
    return this.#wait(step, reportObstacle).then(
      (obstacle) => findDropReason(stop) ?? obstacle,
      (error: unknown) => findDropReason(stop) ?? Promise.reject(error),
    );
  }

  async #wait(step: PlanStep, reportObstacle: (obstacle?: Text) => void): Promise<StepObstacle | undefined> {
    const [{ action }, ports] = [this.#plan, this.#ports];
    const effects = listEffects(step, this.#plan);
    if (!needsCluster(effects)) {
      return undefined;
    }
    const startMs = ports.nowMs();
    // A replacement or a rejoin removes a member only because it is lost. A plain removal also takes a running member.
    const lost = action !== 'remove-member' && step.kind === 'remove-member' ? step.member : undefined;
    reportObstacle();
    for (let silent = this.#listSilent(effects); ; silent = []) {
      const evidence = await addNeededMetrics(await ports.collect(silent), effects, this.#metrics);
      this.#evidence = evidence;
      if (lost !== undefined && isBack(evidence, lost)) {
        return { kind: 'obsolete', text: `${lost.name} runs again, so it is not lost and stays a member` };
      }
      const waitedMs = ports.nowMs() - startMs;
      let obstacle = await this.#findObstacle(step, effects, evidence);
      if (lost !== undefined && action === 'replace-member' && waitedMs < absenceMinMs) {
        obstacle ??= transient(
          `${lost.name} may only be restarting, and has ${absenceMinMs / 1_000} s to come back`,
        );
      }
      if (obstacle?.kind !== 'transient' || this.#stop.aborted || waitedMs >= settleMaxMs) {
        return obstacle;
      }
      reportObstacle(obstacle.text);
      await ports.pause(settlePauseMs);
    }
  }

  /** A change of keys needs only a quorum, so it does not wait again for a member that its plan has just waited for. */
  #listSilent(effects: readonly StepEffect[]): readonly string[] {
    const { evidence } = this.#plan;
    if (evidence === undefined || !effects.every((effect) => 'volume' in effect)) {
      return [];
    }
    const ageMs = this.#ports.nowMs() - evidence.probedAtMs - evidence.durationMs;
    return evidence.members.flatMap((member) =>
      ageMs < recentSilenceMs && isInState(member, 'timeout') ? (member.endpoint ?? []) : [],
    );
  }

  /** Call this after `waitUntilClear` of the same step. */
  createBatchCheck(step: PlanStep): CheckBatch {
    const effect = listEffects(step, this.#plan).find((each) => 'volume' in each);
    const checks = effect && this.#evidence && new BatchChecks(effect, this.#evidence, this.#ports);
    return (batch) =>
      checks?.check(batch) ?? Promise.reject(new InvariantError(`the step ${step.kind} declares no writes`));
  }

  async #findObstacle(
    step: PlanStep,
    effects: readonly StepEffect[],
    evidence: ClusterEvidence,
  ): Promise<StepObstacle | undefined> {
    if (evidence.clusterId === undefined) {
      return transient(describeMissingMembers(evidence));
    }
    if (evidence.clusterId !== this.#plan.clusterId) {
      return transient('another cluster responds, not the one that was planned for');
    }
    const unchecked = await this.#awaitHistoryCheck(step);
    if (unchecked !== undefined) {
      return unchecked;
    }
    const context = { ...this.#ports, signal: this.#stop, evidence, moment: 'step' } as const;
    const [failed] = failedChecks(await deriveChecks(context, effects));
    if (failed !== undefined) {
      return { kind: failed.isFinal === true ? 'final' : 'transient', text: failed.text };
    }
    return findReplacedCluster(this.#plan, step, evidence, context);
  }

  /** An unknown history drops a plan only until its first step, so the client's check must end before that step. */
  async #awaitHistoryCheck(step: PlanStep): Promise<StepObstacle | undefined> {
    if (step !== this.#plan.steps[0] || isMemberRecovery(this.#plan)) {
      return undefined;
    }
    const checked = await captureResult(this.#ports.client.checkHistory(this.#stop));
    return checked.known
      ? undefined
      : transient(`the history was not checked after a reconnection: ${checked.why.message}`);
  }
}
