import { createHash } from 'node:crypto';
import { hasHash, hashBytes } from '../../../node-core/formats/checksum/snapshot-hash.js';
import { safeText } from '../../base/text/safe-text.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import type { GuardedFile } from '../files/guarded-file.js';
import { writeUserFile } from '../files/user-file.js';
import { writeChunks } from '../files/write-chunks.js';
import { isS3Url } from '../s3/location.js';
import { ArchiveError } from './errors.js';

/** A part of the stream, and the number of bytes that the server has left to send. */
export interface SnapshotChunk {
  readonly blob: Uint8Array;
  readonly remainingBytes: number;
}

export interface SaveProgress {
  readonly receivedBytes: number;
  readonly remainingBytes: number;
}

/**
 * Writes a snapshot stream to a file that only its owner can read, and checks its SHA-256. The file gets its
 * name, and replaces an older file, only when it is complete and synced to disk. Otherwise nothing is left.
 * @param place `new` refuses an existing file
 * @returns the size of the file
 * @throws ArchiveError, WriteError, and what the stream throws
 */
export async function saveSnapshot(
  chunks: AsyncIterable<SnapshotChunk>,
  path: string,
  onProgress: (progress: SaveProgress) => void,
  place: 'new' | 'replace' = 'replace',
): Promise<number> {
  if (isS3Url(path)) {
    throw new ArchiveError(
      `${safeText(path)} is not a file: save to S3 with ${renderForCaller(onExamined('snapshot', 'save', path))}`,
    );
  }
  return writeUserFile(path, place, (file) => receiveChunks(chunks, file, onProgress));
}

/** Writes the stream into an empty file, and checks its SHA-256. @returns the size of the file */
export async function receiveChunks(
  chunks: AsyncIterable<SnapshotChunk>,
  file: GuardedFile,
  onProgress: (progress: SaveProgress) => void,
): Promise<number> {
  const hash = new TrailingHash();
  let receivedBytes = 0;
  const readBlobs = async function* (): AsyncGenerator<Uint8Array, void> {
    for await (const { blob, remainingBytes } of chunks) {
      if (receivedBytes === 0) {
        file.requireRoom(blob.length + remainingBytes);
      }
      hash.add(blob);
      yield blob;
      receivedBytes += blob.length;
      onProgress({ receivedBytes, remainingBytes });
    }
  };
  await writeChunks(readBlobs(), file);
  if (!hasHash(receivedBytes)) {
    throw new ArchiveError(
      `the stream ended after ${receivedBytes} bytes without its SHA-256: nothing was saved, retry.`,
    );
  }
  if (!hash.isValid()) {
    throw new ArchiveError(
      'the data does not match the SHA-256 that the member sent with it: nothing was saved, retry.',
    );
  }
  return receivedBytes;
}

/** Hashes everything but the last 32 bytes, and compares the result with these. */
class TrailingHash {
  readonly #hash = createHash('sha256');
  #held: Uint8Array = new Uint8Array(0);

  add(bytes: Uint8Array): void {
    const isLong = bytes.length >= hashBytes;
    if (isLong) {
      this.#hash.update(this.#held);
    }
    const all = isLong ? bytes : Buffer.concat([this.#held, bytes]);
    const end = Math.max(0, all.length - hashBytes);
    this.#hash.update(all.subarray(0, end));
    this.#held = all.subarray(end);
  }

  isValid(): boolean {
    return this.#hash.digest().equals(this.#held);
  }
}
