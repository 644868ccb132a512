import type { Clock, Timer } from '../../../node-core/ports/clock.js';

interface Pending {
  readonly dueMs: number;
  readonly action: () => void;
}

/** A clock that only moves when `advance` is called. */
export class SimulatedClock implements Clock {
  #monotonicMs = 0;
  #wallOffsetMs: number;
  /**
   * In the order in which they fire. Timers for the same moment keep the order in which they were started.
   */
  readonly #pending: Pending[] = [];

  constructor(wallMs = 0) {
    this.#wallOffsetMs = wallMs;
  }

  monotonicMs(): number {
    return this.#monotonicMs;
  }

  wallMs(): number {
    return this.#monotonicMs + this.#wallOffsetMs;
  }

  startTimer(delayMs: number, action: () => void): Timer {
    const timer: Pending = { dueMs: this.#monotonicMs + Math.max(0, delayMs), action };
    const later = this.#pending.findIndex(({ dueMs }) => dueMs > timer.dueMs);
    this.#pending.splice(later < 0 ? this.#pending.length : later, 0, timer);
    return { cancel: () => this.#remove(timer) };
  }

  get pendingTimers(): number {
    return this.#pending.length;
  }

  /** Moves the time forward. Each timer fires at its own moment, including timers that start on the way. */
  advance(durationMs: number): void {
    const endMs = this.#monotonicMs + durationMs;
    while (this.fireNext(endMs)) {
      // Each call fires one timer.
    }
  }

  /** Moves to the next timer and fires it. If no timer is due by `untilMs`, moves there and returns false. */
  fireNext(untilMs: number): boolean {
    const [next] = this.#pending;
    const isDue = next !== undefined && next.dueMs <= untilMs;
    this.#monotonicMs = Math.max(this.#monotonicMs, isDue ? next.dueMs : untilMs);
    if (isDue) {
      this.#remove(next);
      next.action();
    }
    return isDue;
  }

  /** Sets the wall clock, as an administrator or NTP would. Timers are not affected. */
  setWall(wallMs: number): void {
    this.#wallOffsetMs = wallMs - this.#monotonicMs;
  }

  #remove(timer: Pending): void {
    const index = this.#pending.indexOf(timer);
    if (index >= 0) {
      this.#pending.splice(index, 1);
    }
  }
}
