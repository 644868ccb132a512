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

export class FloatColumn implements Column {
  #values: Float64Array;

  constructor(capacity = 64) {
    this.#values = new Float64Array(capacity);
  }

  get(row: number): number {
    const at = row >>> 0;
    return at < this.#values.length ? (this.#values[at] as number) : 0;
  }

  set(row: number, value: number): void {
    if (row >= this.#values.length) {
      this.#values = copyInto(new Float64Array(2 * row + 1), this.#values);
    }
    this.#values[row | 0] = value;
  }
}
