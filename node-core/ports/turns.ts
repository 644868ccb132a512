import type { Clock } from './clock.js';

/** Long work, split into steps of well below a millisecond. Other work may run between two steps. */
export type Steps<T> = Generator<undefined, T>;

/** Duration of a slice of long work. Other events wait about this long. */
const sliceMs = 3;

/**
 * The number of slices before the next job in the queue gets its turn. If jobs changed places after each
 * slice, jobs of the same length would all finish late, at nearly the same time. This way the first response
 * is sent while the next response is computed.
 */
const slicesInARow = 10;

interface LongWork {
  /** Runs one slice. @returns true if the work is done */
  goOn(): boolean;
  /** Number of slices since the work was last put at the end of the line. */
  slices: number;
}

/**
 * Runs long work in slices of a few milliseconds, so that the event loop can handle other events in between.
 */
export class Turns {
  readonly #clock: Clock;
  readonly #nextTurn: (action: () => void) => void;
  /** The first work gets the next slice. Each turn of the event loop runs one slice. */
  readonly #line: LongWork[] = [];

  /** @param nextTurn runs an action after the events of the current turn of the event loop */
  constructor(clock: Clock, nextTurn: (action: () => void) => void) {
    this.#clock = clock;
    this.#nextTurn = nextTurn;
  }

  /** Runs the steps. Short work finishes at once, and its result is returned without a promise. */
  run<T>(steps: Steps<T>): T | Promise<T> {
    const slice = this.#slice(steps);
    return slice.done === true ? slice.value : this.#queue(steps);
  }

  /** Resolves when no long work is left. */
  async waitUntilIdle(): Promise<void> {
    while (this.#line.length > 0) {
      await new Promise<void>((resolve) => this.#nextTurn(resolve));
    }
  }

  #queue<T>(steps: Steps<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const goOn = (): boolean => {
        try {
          const slice = this.#slice(steps);
          if (slice.done === true) {
            resolve(slice.value);
          }
          return slice.done === true;
        } catch (error) {
          reject(error);
          return true;
        }
      };
      this.#line.push({ goOn, slices: 0 });
      if (this.#line.length === 1) {
        this.#nextTurn(() => this.#turn());
      }
    });
  }

  #turn(): void {
    const [work] = this.#line;
    if (work === undefined) {
      return;
    }
    work.slices += 1;
    if (work.goOn()) {
      this.#line.shift();
    } else if (work.slices >= slicesInARow) {
      work.slices = 0;
      this.#line.shift();
      this.#line.push(work);
    }
    if (this.#line.length > 0) {
      this.#nextTurn(() => this.#turn());
    }
  }

  #slice<T>(steps: Steps<T>): IteratorResult<undefined, T> {
    let step = steps.next();
    if (step.done !== true) {
      const endMs = this.#clock.monotonicMs() + sliceMs;
      do {
        step = steps.next();
      } while (step.done !== true && this.#clock.monotonicMs() < endMs);
    }
    return step;
  }
}

/** Runs all steps at once. Everything else waits. */
export function runToEnd<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) {
      return step.value;
    }
  }
}
