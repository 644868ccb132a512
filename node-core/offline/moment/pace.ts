import { setImmediate } from 'node:timers/promises';

const sliceMs = 20;

/** Lets a long loop report its progress, and notice that it is cancelled. */
export class Pace {
  /** Gets a few words, and the share of that step from 0 to 1. */
  readonly report: (step: string, share: number) => void;
  readonly #signal: AbortSignal;
  #dueMs = 0;

  constructor(signal: AbortSignal, report: Pace['report']) {
    this.#signal = signal;
    this.report = report;
  }

  get isDue(): boolean {
    return performance.now() >= this.#dueMs;
  }

  /** @param work yields the share that is done */
  async run<T>(step: string, work: Generator<number, T>): Promise<T> {
    for (let next = work.next(); ; next = work.next()) {
      if (next.done === true) {
        return next.value;
      }
      if (this.isDue) {
        await this.pause(step, next.value);
      }
    }
  }

  /** @throws the reason of the signal */
  async pause(step: string, share: number): Promise<void> {
    this.report(step, share);
    await setImmediate();
    this.#signal.throwIfAborted();
    this.#dueMs = performance.now() + sliceMs;
  }
}
