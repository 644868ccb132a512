import { CorruptDatabaseError } from '../../../node-core/formats/bbolt/errors.js';
import { pageFlag, readMeta, readPageHeader } from '../../../node-core/formats/bbolt/format.js';
import type { VisitEntry } from '../../../node-core/formats/bbolt/page.js';
import { type Database, openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { crc32c } from '../../../node-core/formats/checksum/crc32c.js';
import { LivingKeys } from '../../../node-core/formats/schema/living-keys.js';
import { decodeCompactRevision, metaKeys } from '../../../node-core/formats/schema/meta.js';
import { decodeRevisionKey, type RevisionKey } from '../../../node-core/formats/schema/revision-key.js';
import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { ArchiveError } from './errors.js';
import type { SnapshotFile } from './snapshot-file.js';

/** Facts about a snapshot, with the names and numbers of `etcdutl snapshot status`. */
export interface SnapshotCounts {
  readonly revision: number;
  /** Living keys, as etcdutl counts since 3.6. */
  readonly totalKey: number;
  /** Bytes of the database. */
  readonly totalSize: number;
  /** The storage version, such as `3.6.0`; empty before 3.6. */
  readonly version: string;
  /** Entries of all buckets, which etcd up to 3.5 calls total keys. */
  readonly entries: number;
}

export interface SnapshotSurvey extends SnapshotCounts {
  /** CRC-32C over the names of the buckets, their keys and values. */
  readonly hash: number;
}

/** Like `countSnapshot`, and also computes the hash, for which it reads each byte of the values. */
export async function surveySnapshot(
  file: Pick<SnapshotFile, 'database'>,
  signal: AbortSignal,
): Promise<SnapshotSurvey> {
  let hash = 0;
  const counts = await countSnapshot(file, signal, (bytes) => {
    hash = crc32c(bytes, hash);
  });
  return { hash, ...counts };
}

/**
 * Reads every page that is in use, and decodes every revision and key. This finds damage to the structure of
 * the database, but not to the values: only the SHA-256 of a snapshot covers the values.
 * @param onBytes gets the name of each bucket, followed by each of its keys with the value
 * @throws CorruptDatabaseError, MalformedRevisionKeyError, MalformedMessageError, ArchiveError, and the
 * reason of the signal
 */
export async function countSnapshot(
  file: Pick<SnapshotFile, 'database'>,
  signal: AbortSignal,
  onBytes?: (bytes: Uint8Array) => void,
): Promise<SnapshotCounts> {
  const database = await openDatabase(file.database, 'scan');
  await requireMetaPages(file, database);
  const survey = new Survey(await readCompactedRevision(database));
  if ((await database.findBucket('key')) === undefined) {
    throw new ArchiveError('it is a database, but not one of etcd: it has no keys');
  }
  for (const name of await database.bucketNames()) {
    onBytes?.(name);
    const isKeys = Buffer.from(name).toString('latin1') === 'key';
    const visit: VisitEntry = (bytes, start, valueStart, end) => {
      onBytes?.(bytes.subarray(start, end));
      if (isKeys) {
        survey.addRevision(decodeRevisionKey(bytes, start, valueStart), bytes.subarray(valueStart, end));
      }
    };
    await (await database.findBucket(name))?.visitEntries(visit, (entries) => {
      signal.throwIfAborted();
      survey.entries += entries;
    });
  }
  return {
    revision: survey.revision,
    totalKey: survey.living.count,
    totalSize: database.sizeBytes,
    version: await readStorageVersion(database),
    entries: survey.entries,
  };
}

/**
 * Returns the revision that a member reports with this data. It is later than the last change when a compaction removed
 * that, because it was a deletion. An empty etcd reports 1.
 * @param lastChange revision of the last change in the file
 * @throws CorruptDatabaseError, MalformedRevisionKeyError
 */
export async function readClusterRevision(
  file: Pick<SnapshotFile, 'database'>,
  lastChange: number,
): Promise<number> {
  return Math.max(lastChange, await readCompactedRevision(await openDatabase(file.database)));
}

/** Returns the revision up to which the history was compacted; 1 if it never was, because the first change makes 2. */
async function readCompactedRevision(database: Database): Promise<number> {
  const meta = await database.findBucket('meta');
  const [finished, scheduled] = await Promise.all([
    meta?.get(metaKeys.finishedCompaction),
    meta?.get(metaKeys.scheduledCompaction),
  ]);
  return Math.max(1, ...[finished, scheduled].map((revision) => decodeCompactRevision(revision) ?? 1));
}

/** One valid meta page is enough to open a database. With the older of the two, its last changes would be missing. */
async function requireMetaPages(
  { database }: Pick<SnapshotFile, 'database'>,
  { pageBytes }: Database,
): Promise<void> {
  for (const id of [0, 1]) {
    const page = await database.read(id * pageBytes, pageBytes);
    const header = readPageHeader(page);
    if (readMeta(page) === undefined || header.id !== id || header.flags !== pageFlag.meta) {
      throw new CorruptDatabaseError(id, 'it is not a valid meta page, so the last changes may be missing');
    }
  }
}

class Survey {
  revision = 0;
  entries = 0;
  readonly living = new LivingKeys();
  readonly #compacted: number;
  /** The newest change that was read after the compaction. */
  #last: { readonly main: number; readonly sub: number };

  /** @param compacted the revision up to which changes may be missing */
  constructor(compacted: number) {
    this.#compacted = compacted;
    this.#last = { main: compacted, sub: 0 };
  }

  addRevision({ main, sub, tombstone }: RevisionKey, value: Uint8Array): void {
    this.#requireNext(main, sub);
    const { key: name, modRevision } = KeyValue.decode(value);
    // A deletion has no revision, nor has the empty change of a restore with `--bump-revision`.
    if (!tombstone && value.length > 0 && modRevision !== main) {
      throw new ArchiveError(
        `the database is damaged: revision ${main} has a change of revision ${modRevision}; use another copy of it`,
      );
    }
    this.revision = main;
    this.living.change(name, 0, name.length, !tombstone);
  }

  /** After the compaction, each revision has changes, and they are numbered from 0. */
  #requireNext(main: number, sub: number): void {
    if (main <= this.#compacted) {
      return;
    }
    const { main: lastMain, sub: lastSub } = this.#last;
    const isNext = main === lastMain ? sub === lastSub + 1 : main === lastMain + 1 && sub === 0;
    if (!isNext) {
      throw new ArchiveError(
        `the database is damaged: changes are missing between the revisions ${lastMain} and ${main}; use another copy of it`,
      );
    }
    this.#last = { main, sub };
  }
}

async function readStorageVersion(database: Database): Promise<string> {
  const meta = await database.findBucket('meta');
  const version = await meta?.get(metaKeys.storageVersion);
  return version === undefined ? '' : Buffer.from(version).toString();
}
