/** Stores watched changes in reused memory. */

import { ByteRing } from '../../base/bytes/byte-ring.js';
import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import {
  findStoredForm,
  restoreRecord,
  type SavedRecord,
  saveRecord,
} from '../../kubernetes/codec/decryption-record.js';
import { type ChangeNotes, headBytes, type KeyFacts, type LoggedChange } from './log-entry.js';
import { markReplayed } from './logged-change.js';

type Writable<T> = { -readonly [Name in keyof T]: T[Name] };

/** One change without its key and values, whose bytes are in the ring: key, previous value, new value. */
interface PackedChange {
  type: LoggedChange['type'];
  atMs: number;
  revision: number;
  readonly now: Writable<KeyFacts>;
  hasNow: boolean;
  readonly was: Writable<KeyFacts>;
  hadKey: boolean;
  size: number | undefined;
  noise: string | undefined;
  isReplayed: boolean;
  writtenAfterMs: number | undefined;
  notes: ChangeNotes | undefined;
  /** The position of the first byte in the ring. */
  start: number;
  keyBytes: number;
  /** Undefined if the previous value is not kept. */
  beforeBytes: number | undefined;
  /** Bytes of the key and both values. */
  bytes: number;
  /** False if only the beginning of the new value is kept. */
  isWhole: boolean;
  /** Set for values that are stored encrypted. The ring has their plaintext. */
  beforeRecord: SavedRecord | undefined;
  afterRecord: SavedRecord | undefined;
  /** Bytes in the ring and in the records. */
  allBytes: number;
}

const createFacts = (): Writable<KeyFacts> => ({
  createRevision: 0,
  modRevision: 0,
  version: 0,
  lease: 0n,
});

const createPackedChange = (): PackedChange => ({
  type: 'updated',
  atMs: 0,
  revision: 0,
  now: createFacts(),
  hasNow: false,
  was: createFacts(),
  hadKey: false,
  size: undefined,
  noise: undefined,
  isReplayed: false,
  writtenAfterMs: undefined,
  notes: undefined,
  start: 0,
  keyBytes: 0,
  beforeBytes: undefined,
  bytes: 0,
  isWhole: false,
  beforeRecord: undefined,
  afterRecord: undefined,
  allBytes: 0,
});

/** Copies facts into a reused object. Returns false if there are none. */
function copyFacts(facts: KeyFacts | undefined, into: Writable<KeyFacts>): boolean {
  if (facts === undefined) {
    return false;
  }
  into.createRevision = facts.createRevision;
  into.modRevision = facts.modRevision;
  into.version = facts.version;
  into.lease = facts.lease;
  return true;
}

const readFacts = ({ createRevision, modRevision, version, lease }: KeyFacts): KeyFacts => ({
  createRevision,
  modRevision,
  version,
  lease,
});

const countRingBytes = ({ key, before, after, head }: LoggedChange): number =>
  key.length + (before?.length ?? 0) + (after ?? head).length;

const countCiphertext = (value: Uint8Array | undefined): number =>
  (value && findStoredForm(value)?.stored.length) ?? 0;

/** Returns the bytes that a change takes in the log: its key and the values that are kept. */
export const countBytes = (change: LoggedChange): number =>
  countRingBytes(change) + countCiphertext(change.before) + countCiphertext(change.after);

function withRecord(value: Uint8Array, record: SavedRecord | undefined): Uint8Array {
  if (record !== undefined) {
    restoreRecord(value, record);
  }
  return value;
}

const copyValue = (value: Uint8Array | undefined): Uint8Array | undefined =>
  value && withRecord(new Uint8Array(value), saveRecord(value));

/** Returns a change that keeps no message in memory. */
export function copyChange(change: LoggedChange): LoggedChange {
  const after = copyValue(change.after);
  return {
    ...change,
    now: change.now && readFacts(change.now),
    was: change.was && readFacts(change.was),
    head: after?.subarray(0, headBytes) ?? new Uint8Array(change.head),
    before: copyValue(change.before),
    after,
  };
}

/** Makes an object of a packed change. `bytes` holds its key and values. */
function unpack(packed: PackedChange, bytes: Uint8Array): LoggedChange {
  const { keyBytes, beforeBytes, isWhole } = packed;
  const after = bytes.subarray(keyBytes + (beforeBytes ?? 0));
  packed.notes ??= {};
  const change: LoggedChange = {
    kind: 'change',
    type: packed.type,
    atMs: packed.atMs,
    key: fromBytes(bytes.subarray(0, keyBytes)),
    revision: packed.revision,
    now: packed.hasNow ? readFacts(packed.now) : undefined,
    was: packed.hadKey ? readFacts(packed.was) : undefined,
    size: packed.size,
    head: after.subarray(0, headBytes),
    before:
      beforeBytes === undefined
        ? undefined
        : withRecord(bytes.subarray(keyBytes, keyBytes + beforeBytes), packed.beforeRecord),
    after: isWhole ? withRecord(after, packed.afterRecord) : undefined,
    noise: packed.noise,
    notes: packed.notes,
  };
  return packed.isReplayed ? markReplayed(change, packed.writtenAfterMs) : change;
}

/**
 * The changes of a log, in numbered slots. Slots are reused, so that a flood of changes
 * leaves no objects to the garbage collector. Changes are written and overwritten in the same order.
 */
export class PackedChanges {
  readonly #slots: PackedChange[] = [];
  #ring: ByteRing;

  constructor(bytes: number) {
    this.#ring = new ByteRing(bytes);
  }

  /** Writes a change. The caller makes sure that the bytes of all changes that it still needs fit. */
  write(slot: number, change: LoggedChange): void {
    const { before, notes } = change;
    const packed = this.#slotAt(slot);
    packed.type = change.type;
    packed.atMs = change.atMs;
    packed.revision = change.revision;
    packed.hasNow = copyFacts(change.now, packed.now);
    packed.hadKey = copyFacts(change.was, packed.was);
    packed.size = change.size;
    packed.noise = change.noise;
    packed.isReplayed = change.isReplayed === true;
    packed.writtenAfterMs = change.writtenAfterMs;
    packed.notes = (notes.writer ?? notes.described ?? notes.masked) === undefined ? undefined : notes;
    packed.keyBytes = change.key.length;
    packed.beforeBytes = before?.length;
    packed.bytes = countRingBytes(change);
    packed.allBytes = countBytes(change);
    packed.beforeRecord = before && saveRecord(before);
    packed.afterRecord = change.after && saveRecord(change.after);
    packed.isWhole = change.after !== undefined;
    if (packed.bytes > this.#ring.capacity) {
      this.#ring = new ByteRing(packed.bytes);
    }
    packed.start = this.#ring.next;
    this.#ring.add(toBytes(change.key));
    if (before !== undefined) {
      this.#ring.add(before);
    }
    this.#ring.add(change.after ?? change.head);
  }

  #slotAt(slot: number): PackedChange {
    const existing = this.#slots[slot];
    if (existing !== undefined) {
      return existing;
    }
    const created = createPackedChange();
    this.#slots[slot] = created;
    return created;
  }

  /** Returns the change in a slot. Its values are only valid until the next change is written. */
  peek(slot: number): LoggedChange | undefined {
    const packed = this.#slots[slot];
    return packed && unpack(packed, this.#ring.read(packed.start, packed.bytes));
  }

  /** Returns the change in a slot, with copies of its values. */
  read(slot: number): LoggedChange | undefined {
    const packed = this.#slots[slot];
    return packed && unpack(packed, this.#ring.read(packed.start, packed.bytes).slice());
  }

  keyAt(slot: number): ByteString | undefined {
    const packed = this.#slots[slot];
    return packed && this.#ring.readString(packed.start, packed.keyBytes);
  }

  /** Returns the noise rule that the change in a slot matches. */
  noiseAt(slot: number): string | undefined {
    return this.#slots[slot]?.noise;
  }

  /** Lets go of a change. @returns its `countBytes` */
  release(slot: number): number {
    const packed = this.#slotAt(slot);
    packed.beforeRecord = undefined;
    packed.afterRecord = undefined;
    return packed.allBytes;
  }
}
