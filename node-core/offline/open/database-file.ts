import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import type { ReadNow } from '../../formats/bbolt/file-order.js';
import { SyncDatabase } from '../../formats/bbolt/sync-reader.js';
import { readFlags } from '../../shared/bounded-read.js';
import { formatOwnCommand } from '../../shared/own-command.js';
import { OfflineError } from './errors.js';

/** An open database file. */
export interface DatabaseFile {
  readonly path: string;
  readonly descriptor: number;
  readonly sizeBytes: number;
  readonly read: ReadNow;
  readonly database: SyncDatabase;
  readonly isUnchanged: () => boolean;
  /** @throws OfflineError if the file has changed since it was opened */
  requireUnchanged(): void;
  close(): void;
}

/** The size of a file that another thread has checked. */
const anySize = Number.POSITIVE_INFINITY;

/**
 * Opens a snapshot or a copied database for reading only. The file is not locked, so that an etcd can still start
 * on it.
 * @throws CorruptDatabaseError, ErrnoException
 */
export function openDatabaseFile(path: string): DatabaseFile {
  const file = openSync(path, readFlags);
  try {
    const opened = fstatSync(file, { bigint: true });
    const isUnchanged = (): boolean => {
      const now = fstatSync(file, { bigint: true });
      return now.mtimeNs === opened.mtimeNs && now.size === opened.size;
    };
    return {
      path,
      descriptor: file,
      sizeBytes: Number(opened.size),
      read: createReader(file),
      database: openDatabase(file, Number(opened.size)),
      isUnchanged,
      requireUnchanged: () => {
        if (!isUnchanged()) {
          throw changedError(path);
        }
      },
      close: () => closeSync(file),
    };
  } catch (error) {
    closeSync(file);
    throw error;
  }
}

/**
 * Reads the database in an open file. Threads can do this with the same file at the same time.
 * @param sizeBytes of the file. A database that should be longer is damaged.
 * @throws CorruptDatabaseError
 */
export const openDatabase = (descriptor: number, sizeBytes = anySize): SyncDatabase =>
  new SyncDatabase(createReader(descriptor), sizeBytes);

export const createReader =
  (descriptor: number): ReadNow =>
  (offset, length, into) =>
    readBytes(descriptor, offset, length, into);

export const changedError = (path: string): OfflineError =>
  new OfflineError(
    `${path} changes while it is read, so an etcd is running on it: take a snapshot of that etcd with ${formatOwnCommand('none', 'snapshot', 'save', 'FILE', '--endpoints', 'URL')}`,
  );

export function readBytes(
  file: number,
  offset: number,
  length: number,
  into: Uint8Array = Buffer.allocUnsafeSlow(length),
): Uint8Array {
  const bytes = into.subarray(0, length);
  let filled = 0;
  while (filled < length) {
    const read = readSync(file, bytes, filled, length - filled, offset + filled);
    if (read === 0) {
      return bytes.subarray(0, filled);
    }
    filled += read;
  }
  return bytes;
}
