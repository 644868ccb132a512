/** The SHA-256 at the end of a snapshot. bbolt has no checksums, so nothing else shows a changed value. */

import { createHash } from 'node:crypto';
import type { ReadNow } from '../bbolt/file-order.js';

export interface HashedFile {
  readonly read: ReadNow;
  readonly sizeBytes: number;
}

/** A copied database has `none`. A `ragged` file ends neither with a page nor with a SHA-256. */
export type HashVerdict = 'none' | 'ragged' | 'right' | 'wrong';

export const wrongHash = 'is damaged (it does not match the SHA-256 at its end)';

export const hashBytes = 32;
const sectorBytes = 512;
const chunkBytes = 1 << 20;

/** A snapshot is a database, whose size is a multiple of a sector, followed by its SHA-256. */
export const hasHash = (sizeBytes: number): boolean => sizeBytes % sectorBytes === hashBytes;

/** Yields the share that is done, from 0 to 1. */
export function* hashInSteps({ read, sizeBytes }: HashedFile): Generator<number, Buffer> {
  const hash = createHash('sha256');
  const room = new Uint8Array(chunkBytes);
  for (let offset = 0; offset < sizeBytes; offset += chunkBytes) {
    hash.update(read(offset, Math.min(chunkBytes, sizeBytes - offset), room));
    yield offset / sizeBytes;
  }
  return hash.digest();
}

export function* checkHashInSteps({ read, sizeBytes }: HashedFile): Generator<number, HashVerdict> {
  if (!hasHash(sizeBytes)) {
    return sizeBytes % sectorBytes === 0 ? 'none' : 'ragged';
  }
  const end = sizeBytes - hashBytes;
  return (yield* hashInSteps({ read, sizeBytes: end })).equals(read(end, hashBytes)) ? 'right' : 'wrong';
}

export function checkHash(file: HashedFile, onProgress?: (share: number) => void): HashVerdict {
  for (const steps = checkHashInSteps(file); ;) {
    const step = steps.next();
    if (step.done === true) {
      return step.value;
    }
    onProgress?.(step.value);
  }
}
