import type { ByteString } from '../../../base/bytes/byte-string.js';
import { keysOf, placeOf } from '../../../kubernetes/objects/etcd-objects.js';
import type { ObjectKind } from '../../../kubernetes/objects/kind.js';
import type { ObjectSource } from '../../../kubernetes/objects/object-source.js';
import { findHarmless, listDecidingKinds, mayBeHarmless } from '../../../kubernetes/objects/unhealthy.js';
import type { Services } from '../../effects/services.js';
import { Ticker } from '../../effects/ticker.js';
import type { ObjectRow } from '../row.js';

/** Shortest time between two checks, in milliseconds. A check may read all pods of a namespace. */
const checkMs = 3_000;

/** Judges the rows whose health depends on other objects, and judges them again when these objects change. */
export class HarmlessRows {
  readonly #source: ObjectSource;
  readonly #kind: ObjectKind;
  readonly #signal: AbortSignal;
  readonly #onJudged: (rows: readonly ObjectRow[]) => void;
  readonly #ticker: Ticker;
  readonly #deciding: readonly { readonly kind: ObjectKind; readonly prefix: ByteString }[];
  readonly #rows = new Map<ByteString, ObjectRow>();
  /** The namespaces to check. The empty name stands for all. */
  #changed = new Set<string>();
  #isChecking = false;

  constructor(
    services: Services,
    {
      source,
      kind,
      signal,
    }: { readonly source: ObjectSource; readonly kind: ObjectKind; readonly signal: AbortSignal },
    onJudged: (rows: readonly ObjectRow[]) => void,
  ) {
    this.#source = source;
    this.#kind = kind;
    this.#signal = AbortSignal.any([signal, services.signal]);
    this.#onJudged = onJudged;
    this.#deciding = listDecidingKinds(kind).map((each) => ({
      kind: each,
      prefix: keysOf(source.root, { kind: each }).from,
    }));
    this.#ticker = new Ticker(services, checkMs, () => void this.#check());
  }

  noteRows(written: readonly ObjectRow[], deleted: Iterable<ByteString> = []): void {
    for (const key of deleted) {
      this.#rows.delete(key);
    }
    for (const row of written) {
      this.#rows.delete(row.key);
      if (row.problem === undefined && mayBeHarmless(this.#kind, row.object)) {
        this.#rows.set(row.key, row);
        this.#changed.add(row.namespace);
      }
    }
    if (this.#changed.size > 0) {
      this.#ticker.schedule();
    }
  }

  forgetRows(): void {
    this.#rows.clear();
  }

  noteChange(key: ByteString): void {
    const related =
      this.#rows.size > 0 ? this.#deciding.find(({ prefix }) => key.startsWith(prefix)) : undefined;
    if (related !== undefined) {
      this.#changed.add(placeOf(key, this.#source.root, related.kind).namespace);
      this.#ticker.schedule();
    }
  }

  async #check(): Promise<void> {
    if (this.#signal.aborted) {
      return;
    }
    if (this.#isChecking) {
      this.#ticker.schedule();
      return;
    }
    const changed = this.#changed;
    const rows = [...this.#rows.values()].filter(
      ({ namespace }) => changed.has('') || changed.has(namespace),
    );
    [this.#changed, this.#isChecking] = [new Set(), true];
    // Without the other objects, nothing proves that a row is harmless.
    const harmless = await findHarmless(
      this.#source,
      this.#kind,
      rows.map(({ object }) => object),
      this.#signal,
    ).catch(() => undefined);
    this.#isChecking = false;
    if (!this.#signal.aborted) {
      this.#onJudged(
        rows
          .filter((row) => this.#rows.get(row.key) === row)
          .map((row) => ({
            ...row,
            isHealthy: row.object !== undefined && harmless?.has(row.object) === true,
          })),
      );
    }
  }
}
