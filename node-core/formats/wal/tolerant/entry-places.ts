import { findFirst } from '../../../shared/binary-search.js';
import { NumberTable } from '../../number-table.js';

/** The place of an entry's record data in the files of a WAL. */
export interface EntryPlace {
  readonly index: number;
  readonly term: number;
  /** Position in the list of segments. */
  readonly segment: number;
  readonly offset: number;
  readonly length: number;
}

const column = { index: 0, term: 1, segment: 2, offset: 3, length: 4 } as const;

/** The entries that are certain to belong to a WAL, by ascending index. Indexes may be missing between them. */
export class EntryPlaces {
  readonly #rows = new NumberTable(5);
  /** Entries up to this index were committed while the WAL could be followed, so nothing replaced them. */
  #settledIndex = 0;
  #isAfterDamage = false;

  get length(): number {
    return this.#rows.length;
  }

  /** 0 without entries. */
  get lastIndex(): number {
    return this.indexAt(this.length - 1);
  }

  /** True if no entry follows the last damage. */
  get endsInDamage(): boolean {
    return this.#isAfterDamage;
  }

  indexAt(position: number): number {
    return position < this.length ? this.#rows.get(position, column.index) : 0;
  }

  at(position: number): EntryPlace {
    const rows = this.#rows;
    return {
      index: rows.get(position, column.index),
      term: rows.get(position, column.term),
      segment: rows.get(position, column.segment),
      offset: rows.get(position, column.offset),
      length: rows.get(position, column.length),
    };
  }

  /** Counts the entries up to an index. That is the position of the first one after it. */
  countUpTo(index: number): number {
    return findFirst(this.length, (position) => this.indexAt(position) <= index);
  }

  termOf(index: number): number | undefined {
    const position = this.countUpTo(index) - 1;
    return position >= 0 && this.indexAt(position) === index ? this.at(position).term : undefined;
  }

  /** Returns the index up to which entries follow `index` without a gap. */
  findReach(index: number): number {
    const first = this.countUpTo(index);
    return index + findFirst(this.length - first, (step) => this.indexAt(first + step) === index + 1 + step);
  }

  add({ index, term, segment, offset, length }: EntryPlace): void {
    if (this.#isAfterDamage && index <= this.#settledIndex) {
      // A block of an older file, or a value that looks like a record.
      return;
    }
    if (index <= this.lastIndex) {
      this.#dropAfter(index - 1);
    }
    if (this.#isAfterDamage || index > this.lastIndex + 1) {
      this.#dropUnsettled(term);
    }
    this.#isAfterDamage = false;
    this.#rows.push([index, term, segment, offset, length]);
  }

  commit(index: number): void {
    if (!this.#isAfterDamage && index <= this.lastIndex) {
      this.#settledIndex = Math.max(this.#settledIndex, index);
    }
  }

  /** A snapshot from a leader replaces a log that does not lead to it. */
  noteSnapshot(index: number, term: number): void {
    if (index > this.#settledIndex && this.termOf(index) !== term) {
      this.#dropUnsettled(term);
    }
  }

  noteDamage(): void {
    this.#isAfterDamage = true;
  }

  #dropAfter(index: number): void {
    this.#rows.truncate(this.countUpTo(index));
  }

  /** Entries that were not read may have replaced uncommitted entries, unless the same leader wrote the next entry. */
  #dropUnsettled(nextTerm: number): void {
    if (this.at(this.length - 1).term !== nextTerm) {
      this.#dropAfter(this.#settledIndex);
    }
  }
}
