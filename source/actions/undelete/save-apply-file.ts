import { open, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import { errorCode } from '../../base/files/error-code.js';
import { syncDirectory } from '../../base/files/write-atomically.js';
import { safeText } from '../../base/text/safe-text.js';

const reasons: Readonly<Record<string, string>> = {
  EEXIST: 'it exists already; name a new file',
  ENOENT: 'its directory does not exist',
  ENOTDIR: 'its parent is not a directory',
  EACCES: 'this user may not write there',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
};

/**
 * Writes a new file that only its owner can read, and removes it after a failure. There is no temporary file, so
 * decrypted Secrets are never under a name that the operator does not know.
 * @throws ExpectedError
 */
export async function saveApplyFile(path: string, documents: readonly string[]): Promise<void> {
  try {
    const file = await open(path, 'wx', 0o600);
    try {
      for (const document of documents) {
        await file.writeFile(document);
      }
      await file.sync();
      await syncDirectory(dirname(path));
    } catch (error) {
      await rm(path, { force: true });
      throw error;
    } finally {
      await file.close();
    }
  } catch (error) {
    const code = errorCode(error) ?? String(error);
    throw new ExpectedError(`${safeText(path)} cannot be written: ${reasons[code] ?? code}`, {
      cause: error,
    });
  }
}
