/**
 * Remembers what the decrypting client did with each value that it delivered. A record belongs to that very array:
 * a copy or a part has none.
 */

/** The form in which etcd has a value that was delivered as plaintext. */
export interface StoredForm {
  readonly stored: Uint8Array;
  readonly provider: string;
  readonly keyName: string;
}

export interface DecryptionFailure {
  readonly reason: string;
  readonly keyName: string;
  readonly explanation: string;
}

/** A subclass adds its private fields to the object that this constructor returns. */
class Target {
  constructor(target: object) {
    // biome-ignore lint/correctness/noConstructorReturn: this is how an existing object gets a private field
    return target;
  }
}

/**
 * Keeps the stored form in a private field of the plaintext, which no comparison, copy or log sees. A WeakMap with
 * thousands of entries slows each garbage collection, and `defineProperty` takes a microsecond.
 */
class Plaintext extends Target {
  #form: StoredForm | undefined;

  #set(form: StoredForm): void {
    this.#form = form;
  }

  static record(plaintext: object, form: StoredForm): void {
    (#form in plaintext ? plaintext : new Plaintext(plaintext)).#set(form);
  }

  static find(value: object): StoredForm | undefined {
    return #form in value ? value.#form : undefined;
  }
}

const failures = new WeakMap<Uint8Array, DecryptionFailure>();

export function recordStoredForm(plaintext: Uint8Array, form: StoredForm): void {
  Plaintext.record(plaintext, form);
}

export function recordFailure(stored: Uint8Array, failure: DecryptionFailure): void {
  failures.set(stored, failure);
}

/** Undefined for a value that is stored as it was delivered. */
export const findStoredForm = (value: Uint8Array): StoredForm | undefined => Plaintext.find(value);

/** Returns the bytes that etcd has for a delivered value. */
export const storedBytesOf = (value: Uint8Array): Uint8Array => findStoredForm(value)?.stored ?? value;

export type SavedRecord = StoredForm | DecryptionFailure;

/** Saves the record of a value for a copy of it. The result does not keep the value's response in memory. */
export function saveRecord(value: Uint8Array): SavedRecord | undefined {
  const form = findStoredForm(value);
  return form === undefined ? failures.get(value) : { ...form, stored: new Uint8Array(form.stored) };
}

export function restoreRecord(copy: Uint8Array, record: SavedRecord): void {
  if ('stored' in record) {
    recordStoredForm(copy, record);
  } else {
    recordFailure(copy, record);
  }
}

export const findFailure = (value: Uint8Array): DecryptionFailure | undefined => failures.get(value);
