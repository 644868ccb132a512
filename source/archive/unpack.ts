/** Unpacks a compressed backup so that it can be read. */

import { createReadStream, createWriteStream } from 'node:fs';
import { open, stat, utimes } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import zlib from 'node:zlib';
import { beginningBytes, findPacker } from './compression.js';
import { ArchiveError } from './errors.js';
import { isFileSystemError, reasonOf } from './snapshot-file.js';

/** The packers whose files Node unpacks. Older versions of Node have no zstd. */
const unpackers: ReadonlyMap<string, (() => Transform) | undefined> = new Map([
  ['gzip', () => zlib.createGunzip()],
  ['zstd', zlib.createZstdDecompress && (() => zlib.createZstdDecompress())],
]);

/**
 * Returns the stream that unpacks a file. Undefined if the file is not compressed, if another program has to unpack
 * it, or if it cannot be read.
 */
async function findUnpacker(path: string): Promise<(() => Transform) | undefined> {
  const file = await open(path, 'r').catch(() => undefined);
  try {
    const start = await file?.read(Buffer.alloc(beginningBytes), 0, beginningBytes, 0);
    return start && unpackers.get(findPacker(start.buffer.subarray(0, start.bytesRead))?.name ?? '');
  } catch {
    return undefined;
  } finally {
    await file?.close();
  }
}

export const canUnpack = async (path: string): Promise<boolean> => (await findUnpacker(path)) !== undefined;

/**
 * Unpacks a file into a directory. Only this user can read the copy, which has the time of the file.
 * @param onProgress gets the share of the file that was read, from 0 to 1
 * @returns the path of the copy, or that of the file itself if it is not compressed
 * @throws ArchiveError, and the reason of the signal
 */
export async function unpackInto(
  directory: string,
  path: string,
  signal: AbortSignal,
  onProgress: (share: number) => void,
): Promise<string> {
  const unpacker = await findUnpacker(path);
  if (unpacker === undefined) {
    return path;
  }
  const { size, atime, mtime } = await stat(path);
  const target = join(directory, basename(path));
  const countBytes = async function* (chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
    let readBytes = 0;
    for await (const chunk of chunks) {
      readBytes += chunk.length;
      onProgress(readBytes / size);
      yield chunk;
    }
  };
  const copy = createWriteStream(target, { flags: 'wx', mode: 0o600 });
  try {
    await pipeline(createReadStream(path), countBytes, unpacker(), copy, { signal });
  } catch (error) {
    signal.throwIfAborted();
    throw new ArchiveError(
      isFileSystemError(error)
        ? `${path} cannot be unpacked into ${directory}: ${reasonOf(error)}; set TMPDIR to a directory with more room.`
        : `${path} is damaged and cannot be unpacked: ${reasonOf(error)}; use another copy.`,
    );
  }
  await utimes(target, atime, mtime);
  return target;
}
