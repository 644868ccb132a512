import { type FileHandle, open, rm } from 'node:fs/promises';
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

/** No YAML or JSON can begin with `@`, so kubectl applies nothing of such a file. */
const incompleteMark = Buffer.from(
  '@INCOMPLETE: etcdscope was ended while it wrote this file. Remove it, and run undelete again.\n',
);

/**
 * Writes a new file that only its owner can read, and removes it after a failure. There is no temporary file, so
 * decrypted Secrets are never under a name that the operator does not know. A killed process leaves a marked file.
 * @throws ExpectedError
 */
export async function saveApplyFile(path: string, documents: Iterable<string>): Promise<void> {
  try {
    const file = await open(path, 'wx', 0o600);
    try {
      await writeBeginningLast(file, documents);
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

/** The mark takes the place of the first bytes until all others are durable. */
async function writeBeginningLast(file: FileHandle, documents: Iterable<string>): Promise<void> {
  await file.writeFile(incompleteMark);
  let beginning = Buffer.alloc(0);
  for (const document of documents) {
    const bytes = Buffer.from(document);
    const held = bytes.subarray(0, incompleteMark.length - beginning.length);
    beginning = Buffer.concat([beginning, held]);
    await file.writeFile(bytes.subarray(held.length));
  }
  if (beginning.length < incompleteMark.length) {
    await file.truncate(beginning.length);
  }
  await file.sync();
  await file.write(beginning, 0, beginning.length, 0);
  await file.sync();
}
