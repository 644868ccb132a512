import { readdir } from 'node:fs/promises';
import { errorCode } from './disk-error.js';

/** Returns the sorted names. A missing directory has none. */
export async function listDirectory(path: string): Promise<string[]> {
  try {
    return (await readdir(path)).sort();
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return [];
    }
    throw error;
  }
}
