/** A flow-control window: the number of bytes that the client may still send (RFC 9113 §5.2). */
export class ReceiveWindow {
  readonly #capacity: number;
  #available: number;
  #consumed = 0;

  constructor(capacityBytes: number) {
    this.#capacity = capacityBytes;
    this.#available = capacityBytes;
  }

  /** @returns false if the client has sent more than allowed */
  receive(bytes: number): boolean {
    this.#available -= bytes;
    return this.#available >= 0;
  }

  consume(bytes: number): void {
    this.#consumed += bytes;
  }

  /**
   * Returns the increment to send to the client. It is 0 until half of the window is used, so that updates
   * are rare.
   */
  takeIncrement(): number {
    if (this.#consumed * 2 < this.#capacity) {
      return 0;
    }
    const increment = this.#consumed;
    this.#consumed = 0;
    this.#available += increment;
    return increment;
  }
}
