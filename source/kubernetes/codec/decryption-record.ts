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

const storedForms = new WeakMap<Uint8Array, StoredForm>();
const failures = new WeakMap<Uint8Array, DecryptionFailure>();

export function recordStoredForm(plaintext: Uint8Array, form: StoredForm): void {
  storedForms.set(plaintext, form);
}

export function recordFailure(stored: Uint8Array, failure: DecryptionFailure): void {
  failures.set(stored, failure);
}

/** Undefined for a value that is stored as it was delivered. */
export const findStoredForm = (value: Uint8Array): StoredForm | undefined => storedForms.get(value);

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
