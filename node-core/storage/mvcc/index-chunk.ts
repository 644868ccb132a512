import type { ByteString } from '../../formats/schema/byte-string.js';
import { type DropRevision, KeyRecord } from './key-record.js';
import { PackedKeys } from './packed-keys.js';

/** Numbers per key in a chunk's rows: main, sub, created revision, version. */
export const rowLength = 4;
const smallestCapacity = 8;
/** Keys in a full chunk. */
export const largestChunk = 512;

/** The arrays of a chunk. */
export interface ChunkContents {
  /** The bytes of all keys, and the end of each in them. */
  readonly keys: ArrayBuffer;
  readonly ends: Uint32Array<ArrayBuffer>;
  readonly rows: Float64Array<ArrayBuffer>;
  /** `KeyRecord.older` by place; undefined while no key of the chunk has older changes. */
  readonly older: (number[] | undefined)[] | undefined;
}

export function writeRow(rows: Float64Array, place: number, record: KeyRecord): void {
  const row = place * rowLength;
  rows[row] = record.main;
  rows[row + 1] = record.sub;
  rows[row + 2] = record.createdRevision;
  rows[row + 3] = record.version;
}

/**
 * A sorted run of neighbouring keys, packed into a few arrays. An object and a string for each key would take
 * twice the memory, and the garbage collector would visit them all. Records are created on request.
 */
export class IndexChunk {
  readonly #keys: PackedKeys;
  #rows: Float64Array;
  #older: ChunkContents['older'];
  #firstKey: ByteString | undefined;
  #aliveCount = 0;
  #newestRevision = 0;

  /** @param contents the chunk keeps and changes these arrays; undefined for an empty chunk */
  constructor(contents?: ChunkContents) {
    this.#keys = new PackedKeys(contents?.keys, contents?.ends);
    this.#rows = contents?.rows ?? new Float64Array(smallestCapacity * rowLength);
    this.#older = contents?.older;
    this.#recount();
  }

  get length(): number {
    return this.#keys.length;
  }

  get isFull(): boolean {
    return this.length >= largestChunk;
  }

  get firstKey(): ByteString | undefined {
    return this.#firstKey;
  }

  /** Number of keys that are not deleted. */
  get aliveCount(): number {
    return this.#aliveCount;
  }

  /** Newest change of any key in the chunk. From this revision on, the living keys are the current keys. */
  get newestRevision(): number {
    return this.#newestRevision;
  }

  keyAt(place: number): ByteString {
    return this.#keys.at(place);
  }

  /** Returns the place of the first key that is not below `key`. */
  lowerBound(key: ByteString): number {
    return this.#keys.lowerBound(key);
  }

  /** Returns the place of a key, or −1 when it has no record. */
  placeOf(key: ByteString): number {
    const place = this.#keys.lowerBound(key);
    return this.#keys.isAt(place, key) ? place : -1;
  }

  recordAt(place: number): KeyRecord {
    const row = place * rowLength;
    return new KeyRecord(
      this.#rows[row] ?? 0,
      this.#rows[row + 1] ?? 0,
      this.#rows[row + 2] ?? 0,
      this.#rows[row + 3] ?? 0,
      this.#older?.[place],
    );
  }

  /** Stores a record that has changed. @returns the change in the number of living keys */
  update(place: number, record: KeyRecord): number {
    const aliveChange = Number(record.alive) - Number(this.#isAlive(place));
    this.#write(place, record);
    this.#countChange(record.main, aliveChange);
    return aliveChange;
  }

  /** Adds a key that has no record yet. The chunk must not be full. */
  insert(key: ByteString, record: KeyRecord): void {
    const place = this.#keys.lowerBound(key);
    this.#reserve(this.length + 1);
    this.#rows.copyWithin((place + 1) * rowLength, place * rowLength, this.length * rowLength);
    this.#older?.splice(place, 0, undefined);
    this.#keys.insert(place, key);
    this.#write(place, record);
    this.#countChange(record.main, Number(record.alive));
    if (place === 0) {
      this.#firstKey = key;
    }
  }

  /**
   * Visits the puts that set the values of the keys at `[from, to)` as of `revision`, until `visit` returns
   * false.
   * @returns false when `visit` did
   */
  visitPuts(
    from: number,
    to: number,
    revision: number,
    visit: (main: number, sub: number, place: number) => boolean,
  ): boolean {
    for (let place = from; place < to; place += 1) {
      const row = place * rowLength;
      const main = this.#rows[row] ?? 0;
      if (main > revision) {
        const put = this.recordAt(place).findPutAt(revision);
        if (put !== undefined && !visit(put.main, put.sub, place)) {
          return false;
        }
      } else if (this.#isAlive(place) && !visit(main, this.#rows[row + 1] ?? 0, place)) {
        return false;
      }
    }
    return true;
  }

  /** Creates an empty chunk for the keys after this chunk's keys, with room for as many keys. */
  successor(): IndexChunk {
    const next = new IndexChunk();
    next.#reserve(this.length);
    next.#keys.reserve(this.length, this.#keys.byteLength);
    return next;
  }

  /** Moves the keys from a place on into a new chunk. */
  splitOff(from: number): IndexChunk {
    const upper = new IndexChunk();
    upper.#take(this, from);
    this.#truncate(from);
    return upper;
  }

  /** Appends the records of the next chunk. */
  absorb(next: IndexChunk): void {
    this.#take(next, 0);
  }

  /** Compacts the records until `limit` revisions are removed. @returns the number of removed revisions */
  compact(revision: number, limit: number, drop: DropRevision): number {
    let taken = 0;
    let kept = 0;
    for (let place = 0; place < this.length; place += 1) {
      if (taken < limit && this.#isCompactable(place)) {
        const record = this.recordAt(place);
        taken += record.compact(revision, limit - taken, drop);
        if (record.isSpent(revision)) {
          continue;
        }
        this.#write(place, record);
      }
      this.#move(place, kept);
      kept += 1;
    }
    this.#truncate(kept);
    return taken;
  }

  /** Counts the keys at the places `[from, to)` that were alive at `revision`. */
  aliveCountAt(revision: number, from: number, to: number): number {
    const end = Math.min(to, this.length);
    if (from === 0 && end === this.length && this.#newestRevision <= revision) {
      return this.#aliveCount;
    }
    let count = 0;
    this.visitPuts(from, end, revision, () => {
      count += 1;
      return true;
    });
    return count;
  }

  isAnyDeletedAt(revision: number): boolean {
    let isAny = false;
    for (let place = 0; place < this.length && !isAny; place += 1) {
      this.recordAt(place).forEachChange(revision, revision, (_main, _sub, tombstone) => {
        isAny ||= tombstone;
      });
    }
    return isAny;
  }

  #isAlive(place: number): boolean {
    return (this.#rows[place * rowLength + 3] ?? 0) > 0;
  }

  #isCompactable(place: number): boolean {
    return this.#older?.[place] !== undefined || !this.#isAlive(place);
  }

  #write(place: number, record: KeyRecord): void {
    writeRow(this.#rows, place, record);
    if (record.older !== undefined && this.#older === undefined) {
      this.#older = new Array<undefined>(this.length).fill(undefined);
    }
    if (this.#older !== undefined) {
      this.#older[place] = record.older;
    }
  }

  #move(from: number, to: number): void {
    if (from !== to) {
      this.#keys.move(from, to);
      this.#rows.copyWithin(to * rowLength, from * rowLength, (from + 1) * rowLength);
      if (this.#older !== undefined) {
        this.#older[to] = this.#older[from];
      }
    }
  }

  #take(source: IndexChunk, from: number): void {
    const length = this.length + source.length - from;
    this.#reserve(length);
    this.#keys.reserve(length, this.#keys.byteLength + source.#keys.byteLength);
    for (let place = from; place < source.length; place += 1) {
      this.#keys.insert(this.length, source.keyAt(place));
      this.#write(this.length - 1, source.recordAt(place));
    }
    this.#recount();
  }

  #truncate(length: number): void {
    this.#keys.truncate(length);
    if (this.#older?.slice(0, length).some((older) => older !== undefined) === true) {
      this.#older.length = length;
    } else {
      this.#older = undefined;
    }
    this.#recount();
  }

  #recount(): void {
    this.#firstKey = this.length === 0 ? undefined : this.keyAt(0);
    this.#aliveCount = 0;
    this.#newestRevision = 0;
    for (let place = 0; place < this.length; place += 1) {
      this.#countChange(this.#rows[place * rowLength] ?? 0, Number(this.#isAlive(place)));
    }
  }

  #countChange(revision: number, aliveChange: number): void {
    this.#aliveCount += aliveChange;
    this.#newestRevision = Math.max(this.#newestRevision, revision);
  }

  #reserve(length: number): void {
    const capacity = this.#rows.length / rowLength;
    if (length > capacity) {
      const rows = new Float64Array(Math.min(largestChunk, Math.max(length, 2 * capacity)) * rowLength);
      rows.set(this.#rows);
      this.#rows = rows;
    }
  }
}
