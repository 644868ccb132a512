import { createHash } from 'node:crypto';
import { type FileHandle, open } from 'node:fs/promises';
import { describeForeignFormat, formatBytes } from '../../../node-core/formats/bbolt/foreign-file.js';
import type { ReadAt } from '../../../node-core/formats/bbolt/read-at.js';
import { hashBytes, hasHash as isHashedSize } from '../../../node-core/formats/checksum/snapshot-hash.js';
import { readFlags } from '../../../node-core/shared/bounded-read.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { describeCompression } from './compression.js';
import { ArchiveError, ForeignFormatError } from './errors.js';
import { readPadded } from './unpacker.js';

const readBytes = 1 << 20;

/** A file that messages may call by the name of its original. */
export interface NamedFile {
  readonly path: string;
  readonly name: string;
}

/** A file of `snapshot save`, or a database that was copied from a data directory. */
export interface SnapshotFile {
  readonly path: string;
  readonly fileBytes: number;
  /** The database alone. */
  readonly database: ReadAt;
  /** False for a copied database, so that nothing shows whether it is complete. */
  readonly hasHash: boolean;
  /**
   * Reads the file and compares its SHA-256.
   * @param onProgress gets the number of bytes read
   * @throws ArchiveError when they differ or there is none, and the reason of the signal
   */
  checkHash(signal: AbortSignal, onProgress?: (bytes: number) => void): Promise<void>;
  /**
   * Like `checkHash`, for a caller that reads the whole database anyway.
   * @returns a function that takes the SHA-256 of the database, and throws ArchiveError when the file has a
   * different hash
   * @throws ArchiveError when there is none in the file
   */
  createHashCheck(): Promise<(sha256: Uint8Array) => void>;
  /** Returns the SHA-256 at the end of the file; no bytes without one. */
  readHash(): Promise<Uint8Array>;
  close(): Promise<void>;
}

/**
 * @param name names the file in messages, and is the `path` of the result
 * @throws ArchiveError
 */
export async function openSnapshotFile(path: string, name = path): Promise<SnapshotFile> {
  const file = await open(path, readFlags).catch((error: unknown) => {
    throw new ArchiveError(`${name} cannot be read: ${reasonOf(error)}.`);
  });
  try {
    const stats = await file.stat();
    if (!stats.isFile()) {
      const advice = stats.isFIFO()
        ? 'a pipe cannot be read in any order; save the snapshot first'
        : 'name the snapshot itself';
      throw new ArchiveError(`${path} is not a file: ${advice}.`);
    }
    const beginning = await readAt(file, 0, formatBytes);
    const compressed = describeCompression(path, beginning);
    if (compressed !== undefined) {
      throw new ArchiveError(compressed);
    }
    refuseForeignFormat(name, beginning);
    return createSnapshotFile(name, file, stats.size);
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** @throws ForeignFormatError */
export function refuseForeignFormat(name: string, beginning: Uint8Array): void {
  const sentence = describeForeignFormat(name, beginning);
  if (sentence !== undefined) {
    throw new ForeignFormatError(sentence);
  }
}

/** Like `refuseForeignFormat`, for a path. Call it before other checks. A file that cannot be read passes. */
export const refuseForeignFile = async (path: string): Promise<void> =>
  refuseForeignFormat(path, await readPadded(path, 0, formatBytes));

export function measureDatabase(fileBytes: number): { hasHash: boolean; databaseBytes: number } {
  const hasHash = isHashedSize(fileBytes);
  return { hasHash, databaseBytes: hasHash ? fileBytes - hashBytes : fileBytes };
}

/** @param path names the file in messages */
export function createSnapshotFile(
  path: string,
  file: Pick<FileHandle, 'read' | 'close'>,
  fileBytes: number,
): SnapshotFile {
  const { hasHash, databaseBytes } = measureDatabase(fileBytes);
  const database: ReadAt = {
    size: databaseBytes,
    read: (offset, length, into) => readAt(file, offset, Math.min(length, databaseBytes - offset), into),
  };
  const readHash = () => readAt(file, databaseBytes, hashBytes);
  const createHashCheck = async () => {
    if (!hasHash) {
      throw new ArchiveError(
        `${path} has no SHA-256 at its end: it is truncated, or was copied from a data directory; --skip-hash-check accepts it anyway.`,
      );
    }
    const expected = await readHash();
    return (actual: Uint8Array) => {
      if (Buffer.compare(actual, expected) !== 0) {
        throw new ArchiveError(`${path} is damaged: its data does not match the SHA-256 at its end`, {
          advice: 'use another copy.',
        });
      }
    };
  };
  return {
    path,
    fileBytes,
    database,
    hasHash,
    checkHash: async (signal, onProgress) => {
      const check = await createHashCheck();
      check(await sha256(database, signal, onProgress));
    },
    createHashCheck,
    readHash,
    close: () => file.close(),
  };
}

export async function sha256(
  source: ReadAt,
  signal: AbortSignal,
  onProgress: (bytes: number) => void = () => undefined,
): Promise<Buffer> {
  const hash = createHash('sha256');
  const room = Buffer.allocUnsafeSlow(Math.min(readBytes, source.size));
  for (let offset = 0; offset < source.size; offset += readBytes) {
    signal.throwIfAborted();
    hash.update(await source.read(offset, readBytes, room));
    onProgress(Math.min(offset + readBytes, source.size));
  }
  return hash.digest();
}

/** Reads `length` bytes. @returns fewer only at the end of the file */
export async function readAt(
  file: Pick<FileHandle, 'read'>,
  offset: number,
  length: number,
  into: Uint8Array = Buffer.allocUnsafeSlow(Math.max(0, length)),
): Promise<Uint8Array> {
  const bytes = into.subarray(0, Math.max(0, length));
  let filled = 0;
  while (filled < bytes.length) {
    const { bytesRead } = await file.read(bytes, filled, bytes.length - filled, offset + filled);
    if (bytesRead === 0) {
      break;
    }
    filled += bytesRead;
  }
  return bytes.subarray(0, filled);
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file or directory',
  EACCES: 'this user has no permission',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
};

export const isFileSystemError = (error: unknown): boolean => error instanceof Error && 'syscall' in error;

/** The reason of a file system error, in words. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) {
    return String(error);
  }
  const code = errorCode(error) ?? '';
  return reasons[code] ?? error.message;
}
