import type { Clock } from '../../../source/inspector/app/run.js';
import { SimulatedClock } from '../ports/simulated-clock.js';

/** The inspector's clock on simulated time, which stands still until a test moves it. */
export class FakeClock implements Clock {
  readonly #time = new SimulatedClock();

  constructor(startMs: number) {
    this.#time.advance(startMs);
  }

  readonly nowMs = (): number => this.#time.monotonicMs();

  after(delayMs: number, callback: () => void): () => void {
    return this.#time.startTimer(delayMs, callback).cancel;
  }

  /** Moves to the next timer that is due by `untilMs` and runs it. Returns false if there is none. */
  runNext(untilMs: number): boolean {
    return this.#time.fireNext(untilMs);
  }
}
