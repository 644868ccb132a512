interface Appointment {
  readonly at: number;
  readonly order: number;
  readonly action: () => void;
}

/**
 * Simulated time in milliseconds. It runs actions in the order of their time, and those of the same time in the
 * order in which they were planned.
 */
export class Agenda {
  readonly #heap: Appointment[] = [];
  #order = 0;
  #error: unknown;
  now = 0;

  after(delay: number, action: () => void): void {
    this.#order += 1;
    this.#push({ at: this.now + delay, order: this.#order, action });
  }

  /** Makes the run end with this error. */
  fail(error: unknown): void {
    this.#error ??= error;
  }

  /** Runs all actions up to a time. */
  async runUntil(end: number): Promise<void> {
    // The first tick of a program would run before its promises.
    await Promise.resolve();
    await this.#settle();
    for (let next = this.#heap[0]; next !== undefined && next.at <= end; next = this.#heap[0]) {
      this.#pop();
      this.now = next.at;
      next.action();
      await this.#settle();
    }
    this.now = end;
  }

  /**
   * Waits for all promises that need no further action, so that a run does not depend on this machine. Node
   * runs ticks once no promise has work left, and much faster than a turn of the event loop.
   */
  async #settle(): Promise<void> {
    await new Promise<void>((resolve) => process.nextTick(resolve));
    if (this.#error !== undefined) {
      throw this.#error;
    }
  }

  #push(item: Appointment): void {
    const heap = this.#heap;
    let slot = heap.push(item) - 1;
    while (slot > 0) {
      const parent = (slot - 1) >> 1;
      if (!this.#swapIfLater(parent, slot)) {
        return;
      }
      slot = parent;
    }
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) {
      return;
    }
    heap[0] = last;
    for (let slot = 0; ;) {
      const child = this.#earlierChild(slot);
      if (child === undefined || !this.#swapIfLater(slot, child)) {
        return;
      }
      slot = child;
    }
  }

  #earlierChild(slot: number): number | undefined {
    const [left, right] = [2 * slot + 1, 2 * slot + 2];
    if (left >= this.#heap.length) {
      return undefined;
    }
    return right < this.#heap.length && this.#isLater(left, right) ? right : left;
  }

  #swapIfLater(upper: number, lower: number): boolean {
    const [a, b] = [this.#heap[upper], this.#heap[lower]];
    if (a === undefined || b === undefined || !this.#isLater(upper, lower)) {
      return false;
    }
    this.#heap[upper] = b;
    this.#heap[lower] = a;
    return true;
  }

  #isLater(one: number, other: number): boolean {
    const [a, b] = [this.#heap[one], this.#heap[other]];
    return a !== undefined && b !== undefined && (a.at > b.at || (a.at === b.at && a.order > b.order));
  }
}
