const chunkShift = 12;
const chunkRows = 1 << chunkShift;

/** Rows of numbers, for millions of records: an object for each would take three times the memory. */
export class NumberTable {
  readonly #width: number;
  readonly #chunks: Float64Array[] = [];
  #length = 0;

  constructor(width: number) {
    this.#width = width;
  }

  get length(): number {
    return this.#length;
  }

  /** @returns 0 for a row that never existed */
  get(row: number, column: number): number {
    return this.#chunks[row >>> chunkShift]?.[(row & (chunkRows - 1)) * this.#width + column] ?? 0;
  }

  set(row: number, column: number, value: number): void {
    const chunk = this.#chunks[row >>> chunkShift];
    if (chunk !== undefined) {
      chunk[(row & (chunkRows - 1)) * this.#width + column] = value;
    }
  }

  push(values: readonly number[]): void {
    if (this.#length >>> chunkShift === this.#chunks.length) {
      this.#chunks.push(new Float64Array(chunkRows * this.#width));
    }
    for (let column = 0; column < this.#width; column += 1) {
      this.set(this.#length, column, values[column] ?? 0);
    }
    this.#length += 1;
  }

  truncate(length: number): void {
    this.#length = Math.min(this.#length, length);
  }
}
