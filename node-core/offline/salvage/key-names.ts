import { type ByteString, fromBytes } from '../../formats/schema/byte-string.js';

const blockBytes = 1 << 20;
const wordBytes = 4;
/** The numbers of a key in `#places`. */
const field = { block: 0, start: 1, length: 2, hash: 3 } as const;
const fields = 4;
const noBlock = new DataView(new ArrayBuffer(wordBytes));

/**
 * Numbers keys in the order of their first use. The empty key has the id 0. A map of a million strings would take
 * three times the memory, and the garbage collector's time.
 */
export class KeyNames {
  /** Zeros follow each key up to the end of a word. */
  readonly #blocks: DataView[] = [];
  #block = new Uint8Array(0);
  #usedBytes = 0;
  #places = new Uint32Array(1024 * fields);
  /** 1 + the id, by hash. At most half of the slots are used. */
  #slots = new Uint32Array(2048);
  /** Keys cannot be crafted to collide. */
  readonly #seed = Math.floor(Math.random() * 2 ** 32);
  #count = 0;
  #sorted: Uint32Array = new Uint32Array(0);

  constructor() {
    this.idOf(new Uint8Array(0));
  }

  get count(): number {
    return this.#count;
  }

  /** Returns the id of the key `[start, end)` of the bytes. */
  idOf(bytes: Uint8Array, start = 0, end = bytes.length): number {
    const slot = this.#stage(bytes, start, end - start);
    if (this.#slots[slot] === 0) {
      this.#count += 1;
      this.#slots[slot] = this.#count;
      this.#usedBytes += Math.ceil((end - start) / wordBytes) * wordBytes;
    }
    return (this.#slots[slot] ?? 1) - 1;
  }

  /** As `idOf`, but an unknown key gets no id. */
  find(bytes: Uint8Array): number | undefined {
    const slot = this.#stage(bytes, 0, bytes.length);
    const id = (this.#slots[slot] ?? 0) - 1;
    return id < 0 ? undefined : id;
  }

  /** Copies a key to the place that a new one gets. @returns its slot */
  #stage(bytes: Uint8Array, start: number, length: number): number {
    this.#makeRoom(length);
    const block = this.#block;
    const at = this.#usedBytes;
    let hash = this.#seed;
    for (let offset = 0; offset < length; offset += 1) {
      const byte = bytes[start + offset] ?? 0;
      block[at + offset] = byte;
      hash = Math.imul(hash ^ byte, 0x0100_0193);
    }
    for (let offset = length; offset % wordBytes !== 0; offset += 1) {
      block[at + offset] = 0;
    }
    const id = this.#count;
    const places = this.#places;
    places[id * fields + field.block] = this.#blocks.length - 1;
    places[id * fields + field.start] = at;
    places[id * fields + field.length] = length;
    places[id * fields + field.hash] = Math.imul(hash ^ (hash >>> 15), 0x85eb_ca6b) ^ (hash >>> 13);
    return this.#findSlot(id);
  }

  at(id: number): ByteString {
    const { view, start, length } = this.locate(id);
    return fromBytes(new Uint8Array(view.buffer, start, length));
  }

  /** The view has room up to the end of the key's last word. */
  locate(id: number): { readonly view: DataView; readonly start: number; readonly length: number } {
    const view = this.#blocks[this.#read(id, field.block)] ?? noBlock;
    return { view, start: this.#read(id, field.start), length: this.#read(id, field.length) };
  }

  /** Lists the ids in the order of their keys. It sorts by one word at a time, with the engine's sort for numbers. */
  sort(): Uint32Array {
    if (this.#sorted.length === this.#count) {
      return this.#sorted;
    }
    const ids = new Uint32Array(this.#count).map((_, id) => id);
    const pairs = new BigUint64Array(ids.length);
    const groups = [0, ids.length, 0];
    while (groups.length > 0) {
      const [from = 0, to = 0, offset = 0] = groups.splice(-3);
      if (to - from > smallGroup) {
        this.#sortByWord(ids.subarray(from, to), pairs, offset, (start, end) =>
          groups.push(from + start, from + end, offset + wordBytes),
        );
      } else {
        ids.subarray(from, to).sort((one, other) => this.#compare(one, other, offset));
      }
    }
    this.#sorted = ids;
    return ids;
  }

  /** @param onTie gets each part whose keys have the same word */
  #sortByWord(
    ids: Uint32Array,
    pairs: BigUint64Array,
    offset: number,
    onTie: (from: number, to: number) => void,
  ): void {
    const halves = new Uint32Array(pairs.buffer);
    let isTie = true;
    let hasMore = false;
    for (let at = 0; at < ids.length; at += 1) {
      const id = ids[at] ?? 0;
      halves[2 * at + low] = id;
      halves[2 * at + high] = this.#wordAt(id, offset);
      isTie &&= halves[2 * at + high] === halves[high];
      hasMore ||= offset < this.#read(id, field.length);
    }
    if (!hasMore) {
      ids.sort((one, other) => this.#compare(one, other, offset));
      return;
    }
    if (!isTie) {
      pairs.subarray(0, ids.length).sort();
    }
    for (let at = 0, first = 0; at < ids.length; at += 1) {
      ids[at] = halves[2 * at + low] ?? 0;
      if (at + 1 === ids.length || halves[2 * at + 2 + high] !== halves[2 * at + high]) {
        if (at > first) {
          onTie(first, at + 1);
        }
        first = at + 1;
      }
    }
  }

  /** @param offset of the first word that may differ */
  #compare(one: number, other: number, offset: number): number {
    const length = this.#read(one, field.length);
    const otherLength = this.#read(other, field.length);
    for (let at = offset; at < length && at < otherLength; at += wordBytes) {
      const order = this.#wordAt(one, at) - this.#wordAt(other, at);
      if (order !== 0) {
        return order;
      }
    }
    return length - otherLength;
  }

  #wordAt(id: number, offset: number): number {
    const view = this.#blocks[this.#read(id, field.block)] ?? noBlock;
    return offset < this.#read(id, field.length) ? view.getUint32(this.#read(id, field.start) + offset) : 0;
  }

  #read(id: number, which: number): number {
    return this.#places[id * fields + which] ?? 0;
  }

  /** Returns the slot of an equal key, or the empty slot for this key. */
  #findSlot(id: number): number {
    const mask = this.#slots.length - 1;
    const hash = this.#read(id, field.hash);
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const other = (this.#slots[slot] ?? 0) - 1;
      if (other < 0 || (this.#read(other, field.hash) === hash && this.#compare(id, other, 0) === 0)) {
        return slot;
      }
    }
  }

  #makeRoom(length: number): void {
    if (this.#usedBytes + length + wordBytes > this.#block.length) {
      this.#block = new Uint8Array(Math.max(blockBytes, 2 * length));
      this.#blocks.push(new DataView(this.#block.buffer));
      this.#usedBytes = 0;
    }
    this.reserve(this.#count + 1);
  }

  /** Makes room for so many keys in all. */
  reserve(count: number): void {
    if (count * fields <= this.#places.length) {
      return;
    }
    const capacity = 2 ** Math.ceil(Math.log2(count));
    const places = new Uint32Array(capacity * fields);
    places.set(this.#places);
    this.#places = places;
    this.#slots = new Uint32Array(2 * capacity);
    for (let id = 0; id < this.#count; id += 1) {
      this.#slots[this.#findSlot(id)] = id + 1;
    }
  }
}

/** Up to this many keys are sorted by comparing them. */
const smallGroup = 12;
/** The halves of a 64-bit number in memory. */
const high = new Uint32Array(BigUint64Array.of(1n).buffer)[0] === 1 ? 1 : 0;
const low = 1 - high;
