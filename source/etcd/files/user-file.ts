/** Writes the files that the user names. */

import { constants } from 'node:fs';
import { copyFile, type FileHandle, link, lstat, open, rename, rm, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { removeAfterKill } from '../../../node-core/ports/after-kill.js';
import { errorCode } from '../../base/files/error-code.js';
import { linkUnnamed, openUnnamed } from '../../base/files/unnamed-file.js';
import { nameDraft, removeAbandonedDrafts, syncDirectory } from '../../base/files/write-atomically.js';
import { type GuardedFile, guardHandle } from './guarded-file.js';
import { type GuardOptions, guardPath, WriteError } from './write-guard.js';

/** `replace` replaces an older file, and `new` refuses to. */
type Place = 'new' | 'replace';

export interface UserFileOptions<T> extends GuardOptions {
  /** Chooses the path in the same directory once the contents are known. */
  readonly choosePath?: (filled: T) => string;
}

/**
 * Writes a file that only its owner can read. It is never a member's file, and leaves etcd's reserve free. It gets its
 * name only when it is complete and durable: after a failure or a kill nothing is left, and an older file is unchanged.
 * @returns the result of `fill`
 * @throws WriteError, and the errors of `fill`
 */
export async function writeUserFile<T>(
  path: string,
  place: Place,
  fill: (file: GuardedFile) => Promise<T>,
  options: UserFileOptions<T> = {},
): Promise<T> {
  const draft = nameDraft(path);
  const dismiss = removeAfterKill(draft);
  let handle: FileHandle | undefined;
  try {
    const guard = await guardPath(path, options);
    await requireReplaceable(path);
    const unnamed = await openUnnamed(dirname(path));
    handle = unnamed ?? (await open(draft, 'wx+', 0o600));
    await removeAbandonedDrafts(path, (await handle.stat()).mtimeMs);
    const filled = await fill(guardHandle(handle, guard));
    await handle.sync();
    const target = options.choosePath?.(filled) ?? path;
    if (unnamed === undefined || !(await linkUnnamed(unnamed, target))) {
      if (unnamed !== undefined && !(await linkUnnamed(unnamed, draft))) {
        // A security policy may forbid links.
        guard.requireRoom((await unnamed.stat()).size);
        await copyDurably(unnamed, draft);
      }
      await (place === 'new' ? linkDraft(draft, target) : rename(draft, target));
    }
    await syncDirectory(dirname(path));
    return filled;
  } catch (error) {
    throw explainWriteFailure(error, options.subject ?? path, options.advice ?? 'name another file');
  } finally {
    await handle?.close().catch(() => undefined);
    await rm(draft, { force: true }).catch(() => undefined);
    dismiss();
  }
}

export const writeUserText = (path: string, place: Place, pieces: Iterable<string>): Promise<void> =>
  writeUserFile(path, place, async (file) => {
    for (const piece of pieces) {
      await file.append(piece);
    }
  });

/** As root, a rename would replace even `/dev/null` or the link `/dev/stdout`. */
async function requireReplaceable(path: string): Promise<void> {
  const stats = await stat(path).catch(() => undefined);
  if (stats !== undefined && (!stats.isFile() || dirname(resolve(path)) === '/dev')) {
    throw new WriteError(path, 'it is not a regular file', 'name a new file');
  }
}

async function copyDurably({ fd }: FileHandle, path: string): Promise<void> {
  await copyFile(`/proc/self/fd/${fd}`, path, constants.COPYFILE_EXCL);
  const copy = await open(path, 'r+');
  await copy.sync().finally(() => copy.close());
}

/** Unlike a rename, a hard link replaces nothing. File systems such as exFAT and s3fs have no hard links. */
async function linkDraft(draft: string, path: string): Promise<void> {
  await link(draft, path).catch(async (error: unknown) => {
    if ((await lstat(path).catch(() => undefined)) !== undefined) {
      throw error;
    }
    await rename(draft, path);
  });
}

const reasons: Readonly<Record<string, string>> = {
  EEXIST: 'it exists already',
  ENOENT: 'its directory does not exist',
  ENOTDIR: 'its parent is not a directory',
  EACCES: 'this user may not write there',
  EPERM: 'this user may not write there',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
  EDQUOT: "this user's disk quota is used up",
  ENAMETOOLONG: 'its name is too long',
};

/** Turns an error of the file system into a WriteError, and returns any other error as it is. */
export const explainWriteFailure = (error: unknown, subject: string, advice: string): unknown =>
  error instanceof Error && 'syscall' in error
    ? new WriteError(subject, reasons[errorCode(error) ?? ''] ?? error.message, advice)
    : error;
