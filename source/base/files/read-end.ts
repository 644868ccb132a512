import { open } from 'node:fs/promises';
import { readFlags } from '../../../node-core/shared/bounded-read.js';

/** Reads the last bytes of a text file. The text is empty if the file is missing or cannot be read. */
export async function readEnd(path: string, bytesMax: number): Promise<string> {
  try {
    const file = await open(path, readFlags);
    try {
      const { size } = await file.stat();
      const length = Math.min(size, bytesMax);
      const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, size - length);
      return buffer.toString('utf8', 0, bytesRead);
    } finally {
      await file.close();
    }
  } catch {
    return '';
  }
}
