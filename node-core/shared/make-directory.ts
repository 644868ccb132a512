import { mkdir, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errorCode } from './disk-error.js';
import { ExpectedError } from './expected-error.js';

/** Only the owner may read and write the directories. */
const directoryMode = 0o700;

/**
 * Creates a directory and its missing parents, for their owner only. Node's recursive `mkdir` cannot be used:
 * it never ends below a directory that returns ENOENT to every new name, such as /proc.
 * @returns the topmost directory that was created, or undefined if all existed
 * @throws the `ErrnoException` of the file system
 */
export async function makeDirectory(path: string): Promise<string | undefined> {
  const parent = dirname(path);
  try {
    await mkdir(path, directoryMode);
    return path;
  } catch (error) {
    if (await isDirectory(path)) {
      return undefined;
    }
    if (errorCode(error) !== 'ENOENT' || parent === path) {
      throw error;
    }
  }
  const topmost = await makeDirectory(parent);
  try {
    await mkdir(path, directoryMode);
  } catch (error) {
    // Another process may have created it in the meantime.
    if (!(await isDirectory(path))) {
      throw errorCode(error) === 'ENOENT' ? refusedByParentError(parent) : error;
    }
  }
  return topmost ?? path;
}

export function isDirectory(path: string): Promise<boolean> {
  return stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );
}

/** The system's own text, "no such file or directory", would name the wrong directory. */
function refusedByParentError(parent: string): Error {
  return Object.assign(new ExpectedError(`${parent} does not accept new directories`), { code: 'ENOENT' });
}
