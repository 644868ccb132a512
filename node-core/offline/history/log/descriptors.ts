import { closeSync, openSync } from 'node:fs';
import { readFlags } from '../../../shared/bounded-read.js';

const openMax = 16;

/**
 * Keeps files open for one turn of the event loop. A descriptor that stayed open would keep the space of a file that
 * etcd has purged.
 */
export class Descriptors {
  readonly #open = new Map<string, number>();
  #closing: NodeJS.Immediate | undefined;

  /** The descriptor is valid until the next call. @throws ErrnoException */
  get(path: string): number {
    let descriptor = this.#open.get(path);
    if (descriptor === undefined) {
      if (this.#open.size >= openMax) {
        this.closeAll();
      }
      // Opening a FIFO would wait for a writer.
      descriptor = openSync(path, readFlags);
      this.#open.set(path, descriptor);
      this.#closing ??= setImmediate(() => this.closeAll());
    }
    return descriptor;
  }

  closeAll(): void {
    clearImmediate(this.#closing);
    this.#closing = undefined;
    for (const descriptor of this.#open.values()) {
      closeSync(descriptor);
    }
    this.#open.clear();
  }
}
