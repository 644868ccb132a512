import { randomUUID } from 'node:crypto';
import { type BigIntStats, readdirSync, statSync } from 'node:fs';
import { chmod, chown, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Database, openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { type BucketContent, writeDatabase } from '../../../node-core/formats/bbolt/writer.js';
import { realDisk } from '../../../node-core/ports/real-disk.js';
import { removeAfterKill } from '../../../node-core/shared/after-kill.js';
import { FileLockedError, lockFile } from '../../../node-core/shared/file-lock.js';
import { resolveLinks } from '../../base/files/real-path.js';
import { formatNumber } from '../../base/text/quantities.js';
import { guardDisk } from '../files/guarded-file.js';
import { guardPath } from '../files/write-guard.js';
import { ArchiveError } from './errors.js';
import type { Task } from './restore-snapshot.js';
import { isFileSystemError, openSnapshotFile, reasonOf } from './snapshot-file.js';
import { surveySnapshot } from './survey-snapshot.js';

export const databasePathOf = (dataDirectory: string): string => join(dataDirectory, 'member', 'snap', 'db');

/**
 * Writes a new file next to the database, compares both, and renames it. After a kill or a power cut, one of the two is
 * in place, whole. etcd removes a left-over `db.tmp*` when it starts.
 * @returns the sizes of the file in bytes
 * @throws ArchiveError, the errors of a damaged database, and the reason of the signal
 */
export async function defragmentDatabase(
  dataDirectory: string,
  task: Task,
): Promise<{ readonly before: number; readonly after: number }> {
  try {
    if ((await readdir(join(dataDirectory, 'member'))).some((name) => name.startsWith('backend'))) {
      throw new ArchiveError(
        `${dataDirectory} has the data of etcdscope node: start it, and defragment it online`,
      );
    }
    const path = await resolveLinks(databasePathOf(dataDirectory));
    const lock = await lockFile(path);
    try {
      return await replaceDatabase(path, task);
    } finally {
      await lock.release();
    }
  } catch (error) {
    if (error instanceof FileLockedError) {
      throw new ArchiveError(
        `${error.message}, so an etcd is running on it: stop it, or defragment it online`,
      );
    }
    throw isFileSystemError(error)
      ? new ArchiveError(`${databasePathOf(dataDirectory)} cannot be defragmented: ${reasonOf(error)}`)
      : error;
  }
}

const copyPrefix = 'db.tmp.defragment';

async function replaceDatabase(path: string, task: Task) {
  const directory = dirname(path);
  const temporary = join(directory, `${copyPrefix}.${randomUUID()}`);
  const old = await open(path, 'r+');
  const dismiss = removeAfterKill(temporary);
  try {
    const before = await old.stat({ bigint: true });
    for (const name of (await readdir(directory)).filter((each) => each.startsWith(copyPrefix))) {
      await rm(join(directory, name), { force: true });
    }
    await (await open(temporary, 'wx', 0o600)).close();
    await chown(temporary, Number(before.uid), Number(before.gid));
    await chmod(temporary, Number(before.mode) & 0o777);
    const { bytes, pageBytes } = await copyDatabase(path, temporary, task);
    if ((await stat(path, { bigint: true })).mtimeNs !== before.mtimeNs || isOpenElsewhere(before)) {
      throw new ArchiveError(
        `another process has opened ${path} meanwhile, so nothing was changed: stop etcd first`,
      );
    }
    await rename(temporary, path);
    await realDisk.syncDirectory(directory);
    // An etcd that waits for the lock unseen would get the unlinked file, and lose its writes. Now it fails to start.
    if ((await old.stat()).nlink === 0) {
      await old.write(Buffer.alloc(2 * pageBytes), 0, 2 * pageBytes, 0);
    }
    return { before: Number(before.size), after: bytes };
  } finally {
    await rm(temporary, { force: true });
    dismiss();
    await old.close();
  }
}

async function copyDatabase(from: string, to: string, task: Task) {
  task.onProgress('checking the database');
  const hash = await readHash(from, task.signal);
  const guard = await guardPath(to, {
    subject: `a copy of ${from}`,
    advice: 'enlarge the disk',
    memberData: 'in-place',
  });
  const source = await openSnapshotFile(from);
  const target = await guardDisk(() => guard).open(to, 'read-write');
  try {
    const database = await openDatabase(source.database);
    const { pageBytes } = database;
    const bytes = await writeDatabase(target, listBuckets(database, task), { pageBytes });
    task.onProgress('checking the new database');
    if ((await readHash(to, task.signal)) !== hash) {
      throw new ArchiveError(`the copy of ${from} differs from it, so nothing was changed: check the disk`);
    }
    return { bytes, pageBytes };
  } finally {
    await Promise.all([source.close(), target.close()]);
  }
}

async function readHash(path: string, signal: AbortSignal): Promise<number> {
  const file = await openSnapshotFile(path);
  return (await surveySnapshot(file, signal).finally(() => file.close())).hash;
}

async function* listBuckets(database: Database, { signal, onProgress }: Task): AsyncGenerator<BucketContent> {
  let count = 0;
  async function* listEntries(name: Uint8Array) {
    for await (const batch of (await database.findBucket(name))?.entries() ?? []) {
      signal.throwIfAborted();
      onProgress(`copying: ${formatNumber(count)} entries`);
      count += batch.length;
      yield* batch;
    }
  }
  for (const name of await database.bucketNames()) {
    yield { name, entries: listEntries(name) };
  }
}

/** An etcd that was started meanwhile has the file open, and waits for the lock. */
function isOpenElsewhere({ dev, ino }: BigIntStats): boolean {
  const attempt = <T>(read: () => T): T | undefined => {
    try {
      return read();
    } catch {
      // The process has ended, or belongs to another user.
      return undefined;
    }
  };
  const others = attempt(() => readdirSync('/proc'))?.filter(
    (pid) => Number(pid) > 0 && Number(pid) !== process.pid,
  );
  return (others ?? []).some((pid) =>
    attempt(() => readdirSync(`/proc/${pid}/fd`))?.some((descriptor) => {
      const file = attempt(() => statSync(`/proc/${pid}/fd/${descriptor}`, { bigint: true }));
      return file?.dev === dev && file.ino === ino;
    }),
  );
}
