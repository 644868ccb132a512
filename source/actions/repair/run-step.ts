/** Runs one step of a remedy, and waits for its result. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { duration } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Journal } from './journal.js';
import type { Condition, RemedyStep } from './remedy.js';
import type { WaitObstacle } from './wait-obstacle.js';

export interface StepTask {
  readonly stop: AbortSignal;
  readonly onWait: (text: string) => void;
}

export interface RepairPorts {
  /** Never rejects: a condition that cannot be checked does not hold. */
  holds(condition: Condition): Promise<boolean>;
  /** Says why a start of this host's etcd could create another cluster. */
  findStartObstacle(step?: RemedyStep): Promise<string | undefined>;
  /** Examines this host for a reason why the condition will not come true. Never rejects. */
  findWaitObstacle(
    condition: Condition,
    sinceMs: number,
    signal: AbortSignal,
  ): Promise<WaitObstacle | undefined>;
  /** @returns a sentence about the result, if there is more to say than that it is done */
  runCommand(step: RemedyStep, task: StepTask): Promise<string | undefined>;
  record(journal: Journal): Promise<void>;
  nowMs(): number;
  pause(ms: number): Promise<void>;
}

/** The kubelet reads its manifests every 20 s and gives a pod 30 s to end, and etcd may replay a long WAL. */
const waitMaxMs = 180_000;
/** The checks slow down, because they take CPU time from the programs that are starting. */
const pollMs = { first: 250, last: 1_000 };

/** Returns a clause that follows "until". */
export function describeCondition(condition: Condition): string {
  switch (condition.kind) {
    case 'file-exists':
      return `${safeText(condition.path)} exists`;
    case 'file-missing':
      return `${safeText(condition.path)} is gone`;
    case 'etcd-stopped':
      return 'etcd has stopped';
    case 'etcd-runs':
      return 'etcd runs';
    case 'member-responds':
      return 'etcd responds';
    case 'member-serves':
      return 'etcd serves reads';
    case 'data-replaced':
      return 'the new data is in place';
    case 'admin-accepted':
      return 'the server in admin.conf accepts its certificate';
    case 'api-server-ready':
      return 'the API server is ready';
  }
}

/** Triage has found why a wait cannot end. */
export class WaitFailure extends ExpectedError {
  override readonly name = 'WaitFailure';
}

/** Most starts end before the first examination. The pause after a slow examination is three times its duration. */
const examineMs = { every: 20_000, confirmation: 5_000, pauseFactor: 3 };
const startConditions: readonly Condition['kind'][] = [
  'etcd-runs',
  'member-responds',
  'member-serves',
  'api-server-ready',
];

/**
 * Examines the host while a step waits, one examination at a time. A start goes through transient states, so an
 * obstacle counts only if two consecutive examinations find it.
 */
class WaitWatcher {
  obstacle: WaitObstacle | undefined;
  #previousId: string | undefined;
  #nextMs: number;
  readonly #examine: () => Promise<WaitObstacle | undefined>;
  readonly #ports: RepairPorts;

  constructor(condition: Condition, ports: RepairPorts, signal: AbortSignal) {
    const sinceMs = ports.nowMs();
    this.#nextMs = startConditions.includes(condition.kind) ? sinceMs + examineMs.every : Infinity;
    this.#examine = () => ports.findWaitObstacle(condition, sinceMs, signal);
    this.#ports = ports;
  }

  async examineIfDue(): Promise<void> {
    const startMs = this.#ports.nowMs();
    if (startMs < this.#nextMs) {
      return;
    }
    this.#nextMs = Infinity;
    const found = await this.#examine();
    const endMs = this.#ports.nowMs();
    this.obstacle = found?.id === this.#previousId ? found : undefined;
    this.#previousId = found?.id;
    const pauseMs = found === undefined ? examineMs.every : examineMs.confirmation;
    this.#nextMs = endMs + Math.max(pauseMs, examineMs.pauseFactor * (endMs - startMs));
  }
}

/** @throws WaitFailure, ExpectedError after `waitMaxMs`, and the reason of `stop` */
export async function waitUntil(
  condition: Condition,
  ports: RepairPorts,
  { stop, onWait }: StepTask,
): Promise<void> {
  const startMs = ports.nowMs();
  const ended = new AbortController();
  const watcher = new WaitWatcher(condition, ports, ended.signal);
  try {
    while (!(await ports.holds(condition))) {
      stop.throwIfAborted();
      if (watcher.obstacle !== undefined) {
        throw new WaitFailure(
          `stopped waiting until ${describeCondition(condition)}, because ${watcher.obstacle.text}`,
        );
      }
      const waitedMs = ports.nowMs() - startMs;
      if (waitedMs >= waitMaxMs) {
        throw new ExpectedError(
          `gave up after ${duration(waitMaxMs)} of waiting until ${describeCondition(condition)}`,
        );
      }
      void watcher.examineIfDue();
      onWait(`until ${describeCondition(condition)} (${Math.round(waitedMs / 1_000)} s)`);
      await ports.pause(Math.min(pollMs.last, pollMs.first + waitedMs / 20));
    }
  } finally {
    ended.abort();
  }
}

/** Longer than the pause between two runs of a failing container. */
const lastingMs = 2_000;

function repeatUntil(until: Condition, step: RemedyStep, ports: RepairPorts, task: StepTask): Promise<void> {
  let sinceMs = ports.nowMs();
  const holds = async (): Promise<boolean> => {
    await ports.runCommand(step, task);
    if (!(await ports.holds(until))) {
      sinceMs = ports.nowMs();
    }
    return ports.nowMs() - sinceMs >= lastingMs;
  };
  return waitUntil(until, { ...ports, holds }, task);
}

/** @returns a sentence about the result */
export async function runStep(step: RemedyStep, ports: RepairPorts, task: StepTask): Promise<string> {
  const { doneIf, until } = step;
  const isDone = doneIf !== undefined && (await ports.holds(doneIf));
  const obstacle = step.etcd === 'starts' && !isDone ? await ports.findStartObstacle(step) : undefined;
  if (obstacle !== undefined) {
    throw new ExpectedError(`etcd is not started, because ${obstacle}`);
  }
  const message = isDone ? 'not needed' : await ports.runCommand(step, task);
  if (until !== undefined) {
    await (step.isRepeated ? repeatUntil(until, step, ports, task) : waitUntil(until, ports, task));
  }
  return (isDone ? undefined : message) ?? (until && describeCondition(until)) ?? message ?? 'done';
}
