import type { Agenda } from './agenda.js';

/** 2023-11-14. Ids that are made from the time must not begin at zero. */
const startMs = 1_700_000_000_000;

/** The clock of a host, which may run too fast or too slow. It continues when a process ends. */
export class HostClock {
  readonly #agenda: Agenda;
  #rate = 1;
  /** The highest rate so far. */
  topRate = 1;
  /** Error of the time of day. Durations do not depend on it. */
  wallOffsetMs = 0;
  /** Time on the clock when the present rate began. */
  #shownMs = 0;
  #sinceMs = 0;

  constructor(agenda: Agenda) {
    this.#agenda = agenda;
  }

  /** Speed of the clock; 1 is right. */
  get rate(): number {
    return this.#rate;
  }

  set rate(rate: number) {
    this.#shownMs = this.nowMs;
    this.#sinceMs = this.#agenda.now;
    this.#rate = rate;
    this.topRate = Math.max(this.topRate, rate);
  }

  get nowMs(): number {
    return this.#shownMs + (this.#agenda.now - this.#sinceMs) * this.#rate;
  }

  get wallMs(): number {
    return startMs + this.wallOffsetMs + Math.floor(this.nowMs);
  }

  /** Runs an action once the clock shows a later time. */
  runAt(dueMs: number, action: () => void): void {
    this.#agenda.after(Math.max(0, dueMs - this.nowMs) / this.#rate, () => {
      if (this.nowMs < dueMs - roundingMs) {
        this.runAt(dueMs, action);
      } else {
        action();
      }
    });
  }
}

const roundingMs = 1e-3;
