import type { SuspendTerminal } from 'ink';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import type { Interruption } from './terminal.js';

/**
 * The part of the inspector that uses the terminal. It releases the terminal before another program gets it,
 * and reclaims it afterwards.
 */
export interface TerminalUser {
  readonly release: () => void;
  readonly reclaim: () => void;
}

/**
 * On a busy machine an interrupted program can be seen to end before the interrupt itself arrives here.
 * Interrupts this soon after its end were meant for it.
 */
const lateInterruptMs = 2_000;

/** Lends the terminal to another program, such as an editor, while the inspector's other work continues. */
export class TerminalLender {
  #suspend: SuspendTerminal | undefined;
  #lent: TerminalUser | undefined;
  #isAway = false;
  #returnedMs = Number.NEGATIVE_INFINITY;

  /** True while another program has the terminal. Nothing else may write to it or read from it then. */
  get isLent(): boolean {
    return this.#isAway;
  }

  /** Sets Ink's function that releases the terminal. Ink provides it once it draws. */
  readonly setSuspend = (suspend: SuspendTerminal): void => {
    this.#suspend = suspend;
  };

  setTerminalUser(lent: TerminalUser): void {
    this.#lent = lent;
  }

  /**
   * Call this when the inspector ends: it then does not take the terminal back from a program that still has
   * it.
   */
  close(): void {
    this.#suspend = undefined;
    this.#lent = undefined;
  }

  async lend<T>(use: () => Promise<T>): Promise<T> {
    const suspend = this.#suspend;
    if (suspend === undefined || this.#isAway) {
      throw new ExpectedError('another program is using the terminal');
    }
    let result: { readonly value: T } | undefined;
    this.#isAway = true;
    this.#lent?.release();
    try {
      await suspend(async () => {
        try {
          result = { value: await use() };
        } finally {
          this.#isAway = false;
          this.#returnedMs = performance.now();
          this.#lent?.reclaim();
        }
      });
    } finally {
      this.#isAway = false;
    }
    if (result === undefined) {
      throw new ExpectedError('the terminal could not be given to another program');
    }
    return result.value;
  }

  /**
   * True for an interrupt that was meant for the program that has the terminal, or just had it. Ctrl+C
   * reaches that program and the inspector.
   */
  isForBorrower(interruption: Interruption): boolean {
    const hadTerminal = this.#isAway || performance.now() - this.#returnedMs < lateInterruptMs;
    return hadTerminal && interruption.kind === 'signal' && interruption.signal === 'SIGINT';
  }
}
