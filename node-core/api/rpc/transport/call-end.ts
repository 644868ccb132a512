import type { Clock, Timer } from '../../../ports/clock.js';
import { RpcError, StatusCode } from './status.js';

/** The end of a call. A call ends only once: it is completed, cancelled or past its deadline. */
export class CallEnd {
  #isOver = false;
  #listeners: (() => void)[] = [];
  #deadline: Timer | undefined;

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Calls the listener at once if the call is over. */
  onClose(listener: () => void): void {
    if (this.#isOver) {
      listener();
    } else {
      this.#listeners.push(listener);
    }
  }

  /** @param finish ends the call with the given error if it is still open after `timeoutMs` */
  startDeadline(clock: Clock, timeoutMs: number, finish: (error: RpcError) => void): void {
    this.#deadline = clock.startTimer(timeoutMs, () => finish(deadlineExceeded()));
  }

  /** Ends the call and calls the listeners. Only the first call has an effect. */
  close(): void {
    if (this.#isOver) {
      return;
    }
    this.#isOver = true;
    this.#deadline?.cancel();
    const listeners = this.#listeners;
    this.#listeners = [];
    for (const listener of listeners) {
      listener();
    }
  }
}

export function deadlineExceeded(): RpcError {
  return new RpcError(StatusCode.DEADLINE_EXCEEDED, 'context deadline exceeded');
}
