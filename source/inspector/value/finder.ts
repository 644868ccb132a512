// Text and byte search in one document, in steps short enough for key presses in between.

import { findFirst } from '../../../node-core/shared/binary-search.js';
import type { ValueDocument } from '../../keyspace/values/document.js';

export interface FoundHits {
  /** Start of each hit, ascending: in characters of a text, or in bytes. */
  readonly starts: Uint32Array;
  /** Length of each hit, in characters or bytes. */
  readonly length: number;
  /** Characters or bytes searched so far, of `total`. */
  readonly searched: number;
  readonly total: number;
  /** False while the search runs, and if there are more hits than are kept. */
  readonly isWhole: boolean;
}

/** The maximum number of hits that are kept. More are shown as `1,000,000+`. */
const foundMax = 1_000_000;

const special = /[\\^$.*+?()[\]{}|/-]/g;

/** Ignores case, unless the query has a capital letter. */
function patternOf(query: string): RegExp {
  const escaped = query.replace(special, (character) => `\\u{${character.charCodeAt(0).toString(16)}}`);
  return new RegExp(escaped, /\p{Lu}/u.test(query) ? 'gu' : 'giu');
}

/** Reads a query such as `0x6b38` as bytes, and any other as text in UTF-8. */
function bytesOf(query: string): Uint8Array {
  const hex = /^0x((?:[0-9a-f]{2} ?)+)$/i.exec(query)?.[1];
  return hex === undefined ? Buffer.from(query) : Buffer.from(hex.replaceAll(' ', ''), 'hex');
}

class Starts {
  #starts = new Uint32Array(64);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  add(start: number): void {
    if (this.#length === this.#starts.length) {
      const longer = new Uint32Array(2 * this.#length);
      longer.set(this.#starts);
      this.#starts = longer;
    }
    this.#starts[this.#length] = start;
    this.#length += 1;
  }

  all(): Uint32Array {
    return this.#starts.slice(0, this.#length);
  }
}

export class Finder {
  readonly #document: ValueDocument;
  readonly #pattern: RegExp;
  readonly #bytes: Uint8Array;
  readonly #length: number;
  readonly #total: number;
  readonly #starts = new Starts();
  #at = 0;

  constructor(document: ValueDocument, query: string) {
    this.#document = document;
    this.#pattern = patternOf(query);
    this.#bytes = bytesOf(query);
    this.#length = document.kind === 'text' ? query.length : this.#bytes.length;
    this.#total = document.kind === 'text' ? document.text.length : document.bytes.length;
    if (this.#length === 0) {
      this.#at = this.#total;
    }
  }

  /**
   * Searches about this many more characters.
   * @returns false if the search is finished.
   */
  advance(characters: number): boolean {
    const end = Math.min(this.#total, this.#at + characters);
    const next = this.#document.kind === 'text' ? this.#inText(this.#document.text, end) : this.#inBytes(end);
    this.#at = Math.max(end, next);
    return this.#at < this.#total && !this.#isFull;
  }

  get #isFull(): boolean {
    return this.#starts.length >= foundMax;
  }

  collectHits(): FoundHits {
    return {
      starts: this.#starts.all(),
      length: this.#length,
      searched: Math.min(this.#at, this.#total),
      total: this.#total,
      isWhole: this.#at >= this.#total && !this.#isFull,
    };
  }

  /**
   * Finds the hits that begin before `end`.
   * @returns the end of the last hit.
   */
  #inText(text: string, end: number): number {
    const from = this.#at;
    // A letter may be longer in the other case.
    const part = text.slice(from, end + 2 * this.#length);
    this.#pattern.lastIndex = 0;
    let last = from;
    for (let match = this.#pattern.exec(part); match !== null; match = this.#pattern.exec(part)) {
      if (from + match.index >= end || this.#isFull) {
        break;
      }
      this.#starts.add(from + match.index);
      last = from + match.index + match[0].length;
    }
    return last;
  }

  #inBytes(end: number): number {
    if (this.#document.kind === 'text') {
      return end;
    }
    const { bytes } = this.#document;
    const part = Buffer.from(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, end + this.#length - 1));
    let last = this.#at;
    for (
      let at = part.indexOf(this.#bytes, last);
      at >= 0 && at < end;
      at = part.indexOf(this.#bytes, last)
    ) {
      if (this.#isFull) {
        break;
      }
      this.#starts.add(at);
      last = at + this.#length;
    }
    return last;
  }
}

/** Counts the numbers up to and including `limit` in an ascending array. */
export function countUpTo(numbers: Uint32Array, limit: number): number {
  return findFirst(numbers.length, (at) => (numbers[at] ?? 0) <= limit);
}

export interface ValueSearch {
  readonly query: string;
  readonly isTyping: boolean;
  readonly found: FoundHits | undefined;
  /** Index of the selected hit. */
  readonly at: number | undefined;
  /** Position from which the first hit is selected as soon as it is found. */
  readonly from: number | undefined;
}

export type SearchEvent =
  | { readonly type: 'search-begun' }
  | { readonly type: 'search-typed'; readonly text: string }
  | { readonly type: 'search-entered' }
  | { readonly type: 'search-left' }
  /** Selects the next hit, or the previous hit. */
  | { readonly type: 'search-stepped'; readonly by: 1 | -1 }
  | { readonly type: 'search-progressed'; readonly found: FoundHits };

export type SearchEffect =
  /** Starts a search and stops the previous search. */
  | {
      readonly type: 'find';
      readonly document: ValueDocument;
      readonly query: string;
    }
  | { readonly type: 'stop-finding' };
