import type { DatabaseEntry } from '../../formats/bbolt/entry.js';
import type { Bucket, Database } from '../../formats/bbolt/reader.js';
import { LivingKeys } from '../../formats/schema/living-keys.js';
import { decodeCompactRevision, metaKeys } from '../../formats/schema/meta.js';
import { decodeRevisionKey } from '../../formats/schema/revision-key.js';
import { decodeHead } from '../../storage/mvcc/key-value-decoding.js';

const entriesPerProgress = 10_000;

export interface Contents {
  /** Revision of the last stored change. 0 if there is none. */
  readonly lastRevision: number;
  /** The revision that the restored member will report. */
  readonly revision: number;
  readonly keys: number;
  readonly leases: number;
  /** The restored member keeps the alarms, and refuses writes while there is one. */
  readonly alarms: number;
  /** All entries of the `meta` bucket. */
  readonly meta: readonly DatabaseEntry[];
}

export interface ReadOptions {
  readonly signal: AbortSignal;
  /** The number of keys, if the caller has written the changes itself. Only the last change is read then. */
  readonly knownKeys?: number | undefined;
  /** Called with the number of entries read so far. */
  readonly onProgress: (entries: number) => void;
}

/**
 * Reads all used pages and all stored changes, as a member does when it starts.
 * @throws CorruptDatabaseError, MalformedRevisionKeyError, DamagedStoreError, and the reason of the signal
 */
export async function readContents(database: Database, options: ReadOptions): Promise<Contents> {
  const keys = new KeyCounter();
  const counts = new Map<string, number>();
  const meta: DatabaseEntry[] = [];
  let read = 0;
  let reportedAt = 0;
  for (const nameBytes of await database.bucketNames()) {
    const name = Buffer.from(nameBytes).toString('latin1');
    const bucket = await database.findBucket(nameBytes);
    const isKnown = name === 'key' && options.knownKeys !== undefined;
    for await (const batch of readBatches(bucket, isKnown)) {
      options.signal.throwIfAborted();
      if (name === 'key') {
        keys.add(batch);
      } else if (name === 'meta') {
        meta.push(...batch);
      }
      counts.set(name, (counts.get(name) ?? 0) + batch.length);
      read += batch.length;
      if (read - reportedAt >= entriesPerProgress) {
        reportedAt = read;
        options.onProgress(read);
      }
    }
  }
  return {
    lastRevision: keys.lastRevision,
    revision: Math.max(1, keys.lastRevision, compactRevision(meta)),
    keys: options.knownKeys ?? keys.alive,
    leases: counts.get('lease') ?? 0,
    alarms: counts.get('alarm') ?? 0,
    meta,
  };
}

async function* readLastEntry(bucket: Bucket): AsyncGenerator<readonly DatabaseEntry[], void> {
  yield (await bucket.lastEntries(1)).slice(0, 1);
}

const readBatches = (bucket: Bucket | undefined, isLastOnly: boolean) =>
  bucket === undefined ? [] : isLastOnly ? readLastEntry(bucket) : bucket.entries();

/**
 * Returns the revision of the last compaction. It may be newer than all stored changes, because a compaction
 * removes deletions.
 */
function compactRevision(meta: readonly DatabaseEntry[]): number {
  const marks = [metaKeys.scheduledCompaction, metaKeys.finishedCompaction];
  const found = meta.filter(({ key }) => marks.some((mark) => mark.equals(key)));
  return Math.max(0, ...found.map(({ value }) => decodeCompactRevision(value) ?? 0));
}

class KeyCounter {
  lastRevision = 0;
  readonly #living = new LivingKeys();

  get alive(): number {
    return this.#living.count;
  }

  add(changes: readonly DatabaseEntry[]): void {
    for (const { key, value } of changes) {
      const { main, tombstone } = decodeRevisionKey(key);
      const { keyStart, keyEnd } = decodeHead(value);
      this.lastRevision = main;
      // A restore with `bumpRevision` stores an empty change, which has no key.
      if (keyEnd > keyStart) {
        this.#living.change(value, keyStart, keyEnd, !tombstone);
      }
    }
  }
}
