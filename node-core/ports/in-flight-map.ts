/** Deletions after which the map is copied, unless it has more entries than that. */
const renewAfterDeletions = 256;

/**
 * A map for requests in flight, in the order of insertion. Each table that a `Map` of V8 has outgrown keeps
 * its values, and points to the next table. Once one table is in the old generation, all later tables survive
 * each scavenge, and so does every finished request. A new `Map` now and then breaks that chain.
 */
export class InFlightMap<Key, Value> {
  #entries = new Map<Key, Value>();
  #deletions = 0;

  get size(): number {
    return this.#entries.size;
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  set(key: Key, value: Value): void {
    this.#entries.set(key, value);
  }

  delete(key: Key): void {
    this.#entries.delete(key);
    this.#deletions += 1;
    if (this.#deletions > Math.max(renewAfterDeletions, this.size)) {
      this.#deletions = 0;
      this.#entries = new Map(this.#entries);
    }
  }

  clear(): void {
    this.#entries.clear();
  }

  /** Skips entries that are deleted during the iteration, and may miss entries that are added. */
  *entries(): Generator<[Key, Value]> {
    for (const entry of this.#entries) {
      if (this.#entries.has(entry[0])) {
        yield entry;
      }
    }
  }
}
