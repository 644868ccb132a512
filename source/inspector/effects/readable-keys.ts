import { isDeepStrictEqual } from 'node:util';
import type { KeySpan } from '../../etcd/client/granted-keys.js';
import { perSession } from './per-session.js';

/** The keys that the user's roles allow to read. The change feed keeps them current, and follows exactly these keys. */
class ReadableKeys {
  readonly #listeners = new Set<() => void>();
  #spans: readonly KeySpan[] | undefined;

  /** In key order, without overlaps, and possibly empty. Undefined unless the watch on all keys is refused. */
  get spans(): readonly KeySpan[] | undefined {
    return this.#spans;
  }

  /** Calls `listener` after each change of `spans`, for the rest of the session. */
  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  set(spans: readonly KeySpan[] | undefined): void {
    if (isDeepStrictEqual(spans, this.#spans)) {
      return;
    }
    this.#spans = spans;
    for (const listener of this.#listeners) {
      listener();
    }
  }
}

export const getReadableKeys = perSession(() => new ReadableKeys());
