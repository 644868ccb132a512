import type { ByteString } from '../../base/bytes/byte-string.js';
import { KeyScan, type ScannedKey, type ScanStart } from '../../etcd/ranges/key-scan.js';
import { describeReencryption } from '../../kubernetes/codec/describe-storage.js';
import type { ListingPorts } from '../tree/listing.js';

/** A key with the revisions that etcd keeps for it. */
export interface KeyVersion extends Pick<ScannedKey, 'key' | 'modRevision' | 'version'> {
  readonly createRevision: number;
  /** Only if values are read. */
  readonly value?: Uint8Array;
  /** 0 for no lease. Reliable only if values are read from a cluster. */
  readonly lease?: bigint;
}

/** A key that differs between two revisions. */
export interface KeyChange {
  readonly key: ByteString;
  /** Undefined when the key did not exist. */
  readonly before: KeyVersion | undefined;
  readonly after: KeyVersion | undefined;
}

/** Keys in order. They are read as they are needed. */
export interface SortedKeys {
  readonly requests: number;
  readonly keysRead: number;
  /** The next key. Undefined when there is none. */
  peek(signal: AbortSignal | undefined): Promise<KeyVersion | undefined>;
  /** Moves past the key that `peek` returns. */
  advance(): void;
}

export class KeysAt implements SortedKeys {
  readonly #scan: KeyScan;
  #page: readonly ScannedKey[] = [];
  #at = 0;

  constructor(
    start: Pick<ScanStart, 'prefix' | 'from' | 'to' | 'revision' | 'withValues'>,
    ports: ListingPorts,
  ) {
    this.#scan = new KeyScan({ ...start, isPast: true }, ports);
  }

  get requests(): number {
    return this.#scan.cost.requests;
  }

  get keysRead(): number {
    return this.#scan.scanned;
  }

  async peek(signal: AbortSignal | undefined): Promise<KeyVersion | undefined> {
    while (this.#at === this.#page.length && !this.#scan.done) {
      this.#page = await this.#scan.next(signal);
      this.#at = 0;
    }
    const next = this.#page[this.#at];
    return next && { ...next, createRevision: next.createRevision ?? 0 };
  }

  advance(): void {
    this.#at += 1;
  }
}

/** Gives keys their names below a prefix, so that two directories can be compared. */
export const stripPrefix = (keys: SortedKeys, prefix: ByteString): SortedKeys => ({
  get requests() {
    return keys.requests;
  },
  get keysRead() {
    return keys.keysRead;
  },
  async peek(signal) {
    const next = await keys.peek(signal);
    return next && { ...next, key: next.key.slice(prefix.length) };
  },
  advance: () => keys.advance(),
});

type IsSame = (before: KeyVersion, after: KeyVersion) => boolean;

/** Compares two revisions of one cluster. A key that was written in between differs, even if its value is the same. */
const hasSameRevision: IsSame = (before, after) => before.modRevision === after.modRevision;

/**
 * Compares two clusters or files, whose revisions may mean different changes: one may be a restored copy of the other. The
 * keys must have their values. The same content under another encryption key differs.
 */
export const hasSameValue: IsSame = ({ value: before = noValue }, { value: after = noValue }) =>
  Buffer.compare(before, after) === 0 && describeReencryption(before, after) === undefined;

const noValue = new Uint8Array(0);

/**
 * Finds the keys that differ between two states, such as two revisions of a prefix, in order. It reads both side
 * by side.
 */
export class KeysDiff {
  readonly #before: SortedKeys;
  readonly #after: SortedKeys;
  readonly #isSame: IsSame;
  /** The number of keys so far that are the same at both revisions. */
  unchanged = 0;
  /** The number of keys so far that differ. */
  changed = 0;
  /** True when every key was compared. */
  isDone = false;

  constructor(before: SortedKeys, after: SortedKeys, isSame = hasSameRevision) {
    this.#before = before;
    this.#after = after;
    this.#isSame = isSame;
  }

  get cost(): { readonly requests: number; readonly keysRead: number } {
    return {
      requests: this.#before.requests + this.#after.requests,
      keysRead: this.#before.keysRead + this.#after.keysRead,
    };
  }

  /**
   * Returns the next difference. Undefined when there are no more, or when `keysMax` keys were compared in
   * all. Rejects as the range does.
   */
  async next(keysMax = Number.POSITIVE_INFINITY, signal?: AbortSignal): Promise<KeyChange | undefined> {
    while (this.unchanged + this.changed < keysMax) {
      const before = await this.#before.peek(signal);
      const after = await this.#after.peek(signal);
      const key = findSmallerKey(before, after);
      if (key === undefined) {
        this.isDone = true;
        return undefined;
      }
      const change = { key, before: versionAt(before, key), after: versionAt(after, key) };
      if (change.before !== undefined) {
        this.#before.advance();
      }
      if (change.after !== undefined) {
        this.#after.advance();
      }
      if (
        change.before === undefined ||
        change.after === undefined ||
        !this.#isSame(change.before, change.after)
      ) {
        this.changed += 1;
        return change;
      }
      this.unchanged += 1;
    }
    return undefined;
  }
}

function findSmallerKey(one: KeyVersion | undefined, other: KeyVersion | undefined): ByteString | undefined {
  if (one === undefined || other === undefined) {
    return (one ?? other)?.key;
  }
  const isOtherFirst = other.key < one.key;
  return isOtherFirst ? other.key : one.key;
}

const versionAt = (version: KeyVersion | undefined, key: ByteString): KeyVersion | undefined =>
  version?.key === key ? version : undefined;
