import { createReadStream } from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { crc32 } from 'node:zlib';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { readFreeSpace } from '../../base/files/free-space.js';
import { type GuardedFile, guardHandle } from '../files/guarded-file.js';
import { fillPrivateFile, type PrivateFile } from '../files/private-file.js';
import { describeTemporary, guardTemporary, WriteError } from '../files/write-guard.js';
import { ArchiveError, DamagedPackingError } from './errors.js';
import {
  createSnapshotFile,
  isFileSystemError,
  type NamedFile,
  openSnapshotFile,
  reasonOf,
  type SnapshotFile,
} from './snapshot-file.js';
import { findUnpacker, type Unpacker } from './unpacker.js';

/** Gets the share of the compressed file that was read, from 0 to 1. */
type OnProgress = (share: number) => void;

/**
 * Unpacks a file into a directory. Only this user can read the copy, which has the time of the file.
 * @returns the path of the copy, or the original path if it is not compressed
 * @throws ArchiveError, and the reason of the signal
 */
export async function unpackInto(
  directory: string,
  path: string,
  signal: AbortSignal,
  onProgress: OnProgress,
): Promise<string> {
  const unpacker = await findUnpacker(path);
  if (unpacker === undefined) {
    return path;
  }
  const target = join(directory, basename(path));
  const unpacking = { path, name: path, unpacker, directory, signal, onProgress };
  let copy: FileHandle | undefined;
  try {
    copy = await open(target, 'wx+', 0o600);
    await writeUnpacked(unpacking, guardHandle(copy, await guardTemporary(`the unpacked copy of ${path}`)));
    const { atime, mtime } = await stat(path);
    await copy.utimes(atime, mtime);
    return target;
  } catch (error) {
    return rethrow(error, unpacking);
  } finally {
    await copy?.close();
  }
}

/**
 * Unpacks a file into a private file.
 * @returns undefined if it is not compressed, or if another program has to unpack it
 * @throws ArchiveError, and the reason of the signal
 */
export async function unpackPrivately(
  { path, name }: NamedFile,
  signal: AbortSignal,
  onProgress: OnProgress,
): Promise<PrivateFile | undefined> {
  const unpacker = await findUnpacker(path);
  const unpacking = unpacker && { path, name, unpacker, directory: tmpdir(), signal, onProgress };
  return (
    unpacking &&
    fillPrivateFile(`the unpacked copy of ${name}`, (copy) => writeUnpacked(unpacking, copy)).catch((error) =>
      rethrow(error, unpacking),
    )
  );
}

/**
 * Opens a snapshot that may be compressed.
 * @throws ArchiveError, and the reason of the signal
 */
export async function openUnpacked(
  path: string,
  signal: AbortSignal,
  onProgress: OnProgress,
  name = path,
): Promise<SnapshotFile> {
  const copy = await unpackPrivately({ path, name }, signal, onProgress);
  return copy === undefined
    ? openSnapshotFile(path, name)
    : { ...createSnapshotFile(name, copy.handle, await copy.size()), close: copy.close };
}

interface Unpacking extends NamedFile {
  readonly unpacker: Unpacker;
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

function rethrow(error: unknown, { name, directory, signal }: Unpacking): never {
  signal.throwIfAborted();
  const reason = error instanceof WriteError ? error.reason : reasonOf(error);
  const { advice } = error instanceof WriteError ? error : describeTemporary(name);
  throw error instanceof ArchiveError || error instanceof WriteError || isFileSystemError(error)
    ? new ArchiveError(`${name} cannot be unpacked into ${directory}: ${reason}; ${advice}.`)
    : new DamagedPackingError(name, reason);
}

async function writeUnpacked(
  { path, unpacker, directory, signal, onProgress }: Unpacking,
  copy: GuardedFile,
): Promise<void> {
  const [{ size }, { freeBytes }] = await Promise.all([stat(path), readFreeSpace(directory)]);
  const countBytes = async function* (pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
    let readBytes = unpacker.start;
    for await (const piece of pieces) {
      readBytes += piece.length;
      onProgress(readBytes / size);
      yield piece;
    }
  };
  let [checksum, isComplete] = [0, false];
  const write = async (pieces: AsyncIterable<Uint8Array>): Promise<void> => {
    // On a master, etcd may need the same disk or memory.
    let roomBytes = freeBytes / 2;
    for await (const piece of pieces) {
      roomBytes -= piece.length;
      if (roomBytes < 0) {
        throw new ArchiveError('it would take more than half of the free space');
      }
      checksum = unpacker.readChecksum === undefined ? 0 : crc32(piece, checksum);
      await copy.append(piece);
    }
    isComplete = true;
  };
  const packed = createReadStream(path, { start: unpacker.start });
  const unpacked = unpacker.createStream();
  // The data of a zip archive ends before the file does. The pipeline then aborts, unless it has already read the rest.
  await pipeline(packed, countBytes, unpacked, write, { signal }).catch((error: unknown) => {
    if (!isComplete) {
      throw error;
    }
  });
  if (checksum !== ((await unpacker.readChecksum?.(unpacked.bytesWritten ?? 0)) ?? 0)) {
    throw new ExpectedError('its checksum is wrong');
  }
}
