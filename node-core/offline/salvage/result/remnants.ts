/** Finds older values for uncertain keys: in damaged leaves, in other copies of the data, and in unreachable pages. */

import { findFirst } from '../../../shared/binary-search.js';
import { column } from '../database/change-rows.js';
import { cellAt, type StoredState } from '../database/stored-state.js';
import type { Names } from '../names.js';
import { exists, type KeyVersion, storedVersion } from '../reconstruction/key-version.js';
import type { Reconstruction } from '../reconstruction/reconstruct.js';

interface Remnant {
  readonly source: Pick<StoredState, 'file' | 'rows'>;
  readonly row: number;
  readonly isGuess: boolean;
}

/** The best version of each key: the reconstructed version, or a newer remnant. */
export class Remnants {
  readonly #reconstruction: Reconstruction;
  readonly #names: Names;
  readonly #holes: ReadonlySet<number>;
  readonly #chosen = new Map<number, Remnant>();

  constructor(reconstruction: Reconstruction, names: Names) {
    this.#reconstruction = reconstruction;
    this.#names = names;
    this.#holes = new Set(reconstruction.state.holes);
  }

  find(key: number): KeyVersion {
    const remnant = this.#chosen.get(key);
    if (remnant === undefined) {
      return this.#reconstruction.ledger.find(key);
    }
    const version = storedVersion(remnant.source, remnant.row, false);
    const isRevoked = this.#reconstruction.leases.isRevoked(this.#names.leases.at(version.lease));
    return isRevoked ? { ...version, version: 0 } : version;
  }

  /** Returns true if only an unreachable page has the key. */
  isGuess(key: number): boolean {
    return this.#chosen.get(key)?.isGuess === true;
  }

  /**
   * Takes the rows that fall into a hole or after the stored state, and are newer than what is known of their keys.
   * @param isReachable false if nothing shows that the keys still existed when their page was last written
   * @returns the number of keys that got a remnant
   */
  offer(source: Remnant['source'], rows: Iterable<number>, isReachable: boolean): number {
    const taken = new Set<number>();
    for (const row of rows) {
      const key = source.rows.get(row, column.key);
      if (
        key === 0 ||
        !this.#isMissing(source.rows.get(row, column.main), source.rows.get(row, column.sub))
      ) {
        continue;
      }
      const known = this.find(key);
      const offered = storedVersion(source, row, false);
      const isRepair =
        offered.modRevision === known.modRevision && exists(known) && known.value === undefined;
      if (!known.isCertain && (offered.modRevision > known.modRevision || isRepair)) {
        this.#chosen.set(key, {
          source,
          row,
          isGuess: !isReachable && (this.isGuess(key) || !exists(known)),
        });
        taken.add(key);
      }
    }
    return taken.size;
  }

  #isMissing(main: number, sub: number): boolean {
    const { state } = this.#reconstruction;
    const order = (at: number) =>
      cellAt(state, at, column.main) - main || cellAt(state, at, column.sub) - sub;
    const position = findFirst(state.changes.length, (at) => order(at) < 0);
    return position === state.changes.length || (this.#holes.has(position) && order(position) !== 0);
  }
}
