import type { DatabaseEntry } from '../../formats/bbolt/entry.js';
import type { VisitEntry } from '../../formats/bbolt/page.js';
import type { Database } from '../../formats/bbolt/reader.js';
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
  /** The number of keys, if the caller has written or checked the changes itself. Only the last change is read then. */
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
  const visitors = new Map<string, VisitEntry>([
    ['key', keys.add],
    [
      'meta',
      (bytes, start, valueStart, end) =>
        meta.push({
          key: Uint8Array.from(bytes.subarray(start, valueStart)),
          value: Uint8Array.from(bytes.subarray(valueStart, end)),
        }),
    ],
  ]);
  let read = 0;
  let reportedAt = 0;
  for (const nameBytes of await database.bucketNames()) {
    const name = Buffer.from(nameBytes).toString('latin1');
    const bucket = await database.findBucket(nameBytes);
    if (name === 'key' && options.knownKeys !== undefined) {
      const last = await bucket?.lastEntry();
      keys.lastRevision = last === undefined ? 0 : decodeRevisionKey(last.key).main;
      continue;
    }
    await bucket?.visitEntries(visitors.get(name) ?? (() => undefined), (entries) => {
      options.signal.throwIfAborted();
      counts.set(name, (counts.get(name) ?? 0) + entries);
      read += entries;
      if (read - reportedAt >= entriesPerProgress) {
        reportedAt = read;
        options.onProgress(read);
      }
    });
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

  readonly add: VisitEntry = (bytes, start, valueStart, end) => {
    const { main, tombstone } = decodeRevisionKey(bytes, start, valueStart);
    const { keyStart, keyEnd } = decodeHead(bytes, valueStart, end);
    this.lastRevision = main;
    // A restore with `bumpRevision` stores an empty change, which has no key.
    if (keyEnd > keyStart) {
      this.#living.change(bytes, keyStart, keyEnd, !tombstone);
    }
  };
}
