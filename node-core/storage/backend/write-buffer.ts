import { type BucketName, bucketNames } from '../../formats/schema/buckets.js';
import type { ByteString } from '../../formats/schema/byte-string.js';
import { findFirst } from '../../shared/binary-search.js';

/** `undefined` marks a deletion. */
export type BufferedValue = Uint8Array | undefined;

/** Writes that wait for the disk, by bucket. */
export class WriteBuffer {
  readonly #buckets = new Map<BucketName, BufferedBucket>();
  #bytes = 0;

  constructor() {
    for (const name of bucketNames) {
      this.#buckets.set(name, new BufferedBucket());
    }
  }

  /** Approximate memory that the writes take. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Number of keys that are written or deleted. */
  get count(): number {
    let count = 0;
    for (const bucket of this.#buckets.values()) {
      count += bucket.size;
    }
    return count;
  }

  bucket(name: BucketName): BufferedBucket {
    const bucket = this.#buckets.get(name);
    if (bucket === undefined) {
      throw new RangeError(`etcd has no bucket ${name}`);
    }
    return bucket;
  }

  set(name: BucketName, key: ByteString, value: BufferedValue): void {
    this.bucket(name).set(key, value);
    this.#bytes += key.length + (value?.length ?? 0) + overheadPerWrite;
  }

  /** Adds the writes of a newer buffer. */
  absorb(newer: WriteBuffer): void {
    for (const [name, bucket] of newer.#buckets) {
      for (const [key, value] of bucket.writes()) {
        this.set(name, key, value);
      }
    }
  }

  *[Symbol.iterator](): IterableIterator<readonly [BucketName, BufferedBucket]> {
    for (const [name, bucket] of this.#buckets) {
      if (bucket.size > 0) {
        yield [name, bucket];
      }
    }
  }
}

const overheadPerWrite = 64;

export class BufferedBucket {
  readonly #values = new Map<ByteString, BufferedValue>();
  readonly #sortedKeys: ByteString[] = [];
  #sorted = true;

  get size(): number {
    return this.#values.size;
  }

  has(key: ByteString): boolean {
    return this.#values.has(key);
  }

  get(key: ByteString): BufferedValue {
    return this.#values.get(key);
  }

  set(key: ByteString, value: BufferedValue): void {
    const countBefore = this.#values.size;
    this.#values.set(key, value);
    if (this.#values.size > countBefore) {
      const last = this.#sortedKeys.at(-1);
      this.#sorted &&= last === undefined || last < key;
      this.#sortedKeys.push(key);
    }
  }

  writes(): IterableIterator<[ByteString, BufferedValue]> {
    return this.#values.entries();
  }

  /** Returns the written keys in `[start, end)`, in order. Later writes do not change the result. */
  keysWithin(start: ByteString, end: ByteString | undefined): ByteString[] {
    if (!this.#sorted) {
      this.#sortedKeys.sort(compareStrings);
      this.#sorted = true;
    }
    const from = lowerBound(this.#sortedKeys, start);
    const to = end === undefined ? this.#sortedKeys.length : lowerBound(this.#sortedKeys, end);
    return this.#sortedKeys.slice(from, Math.max(from, to));
  }
}

function compareStrings(left: ByteString, right: ByteString): number {
  return left < right ? -1 : left > right ? 1 : 0;
}

/** Returns the index of the first key that is not below `wanted`. */
function lowerBound(keys: readonly ByteString[], wanted: ByteString): number {
  return findFirst(keys.length, (at) => (keys[at] ?? wanted) < wanted);
}
