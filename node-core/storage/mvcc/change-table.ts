/** Collects the stored changes and sorts them by key, so that the index can be built. */

import type { RevisionKey } from '../../formats/schema/revision-key.js';
import { type Block, ChangeBlocks, headIndex, startOfKey } from './change-blocks.js';
import { ChangeSorter } from './change-sorter.js';
import { ChunkPacker, type PackedChunk } from './chunk-packer.js';
import { KeyRecord } from './key-record.js';
import { decodeHead } from './key-value-decoding.js';

/** All that a table has, in a form that another thread can receive. */
export interface TableContents {
  readonly blocks: readonly Block[];
  readonly length: number;
  readonly newestRevision: number;
}

/** An index that is ready for a store. */
export interface PackedIndex {
  readonly chunks: readonly PackedChunk[];
  /** Revision of the newest change in the table; 0 without any. */
  readonly newestRevision: number;
}

/** About half of the keys. Tables with the same blocks divide their keys at the same key. */
export type KeyHalf = 'lower' | 'upper';

/**
 * The changes of all keys. They are added in any order and sorted at the end, which takes a fraction of the time that it
 * takes to keep them sorted.
 */
export class ChangeTable {
  readonly #changes: ChangeBlocks;
  #length = 0;
  #newestRevision = 0;

  /** @param isShared true if another thread reads the contents */
  constructor(isShared = false) {
    this.#changes = new ChangeBlocks(isShared);
  }

  /**
   * Adds a change with the encoded KeyValue `[start, end)` of the bytes.
   * @throws DamagedStoreError when it is none
   */
  add(at: RevisionKey, bytes: Uint8Array, start = 0, end = bytes.length): void {
    const head = decodeHead(bytes, start, end);
    // A restore with `--bump-revision` writes an empty change, which has no version but is no deletion.
    this.#changes.add(at, at.tombstone ? 0 : Math.max(1, head.version), head, bytes);
    this.#length += 1;
    this.#newestRevision = Math.max(this.#newestRevision, at.main);
  }

  get contents(): TableContents {
    return { blocks: [...this.#changes.all], length: this.#length, newestRevision: this.#newestRevision };
  }

  /** Adds the changes of another table. Neither may get more changes afterwards. */
  absorb({ blocks, length, newestRevision }: TableContents): void {
    this.#changes.absorb(blocks);
    this.#length += length;
    this.#newestRevision = Math.max(this.#newestRevision, newestRevision);
  }

  /** Returns the index of all keys, or of a half. */
  pack(half?: KeyHalf): PackedIndex {
    const places = this.#changes.listPlaces(
      this.#length,
      half === undefined ? () => true : this.#selectHalf(half),
    );
    const packer = new ChunkPacker();
    new ChangeSorter(this.#changes).sort(places, (from, to) => this.#packKeys(places, from, to, packer));
    return { chunks: packer.finish(), newestRevision: this.#newestRevision };
  }

  #selectHalf(half: KeyHalf): (place: number) => boolean {
    const changes = this.#changes;
    const sample = changes.samplePlaces().sort((one, other) => changes.compareKeys(one, other));
    const middle = sample[sample.length >>> 1] ?? 0;
    const isLower = half === 'lower';
    return (place) => changes.compareKeys(place, middle) < 0 === isLower;
  }

  #packKeys(places: Uint32Array, from: number, to: number, packer: ChunkPacker): void {
    let next = from;
    while (next < to) {
      const first = places[next] ?? 0;
      let last = first;
      const record = this.#createRecord(first);
      for (next += 1; next < to && this.#changes.isSameKey(first, places[next] ?? 0); next += 1) {
        last = places[next] ?? 0;
        this.#addTo(record, last);
      }
      const { view } = this.#changes.blockOf(first);
      packer.add(view, startOfKey(first), this.#changes.keyBytes(first), record, this.#changes.leaseAt(last));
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
