import type { Base } from '../examination.js';
import { fingerprint } from '../names.js';
import type { KeyVersion } from '../reconstruction/key-version.js';
import type { Evidence } from '../reconstruction/reconstruct.js';

/** Tells whether a checksum covers a value. bbolt has none for its records, so a changed byte in one does not show. */
export class Proof {
  readonly #hasChecksum: boolean;
  readonly #outline: Evidence['outline'];
  /** The WAL has no gap from this position on. A gap may hide a later write, which only the database would show. */
  readonly #gaplessFrom: number;

  constructor({ hasChecksum, state }: Base, { log, outline }: Evidence) {
    this.#hasChecksum = hasChecksum;
    this.#outline = outline;
    const reachesBase = (log?.entries.lastIndex ?? -1) >= state.index;
    this.#gaplessFrom = (reachesBase ? outline.runStarts.at(-1) : undefined) ?? Number.POSITIVE_INFINITY;
  }

  /** For a value that the WAL has written. A put that keeps the value or the lease takes them from the base. */
  coversLogged(key: number): boolean {
    return this.#hasChecksum || !this.#outline.inheritingKeys.has(key);
  }

  /** For a record of the base. The WAL must have the same put. */
  coversStored(key: number, { checksum, lease }: Pick<KeyVersion, 'checksum' | 'lease'>): boolean {
    const { putKeys, firstPuts, secondPuts } = this.#outline;
    if (this.#hasChecksum || !putKeys.has(key)) {
      return this.#hasChecksum;
    }
    const print = fingerprint(key, checksum, lease);
    return (secondPuts.get(print) ?? firstPuts.get(print) ?? -1) >= this.#gaplessFrom;
  }
}
