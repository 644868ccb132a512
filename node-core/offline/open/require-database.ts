import { closeSync, openSync, statSync } from 'node:fs';
import {
  describeForeignFormat,
  describeNoDatabase,
  metaPagesBytes,
} from '../../formats/bbolt/foreign-file.js';
import { readFlags } from '../../shared/bounded-read.js';
import { ExpectedError } from '../../shared/expected-error.js';
import { readBytes } from './database-file.js';
import { OfflineError } from './errors.js';

/**
 * Runs `open`, and keeps a file of another format from being salvaged, or reported as damaged.
 * @param name names the file in messages
 * @throws OfflineError, and what `open` throws
 */
export async function requireDatabase<T>(path: string, name: string, open: () => Promise<T>): Promise<T> {
  const beginning = readBeginning(path);
  const foreign = beginning && describeForeignFormat(name, beginning);
  if (foreign !== undefined) {
    throw new OfflineError(foreign);
  }
  return open().catch((error: unknown) => {
    const sentence =
      beginning && error instanceof ExpectedError ? describeNoDatabase(name, beginning) : undefined;
    throw sentence === undefined ? error : new OfflineError(sentence);
  });
}

/** Undefined for a directory, and for a file that cannot be read: its reader says why. */
function readBeginning(path: string): Uint8Array | undefined {
  let file: number | undefined;
  try {
    file = statSync(path).isFile() ? openSync(path, readFlags) : undefined;
    return file === undefined ? undefined : readBytes(file, 0, metaPagesBytes);
  } catch {
    return undefined;
  } finally {
    if (file !== undefined) {
      closeSync(file);
    }
  }
}
