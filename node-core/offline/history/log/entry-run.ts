/** The places of the entries in one file that no later entry has replaced, from the last gap on. 8 bytes for each. */
export class EntryRun {
  first = 0;
  length = 0;
  /** True if entries are missing before `first`, so that no older file leads to it. */
  isAfterGap = false;
  /** The indexes of the entries that are no requests about keys or leases, ascending. */
  readonly rare: number[] = [];
  readonly #terms: { readonly index: number; readonly term: number }[] = [];
  /** Pairs of a record's offset and its checksum. */
  #places = new Uint32Array(1024);

  get last(): number {
    return this.first + this.length - 1;
  }

  offsetOf(index: number): number {
    return (this.#places[2 * (index - this.first)] ?? 0) | 0;
  }

  crcOf(index: number): number {
    return this.#places[2 * (index - this.first) + 1] ?? 0;
  }

  termOf(index: number): number | undefined {
    return this.#terms.findLast((start) => start.index <= index)?.term;
  }

  /** An entry replaces the entry with the same index, and all entries after it. */
  add(index: number, term: number, offset: number, crc: number, isRare: boolean): void {
    if (this.length === 0 || index !== this.last + 1) {
      this.#continueAt(index);
    }
    if (2 * this.length === this.#places.length) {
      const grown = new Uint32Array(2 * this.#places.length);
      grown.set(this.#places);
      this.#places = grown;
    }
    this.#places[2 * this.length] = offset;
    this.#places[2 * this.length + 1] = crc;
    this.length += 1;
    if (this.#terms.at(-1)?.term !== term) {
      this.#terms.push({ index, term });
    }
    if (isRare) {
      this.rare.push(index);
    }
  }

  #continueAt(index: number): void {
    const isGap = this.length > 0 && index > this.last;
    this.isAfterGap ||= isGap;
    if (isGap || this.length === 0 || index < this.first) {
      this.first = index;
    }
    this.length = index - this.first;
    const isKept = (earlier: number): boolean => this.length > 0 && earlier < index;
    this.rare.length = this.rare.findLastIndex(isKept) + 1;
    this.#terms.length = this.#terms.findLastIndex((start) => isKept(start.index)) + 1;
  }
}
