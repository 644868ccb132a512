/** Finds the backups in a directory. */

import { type FileHandle, lstat, open } from 'node:fs/promises';
import { join } from 'node:path';
import { isDraftName, parseBackupName } from './backup-name.js';
import { beginningBytes, findPacker } from './compression.js';
import { ArchiveError } from './errors.js';
import { readNames } from './keep-backups.js';
import { readSnapshotFacts } from './snapshot-facts.js';
import { openSnapshotFile, reasonOf } from './snapshot-file.js';

interface ListedFile {
  readonly path: string;
  readonly bytes: number;
  /** Wall time in milliseconds: from the name of an own backup, otherwise when the file was last changed. */
  readonly savedAtMs: number;
}

/** A file in a directory of backups, as a quick look shows it. */
export type ListedSnapshot =
  | (ListedFile & {
      readonly kind: 'snapshot';
      readonly revision: number;
      /** Known for own backups only: a snapshot has no cluster id in it. */
      readonly clusterId: bigint | undefined;
      /** The names of the members in it. Hostile text. */
      readonly members: readonly string[];
      /** True when all of it was read again after it was saved. */
      readonly isChecked: boolean;
      /** False for a copy of a data directory's database, which may be cut off. */
      readonly hasHash: boolean;
    })
  | (ListedFile & { readonly kind: 'compressed'; readonly packer: string; readonly unpack: string })
  /** `reason` is a clause. */
  | (ListedFile & { readonly kind: 'broken'; readonly reason: string })
  /** Something else than a snapshot. */
  | (ListedFile & { readonly kind: 'foreign' });

/** The file of etcd-manager's backups, each in a directory of its own. */
const managerFile = 'etcd.backup.gz';

/**
 * Looks at each file in a directory, and at etcd-manager's backups in the directories below. A few pages of each file
 * are read. The newest snapshot comes first, and other files come last.
 * @throws ArchiveError when the directory cannot be read, and the reason of the signal
 */
export async function listSnapshots(
  directory: string,
  signal: AbortSignal,
  onProgress: (done: number, all: number) => void = () => undefined,
): Promise<readonly ListedSnapshot[]> {
  const names = (await readNames(directory)).filter((name) => !isDraftName(name));
  const found: ListedSnapshot[] = [];
  for (const [index, name] of names.entries()) {
    signal.throwIfAborted();
    onProgress(index, names.length);
    const path = join(directory, name);
    const file = (await inspectFile(path, name)) ?? (await inspectFile(join(path, managerFile), managerFile));
    found.push(...(file === undefined ? [] : [file]));
  }
  return found.toSorted(
    (a, b) => Number(a.kind === 'foreign') - Number(b.kind === 'foreign') || b.savedAtMs - a.savedAtMs,
  );
}

/** The newest good file in a directory of backups, and how often there is one. */
export interface NewestSnapshot {
  /** undefined when there is none. */
  readonly file: Extract<ListedSnapshot, { kind: 'snapshot' | 'compressed' }> | undefined;
  /** The usual time between two backups in milliseconds. undefined when there are too few to say. */
  readonly usualGapMs: number | undefined;
}

/** Fewer backups do not show how often there is one. */
const backupsForGap = 4;

/**
 * Finds the newest snapshot that is complete and not known to be of another cluster. Only as many files are read as it
 * takes. Compressed files count, although nobody can say whether they are good.
 * @throws ArchiveError when the directory cannot be read
 */
export async function findNewestSnapshot(directory: string, clusterId: bigint): Promise<NewestSnapshot> {
  const files = (await readNames(directory))
    .filter((name) => !isDraftName(name))
    .map(async (name) => {
      const path = join(directory, name);
      const stats = await lstat(path).catch(() => undefined);
      const timeMs = parseBackupName(name)?.savedAtMs ?? stats?.mtimeMs ?? 0;
      return stats?.isDirectory() === true
        ? { path: join(path, managerFile), name: managerFile, timeMs }
        : { path, name, timeMs };
    });
  const sorted = (await Promise.all(files)).toSorted((a, b) => b.timeMs - a.timeMs);
  const gaps = sorted
    .slice(1)
    .map(({ timeMs }, index) => (sorted[index]?.timeMs ?? 0) - timeMs)
    .toSorted((a, b) => a - b);
  const usualGapMs = sorted.length < backupsForGap ? undefined : gaps[Math.floor(gaps.length / 2)];
  for (const { path, name } of sorted) {
    const file = await inspectFile(path, name);
    const isGood =
      file?.kind === 'compressed' ||
      (file?.kind === 'snapshot' && file.hasHash && (file.clusterId ?? clusterId) === clusterId);
    if (isGood) {
      return { file, usualGapMs };
    }
  }
  return { file: undefined, usualGapMs };
}

/** @returns undefined for what is no file */
async function inspectFile(path: string, name: string): Promise<ListedSnapshot | undefined> {
  const stats = await lstat(path).catch(() => undefined);
  if (stats?.isFile() !== true) {
    return undefined;
  }
  const own = parseBackupName(name);
  const file: ListedFile = { path, bytes: stats.size, savedAtMs: own?.savedAtMs ?? stats.mtimeMs };
  try {
    const beginning = await readBeginning(path);
    const packer = findPacker(beginning);
    if (packer !== undefined) {
      return { ...file, kind: 'compressed', packer: packer.name, unpack: packer.unpack };
    }
    if (own === undefined && !name.endsWith('.db') && !isDatabase(beginning)) {
      return { ...file, kind: 'foreign' };
    }
    const snapshot = await openSnapshotFile(path);
    try {
      const { revision, members } = await readSnapshotFacts(snapshot);
      const isChecked = own !== undefined && own.revision === revision && snapshot.hasHash;
      return {
        ...file,
        revision,
        members,
        kind: 'snapshot',
        clusterId: own?.clusterId,
        isChecked,
        hasHash: snapshot.hasHash,
      };
    } finally {
      await snapshot.close();
    }
  } catch (error) {
    return { ...file, kind: 'broken', reason: describeDamage(error, path) };
  }
}

/** The error's sentence, without what the list says already. */
const describeDamage = (error: unknown, path: string): string =>
  reasonOf(error)
    .replace(`${path} `, 'it ')
    .replace(/^the database file is damaged at page \d+: /u, '')
    .replace(/; use another copy of it$|\.$/u, '');

/** bbolt's magic number, at the same place in each of the two first pages. */
const magicOffset = 16;
const magic = Buffer.from([0xed, 0xda, 0x0c, 0xed]);

const isDatabase = (beginning: Uint8Array): boolean =>
  Buffer.compare(beginning.subarray(magicOffset, magicOffset + magic.length), magic) === 0;

async function readBeginning(path: string): Promise<Uint8Array> {
  let file: FileHandle | undefined;
  try {
    file = await open(path, 'r');
    const { buffer, bytesRead } = await file.read(
      Buffer.alloc(Math.max(beginningBytes, magicOffset + magic.length)),
    );
    return buffer.subarray(0, bytesRead);
  } catch (error) {
    throw new ArchiveError(`${path} cannot be read: ${reasonOf(error)}`);
  } finally {
    await file?.close();
  }
}
