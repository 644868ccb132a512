import { lstat, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { sumOf } from '../../base/collections.js';
import { dayMs, minuteMs } from '../../base/text/quantities.js';
import { isDraftName, parseBackupName, suggestsBackup, usualName } from './backup-name.js';
import { ArchiveError } from './errors.js';
import { listChains } from './gardener/list-chains.js';
import { parsePartName } from './gardener/part-name.js';
import { listParts, localStore } from './gardener/stores.js';
import { readNames } from './keep-backups.js';
import { inspectFile, isBackup, type ListedSnapshot, toForbidden } from './listed-file.js';
import { isFutureDated } from './retention.js';

/** The file of etcd-manager's backups, each in a directory of its own. */
export const managerFile = 'etcd.backup.gz';

interface Entry {
  readonly path: string;
  readonly name: string;
  /** Set for a directory of backups that this user may not list. */
  readonly forbidden?: ArchiveError;
}

/**
 * Lists the files of a directory. From the directories in it, it takes only the files that are named like a backup:
 * Kubespray, KubeKey and etcd-manager save each backup in its own directory.
 */
async function listEntries(directory: string): Promise<readonly Entry[]> {
  const isWanted = (name: string) => !isDraftName(name) && !parsePartName(name);
  const entries = (await readNames(directory))
    .filter(isWanted)
    .map(async (name): Promise<readonly Entry[]> => {
      const path = join(directory, name);
      try {
        const names = (await readNames(path)).filter((each) => isWanted(each) && usualName.test(each));
        return names.map((each) => ({ path: join(path, each), name: each }));
      } catch (error) {
        const isForbidden = error instanceof ArchiveError && errorCode(error.cause) === 'EACCES';
        return [{ path, name, ...(isForbidden && usualName.test(name) && { forbidden: error }) }];
      }
    });
  return (await Promise.all(entries)).flat();
}

/**
 * Inspects each file in a directory, the backups one directory down, and Gardener's backups. A few pages of each file
 * are read. The newest snapshot comes first, and other files come last.
 * @throws ArchiveError when the directory cannot be read, and the reason of the signal
 */
export async function listSnapshots(
  directory: string,
  signal: AbortSignal,
  onProgress: (done: number, all: number) => void = () => undefined,
): Promise<readonly ListedSnapshot[]> {
  const entries = await listEntries(directory);
  const found = listChains(await listParts(localStore, directory)).map(({ row }) => row);
  for (const [index, { path, name, forbidden }] of entries.entries()) {
    signal.throwIfAborted();
    onProgress(index, entries.length);
    const file = forbidden
      ? toForbidden({ path, bytes: 0, savedAtMs: (await lstat(path)).mtimeMs })
      : await inspectFile(path, name);
    found.push(...(file === undefined ? [] : [file]));
  }
  return found.toSorted(compareListed);
}

export const compareListed = (a: ListedSnapshot, b: ListedSnapshot): number =>
  Number(a.kind === 'foreign') - Number(b.kind === 'foreign') || b.savedAtMs - a.savedAtMs;

/** The newest good file in a directory of backups, and how often backups are made. */
export interface NewestSnapshot extends BackupGaps {
  /** undefined when there is none. */
  readonly file: Extract<ListedSnapshot, { kind: 'snapshot' | 'compressed' | 'encrypted' }> | undefined;
  /** The newest good file that `isWanted` accepts. */
  readonly wanted: NewestSnapshot['file'];
  /** A file whose date is in the future. Such files do not count, because their age is unknown. */
  readonly futureDated: string | undefined;
  /** The newest damaged backup that is newer than `file`. `reason` is a clause. */
  readonly damaged: { readonly path: string; readonly reason: string } | undefined;
}

/** The times between backups, in milliseconds. */
export interface BackupGaps {
  /** The median of the newest gaps. Undefined when there are too few to say. */
  readonly usualGapMs?: number | undefined;
  /** The longest gap of the last week before the newest backup, or else the last gap. */
  readonly longestGapMs?: number | undefined;
}

/** Fewer gaps do not show how often backups are made. Older backups are thinned out, so only the newest gaps count. */
const usualGaps = { min: 3, max: 7 } as const;
/** Includes a weekend, also if the backups come a little late. */
const recentMs = 8 * dayMs;
/** Backups that were all saved within this time may be the trials of an operator, so their gaps show no schedule. */
const trialMs = 30 * minuteMs;

/** @param timesMs the times of the backups, newest first */
export function measureGaps(timesMs: readonly number[]): BackupGaps {
  const [newestMs = 0, ...older] = timesMs;
  const gaps = older.map((timeMs, index) => (timesMs[index] ?? 0) - timeMs);
  const newest = gaps.slice(0, usualGaps.max).toSorted((a, b) => a - b);
  const recentCount = older.filter((timeMs) => newestMs - timeMs <= recentMs).length;
  const recent = gaps.slice(0, Math.max(1, recentCount));
  const isTrial = sumOf(recent, (gapMs) => gapMs) < trialMs;
  return {
    usualGapMs: gaps.length < usualGaps.min ? undefined : newest[Math.floor(newest.length / 2)],
    longestGapMs: isTrial ? undefined : recent.reduce((a, b) => Math.max(a, b)),
  };
}

export type OwnerCheck = (
  file: Extract<ListedSnapshot, { kind: 'snapshot' | 'encrypted' }>,
) => Promise<boolean>;

/**
 * Finds the newest snapshot that is complete and not known to be of another cluster. Only as many files are read as it
 * takes. Snapshots of past moments do not count.
 * @param directory may also be a single snapshot
 * @throws ArchiveError when the directory cannot be read
 */
export async function findNewestSnapshot(
  directory: string,
  isOwn: OwnerCheck,
  nowMs: number,
  isWanted: (file: NonNullable<NewestSnapshot['file']>) => boolean = () => true,
): Promise<NewestSnapshot> {
  const isFile = (await stat(directory).catch(() => undefined))?.isFile() === true;
  const entries: readonly Entry[] = isFile
    ? [{ path: directory, name: basename(directory) }]
    : await listEntries(directory);
  const files = entries.map(async ({ path, name }) => {
    const stats = await lstat(path).catch(() => undefined);
    return { path, name, timeMs: parseBackupName(name)?.savedAtMs ?? stats?.mtimeMs ?? 0 };
  });
  const all = (await Promise.all(files)).toSorted((a, b) => b.timeMs - a.timeMs);
  const sorted = all.filter(({ timeMs }) => !isFutureDated(timeMs, nowMs));
  const futureDated = await findFirstBackup(all.filter(({ timeMs }) => isFutureDated(timeMs, nowMs)));
  // A job may write a checksum or a log next to each backup.
  const named = sorted.filter(({ name }) => usualName.test(name));
  const timesMs = (named.length > 0 ? named : sorted).map(({ timeMs }) => timeMs);
  let gaps: BackupGaps = { usualGapMs: measureGaps(timesMs).usualGapMs };
  let newest: NewestSnapshot['file'];
  let damaged: NewestSnapshot['damaged'];
  for (const { path, name, timeMs } of sorted) {
    const file = await inspectFile(path, name, true);
    if (isGood(file, isFile) && (file.kind === 'compressed' || (await isOwn(file)))) {
      if (newest === undefined) {
        newest = file;
        // The time from this backup to a later damaged file is the outage itself, and must not extend the limit.
        const { longestGapMs } = measureGaps(timesMs.filter((each) => each <= timeMs));
        gaps = { ...gaps, longestGapMs };
      }
      if (isWanted(file)) {
        return { file: newest, wanted: file, ...gaps, futureDated, damaged };
      }
    } else if (newest === undefined && suggestsBackup(name)) {
      damaged ??= findDamage(file);
    }
  }
  if (isFile && newest === undefined) {
    throw new ArchiveError(
      `${directory} is not a usable backup of this cluster: name another file, or a directory.`,
    );
  }
  const forbidden = entries.find((each) => each.forbidden)?.forbidden;
  if (newest === undefined && forbidden !== undefined) {
    throw forbidden;
  }
  return { file: newest, wanted: undefined, ...gaps, futureDated, damaged };
}

/** @param isChosen true if the operator has named this file as a backup, so that its name does not matter */
const isGood = (
  file: ListedSnapshot | undefined,
  isChosen: boolean,
): file is NonNullable<NewestSnapshot['file']> =>
  file !== undefined && (isBackup(file) || (isChosen && file.flaw?.kind === 'unrelated'));

function findDamage(file: ListedSnapshot | undefined): NewestSnapshot['damaged'] {
  const reason = file?.kind === 'broken' ? file.reason : file?.flaw?.reason;
  return file === undefined || reason === undefined ? undefined : { path: file.path, reason };
}

async function findFirstBackup(entries: readonly Entry[]): Promise<string | undefined> {
  for (const { path, name } of entries) {
    if (usualName.test(name) || isGood(await inspectFile(path, name), false)) {
      return path;
    }
  }
  return undefined;
}
