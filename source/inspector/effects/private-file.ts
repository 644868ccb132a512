// Writing files for the user, such as an exported change log, without access for others.

import path from 'node:path';
import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import { errorCode } from '../../base/files/error-code.js';
import { userHome } from '../../base/files/user-home.js';
import { writeFileAtomically } from '../../base/files/write-atomically.js';

/** Resolves the name of a file as the user typed it. `~/` is their home directory. */
export function resolveUserPath(
  file: string,
  environment: Readonly<Record<string, string | undefined>>,
): string {
  const home = environment['HOME'] ?? userHome();
  return path.resolve(file.startsWith('~/') ? path.join(home, file.slice(2)) : file);
}

const codeOf = (error: unknown): string => errorCode(error) ?? String(error);

const reasons: Readonly<Record<string, string>> = {
  EEXIST: 'the file exists already; choose another name',
  ENOENT: 'its directory does not exist',
  ENOTDIR: 'its parent is not a directory',
  EACCES: 'this user may not write there',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
};

/**
 * Writes a new file that only its owner can read. It is written completely or not at all, and never replaces
 * a file. Rejects with a sentence.
 */
export async function writePrivateFile(file: string, chunks: Iterable<string>): Promise<void> {
  try {
    await writeFileAtomically(file, 'new', async (handle) => {
      for (const chunk of chunks) {
        await handle.writeFile(chunk);
      }
    });
  } catch (error) {
    const code = codeOf(error);
    throw new ExpectedError(`${file} cannot be written: ${reasons[code] ?? code}.`, { cause: error });
  }
}
