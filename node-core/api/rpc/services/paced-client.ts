import type { StreamContext } from '../transport/call.js';

/** The client of a stream. It gets the next message only after it has taken the previous message. */
export class PacedClient {
  readonly #context: StreamContext;
  #isGone = false;
  #proceed: () => void = () => undefined;

  constructor(context: StreamContext) {
    this.#context = context;
    context.onWritable(() => this.#proceed());
    context.onClose(() => {
      this.#isGone = true;
      this.#proceed();
    });
  }

  get isGone(): boolean {
    return this.#isGone;
  }

  /** Resolves when the client can take more, or has left. */
  send(message: Uint8Array): Promise<void> {
    return new Promise((resolve) => {
      this.#proceed = resolve;
      if (this.#context.send(message) || this.#isGone) {
        resolve();
      }
    });
  }
}
