import { type Discontinuity, describeDiscontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { type CopySide, rangeOf } from './copy-side.js';
import { CopyFailure } from './target-writer.js';

export function createLostSourceFailure(found?: Discontinuity): CopyFailure {
  const evidence = found === undefined ? '' : ` (${describeDiscontinuity(found)})`;
  return new CopyFailure(
    `the source has lost data or was restored while the copy ran${evidence}; the target stays as it is and may have the only copy, so save a snapshot of it`,
  );
}

/** Records the discontinuities of a source until its client is closed, also while no watch is open. */
export class SourceHistory {
  readonly #source: CopySide;
  readonly #broken = new AbortController();
  #doubted = new AbortController();
  #connections = 0;
  #checkedConnections = 0;

  constructor(source: CopySide) {
    this.#source = source;
    source.client.onConnection(() => {
      this.#connections += 1;
    });
    source.client.onDiscontinuity((found) => {
      if (found.kind === 'broken') {
        this.#broken.abort(createLostSourceFailure(found));
      }
      this.#doubted.abort();
    });
  }

  /** Aborts with a CopyFailure at a break. */
  get broken(): AbortSignal {
    return this.#broken.signal;
  }

  /** Aborts at the first discontinuity of any kind after `clearDoubt`. */
  get doubted(): AbortSignal {
    return this.#doubted.signal;
  }

  clearDoubt(): void {
    this.#doubted = new AbortController();
  }

  /**
   * Waits for the client's check of a new connection. Reads do not wait for it, but the creation of a watch does.
   * @throws CopyFailure after a break, EtcdError
   */
  async awaitCheck(): Promise<void> {
    const connections = this.#connections;
    if (connections > this.#checkedConnections && !this.broken.aborted) {
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const watch = this.#source.client.watch(rangeOf(this.#source), (message) =>
        'error' in message ? reject(message.error) : resolve(),
      );
      await promise.finally(() => watch.cancel());
      this.#checkedConnections = connections;
    }
    this.broken.throwIfAborted();
  }
}
