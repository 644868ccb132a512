/** A key with its value. Nothing may change the arrays after the entry was made. */
export interface DatabaseEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}
