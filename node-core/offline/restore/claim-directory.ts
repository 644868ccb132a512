/** Makes sure that a restore overwrites nothing. */

import { mkdtemp, readdir, rm, rmdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { segmentName } from '../../formats/wal/segment-name.js';
import type { Disk } from '../../ports/disk.js';
import { realLocker } from '../../ports/real-lock.js';
import { runAfterKill } from '../../shared/after-kill.js';
import { errorCode } from '../../shared/disk-error.js';
import { errorMessage } from '../../shared/error-message.js';
import { RestoreError } from './errors.js';

/** A new ext4 file system contains this directory. */
const fileSystemDirectory = 'lost+found';
/** The directory that a restore locks and works in. */
const workPrefix = '.restoring-';
const filesName = 'files';

/**
 * An empty directory that is being filled. Files are written in `temporary`, and then moved to their place.
 */
export interface Claim {
  readonly path: string;
  /** True if the directory did not exist before. */
  readonly isNew: boolean;
  /** Lies inside the directory, because the directory itself may be a mount point. */
  readonly temporary: string;
  /** Moves a file or directory from `temporary` to its place, in one step. */
  publish(name: string): Promise<void>;
  /** Removes the temporary directory after success. */
  finish(): Promise<void>;
  /** Removes everything that was created, including directories that did not exist before. */
  undo(): Promise<void>;
}

/**
 * Prepares a directory that does not exist or is empty.
 * @param flag names the directory in messages
 * @throws RestoreError if the path is not a directory, or not empty
 */
export async function claimDirectory(flag: string, wanted: string, disk: Disk): Promise<Claim> {
  const path = resolve(wanted);
  await requireFree(flag, path);
  const firstMade = await firstMissing(path);
  const published: string[] = [];
  const undo = async () => {
    await Promise.all(published.map((name) => rm(join(path, name), { recursive: true, force: true })));
    await removeEmpty(path, firstMade);
  };
  try {
    await disk.makeDirectory(path);
    const work = await mkdtemp(join(path, workPrefix));
    published.push(basename(work));
    const temporary = join(work, filesName);
    await disk.makeDirectory(temporary);
    const lock = await realLocker.acquire(work);
    let released: Promise<void> | undefined;
    const finish = async () => {
      released ??= lock.release();
      await released;
      await rm(work, { recursive: true, force: true });
    };
    return {
      path,
      isNew: firstMade !== undefined,
      temporary,
      publish: async (name) => {
        await disk.rename(join(temporary, name), join(path, name));
        published.push(name);
        await disk.syncDirectory(path);
      },
      finish,
      undo: async () => {
        await finish();
        await undo();
      },
    };
  } catch (error) {
    await undo();
    const reason = errorMessage(error);
    throw new RestoreError(`${flag} ${path} cannot be written to: ${reason}`);
  }
}

const firstSegment = segmentName(0, 0).file;

/** Undoes the claims if this process is killed before it has published `member`, and finishes them after that. */
export function undoAfterKill(data: Claim, wal: Claim | undefined): () => void {
  const [dataWork, walWork] = [dirname(data.temporary), dirname((wal ?? data).temporary)];
  const created = [data, wal].flatMap((claim) => (claim?.isNew ? claim.path : []));
  return runAfterKill('[ -d "$1" ] && rm -f "$2"; rm -rf "$3" "$4"; shift 4; rmdir "$@"', [
    join(data.temporary, 'member'),
    wal === undefined ? '' : join(wal.path, firstSegment),
    dataWork,
    walWork,
    ...created,
  ]);
}

/** Removes what a restore has left after a power cut, or the kill of its container. @returns true if it found any */
export async function removeAbandoned(data: string, wal: string | undefined): Promise<boolean> {
  const abandoned = [...(await findAbandoned(data)), ...(wal === undefined ? [] : await findAbandoned(wal))];
  for (const work of abandoned) {
    await rm(work, { recursive: true, force: true });
  }
  return abandoned.length > 0;
}

async function findAbandoned(directory: string): Promise<readonly string[]> {
  const abandoned: string[] = [];
  for (const name of await readdir(directory).catch(() => [])) {
    const work = join(directory, name);
    const lock = name.startsWith(workPrefix)
      ? await realLocker.acquire(work).catch(() => undefined)
      : undefined;
    await lock?.release();
    abandoned.push(...(lock === undefined ? [] : [work]));
  }
  return abandoned;
}

/** @throws RestoreError if the path is not a directory, or not empty */
export async function requireFree(flag: string, path: string): Promise<void> {
  let names: string[];
  try {
    names = await readdir(path);
  } catch (error) {
    switch (errorCode(error)) {
      case 'ENOENT':
        return;
      case 'ENOTDIR':
        throw new RestoreError(`${path} is not a directory: choose another ${flag}`);
      default:
        throw error;
    }
  }
  if (names.some((name) => name !== fileSystemDirectory)) {
    throw new RestoreError(`${path} is not empty, and a restore overwrites nothing: choose another ${flag}`);
  }
}

/** Returns the topmost missing directory on the way to `path`, or undefined if none is missing. */
async function firstMissing(path: string): Promise<string | undefined> {
  let missing: string | undefined;
  for (let at = path; !(await exists(at)); at = dirname(at)) {
    missing = at;
  }
  return missing;
}

function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}

/** Removes empty directories from `path` up to `last`. A directory that now has other files stays. */
async function removeEmpty(path: string, last: string | undefined): Promise<void> {
  if (last === undefined) {
    return;
  }
  for (let at = path; at.length >= last.length; at = dirname(at)) {
    const isRemoved = await rmdir(at).then(
      () => true,
      () => false,
    );
    if (!isRemoved) {
      return;
    }
  }
}
