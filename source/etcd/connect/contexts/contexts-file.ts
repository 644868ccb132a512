/** Finds, reads and changes the file with saved connections. */

import { open, realpath, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { readBoundedFile, smallFileBytesMax } from '../../../../node-core/shared/bounded-read.js';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../../node-core/shared/error-message.js';
import { makeDirectory } from '../../../../node-core/shared/make-directory.js';
import { EncodingError, textOfUserFile } from '../../../../node-core/shared/text-file.js';
import { writeFileAtomically } from '../../../base/files/write-atomically.js';
import { ConnectionError } from '../connection-error.js';
import type { Environment } from '../flags.js';
import { formatContexts, parseContexts } from './context-text.js';
import { noContexts, type SavedContexts } from './saved-context.js';

/** The path of the contexts file, by the XDG base directory rules. A relative XDG_CONFIG_HOME is ignored. */
export function contextsPath(environment: Environment, home: string): string {
  const configured = environment['XDG_CONFIG_HOME'];
  const base = configured?.startsWith('/') === true ? configured : join(home, '.config');
  return join(base, 'etcdscope', 'contexts.json');
}

/**
 * Reads the saved contexts; none when there is no file. @throws ConnectionError when it cannot be read or is
 * wrong
 */
export async function readContexts(path: string): Promise<SavedContexts> {
  try {
    return parseContexts(textOfUserFile(await readBoundedFile(path, smallFileBytesMax)), path);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return noContexts;
    }
    throw explainFileError(error, `${path} cannot be read`);
  }
}

/** Number of tries until one writer holds the lock for too long. With `lockPauseMs` between them they take 5 s. */
const lockAttemptsDefault = 250;
const lockPauseMs = 20;

/**
 * Changes the saved contexts. Only one process writes at a time, and readers always see a whole file.
 * @throws ConnectionError when the file cannot be read or written, or `change` refuses.
 */
export async function updateContexts(
  path: string,
  change: (contexts: SavedContexts) => SavedContexts,
  lockAttempts = lockAttemptsDefault,
): Promise<SavedContexts> {
  try {
    await makeDirectory(dirname(path));
    // A symbolic link, for example into a repository of dot files, is kept.
    const target = await realpath(path).catch(() => path);
    return await withLock(`${target}.lock`, lockAttempts, async () => {
      const changed = change(await readContexts(target));
      await writeFileAtomically(target, 'replace', (file) => file.writeFile(formatContexts(changed)));
      return changed;
    });
  } catch (error) {
    throw explainFileError(error, `${path} cannot be written`);
  }
}

/**
 * Runs `work` under a lock: a file that only one process can create. A writer holds it for a few
 * milliseconds.
 */
async function withLock<T>(path: string, attempts: number, work: () => Promise<T>): Promise<T> {
  await takeLock(path, attempts);
  try {
    return await work();
  } finally {
    await rm(path, { force: true });
  }
}

async function takeLock(path: string, attempts: number): Promise<void> {
  let heldSinceMs: number | undefined;
  for (let attempt = 1; ; attempt++) {
    try {
      const lock = await open(path, 'wx', 0o600);
      await lock.close();
      return;
    } catch (error) {
      if (errorCode(error) !== 'EEXIST') {
        throw error;
      }
      // Tells one holder of the lock from the next. Undefined when the lock was just given back.
      const takenMs = (await stat(path).catch(() => undefined))?.ctimeMs;
      if (takenMs !== heldSinceMs) {
        heldSinceMs = takenMs;
        attempt = 1;
      }
      if (attempt >= attempts) {
        throw new ConnectionError(
          `another etcdscope has locked the contexts: if none is running, remove ${path}.`,
        );
      }
      await pause(lockPauseMs);
    }
  }
}

function explainFileError(error: unknown, what: string): unknown {
  if (error instanceof EncodingError) {
    return new ConnectionError(`${what}: ${error.message}.`);
  }
  const code = errorCode(error);
  if (code === 'EFBIG' || code === 'ENXIO') {
    return new ConnectionError(`${what} (${errorMessage(error)}): move it away.`);
  }
  return code === undefined
    ? error
    : new ConnectionError(`${what} (${code}): check its owner and its directory.`);
}
