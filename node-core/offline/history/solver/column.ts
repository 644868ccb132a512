/**
 * One number for each of millions of rows. A column grows when it is written, and a row that never was reads as 0.
 * Its capacity may be generous: the system backs only the pages that are written.
 *
 * Each type of array has a class of its own. V8 compiles a shared class for all three, which is measurably slower. A row
 * is made an integer and checked first, because one read outside an array would slow down all columns.
 */
export interface Column<T extends number = number> {
  get(row: number): T;
  set(row: number, value: T): void;
}

function copyInto<T extends Uint8Array | Int32Array | Float64Array>(larger: T, values: T): T {
  larger.set(values);
  return larger;
}

export class ByteColumn<T extends number = number> implements Column<T> {
  #values: Uint8Array;

  constructor(capacity = 64) {
    this.#values = new Uint8Array(capacity);
  }

  get(row: number): T {
    const at = row >>> 0;
    return (at < this.#values.length ? this.#values[at] : 0) as T;
  }

  set(row: number, value: T): void {
    if (row >= this.#values.length) {
      this.#values = copyInto(new Uint8Array(2 * row + 1), this.#values);
    }
    this.#values[row | 0] = value;
  }
}

export class IntColumn implements Column {
  #values: Int32Array;

  constructor(capacity = 64) {
    this.#values = new Int32Array(capacity);
  }

  get(row: number): number {
    const at = row >>> 0;
    return at < this.#values.length ? (this.#values[at] as number) : 0;
  }

  set(row: number, value: number): void {
    if (row >= this.#values.length) {
      this.#values = copyInto(new Int32Array(2 * row + 1), this.#values);
    }
    this.#values[row | 0] = value;
  }
}

/** Stands for infinity in 32 bits. */
const infinite = 2 ** 31 - 1;

/** Takes any number. Most clusters have no revision or index above 2^31, so a row has 32 bits until one needs more. */
export class NumberColumn implements Column {
  #narrow: Int32Array;
  #wide: Float64Array | undefined;

  constructor(capacity = 64) {
    this.#narrow = new Int32Array(capacity);
  }

  get(row: number): number {
    const at = row >>> 0;
    if (at < this.#narrow.length) {
      const value = this.#narrow[at] as number;
      return value === infinite ? Number.POSITIVE_INFINITY : value;
    }
    return this.#wide !== undefined && at < this.#wide.length ? (this.#wide[at] as number) : 0;
  }

  set(row: number, value: number): void {
    const isInfinite = value === Number.POSITIVE_INFINITY;
    const fits = isInfinite || ((value | 0) === value && value !== infinite);
    if (!fits || this.#wide !== undefined) {
      this.#setWide(row, value);
      return;
    }
    if (row >= this.#narrow.length) {
      this.#narrow = copyInto(new Int32Array(2 * row + 1), this.#narrow);
    }
    this.#narrow[row | 0] = isInfinite ? infinite : value;
  }

  #setWide(row: number, value: number): void {
    this.#wide ??= this.#widen();
    if (row >= this.#wide.length) {
      this.#wide = copyInto(new Float64Array(2 * row + 1), this.#wide);
    }
    this.#wide[row | 0] = value;
  }

  #widen(): Float64Array {
    const wide = new Float64Array(this.#narrow.length);
    for (let row = 0; row < wide.length; row += 1) {
      // A written page takes memory, even if it has only zeros.
      if (this.#narrow[row] !== 0) {
        wide[row] = this.get(row);
      }
    }
    this.#narrow = new Int32Array(0);
    return wide;
  }
}
