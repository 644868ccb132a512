type Values = Uint8Array | Int32Array | Float64Array;

/** One number for each of millions of rows. It grows when it is written, and a row that never was reads as 0. */
export class Column<T extends number = number> {
  readonly #type: new (
    length: number,
  ) => Values;
  #values: Values;

  /** @param capacity may be generous: the system backs only the pages that are written */
  constructor(type: new (length: number) => Values, capacity = 64) {
    this.#type = type;
    this.#values = new type(capacity);
  }

  get(row: number): T {
    return (this.#values[row] ?? 0) as T;
  }

  set(row: number, value: T): void {
    if (row >= this.#values.length) {
      this.#grow(row);
    }
    this.#values[row] = value;
  }

  #grow(row: number): void {
    const values = new this.#type(2 * row + 1);
    values.set(this.#values);
    this.#values = values;
  }
}
