/** Hands served data to a restore as a file, without the copies and hashes of a snapshot stream. */

import { crc32 } from 'node:zlib';
import { writeDatabase } from '../../formats/bbolt/writer.js';
import { type BucketName, bucketNames } from '../../formats/schema/buckets.js';
import type { Disk } from '../../ports/disk.js';
import type { Backend, BackendEntry } from '../../storage/backend/types.js';

/** A restore replaces these buckets. */
const replacedBuckets: ReadonlySet<BucketName> = new Set(['members', 'members_removed', 'meta']);

/** Covers the entries that a restore keeps, in any order: keys with their history, leases, users, roles and alarms. */
class Checksum {
  value = 0;

  add(bucket: BucketName, key: Uint8Array, value: Uint8Array): void {
    // A restore that raises the revision adds an empty change.
    if (!replacedBuckets.has(bucket) && value.length > 0) {
      this.value = (this.value + crc32(value, crc32(key))) >>> 0;
    }
  }
}

const bytesPerProgress = 16 << 20;

/**
 * Writes a backend to a new file in etcd's format. The caller removes the file after a failure.
 * @param onProgress gets the bytes that were written so far
 * @returns the checksum of the backend's data
 */
export async function saveDatabase(
  disk: Disk,
  backend: Backend,
  path: string,
  onProgress: (bytes: number) => void,
): Promise<number> {
  const checksum = new Checksum();
  const count = countBytes(onProgress);
  const file = await disk.open(path, 'create');
  const snapshot = await backend.snapshot();
  function* readBucket(name: BucketName): Generator<BackendEntry, void> {
    for (const entry of snapshot.range(name, {})) {
      checksum.add(name, entry.key, entry.value);
      count(entry.value.length);
      yield entry;
    }
  }
  try {
    await writeDatabase(
      file,
      bucketNames.map((name) => ({ name, entries: readBucket(name) })),
    );
    return checksum.value;
  } finally {
    snapshot.close();
    await file.close();
  }
}

/** Returns the same checksum for a backend that no WAL has changed. */
export function readChecksum(backend: Backend, onProgress: (bytes: number) => void): number {
  const checksum = new Checksum();
  const count = countBytes(onProgress);
  for (const name of bucketNames) {
    if (name === 'key') {
      backend.scan(name, (key, { bytes, start, end }) => {
        checksum.add(name, key.bytes.subarray(key.start, key.end), bytes.subarray(start, end));
        count(end - start);
      });
      continue;
    }
    for (const { key, value } of backend.range(name, {})) {
      checksum.add(name, key, value);
    }
  }
  return checksum.value;
}

function countBytes(onProgress: (bytes: number) => void): (more: number) => void {
  let [bytes, reportedBytes] = [0, 0];
  return (more) => {
    bytes += more;
    if (bytes - reportedBytes >= bytesPerProgress) {
      reportedBytes = bytes;
      onProgress(bytes);
    }
  };
}
