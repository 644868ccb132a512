import type { ByteString } from '../../../base/bytes/byte-string.js';
import { visitInTurns } from '../../../base/steps.js';
import type { StoredObject } from '../../../kubernetes/objects/object-source.js';
import { PendingObject } from '../../../kubernetes/objects/pending-object.js';
import type { ReadObjects } from '../../evidence/kubernetes/evidence.js';

/** The evidence that is extracted from one object. */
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

/** Changed objects that are decoded in one turn of the event loop. */
const decodedAtOnce = 40;

/**
 * A cache of one key range: the objects as they were read, with the later watch events applied. An object that yields
 * no item, such as a healthy pod, costs only its key, and `getReading` skips it.
 */
export class RangeContents<T> {
  readonly #digest: (stored: StoredObject) => Digest<T>;
  readonly #limit: number;
  readonly #keys = new Set<ByteString>();
  /** Only the digests that have items, or that stand for an undecoded object. */
  readonly #digests = new Map<ByteString, Digest<T>>();
  readonly #damage = new Map<ByteString, string>();
  /**
   * Changed objects are decoded only in `getReading`, so that an object which changes often is decoded once. The value
   * is undefined for a deleted object.
   */
  #changed = new Map<ByteString, PendingObject | undefined>();
  /** The changes that `getReading` is decoding now. */
  #decoding: ReadonlyMap<ByteString, unknown> | undefined;
  /** Watch events that arrived before the first read had finished. */
  readonly #early: RangeChange[] = [];
  #end: ReadEnd | undefined;
  /** Objects beyond the limit, after a failure, or that the read has not reached. */
  #unread = 0;
  #reading: Promise<ReadObjects<T>> | undefined;
  #isOutdated = true;

  constructor(digest: (stored: StoredObject) => Digest<T>, limit: number) {
    this.#digest = digest;
    this.#limit = limit;
  }

  /** True if the read failed at its first request. */
  get hasFailed(): boolean {
    return this.#end?.problem !== undefined && this.#end.total === 0;
  }

  /** True if the limit has left objects unread, and all objects would now fit in this share of it. */
  wouldFit(share: number): boolean {
    const isRead = this.#end !== undefined && this.#end.problem === undefined;
    return isRead && this.#unread > 0 && this.#keys.size + this.#unread <= share * this.#limit;
  }

  /** The damaged values as of the last reading. */
  get damage(): ReadonlyMap<ByteString, string> {
    return this.#damage;
  }

  /** @param total the number of objects in the range */
  add(stored: StoredObject, total: number): void {
    this.#keys.add(stored.key);
    this.#store(stored.key, stored);
    this.#unread = Math.max(0, total - this.#keys.size);
    this.#isOutdated = true;
  }

  async finish(end: ReadEnd): Promise<void> {
    this.#unread = Math.max(0, end.total - this.#keys.size);
    // More changes may come between the slices.
    while (this.#early.length > 0) {
      await visitInTurns(this.#early.splice(0), (change) => this.#note(change, end));
    }
    [this.#end, this.#isOutdated] = [end, true];
  }

  /** Changes must come in order, and may begin before the revision that was read. */
  apply(change: RangeChange): void {
    if (this.#end === undefined) {
      this.#early.push(change);
    } else {
      this.#note(change, this.#end);
    }
  }

  /** Returns the objects as of one moment that is not before this call. */
  getReading(): Promise<ReadObjects<T>> {
    if (this.#reading === undefined || this.#isOutdated) {
      this.#isOutdated = false;
      this.#reading = (this.#reading ?? Promise.resolve()).then(() => this.#sumUp());
    }
    return this.#reading;
  }

  #note({ key, revision, isCreated, object }: RangeChange, end: ReadEnd): void {
    if (revision <= end.revision || (end.problem !== undefined && end.total === 0)) {
      return;
    }
    this.#isOutdated = true;
    if (object === undefined) {
      this.#unread -= this.#keys.delete(key) || this.#unread === 0 ? 0 : 1;
      // A range that nobody reads any more must not collect the keys of short-lived objects.
      if (this.#digests.has(key) || this.#damage.has(key) || this.#decoding?.has(key) === true) {
        this.#changed.set(key, undefined);
      } else {
        this.#changed.delete(key);
      }
    } else if (this.#keys.has(key) || (isCreated && this.#keys.size < this.#limit)) {
      this.#keys.add(key);
      this.#changed.set(key, this.#changed.get(key)?.overwrite(object) ?? new PendingObject(object));
    } else if (isCreated) {
      this.#unread += 1;
    }
  }

  #store(key: ByteString, stored: StoredObject | undefined): void {
    const digest = stored && this.#digest(stored);
    if (digest !== undefined && (digest.items.length > 0 || digest.isUndecoded)) {
      this.#digests.set(key, digest);
    } else {
      this.#digests.delete(key);
    }
    if (digest?.damage === undefined) {
      this.#damage.delete(key);
    } else {
      this.#damage.set(key, digest.damage);
    }
  }

  async #sumUp(): Promise<ReadObjects<T>> {
    const [changed, end, read] = [this.#changed, this.#end, this.#keys.size];
    const total = read + this.#unread;
    if (changed.size > 0) {
      [this.#changed, this.#decoding] = [new Map(), changed];
      await visitInTurns(changed, ([key, pending]) => this.#store(key, pending?.read()), decodedAtOnce);
      this.#decoding = undefined;
    }
    const items: T[] = [];
    let [undecoded, encryption] = [0, undefined as string | undefined];
    // A read that still runs adds digests, which `read` does not count.
    await visitInTurns(this.#digests.values().take(this.#digests.size), (digest) => {
      items.push(...digest.items);
      undecoded += Number(digest.isUndecoded);
      encryption ??= digest.encryption;
    });
    const reading = { items, read, total, undecoded, ...(end === undefined && { isUnfinished: true }) };
    if (end?.problem !== undefined) {
      return { ...reading, problem: end.problem };
    }
    return encryption === undefined
      ? reading
      : { ...reading, problem: `objects are ${encryption}`, isEncrypted: true };
  }
}
