import type { DiskFile } from '../../ports/disk.js';

/** Bytes that can be read at any offset, from a file or from memory. */
export interface ReadAt {
  readonly size: number;
  /**
   * Returns fewer bytes than `length` only at the end. The returned bytes do not change later.
   * @param into a buffer that may be used for the result. Do not change it until you have used the bytes.
   */
  read(offset: number, length: number, into?: Uint8Array): Promise<Uint8Array>;
}

export async function readFromFile(file: DiskFile): Promise<ReadAt> {
  return { size: await file.size(), read: (offset, length, into) => file.read(offset, length, into) };
}

export function readFromMemory(bytes: Uint8Array): ReadAt {
  return { size: bytes.length, read: async (offset, length) => bytes.subarray(offset, offset + length) };
}

const aheadBytes = 1 << 20;

/**
 * Reads more than it is asked for while the reads follow each other in the file. Each read waits for a thread of its own,
 * which takes longer than the reading on a busy machine. One read must have ended before the next begins.
 */
export function readAhead(source: ReadAt): ReadAt {
  let ahead: Uint8Array = new Uint8Array(0);
  let aheadStart = 0;
  let lastEnd = 0;
  return {
    size: source.size,
    async read(offset, length) {
      const isNear = Math.abs(offset - lastEnd) < aheadBytes;
      lastEnd = offset + length;
      if (offset < aheadStart || lastEnd > aheadStart + ahead.length) {
        if (!isNear || length > aheadBytes) {
          return source.read(offset, length);
        }
        ahead = await source.read(offset, aheadBytes);
        aheadStart = offset;
      }
      return ahead.subarray(offset - aheadStart, offset - aheadStart + length);
    },
  };
}
