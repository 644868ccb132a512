import type { ByteString } from '../../formats/schema/byte-string.js';

/** Numbers values in the order of their first use, so that tables of numbers can refer to them. */
export class Numbering<Value> {
  readonly values: Value[] = [];
  readonly #ids = new Map<Value, number>();
  readonly #none: Value;

  /** @param none the value with the id 0 */
  constructor(none: Value) {
    this.#none = none;
    this.idOf(none);
  }

  idOf(value: Value): number {
    let id = this.#ids.get(value);
    if (id === undefined) {
      id = this.values.push(value) - 1;
      this.#ids.set(value, id);
    }
    return id;
  }

  at(id: number): Value {
    return this.values[id] ?? this.#none;
  }
}

/** The keys and leases that any file of a salvage mentions. */
export interface Names {
  readonly keys: Numbering<ByteString>;
  readonly leases: Numbering<bigint>;
}

export const createNames = (): Names => ({ keys: new Numbering(''), leases: new Numbering(0n) });

/** Identifies a put by its key, the CRC-32 of its value, and its lease. All three are ids or checksums. */
export const fingerprint = (key: number, checksum: number, lease: number): number =>
  key * 2 ** 32 + ((checksum ^ Math.imul(lease, 0x9e37_79b1)) >>> 0);
