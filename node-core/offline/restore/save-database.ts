/** Hands served data to a restore as a file, without the copies and hashes of a snapshot stream. */

import { crc32 } from 'node:zlib';
import type { DatabaseEntry } from '../../formats/bbolt/entry.js';
import { writeDatabase } from '../../formats/bbolt/writer.js';
import { bucketNames } from '../../formats/schema/buckets.js';
import type { Disk } from '../../ports/disk.js';
import type { Backend } from '../../storage/backend/types.js';

export interface SavedDatabase {
  readonly path: string;
  /** Covers all entries of all buckets, as the backend has them. */
  readonly checksum: number;
}

export const addToChecksum = (checksum: number, { key, value }: DatabaseEntry): number =>
  crc32(value, crc32(key, checksum));

const bytesPerProgress = 16 << 20;

/**
 * Writes a backend to a new file in etcd's format. The caller removes the file after a failure.
 * @param onProgress gets the bytes that were written so far
 */
export async function saveDatabase(
  disk: Disk,
  backend: Backend,
  path: string,
  onProgress: (bytes: number) => void,
): Promise<SavedDatabase> {
  let [checksum, bytes, reportedBytes] = [0, 0, 0];
  function* count(entries: Iterable<DatabaseEntry>): Generator<DatabaseEntry, void> {
    for (const entry of entries) {
      checksum = addToChecksum(checksum, entry);
      bytes += entry.value.length;
      if (bytes - reportedBytes >= bytesPerProgress) {
        reportedBytes = bytes;
        onProgress(bytes);
      }
      yield entry;
    }
  }
  const file = await disk.open(path, 'create');
  const snapshot = await backend.snapshot();
  try {
    await writeDatabase(
      file,
      bucketNames.map((name) => ({ name, entries: count(snapshot.range(name, {})) })),
    );
    return { path, checksum };
  } finally {
    snapshot.close();
    await file.close();
  }
}
