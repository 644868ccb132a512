import type { ByteString } from '../../base/bytes/byte-string.js';
import type { StoredObject } from '../../kubernetes/objects/object-source.js';
import type { ReadObjects } from './evidence.js';

/** What the rules keep of one object. */
export interface Digest<T> {
  readonly items: readonly T[];
  readonly isUndecoded: boolean;
  /** The reason why it could not be decrypted. */
  readonly encryption?: string | undefined;
  /** The reason why an API server cannot read it. */
  readonly damage?: string | undefined;
}

export interface RangeChange {
  readonly key: ByteString;
  readonly revision: number;
  readonly isCreated: boolean;
  /** Undefined if it was deleted. */
  readonly object: StoredObject | undefined;
}

interface ReadEnd {
  readonly revision: number;
  readonly total: number;
  readonly problem?: string | undefined;
}

/** The objects of a range as they were read, and as changes have left them since. */
export class RangeContents<T> {
  readonly #digest: (stored: StoredObject) => Digest<T>;
  readonly #limit: number;
  readonly #digests = new Map<ByteString, Digest<T>>();
  /** Decoded only when somebody asks, so that an object which changes often is decoded once. */
  readonly #written = new Map<ByteString, StoredObject>();
  readonly #early: RangeChange[] = [];
  #end: ReadEnd | undefined;
  /** Objects beyond the limit, or after a failure. */
  #unread = 0;
  #reading: ReadObjects<T> | undefined;

  constructor(digest: (stored: StoredObject) => Digest<T>, limit: number) {
    this.#digest = digest;
    this.#limit = limit;
  }

  /** True if the read failed at its first request. */
  get hasFailed(): boolean {
    return this.#end?.problem !== undefined && this.#end.total === 0;
  }

  add(stored: StoredObject): void {
    this.#digests.set(stored.key, this.#digest(stored));
  }

  finish(end: ReadEnd): void {
    this.#end = end;
    this.#unread = Math.max(0, end.total - this.#digests.size);
    for (const change of this.#early.splice(0)) {
      this.apply(change);
    }
  }

  /** Changes must come in order, and may begin before the revision that was read. */
  apply(change: RangeChange): void {
    if (this.#end === undefined) {
      this.#early.push(change);
      return;
    }
    const { key, revision, isCreated, object } = change;
    if (revision <= this.#end.revision || this.hasFailed) {
      return;
    }
    this.#reading = undefined;
    if (object === undefined) {
      this.#written.delete(key);
      this.#unread -= this.#digests.delete(key) || this.#unread === 0 ? 0 : 1;
    } else if (this.#digests.has(key) || (isCreated && this.#digests.size < this.#limit)) {
      this.#digests.set(key, undigested);
      this.#written.set(key, object);
    } else if (isCreated) {
      this.#unread += 1;
    }
  }

  getReading(): ReadObjects<T> {
    this.#reading ??= this.#sumUp();
    return this.#reading;
  }

  /** Lists the damaged values as of the last reading. */
  *listDamage(): Generator<readonly [key: ByteString, problem: string]> {
    for (const [key, { damage }] of this.#digests) {
      if (damage !== undefined) {
        yield [key, damage];
      }
    }
  }

  #sumUp(): ReadObjects<T> {
    for (const stored of this.#written.values()) {
      this.add(stored);
    }
    this.#written.clear();
    const all = [...this.#digests.values()];
    const reading = {
      items: all.flatMap(({ items }) => items),
      read: all.length,
      total: all.length + this.#unread,
      undecoded: all.filter(({ isUndecoded }) => isUndecoded).length,
    };
    const encryption = all.find((each) => each.encryption !== undefined)?.encryption;
    if (this.#end?.problem !== undefined) {
      return { ...reading, problem: this.#end.problem };
    }
    return encryption === undefined
      ? reading
      : { ...reading, problem: `objects are ${encryption}`, isEncrypted: true };
  }
}

const undigested: Digest<never> = { items: [], isUndecoded: false };
