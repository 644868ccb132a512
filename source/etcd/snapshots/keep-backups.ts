import { lstat, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type BackupFacts, isDraftName, parseBackupName } from './backup-name.js';
import { ArchiveError } from './errors.js';
import { reasonOf } from './snapshot-file.js';

/** A file that `snapshot save --dir` has made. */
export interface Backup extends BackupFacts {
  readonly path: string;
}

/** Lists the backups in a directory, the newest first. @throws ArchiveError */
export async function listBackups(directory: string): Promise<readonly Backup[]> {
  const names = await readNames(directory);
  return names
    .flatMap((name) => {
      const facts = parseBackupName(name);
      return facts === undefined ? [] : [{ ...facts, path: join(directory, name) }];
    })
    .toSorted((a, b) => b.savedAtMs - a.savedAtMs);
}

/** @throws ArchiveError */
export async function readNames(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    throw new ArchiveError(`${directory} cannot be read: ${reasonOf(error)}.`, { cause: error });
  }
}

/**
 * Finds earlier backups that have later revisions than this backup. Revisions only grow, so the cluster was
 * restored or re-initialized under the same id, and these files have data that it lost.
 */
export const findBackupsAhead = (backups: readonly Backup[], saved: BackupFacts): readonly Backup[] =>
  backups.filter((each) => each.clusterId === saved.clusterId && each.revision > saved.revision);

/** A running save writes constantly, but a killed save does not. */
const abandonedMs = 3_600_000;

/** Removes unfinished files of saves that were killed, because a full disk would stop the next save. */
export async function removeAbandonedDrafts(directory: string, nowMs: number): Promise<void> {
  for (const name of (await readNames(directory)).filter(isDraftName)) {
    const path = join(directory, name);
    const stats = await lstat(path).catch(() => undefined);
    if (stats?.isFile() === true && nowMs - stats.mtimeMs > abandonedMs) {
      await rm(path, { force: true }).catch(() => undefined);
    }
  }
}
