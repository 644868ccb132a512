/**
 * Puts new data in the place of a member's old data, by renames. Linux can exchange two directories atomically, but
 * Node cannot ask for it. So a second process completes the renames if this one is killed, and a journal lets the next
 * run complete them after a power cut.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, renameSync } from 'node:fs';
import { readdir, rm, rmdir, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { readBoundedFile, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { syncDirectory } from '../../../node-core/shared/sync-directory.js';
import { writeFileAtomically } from '../../base/files/write-atomically.js';
import { safeText } from '../../base/text/safe-text.js';
import { collectFailedReads, tryRead } from '../../host/failed-reads.js';
import { describeGaps } from '../../host/probe-budget.js';
import { RescueError } from './errors.js';

export interface DataDirectories {
  readonly data: string;
  /** etcd's `--wal-dir`. Undefined when the WAL is in `member/wal`. */
  readonly wal: string | undefined;
}

type Rename = readonly [from: string, to: string];

/** The renames of a group follow each other at once. Each group is durable before the next begins. */
type Journal = readonly (readonly Rename[])[];

/** Work is done inside the directories, because each may be a mount point, and a rename cannot cross a mount point. */
const workName = 'etcdscope.tmp';
const journalName = 'swap.json';
/**
 * etcd takes this file for a damaged segment, and does not start. Without any segment it would bootstrap a new
 * cluster.
 */
const blockerName = 'ffffffffffffffff-0000000000000000.wal';

/** The start script of Bitnami's image keeps the member's id in this file, and fails if the cluster lacks that id. */
export const idFileName = 'member_id';

export const hasIdFile = ({ data }: DataDirectories): boolean => existsSync(join(data, idFileName));

export const workDirectory = (directory: string): string => join(directory, workName);

const below = ({ data, wal }: DataDirectories, ...names: readonly string[]): DataDirectories => ({
  data: join(data, ...names),
  wal: wal === undefined ? undefined : join(wal, ...names),
});

export const listDirectories = ({ data, wal }: DataDirectories): readonly string[] =>
  wal === undefined ? [data] : [data, wal];

export const stagedDirectories = (directories: DataDirectories): DataDirectories =>
  below(directories, workName, 'new');

/** The directories that get the old data. etcd and `etcdscope open` can use them as they are. */
export const keptDirectories = (directories: DataDirectories, keptName: string): DataDirectories =>
  below(directories, keptName);

/** Removes the new data that was never swapped in. It keeps all that an interrupted swap needs. */
export async function removeWork(directories: DataDirectories): Promise<void> {
  if (await isSwapInterrupted(directories)) {
    return;
  }
  await rm(journalPath(directories), { force: true });
  for (const directory of listDirectories(directories)) {
    await rm(workDirectory(directory), { recursive: true, force: true });
  }
}

/**
 * Moves the old data to the kept directories, and the staged data to its place.
 * @param requireUnused throws if etcd has used the old data meanwhile. It is called right before the first rename
 * @throws RescueError, and the errors of the file system. The old data is in its place then
 */
export async function swapData(
  directories: DataDirectories,
  keptName: string,
  requireUnused: () => void,
): Promise<void> {
  const kept = listDirectories(keptDirectories(directories, keptName));
  for (const directory of kept) {
    await makeDirectory(directory);
    await syncDirectory(dirname(directory));
  }
  try {
    const journal = await planRenames(directories, keptName);
    await writeFileAtomically(journalPath(directories), 'new', (file) =>
      file.writeFile(JSON.stringify(journal)),
    );
    await runRenames(journal, requireUnused);
  } finally {
    // A directory that got nothing is not left behind.
    await Promise.all(kept.map((directory) => rmdir(directory).catch(() => undefined)));
  }
}

async function planRenames(directories: DataDirectories, keptName: string): Promise<Journal> {
  const { data, wal } = directories;
  const staged = stagedDirectories(directories);
  const member = join(data, 'member');
  const ofData: readonly Rename[] = [
    ...(existsSync(member) ? [[member, join(data, keptName, 'member')] as const] : []),
    [join(staged.data, 'member'), member],
    ...(hasIdFile(staged)
      ? ([
          [join(data, idFileName), join(data, keptName, idFileName)],
          [join(staged.data, idFileName), join(data, idFileName)],
        ] as const)
      : []),
  ];
  if (wal === undefined || staged.wal === undefined) {
    return [ofData];
  }
  const blocker = join(workDirectory(wal), 'blocker');
  await writeFile(blocker, 'etcdscope is replacing this WAL: run the same command again to finish.\n', {
    flush: true,
  });
  return [
    [[blocker, join(wal, blockerName)]],
    [...ofData, ...(await moveSegments(wal, join(wal, keptName))), ...(await moveSegments(staged.wal, wal))],
    [[join(wal, blockerName), `${blocker}.done`]],
  ];
}

async function moveSegments(from: string, to: string): Promise<readonly Rename[]> {
  const names = (await readdir(from)).filter((name) => name.endsWith('.wal'));
  return names.map((name) => [join(from, name), join(to, name)]);
}

/** A rename is due while its source exists and its target does not. So the list can be run again from its start. */
const isDue = ([from, to]: Rename): boolean => existsSync(from) && !existsSync(to);

/** Waits for a line, which says that the renames have begun, and for the end of this process. Then it does what is due. */
const finisherScript = `trap '' HUP INT TERM; read -r _ || exit; read -r _
while [ $# -gt 0 ]; do [ ! -e "$1" ] || [ -e "$2" ] || mv "$1" "$2" || exit; shift 2; done; sync`;

async function runRenames(journal: Journal, requireUnused: () => void): Promise<void> {
  const finisher = spawn('/bin/sh', ['-c', finisherScript, 'sh', ...journal.flat(2)], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  const done: Rename[] = [];
  try {
    // A host without a shell has only the journal.
    const hasFinisher = await once(finisher, 'spawn').then(
      () => true,
      () => false,
    );
    requireUnused();
    if (hasFinisher) {
      finisher.stdin.on('error', () => undefined).write('\n');
    }
    for (const group of journal) {
      for (const rename of group) {
        if (isDue(rename)) {
          renameSync(...rename);
          done.push(rename);
        }
        requireMoved(rename);
      }
      await Promise.all([...new Set(group.flat().map((path) => dirname(path)))].map(syncDirectory));
    }
    finisher.kill('SIGKILL');
  } catch (error) {
    finisher.kill('SIGKILL');
    for (const [from, to] of done.toReversed()) {
      renameSync(to, from);
    }
    throw error;
  }
}

/** An etcd that starts in the middle of a swap creates an empty database in the place of the new database. */
function requireMoved([from, to]: Rename): void {
  if (from.includes(`/${workName}/`) && existsSync(from)) {
    throw new RescueError(
      safeText(
        `etcd has created ${to} during the swap: stop etcd, move that away, and run the command again`,
      ),
    );
  }
}

const journalPath = ({ data }: DataDirectories): string => join(workDirectory(data), journalName);

/** Returns the journal of a swap that has begun and not ended. */
async function readOpenJournal(directories: DataDirectories): Promise<Journal | undefined> {
  const { value: text, failed } = await collectFailedReads(() =>
    tryRead(journalPath(directories), (path) => readBoundedFile(path, smallFileBytesMax).then(String)),
  );
  // Without a journal the staged data is removed, which may be half of the member's data.
  if (failed.length > 0) {
    throw new RescueError(
      `${describeGaps(failed)}, which shows whether a swap of the data is unfinished: check this disk`,
    );
  }
  if (text === undefined) {
    return undefined;
  }
  const journal = parseJournal(text, directories);
  const renames = journal.flat();
  const [firstTarget, lastSource] = [renames.at(0)?.[1], renames.at(-1)?.[0]];
  return renames.length > 1 && existsSync(firstTarget ?? '') && existsSync(lastSource ?? '')
    ? journal
    : undefined;
}

/** The user of etcd can write the file, so root renames nothing outside of that user's directories. */
function parseJournal(text: string, directories: DataDirectories): Journal {
  const isInside = (path: unknown): boolean =>
    typeof path === 'string' &&
    listDirectories(directories).some((each) => resolve(path).startsWith(`${each}/`));
  try {
    const journal: Journal = JSON.parse(text);
    if (journal.every((group) => group.every((rename) => rename.length === 2 && rename.every(isInside)))) {
      return journal;
    }
  } catch {
    // It is reported below.
  }
  throw new RescueError(
    safeText(
      `${journalPath(directories)} is left from a run with other directories, or damaged: give the --data-dir and --wal-dir of that run to the rescue or rejoin command`,
    ),
  );
}

/** True when the directories hold neither the old data nor the new, because the host went down during a swap. */
export const isSwapInterrupted = async (directories: DataDirectories): Promise<boolean> =>
  (await readOpenJournal(directories)) !== undefined;

/** @throws RescueError, and the errors of the file system */
export async function finishSwap(directories: DataDirectories): Promise<void> {
  await runRenames((await readOpenJournal(directories)) ?? [], () => undefined);
}
