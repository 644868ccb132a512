import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import { errorCode } from '../../base/files/error-code.js';
import { writeFileAtomically } from '../../base/files/write-atomically.js';
import { safeText } from '../../base/text/safe-text.js';

const reasons: Readonly<Record<string, string>> = {
  EEXIST: 'it exists already; name a new file',
  ENOENT: 'its directory does not exist',
  ENOTDIR: 'its parent is not a directory',
  EACCES: 'this user may not write there',
  EPERM: 'the file system refuses it, or has no hard links; name a file on another one',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
};

/**
 * Writes a new file that only its owner can read. It is whole or absent, so that nobody applies half a namespace.
 * @throws ExpectedError
 */
export async function saveApplyFile(path: string, documents: readonly string[]): Promise<void> {
  try {
    await writeFileAtomically(path, 'new', async (file) => {
      for (const document of documents) {
        await file.writeFile(document);
      }
    });
  } catch (error) {
    const code = errorCode(error) ?? String(error);
    throw new ExpectedError(`${safeText(path)} cannot be written: ${reasons[code] ?? code}`, {
      cause: error,
    });
  }
}
