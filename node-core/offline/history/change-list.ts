import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { emptyBytes } from '../../../proto/wire.js';
import { createNames } from '../salvage/names.js';
import type { LoggedChange } from './log-history.js';
import { ByteColumn, IntColumn, NumberColumn } from './solver/column.js';

const sharedBlockBytes = 1 << 18;
/** A larger value has a block of its own, because the rest of a shared block is wasted. */
const sharedValueBytesMax = sharedBlockBytes / 8;

/** Changes from a watch, as tables of numbers. As objects, a million changes take 700 MB. Rows begin at 1. */
export class ChangeList {
  readonly #names = createNames();
  #count = 0;
  /** Rows up to this one are before a gap. */
  #gapRow = 0;
  /** By key. */
  readonly #lastRow = new IntColumn();

  readonly #key = new IntColumn();
  readonly #isDeletion = new ByteColumn();
  /** 0 if the list lacks the change before. */
  readonly #previous = new IntColumn();
  readonly #mod = new NumberColumn();
  readonly #created = new NumberColumn();
  readonly #version = new NumberColumn();
  readonly #lease = new IntColumn();

  readonly #valueBlock = new IntColumn();
  readonly #valueStart = new IntColumn();
  readonly #valueLength = new IntColumn();
  readonly #blocks: Uint8Array[] = [];
  #sharedBlock = 0;
  #usedBytes = sharedBlockBytes;

  /** Copies the bytes, because a view would keep the whole message in memory. @returns the row */
  add(kv: KeyValue, isDeletion: boolean): number {
    this.#count += 1;
    const row = this.#count;
    const key = this.#names.keys.idOf(kv.key);
    this.#key.set(row, key);
    this.#mod.set(row, kv.modRevision);
    this.#created.set(row, kv.createRevision);
    this.#version.set(row, kv.version);
    this.#isDeletion.set(row, Number(isDeletion));
    // A column takes no memory until it is written.
    if (this.#lastRow.get(key) > this.#gapRow) {
      this.#previous.set(row, this.#lastRow.get(key));
    }
    if (kv.lease !== 0n) {
      this.#lease.set(row, this.#names.leases.idOf(kv.lease));
    }
    if (kv.value.length > 0) {
      this.#storeValue(row, kv.value);
    }
    this.#lastRow.set(key, row);
    return row;
  }

  /** Changes are missing here, so no earlier row is the previous state of a later row. */
  addGap(): void {
    this.#gapRow = this.#count;
  }

  /** Returns a view of the list's memory. */
  keyAt(row: number): Uint8Array {
    const { view, start, length } = this.#names.keys.locate(this.#key.get(row));
    return new Uint8Array(view.buffer, start, length);
  }

  /** `previous` is the key's change before this one, or `unknown`. */
  at(row: number): LoggedChange {
    const key = this.keyAt(row);
    const previous = this.#previous.get(row);
    return {
      isDeletion: this.#isDeletion.get(row) === 1,
      kv: this.#describe(row, key),
      previous: previous === 0 ? 'unknown' : this.#describe(previous, key),
    };
  }

  #describe(row: number, key: Uint8Array): KeyValue {
    return {
      key,
      createRevision: this.#created.get(row),
      modRevision: this.#mod.get(row),
      version: this.#version.get(row),
      value: this.#readValue(row),
      lease: this.#names.leases.at(this.#lease.get(row)),
    };
  }

  #readValue(row: number): Uint8Array {
    const start = this.#valueStart.get(row);
    const length = this.#valueLength.get(row);
    const block = this.#blocks[this.#valueBlock.get(row)];
    return block === undefined || length === 0 ? emptyBytes : block.subarray(start, start + length);
  }

  #storeValue(row: number, value: Uint8Array): void {
    this.#valueLength.set(row, value.length);
    if (value.length > sharedValueBytesMax) {
      this.#valueBlock.set(row, this.#blocks.push(new Uint8Array(value)) - 1);
      return;
    }
    if (this.#usedBytes + value.length > sharedBlockBytes) {
      this.#sharedBlock = this.#blocks.push(new Uint8Array(sharedBlockBytes)) - 1;
      this.#usedBytes = 0;
    }
    this.#blocks[this.#sharedBlock]?.set(value, this.#usedBytes);
    this.#valueBlock.set(row, this.#sharedBlock);
    this.#valueStart.set(row, this.#usedBytes);
    this.#usedBytes += value.length;
  }
}
