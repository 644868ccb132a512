import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { explainWriteFailure } from './user-file.js';
import { describeTemporary } from './write-guard.js';

export const writableAdvice = 'set TMPDIR to a writable directory';

/** Creates a directory in `$TMPDIR` that only this user can enter. @throws WriteError */
export const makeTemporaryDirectory = (prefix: string, name = 'temporary files'): Promise<string> =>
  mkdtemp(join(tmpdir(), prefix)).catch((error: unknown) =>
    Promise.reject(explainTemporaryFailure(error, name)),
  );

/** Turns an error of the file system into a WriteError that names TMPDIR, and returns any other error as it is. */
export function explainTemporaryFailure(error: unknown, name: string): unknown {
  const { subject, advice } = describeTemporary(name);
  const isFull = ['ENOSPC', 'EDQUOT', 'EFBIG'].includes(errorCode(error) ?? '');
  return explainWriteFailure(error, subject, isFull ? advice : writableAdvice);
}
