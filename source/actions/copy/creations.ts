import { hash } from 'node:crypto';
import type { ByteString } from '../../base/bytes/byte-string.js';

/** Each transaction of the copy writes the mark, so the mark has fewer keys than the memory. */
const keysMax = { inMemory: 256, inMark: 12 };

/** The source's create revisions of the youngest copied keys. A source that goes back loses these keys first. */
export class Creations {
  /** By the hash of the name. */
  #revisions = new Map<string, number>();
  #floor: number;

  constructor(floor = 0) {
    this.#floor = floor;
  }

  /** Returns undefined for a value that `format` has not made. */
  static parse(text: unknown): Creations | undefined {
    if (typeof text !== 'string' || !/^\d{1,15}( [\w-]+:\d{1,15})*$/u.test(text)) {
      return undefined;
    }
    const creations = new Creations(Number.parseInt(text, 10));
    for (const [, id = '', revision] of text.matchAll(/([\w-]+):(\d+)/gu)) {
      creations.#revisions.set(id, Number(revision));
    }
    return creations;
  }

  /** The keys that are not listed were created up to this revision. */
  get floor(): number {
    return this.#floor;
  }

  find(name: ByteString): number | undefined {
    return this.#revisions.get(hashName(name));
  }

  note(name: ByteString, createRevision: number): void {
    if (createRevision >= this.#floor) {
      this.#revisions.set(hashName(name), createRevision);
    }
    if (this.#revisions.size > 2 * keysMax.inMemory) {
      const { floor, entries } = this.#listYoungest(keysMax.inMemory);
      [this.#floor, this.#revisions] = [floor, new Map(entries)];
    }
  }

  forget(name: ByteString): void {
    this.#revisions.delete(hashName(name));
  }

  format(): string {
    const { floor, entries } = this.#listYoungest(keysMax.inMark);
    return [floor, ...entries.map((entry) => entry.join(':'))].join(' ');
  }

  #listYoungest(count: number) {
    const sorted = [...this.#revisions].sort(([, one], [, other]) => other - one);
    return { floor: sorted[count]?.[1] ?? this.#floor, entries: sorted.slice(0, count) };
  }
}

const hashName = (name: ByteString): string => hash('sha256', name, 'base64url').slice(0, 8);
