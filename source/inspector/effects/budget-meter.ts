import type { Budget } from '../../keyspace/tree/budget.js';
import type { Services } from './services.js';

const soonMs = 250;
const againMs = 1_000;

/**
 * Reports the used part of a budget, in percent, whenever it changes. No timer runs while nothing is read.
 */
export class BudgetMeter {
  readonly #budget: Budget;
  readonly #services: Services;
  readonly #report: (percent: number) => void;
  #reported = 0;
  #isWaiting = false;

  constructor(budget: Budget, services: Services, report: (percent: number) => void) {
    this.#budget = budget;
    this.#services = services;
    this.#report = report;
  }

  /** Call this after spending from the budget. */
  recordSpending(): void {
    if (!this.#isWaiting) {
      this.#lookAfter(soonMs);
    }
  }

  /** Checks the budget again until it has recovered completely. */
  #lookAfter(delayMs: number): void {
    this.#isWaiting = true;
    this.#services.after(delayMs, () => {
      this.#isWaiting = false;
      if (this.#services.signal.aborted) {
        return;
      }
      const percent = Math.round(this.#budget.usedShare * 100);
      if (percent !== this.#reported) {
        this.#report(percent);
      }
      this.#reported = percent;
      if (percent > 0) {
        this.#lookAfter(againMs);
      }
    });
  }
}
