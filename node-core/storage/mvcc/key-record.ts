import { findFirst } from '../../shared/binary-search.js';

/** Position of a change in the store. */
export interface Revision {
  readonly main: number;
  readonly sub: number;
}

/** Called with each revision that a compaction removes. */
export type DropRevision = (main: number, sub: number, tombstone: boolean) => void;

/**
 * All retained changes of one key. The newest has its own fields, because most keys have no other change. The
 * earlier ones are pairs of numbers, oldest first. A deletion ends a life of the key, and the next put starts
 * a new one at version 1.
 *
 *     put 5, put 7, delete 8, put 9   →   older [5,0 7,0 8,1]  main 9  createdRevision 9  version 1
 *     compacted at 7                  →   older [7,0 8,1]
 *     compacted at 8                  →   older [8,1]: a deletion at the compacted revision itself stays
 */
export class KeyRecord implements Revision {
  #main: number;
  #sub: number;
  #createdRevision: number;
  #version: number;
  #older: number[] | undefined;

  /**
   * @param version 0 for a deletion
   * @param older earlier changes, in the form that `older` returns; the record changes this array
   */
  constructor(main: number, sub: number, createdRevision: number, version: number, older?: number[]) {
    this.#main = main;
    this.#sub = sub;
    this.#createdRevision = createdRevision;
    this.#version = version;
    this.#older = older;
  }

  get main(): number {
    return this.#main;
  }

  get sub(): number {
    return this.#sub;
  }

  /** Main revision of the first put in the key's current life. */
  get createdRevision(): number {
    return this.#createdRevision;
  }

  /** Number of puts in the key's current life; 0 when it is deleted. */
  get version(): number {
    return this.#version;
  }

  /** `main, sub * 2 + (1 for a deletion)` for each earlier change, oldest first; undefined when there is none. */
  get older(): number[] | undefined {
    return this.#older;
  }

  get alive(): boolean {
    return this.#version > 0;
  }

  put(main: number, sub: number): void {
    this.#pushOlder();
    this.#createdRevision = this.alive ? this.#createdRevision : main;
    this.#version += 1;
    this.#main = main;
    this.#sub = sub;
  }

  delete(main: number, sub: number): void {
    this.#pushOlder();
    this.#version = 0;
    this.#main = main;
    this.#sub = sub;
  }

  /**
   * Returns the put that set the key's value as of the main revision `revision`; undefined when the key did
   * not exist.
   */
  findPutAt(revision: number): Revision | undefined {
    if (this.#main <= revision) {
      return this.alive ? this : undefined;
    }
    const older = this.#older ?? [];
    const mark = older[lastUpTo(older, revision) + 1];
    const main = older[lastUpTo(older, revision)];
    if (main === undefined || mark === undefined || isTombstone(mark)) {
      return undefined;
    }
    return { main, sub: subOf(mark) };
  }

  /** Visits each retained change with `from ≤ main ≤ to`, oldest first. */
  forEachChange(from: number, to: number, visit: DropRevision): void {
    const older = this.#older ?? [];
    for (let i = lastUpTo(older, from - 1) + 2; i < older.length; i += 2) {
      const main = older[i] ?? 0;
      const mark = older[i + 1] ?? 0;
      if (main > to) {
        return;
      }
      visit(main, subOf(mark), isTombstone(mark));
    }
    if (this.#main >= from && this.#main <= to) {
      visit(this.#main, this.#sub, !this.alive);
    }
  }

  /**
   * Removes changes that a compaction at `revision` does not keep, oldest first, `limit` at most. It keeps
   * the last change up to `revision`, unless that is a deletion before `revision`.
   * @returns the number of removed changes. It is below `limit` when nothing is left to remove, and may be
   *   `limit` + 1 when the key's last change was removed.
   */
  compact(revision: number, limit: number, drop: DropRevision): number {
    const older = this.#older ?? [];
    const taken = Math.min(this.#droppableOlder(older, revision), limit);
    for (let i = 0; i < taken * 2; i += 2) {
      const mark = older[i + 1] ?? 0;
      drop(older[i] ?? 0, subOf(mark), isTombstone(mark));
    }
    if (taken * 2 === older.length) {
      this.#older = undefined;
    } else {
      older.splice(0, taken * 2);
    }
    if (this.isSpent(revision)) {
      drop(this.#main, this.#sub, true);
      return taken + 1;
    }
    return taken;
  }

  /** Returns whether `compact` at `revision` has left nothing of the key. */
  isSpent(revision: number): boolean {
    return !this.alive && this.#main < revision && this.#older === undefined;
  }

  #droppableOlder(older: readonly number[], revision: number): number {
    if (this.#main <= revision) {
      return older.length / 2;
    }
    const last = lastUpTo(older, revision);
    const lastGoes = isTombstone(older[last + 1] ?? 0) && (older[last] ?? 0) < revision;
    return Math.max(0, lastGoes ? last / 2 + 1 : last / 2);
  }

  #pushOlder(): void {
    this.#older ??= [];
    this.#older.push(this.#main, this.#sub * 2 + (this.alive ? 0 : 1));
  }
}

/** Returns the index of the last pair whose main revision is at most `revision`; −2 when there is none. */
function lastUpTo(older: readonly number[], revision: number): number {
  return findFirst(older.length / 2, (pair) => (older[pair * 2] ?? 0) <= revision) * 2 - 2;
}

function isTombstone(mark: number): boolean {
  return mark % 2 === 1;
}

function subOf(mark: number): number {
  return Math.floor(mark / 2);
}
