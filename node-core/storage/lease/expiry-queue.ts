/** An item that expires. The queue stores its position in the item, so an item can be in only one queue. */
export interface Expiring {
  expiresAtMs: number;
  /** −1 while the item is in no queue. */
  queuePosition: number;
}

/** A binary heap, earliest expiry first. Items can be moved and removed at any position. */
export class ExpiryQueue<T extends Expiring> {
  readonly #heap: T[] = [];

  /** Adds an item, or moves it to the position of its new `expiresAtMs`. */
  set(item: T, expiresAtMs: number): void {
    item.expiresAtMs = expiresAtMs;
    if (item.queuePosition < 0) {
      item.queuePosition = this.#heap.push(item) - 1;
    }
    this.#settle(item);
  }

  delete(item: T): void {
    const position = item.queuePosition;
    const last = this.#heap.at(-1);
    if (position < 0 || last === undefined) {
      return;
    }
    this.#heap.pop();
    if (last !== item) {
      this.#place(last, position);
      this.#settle(last);
    }
    item.queuePosition = -1;
  }

  clear(): void {
    for (const item of this.#heap) {
      item.queuePosition = -1;
    }
    this.#heap.length = 0;
  }

  /**
   * Returns the items that expire at `nowMs` or before, `limit` at most, earliest first. They stay in the
   * queue.
   */
  due(nowMs: number, limit: number): T[] {
    const due: T[] = [];
    let first = this.#heap[0];
    while (first !== undefined && first.expiresAtMs <= nowMs && due.length < limit) {
      due.push(first);
      this.delete(first);
      first = this.#heap[0];
    }
    for (const item of due) {
      this.set(item, item.expiresAtMs);
    }
    return due;
  }

  #settle(item: T): void {
    this.#rise(item);
    this.#sink(item);
  }

  #rise(item: T): void {
    for (;;) {
      const parentPosition = (item.queuePosition - 1) >>> 1;
      const parent = item.queuePosition === 0 ? undefined : this.#heap[parentPosition];
      if (parent === undefined || parent.expiresAtMs <= item.expiresAtMs) {
        return;
      }
      this.#swap(item, parent);
    }
  }

  #sink(item: T): void {
    for (;;) {
      const child = this.#soonerChild(item.queuePosition);
      if (child === undefined || child.expiresAtMs >= item.expiresAtMs) {
        return;
      }
      this.#swap(item, child);
    }
  }

  #soonerChild(position: number): T | undefined {
    const left = this.#heap[position * 2 + 1];
    const right = this.#heap[position * 2 + 2];
    if (left === undefined || right === undefined) {
      return left;
    }
    return right.expiresAtMs < left.expiresAtMs ? right : left;
  }

  #swap(a: T, b: T): void {
    const position = a.queuePosition;
    this.#place(a, b.queuePosition);
    this.#place(b, position);
  }

  #place(item: T, position: number): void {
    this.#heap[position] = item;
    item.queuePosition = position;
  }
}
