import { createHash } from 'node:crypto';
import type { ReadAt } from '../../formats/bbolt/read-at.js';
import type { DiskFile } from '../../ports/disk.js';

/** Large enough to keep a disk busy, and small enough to stop soon after a signal. */
const chunkBytes = 2 << 20;

export interface CopyOptions {
  readonly signal: AbortSignal;
  /** Called with the number of bytes copied so far. */
  readonly onProgress: (bytes: number) => void;
  /** Gets the SHA-256 of the database, and throws if it is wrong. If absent, no hash is computed. */
  readonly checkHash?: ((sha256: Uint8Array) => void) | undefined;
}

/**
 * Copies a snapshot's database into an empty file. It reads the next chunk while it hashes and writes the
 * current chunk.
 * @returns the SHA-256 of the copy, if it was checked
 */
export async function copyDatabase(
  source: ReadAt,
  file: DiskFile,
  options: CopyOptions,
): Promise<Buffer | undefined> {
  const { signal, onProgress, checkHash } = options;
  const hash = checkHash === undefined ? undefined : createHash('sha256');
  // Two buffers are used in turn, because allocating one for each chunk would cost more than the copy.
  let [room, nextRoom] = [Buffer.allocUnsafeSlow(chunkBytes), Buffer.allocUnsafeSlow(chunkBytes)];
  let next = source.read(0, chunkBytes, nextRoom);
  for (let offset = 0; offset < source.size; offset += chunkBytes) {
    signal.throwIfAborted();
    const chunk = await next;
    [room, nextRoom] = [nextRoom, room];
    next = source.read(offset + chunkBytes, chunkBytes, nextRoom);
    // A read error is thrown when this chunk is awaited.
    next.catch(() => undefined);
    const written = file.write(offset, chunk);
    hash?.update(chunk);
    await written;
    onProgress(offset + chunk.length);
  }
  await next;
  const sha256 = hash?.digest();
  if (sha256 !== undefined) {
    checkHash?.(sha256);
  }
  return sha256;
}
