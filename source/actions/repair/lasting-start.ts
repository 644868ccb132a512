/** A start counts only after it has lasted, because a program that is killed at each start works for a moment. */

import { duration, minuteMs } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { listControlledUnits } from '../../etcd/distributions/steps/operations.js';
import { controlPlane } from '../../etcd/distributions/steps/pods.js';
import { findValue } from '../../host/probe-result.js';
import type { RunningProcess } from '../../host/process-start.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findLocal } from '../../triage/evidence/host/own-member.js';
import type { RecordedRun } from '../../triage/evidence/logs/runs.js';
import type { RemedyStep } from './remedy.js';
import { isRestart } from './undo.js';

/** `usual` counts from the start of the process, so a repair that has waited for the API server waits no longer. */
const lastingMs = { usual: 10_000, margin: 5_000, max: minuteMs };
const pollMs = 500;

/** A unit counts as a program of its name. */
export const listStartedUnits = (steps: readonly RemedyStep[]): readonly string[] =>
  steps.flatMap(({ command }) => listControlledUnits(command, 'start', 'restart', 'try-restart'));

/** Lists the programs that the steps may start, directly or through the kubelet. */
export function listStartedPrograms(steps: readonly RemedyStep[]): readonly string[] {
  const mayStartPods = steps.some((step) => isRestart(step) || step.changes !== undefined);
  return [...new Set([...listStartedUnits(steps), ...(mayStartPods ? ['etcd', ...controlPlane] : [])])];
}

const hasCrashed = ({ end }: RecordedRun): boolean =>
  end !== undefined && end.reason !== 'planned' && !(end.reason === 'exit' && end.code === 0);

/** An etcd that was in a crash loop must outlive the last runs of that loop. */
export function findLastingMs(evidence: ClusterEvidence): number {
  const lives = (findValue(findLocal(evidence)?.runs)?.runs ?? [])
    .filter((run) => hasCrashed(run) && !run.isCut && evidence.probedAtMs - run.toMs < 10 * minuteMs)
    .map(({ fromMs, toMs }) => toMs - fromMs + lastingMs.margin)
    .filter((ms) => ms <= lastingMs.max)
    .slice(-3);
  return lives.length < 2 ? lastingMs.usual : Math.max(lastingMs.usual, ...lives);
}

export interface StartPorts {
  listProcesses(program: string): Promise<readonly RunningProcess[]>;
  /** Set if etcd must run. Its process may have another name, or be in a container's network. */
  readonly isEtcdRunning?: (() => Promise<boolean>) | undefined;
  nowMs(): number;
  /** Rejects if the wait is cancelled. */
  pause(ms: number): Promise<void>;
}

/** Follows the processes of the programs that a repair has started. */
export class StartWatch {
  readonly #programs: readonly string[];
  readonly #sinceMs: number;
  readonly #ports: StartPorts;
  /** The present run of each program that was seen, or that must run. Undefined while it does not run. */
  readonly #runs = new Map<string, { readonly pid?: number; readonly startedAtMs: number } | undefined>();
  readonly #ends = new Map<string, number>();

  /** @param sinceMs wall time of the plan. An older process has lasted */
  constructor(programs: readonly string[], sinceMs: number, ports: StartPorts) {
    this.#programs = programs;
    this.#sinceMs = sinceMs;
    this.#ports = ports;
  }

  /** Call it before each triage too, so that a program cannot pass that triage and end unnoticed. @returns the programs that have ended */
  async sample(): Promise<readonly string[]> {
    const ended = [];
    for (const program of this.#programs) {
      const [before, now] = [this.#runs.get(program), await this.#findRun(program)];
      if (before !== undefined && (now === undefined || now.pid !== before.pid)) {
        ended.push(program);
        this.#ends.set(program, (this.#ends.get(program) ?? 0) + 1);
      }
      if (now !== undefined || before !== undefined || (program === 'etcd' && this.#ports.isEtcdRunning)) {
        this.#runs.set(program, now);
      }
    }
    return ended;
  }

  async #findRun(program: string) {
    const { listProcesses, isEtcdRunning, nowMs } = this.#ports;
    const runs = (await listProcesses(program))
      .map(({ pid, ageMs }) => ({ pid, startedAtMs: nowMs() - Math.max(0, ageMs) }))
      .toSorted((one, other) => one.startedAtMs - other.startedAtMs);
    const known = this.#runs.get(program);
    const started = runs.find(({ startedAtMs }) => startedAtMs >= this.#sinceMs);
    // An older etcd may be another instance on this host.
    if (started === undefined && program === 'etcd' && isEtcdRunning !== undefined) {
      const unseen = known?.pid === undefined ? known : undefined;
      return (await isEtcdRunning()) ? (runs[0] ?? unseen ?? { startedAtMs: nowMs() }) : undefined;
    }
    const run = started ?? runs[0];
    return run !== undefined && run.pid === known?.pid ? known : run;
  }

  /**
   * Waits until each program has lasted, or one has ended.
   * @param isRequired false for a program whose end does not fail the repair
   * @returns the reason why the start does not count, and whether another wait is worth the time
   */
  async wait(
    isRequired: (program: string) => boolean,
    onWait: (text: string) => void,
    etcdMs = lastingMs.usual,
  ): Promise<{ readonly text: string; readonly isFinal: boolean } | undefined> {
    for (;;) {
      const ended = await this.sample();
      const runs = [...this.#runs].filter(([program]) => isRequired(program));
      const [failed] = runs.find(([program, run]) => run === undefined || ended.includes(program)) ?? [];
      if (failed !== undefined) {
        // A supervisor may restart a program once for its earlier failures.
        const isFinal = (this.#ends.get(failed) ?? 0) > 1;
        return {
          text: `${safeText(failed)} ${isFinal ? 'ends after each start' : 'has not kept running'}`,
          isFinal,
        };
      }
      const [young] = runs
        .map(([program, run]) => {
          const neededMs = program === 'etcd' ? etcdMs : lastingMs.usual;
          return { program, neededMs, leftMs: (run?.startedAtMs ?? 0) + neededMs - this.#ports.nowMs() };
        })
        .filter(({ leftMs }) => leftMs > 0)
        .toSorted((one, other) => other.leftMs - one.leftMs);
      if (young === undefined) {
        return undefined;
      }
      onWait(
        `waiting until ${safeText(young.program)} has run for ${duration(Math.round(young.neededMs / 1_000) * 1_000)} …`,
      );
      await this.#ports.pause(Math.min(pollMs, young.leftMs));
    }
  }
}
