/** Collects the stored changes and sorts them by key, so that the index can be built. */

import type { RevisionKey } from '../schema/revision-key.js';
import { type Block, ChangeBlocks, headIndex, startOfKey } from './change-blocks.js';
import { ChangeSorter } from './change-sorter.js';
import { KeyRecord } from './key-record.js';
import { decodeHead } from './key-value-decoding.js';

/** All that a table has, in a form that another thread can receive. */
export interface TableContents {
  readonly blocks: readonly Block[];
  readonly length: number;
  readonly newestRevision: number;
  readonly leases: ReadonlyMap<number, bigint>;
}

/** Receives a key as `[start, end)` of the bytes, all its changes, and its lease; 0 without one. */
export type VisitKey = (
  bytes: Uint8Array,
  start: number,
  end: number,
  record: KeyRecord,
  lease: bigint,
) => void;

/**
 * The changes of all keys. They are added in any order and sorted at the end, which takes a fraction of the time that it
 * takes to keep them sorted.
 */
export class ChangeTable {
  readonly #changes = new ChangeBlocks();
  #length = 0;
  #newestRevision = 0;
  /** By place. Most changes have none. */
  readonly #leases = new Map<number, bigint>();

  /**
   * Adds a change with the encoded KeyValue `[start, end)` of the bytes.
   * @throws DamagedStoreError when it is none
   */
  add(at: RevisionKey, bytes: Uint8Array, start = 0, end = bytes.length): void {
    const head = decodeHead(bytes, start, end);
    // A restore with `--bump-revision` writes an empty change, which has no version but is no deletion.
    const place = this.#changes.add(at, at.tombstone ? 0 : Math.max(1, head.version), head, bytes);
    if (head.lease !== 0n && !at.tombstone) {
      this.#leases.set(place, head.lease);
    }
    this.#length += 1;
    this.#newestRevision = Math.max(this.#newestRevision, at.main);
  }

  /** Revision of the newest change; 0 without any. */
  get newestRevision(): number {
    return this.#newestRevision;
  }

  get contents(): TableContents {
    return {
      blocks: this.#changes.all,
      length: this.#length,
      newestRevision: this.#newestRevision,
      leases: this.#leases,
    };
  }

  /** Adds the changes of another table, which must not be used any more. */
  absorb({ blocks, length, newestRevision, leases }: TableContents): void {
    const shift = this.#changes.absorb(blocks);
    for (const [place, lease] of leases) {
      this.#leases.set(place + shift, lease);
    }
    this.#length += length;
    this.#newestRevision = Math.max(this.#newestRevision, newestRevision);
  }

  /** Visits all keys in order. */
  forEachKey(visit: VisitKey): void {
    const places = this.#changes.listPlaces(this.#length);
    new ChangeSorter(this.#changes).sort(places, (from, to) => this.#visitKeys(places, from, to, visit));
  }

  #visitKeys(places: Uint32Array, from: number, to: number, visit: VisitKey): void {
    let next = from;
    while (next < to) {
      const first = places[next] ?? 0;
      let last = first;
      const record = this.#createRecord(first);
      for (next += 1; next < to && this.#changes.isSameKey(first, places[next] ?? 0); next += 1) {
        last = places[next] ?? 0;
        this.#addTo(record, last);
      }
      const start = startOfKey(first);
      const end = start + this.#changes.keyBytes(first);
      visit(this.#changes.blockOf(first).bytes, start, end, record, this.#leases.get(last) ?? 0n);
    }
  }

  #createRecord(place: number): KeyRecord {
    return new KeyRecord(
      this.#changes.numberAt(place, headIndex.main),
      this.#changes.numberAt(place, headIndex.sub),
      this.#changes.numberAt(place, headIndex.createRevision),
      this.#changes.numberAt(place, headIndex.version),
    );
  }

  #addTo(record: KeyRecord, place: number): void {
    const main = this.#changes.numberAt(place, headIndex.main);
    const sub = this.#changes.numberAt(place, headIndex.sub);
    if (this.#changes.numberAt(place, headIndex.version) > 0) {
      record.put(main, sub);
    } else if (record.alive) {
      record.delete(main, sub);
    }
  }
}
