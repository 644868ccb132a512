/** An LMDB database as bytes, in which a leader sends it to a member. */

import { realDisk } from '../../ports/real-disk.js';
import { writeChunks } from '../../ports/write-chunks.js';
import type { FileSizes } from './lmdb-environment.js';
import type { BackendFile } from './types.js';

/** LMDB writes the roots of its trees to the first two pages in turns. It never changes other pages that a view sees. */
const rootPages = 2;
/** The first bytes are the same in all files with the same version of the format, CPU architecture and page size. */
const formatBytes = 52;

/** Opens the file of an LMDB environment as it is now. Nothing may be written there until this resolves. */
export async function openLmdbFile(path: string, { totalBytes, pageBytes }: FileSizes): Promise<BackendFile> {
  const file = await realDisk.open(path, 'read');
  try {
    const roots = await file.read(0, rootPages * pageBytes);
    return {
      format: Buffer.from(roots.subarray(0, formatBytes)).toString('hex'),
      sizeBytes: totalBytes,
      async read(offset, length) {
        const bytes = await file.read(offset, Math.min(length, totalBytes - offset));
        bytes.set(roots.subarray(offset, offset + bytes.length));
        return bytes;
      },
      close: () => file.close(),
    };
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** Creates the file of an LMDB environment from the bytes of another environment's file. */
export async function writeLmdbFile(path: string, bytes: AsyncIterable<Uint8Array>): Promise<void> {
  const file = await realDisk.open(path, 'create');
  try {
    await writeChunks(file, bytes);
    await file.sync();
  } finally {
    await file.close();
  }
}
