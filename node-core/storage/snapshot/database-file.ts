import { type BucketContent, writeDatabase } from '../../formats/bbolt/writer.js';
import { bucketNames } from '../../formats/schema/buckets.js';
import type { Disk, DiskFile } from '../../ports/disk.js';
import type { BackendSnapshot } from '../backend/types.js';

const copiedAtOnceBytes = 1 << 20;

/** A member's state at one revision, as a bbolt file that all of etcd's tools can read, or as the backend has it. */
export interface DatabaseFile {
  /** Undefined for a bbolt file. */
  readonly format?: string;
  readonly sizeBytes: number;
  read(offset: number, length: number): Promise<Uint8Array>;
  remove(): Promise<void>;
}

/**
 * Writes a snapshot of the backend to a new file. If this fails, the file is removed.
 * @param path must not exist. Its directory must.
 */
export function writeDatabaseFile(
  disk: Disk,
  path: string,
  snapshot: BackendSnapshot,
): Promise<DatabaseFile> {
  return createFile(disk, path, (file) => writeDatabase(file, bucketsOf(snapshot)));
}

/**
 * Copies the file of a backend. A slow receiver of the copy does not keep the backend from using free space again.
 * @param path as for `writeDatabaseFile`
 */
export async function copyBackendFile(
  disk: Disk,
  path: string,
  { format, sizeBytes, read }: NonNullable<BackendSnapshot['file']>,
): Promise<DatabaseFile> {
  const copy = await createFile(disk, path, async (file) => {
    for (let offset = 0; offset < sizeBytes; offset += copiedAtOnceBytes) {
      await file.write(offset, await read(offset, copiedAtOnceBytes));
    }
    return sizeBytes;
  });
  return { format, ...copy };
}

async function createFile(
  disk: Disk,
  path: string,
  write: (file: DiskFile) => Promise<number>,
): Promise<DatabaseFile> {
  const file = await disk.open(path, 'create');
  const remove = async () => {
    await file.close();
    await disk.remove(path);
  };
  try {
    const sizeBytes = await write(file);
    return { sizeBytes, read: (offset, length) => file.read(offset, length), remove };
  } catch (error) {
    await remove();
    throw error;
  }
}

/** Includes empty buckets, because etcd creates all buckets when it starts. */
function* bucketsOf(snapshot: BackendSnapshot): Iterable<BucketContent> {
  for (const name of bucketNames) {
    yield { name, entries: snapshot.range(name, {}) };
  }
}
