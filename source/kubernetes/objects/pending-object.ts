import { restoreRecord, type SavedRecord, saveRecord } from '../codec/decryption-record.js';
import type { StoredObject } from './object-source.js';

/** Room for a later value that is a little longer. */
const spareBytes = 64;

/**
 * The newest value of an object that waits to be decoded. Later values overwrite it in place. If they replaced it, each
 * change of a flood would reach V8's old generation with its whole response, and cause long collections.
 */
export class PendingObject {
  readonly #key: StoredObject['key'];
  readonly #namespace: string;
  readonly #name: string;
  #revision = 0;
  #bytes: Uint8Array;
  #length = 0;
  #record: SavedRecord | undefined;

  constructor(first: StoredObject) {
    [this.#key, this.#namespace, this.#name] = [first.key, first.namespace, first.name];
    this.#bytes = Buffer.allocUnsafe(first.value.length + spareBytes);
    this.overwrite(first);
  }

  overwrite({ value, revision }: StoredObject): this {
    if (value.length > this.#bytes.length) {
      this.#bytes = Buffer.allocUnsafe(value.length + spareBytes);
    }
    this.#bytes.set(value);
    this.#length = value.length;
    this.#revision = revision;
    this.#record = saveRecord(value);
    return this;
  }

  /** The result is valid until the next `overwrite`. */
  read(): StoredObject {
    const value = this.#bytes.subarray(0, this.#length);
    if (this.#record !== undefined) {
      restoreRecord(value, this.#record);
    }
    return { key: this.#key, namespace: this.#namespace, name: this.#name, revision: this.#revision, value };
  }
}
