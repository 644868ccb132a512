/** Converts etcd's bbolt database into this server's backend. */

import type { DatabaseEntry } from '../../formats/bbolt/entry.js';
import type { Bucket, Database } from '../../formats/bbolt/reader.js';
import { type BucketName, bucketNames } from '../../formats/schema/buckets.js';
import { metaKeys } from '../../formats/schema/meta.js';
import type { Clock } from '../../ports/clock.js';
import type { Engine, OpenEngine } from '../backend/engine.js';
import { BackendWriteError, KeyTooLongError } from '../backend/errors.js';
import { openLmdbEngine } from '../backend/lmdb-engine.js';
import { openBackend } from '../backend/open.js';
import type { Backend } from '../backend/types.js';

/** The buckets with the members of the database's cluster. */
const membership: ReadonlySet<string> = new Set<BucketName>(['members', 'members_removed']);

/** The position in the log. The caller sets it. */
const logPosition = [metaKeys.consistentIndex, metaKeys.term, metaKeys.confState];

/** Size of a batch. Passing it to the engine takes one turn of the event loop; some milliseconds. */
const batchBytes = 2 << 20;
/** The longest delay of a timer. The copy commits by itself. */
const neverMs = 2 ** 31 - 1;

export interface CopyOptions {
  /** Copies the membership, too: the data stays in its cluster. */
  readonly withMembers?: boolean;
  readonly signal: AbortSignal;
  readonly onProgress?: (entries: number) => void;
  /** Called with each entry that is copied, in the order of the database. */
  readonly onEntry?: (entry: DatabaseEntry) => void;
}

export interface CopyTarget {
  /** It must not exist, or be empty. */
  readonly directory: string;
  readonly openEngine?: OpenEngine | undefined;
  readonly clock: Clock;
}

/**
 * Makes a backend from the data of a database: keys, leases, users, alarms and versions, byte for byte. It leaves out
 * the membership, the position in the log, and buckets that etcd does not have. It uses only some megabytes of memory.
 * All of the backend is durable when this resolves. Until then the directory may be damaged, and must not be used.
 * @param complete writes the rest, and sets the consistent point
 * @throws CorruptDatabaseError, BackendWriteError, and the reason of the signal
 */
export async function copyDatabase(
  database: Database,
  target: CopyTarget,
  options: CopyOptions,
  complete: (backend: Backend) => Promise<void> | void,
): Promise<void> {
  await copyBuckets(database, target, options);
  const backend = await openBackend({
    ...target,
    commitIntervalMs: neverMs,
    commitBytes: Number.MAX_SAFE_INTEGER,
    onWriteError: () => undefined,
  });
  try {
    await complete(backend);
    // This syncs the copied buckets, too.
    await backend.commit();
    if (backend.durable.index === 0) {
      throw new Error(`nothing has synced the copy in ${target.directory}: it has no consistent point`);
    }
  } finally {
    // Closing commits again. Errors that matter were already thrown above.
    await backend.close().catch(() => undefined);
  }
}

async function copyBuckets(database: Database, target: CopyTarget, options: CopyOptions): Promise<void> {
  const { directory, openEngine = openLmdbEngine } = target;
  const engine = await openEngine(directory, { isDraft: true });
  const copier = new Copier(engine, options);
  try {
    for (const nameBytes of await database.bucketNames()) {
      const name = bucketNames.find((known) => known === Buffer.from(nameBytes).toString('latin1'));
      const bucket = await database.findBucket(nameBytes);
      if (name !== undefined && bucket !== undefined && (options.withMembers || !membership.has(name))) {
        await copier.copy(name, bucket);
      }
    }
    await copier.finish();
  } finally {
    await copier.stop();
    await engine.close();
  }
}

/** Reads the next batch while the engine writes the previous batch. */
class Copier {
  readonly #engine: Engine;
  readonly #options: CopyOptions;
  #writing: Promise<void> = Promise.resolve();
  #batch: DatabaseEntry[] = [];
  #bytes = 0;
  #entries = 0;

  constructor(engine: Engine, options: CopyOptions) {
    this.#engine = engine;
    this.#options = options;
  }

  async copy(name: BucketName, bucket: Bucket): Promise<void> {
    for await (const page of bucket.entries()) {
      this.#options.signal.throwIfAborted();
      for (const entry of page) {
        this.#add(name, entry);
      }
      if (this.#bytes >= batchBytes) {
        await this.#write(name);
      }
    }
    await this.#write(name);
  }

  async finish(): Promise<void> {
    await this.#writing;
    this.#options.onProgress?.(this.#entries);
  }

  /** Waits until the engine may be closed. */
  async stop(): Promise<void> {
    await this.#writing.catch(() => undefined);
  }

  #add(name: BucketName, entry: DatabaseEntry): void {
    const { key, value } = entry;
    if (name === 'meta' && logPosition.some((position) => position.equals(key))) {
      return;
    }
    if (key.length > this.#engine.longestKey) {
      throw new KeyTooLongError(name, key.length, this.#engine.longestKey);
    }
    this.#options.onEntry?.(entry);
    this.#batch.push(entry);
    this.#bytes += key.length + value.length;
  }

  async #write(name: BucketName): Promise<void> {
    const batch = this.#batch;
    if (batch.length === 0) {
      return;
    }
    this.#batch = [];
    this.#bytes = 0;
    await this.#writing;
    this.#options.onProgress?.(this.#entries);
    this.#entries += batch.length;
    this.#writing = this.#engine.append(name, batch).catch((error: unknown) => {
      throw new BackendWriteError(this.#engine.path, error);
    });
    // The next step throws it.
    this.#writing.catch(() => undefined);
  }
}
