const fewestSlots = 1 << 12;
/** Above this share of used slots, searching becomes slow. */
const fullestShare = 0.7;

/**
 * Counts the keys that exist, from changes in the order of their revisions. It stores 62 bits of a hash for
 * each name, which takes 12 to 24 bytes a key. With a million keys, the chance that two are confused is one
 * in ten million.
 */
export class LivingKeys {
  /**
   * Each slot has two words. The lowest bit of the second word is 1 if the key exists. An empty slot has two
   * zeros.
   */
  #slots = new Int32Array(2 * fewestSlots);
  #names = 0;
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** Records that a key was written or deleted. The key is `[start, end)` of the bytes. */
  change(bytes: Uint8Array, start: number, end: number, isAlive: boolean): void {
    if (2 * this.#names >= fullestShare * this.#slots.length) {
      const old = this.#slots;
      this.#slots = new Int32Array(2 * old.length);
      copyNames(old, this.#slots);
    }
    let first = 0x811c_9dc5 | 0;
    let second = 0x9747_b28c | 0;
    for (let at = start; at < end; at += 1) {
      const byte = bytes[at] ?? 0;
      first = Math.imul(first ^ byte, 0x0100_0193);
      second = Math.imul(second ^ byte, 0x85eb_ca6b);
      second ^= second >>> 15;
    }
    // The first word must not be 0, which marks an empty slot.
    this.#set(mixBits(first) | 1, mixBits(second ^ first) & ~1, isAlive);
  }

  #set(first: number, second: number, isAlive: boolean): void {
    const slot = findSlot(this.#slots, first, second);
    const before = this.#slots[slot + 1] ?? 0;
    if (this.#slots[slot] === 0) {
      this.#names += 1;
      this.#slots[slot] = first;
    }
    this.#slots[slot + 1] = second | Number(isAlive);
    this.#count += Number(isAlive) - (before & 1);
  }
}

function copyNames(old: Int32Array, slots: Int32Array): void {
  for (let at = 0; at < old.length; at += 2) {
    const first = old[at] ?? 0;
    const second = old[at + 1] ?? 0;
    if (first !== 0) {
      const slot = findSlot(slots, first, second & ~1);
      slots[slot] = first;
      slots[slot + 1] = second;
    }
  }
}

/** Returns the slot of a name, or the empty slot for it. */
function findSlot(slots: Int32Array, first: number, second: number): number {
  const mask = slots.length - 2;
  let slot = second & mask;
  while (slots[slot] !== 0 && (slots[slot] !== first || ((slots[slot + 1] ?? 0) & ~1) !== second)) {
    slot = (slot + 2) & mask;
  }
  return slot;
}

/** Spreads each bit over the whole word (the last step of MurmurHash3). */
function mixBits(word: number): number {
  let bits = word ^ (word >>> 16);
  bits = Math.imul(bits, 0x85eb_ca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2_ae35);
  return bits ^ (bits >>> 16);
}
