// A sorted list for hundreds of thousands of names: a change copies one chunk, not the whole list.

import { findFirst } from '../../../node-core/shared/binary-search.js';
import type { ByteString } from '../../base/bytes/byte-string.js';

/** A few hundred items in order of their names. */
export interface Chunk<Item> {
  readonly length: number;
  readonly first: ByteString;
  nameAt(index: number): ByteString | undefined;
  at(index: number): Item | undefined;
  /**
   * Returns a copy in which `item`, if any, replaces `removed` items. Undefined if this kind of chunk cannot
   * hold it.
   */
  toSpliced(index: number, removed: number, item: Item | undefined): Chunk<Item> | undefined;
}

/** The functions with which a list names and packs its items. */
export interface ItemKind<Item> {
  /** The name that orders the items; it is unique. */
  nameOf(item: Item): ByteString;
  /** Returns the same items in less memory; undefined if they cannot be packed. */
  packItems(items: readonly Item[]): Chunk<Item> | undefined;
}

/** A chunk with more items is split. */
const chunkMax = 512;
/** A chunk with fewer items is joined with its neighbour, unless both together would be large. */
const chunkMin = chunkMax / 8;
/** Each change of a packed chunk copies it. After this many changes in one series, unpacking it is cheaper. */
const splicesMax = 16;

class LooseChunk<Item> implements Chunk<Item> {
  readonly items: readonly Item[];
  readonly #kind: ItemKind<Item>;

  constructor(items: readonly Item[], kind: ItemKind<Item>) {
    this.items = items;
    this.#kind = kind;
  }

  get length(): number {
    return this.items.length;
  }

  get first(): ByteString {
    return this.nameAt(0) ?? '';
  }

  nameAt(index: number): ByteString | undefined {
    const item = this.items[index];
    return item === undefined ? undefined : this.#kind.nameOf(item);
  }

  at(index: number): Item | undefined {
    return this.items[index];
  }

  toSpliced(): undefined {
    return undefined;
  }
}

/**
 * An immutable list of items in order of their names. A changed list shares all untouched chunks with the
 * list that it was made from.
 */
export class ChunkList<Item> implements Iterable<Item> {
  readonly length: number;
  readonly #kind: ItemKind<Item>;
  readonly #chunks: readonly Chunk<Item>[];
  /** The index of each chunk's first item. */
  readonly #starts: readonly number[];

  private constructor(kind: ItemKind<Item>, chunks: readonly Chunk<Item>[]) {
    let start = 0;
    this.#kind = kind;
    this.#chunks = chunks;
    this.#starts = chunks.map(({ length }) => {
      start += length;
      return start - length;
    });
    this.length = start;
  }

  /** @param items in order; read one chunk at a time. */
  static of<Item>(kind: ItemKind<Item>, items: Iterable<Item>): ChunkList<Item> {
    const chunks: Chunk<Item>[] = [];
    let next: Item[] = [];
    const addChunk = () => chunks.push(packItems(new LooseChunk(next, kind), kind));
    for (const item of items) {
      if (next.push(item) < chunkMax) {
        continue;
      }
      addChunk();
      next = [];
    }
    if (next.length > 0) {
      addChunk();
    }
    return new ChunkList(kind, chunks);
  }

  at(index: number): Item | undefined {
    if (index < 0 || index >= this.length) {
      return undefined;
    }
    const chunk = Math.max(0, findFirst(this.#starts.length, (at) => (this.#starts[at] ?? 0) <= index) - 1);
    return this.#chunks[chunk]?.at(index - (this.#starts[chunk] ?? 0));
  }

  /** Index of the item with this name, or the index at which it would be inserted. */
  indexOf(name: ByteString): number {
    const chunk = findChunkIndex(this.#chunks, name);
    return (this.#starts[chunk] ?? 0) + indexIn(this.#chunks[chunk], name);
  }

  find(name: ByteString): Item | undefined {
    return findItem(this.#chunks[findChunkIndex(this.#chunks, name)], name);
  }

  *[Symbol.iterator](): Generator<Item> {
    for (const chunk of this.#chunks) {
      yield* itemsOf(chunk);
    }
  }

  /** Starts a series of changes; `finish` returns the changed list. */
  draft(): ChunkListEditor<Item> {
    return new ChunkListEditor(this.#kind, [...this.#chunks], (chunks) => new ChunkList(this.#kind, chunks));
  }
}

/** A series of changes to a `ChunkList`. It copies only the chunks that change. */
export class ChunkListEditor<Item> {
  readonly #kind: ItemKind<Item>;
  readonly #chunks: Chunk<Item>[];
  readonly #made: (chunks: readonly Chunk<Item>[]) => ChunkList<Item>;
  /** Items of the chunks that this editor copied, and so may change in place. */
  readonly #owned = new Map<Chunk<Item>, Item[]>();
  /** The number of changes that made a packed chunk. */
  readonly #splices = new WeakMap<Chunk<Item>, number>();

  constructor(
    kind: ItemKind<Item>,
    chunks: Chunk<Item>[],
    made: (chunks: readonly Chunk<Item>[]) => ChunkList<Item>,
  ) {
    this.#kind = kind;
    this.#chunks = chunks;
    this.#made = made;
  }

  find(name: ByteString): Item | undefined {
    return findItem(this.#chunks[findChunkIndex(this.#chunks, name)], name);
  }

  set(item: Item): void {
    const name = this.#kind.nameOf(item);
    const at = findChunkIndex(this.#chunks, name);
    const chunk = this.#chunks[at];
    const index = indexIn(chunk, name);
    const replaced = chunk?.nameAt(index) === name ? 1 : 0;
    if (!this.#splice(at, index, replaced, item)) {
      this.#own(at).splice(index, replaced, item);
    }
    if ((this.#chunks[at]?.length ?? 0) > chunkMax) {
      this.#split(at, index);
    }
  }

  remove(name: ByteString): void {
    const at = findChunkIndex(this.#chunks, name);
    const index = indexIn(this.#chunks[at], name);
    if (this.#chunks[at]?.nameAt(index) !== name) {
      return;
    }
    if (!this.#splice(at, index, 1, undefined)) {
      this.#own(at).splice(index, 1);
    }
    const { length = 0 } = this.#chunks[at] ?? {};
    if (length === 0) {
      this.#chunks.splice(at, 1);
    } else if (length < chunkMin) {
      this.#join(at);
    }
  }

  finish(): ChunkList<Item> {
    const last = this.#chunks.length - 1;
    // The last chunk stays unpacked: it still grows while its directory is read.
    return this.#made(this.#chunks.map((chunk, at) => (at < last ? packItems(chunk, this.#kind) : chunk)));
  }

  #splice(at: number, index: number, removed: number, item: Item | undefined): boolean {
    const before = this.#chunks[at];
    const splices = (before && this.#splices.get(before)) ?? 0;
    const chunk = splices < splicesMax ? before?.toSpliced(index, removed, item) : undefined;
    if (chunk !== undefined) {
      this.#chunks[at] = chunk;
      this.#splices.set(chunk, splices + 1);
    }
    return chunk !== undefined;
  }

  #own(at: number): Item[] {
    const chunk = this.#chunks[at];
    const own = chunk === undefined ? undefined : this.#owned.get(chunk);
    if (own !== undefined) {
      return own;
    }
    const items = chunk === undefined ? [] : [...itemsOf(chunk)];
    this.#put(at, 1, items);
    return items;
  }

  /** Replaces `instead` chunks from `at` on. */
  #put(at: number, instead: number, ...parts: readonly Item[][]): void {
    const chunks = parts.map((items) => {
      const chunk = new LooseChunk(items, this.#kind);
      this.#owned.set(chunk, items);
      return chunk;
    });
    this.#chunks.splice(at, instead, ...chunks);
  }

  /** Splits a chunk in half. After an append at the end, it leaves a full chunk behind instead. */
  #split(at: number, index: number): void {
    const items = this.#own(at);
    const isAppended = index === items.length - 1 && at === this.#chunks.length - 1;
    const middle = isAppended ? items.length - 1 : items.length >> 1;
    this.#put(at, 1, items.slice(0, middle), items.slice(middle));
  }

  #join(at: number): void {
    const left = Math.max(0, at - 1);
    const [one, other] = [this.#chunks[left], this.#chunks[left + 1]];
    if (one === undefined || other === undefined || one.length + other.length > chunkMax / 2) {
      return;
    }
    this.#put(left, 2, [...itemsOf(one), ...itemsOf(other)]);
  }
}

function packItems<Item>(chunk: Chunk<Item>, kind: ItemKind<Item>): Chunk<Item> {
  if (!(chunk instanceof LooseChunk) || chunk.length < chunkMax / 4) {
    return chunk;
  }
  return kind.packItems(chunk.items) ?? chunk;
}

function* itemsOf<Item>(chunk: Chunk<Item>): Generator<Item> {
  for (let at = 0; at < chunk.length; at += 1) {
    const item = chunk.at(at);
    if (item !== undefined) {
      yield item;
    }
  }
}

function findChunkIndex<Item>(chunks: readonly Chunk<Item>[], name: ByteString): number {
  return Math.max(0, findFirst(chunks.length, (at) => (chunks[at]?.first ?? '') <= name) - 1);
}

function indexIn<Item>(chunk: Chunk<Item> | undefined, name: ByteString): number {
  const length = chunk?.length ?? 0;
  const isBefore = (at: number): boolean => (chunk?.nameAt(at) ?? '') < name;
  // A listing appends in order, so the end is the most likely place.
  return length > 0 && isBefore(length - 1) ? length : findFirst(length, isBefore);
}

function findItem<Item>(chunk: Chunk<Item> | undefined, name: ByteString): Item | undefined {
  const index = indexIn(chunk, name);
  return chunk?.nameAt(index) === name ? chunk.at(index) : undefined;
}
