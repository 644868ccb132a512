/** Finds a WAL from before a restore. etcdutl leaves the wal-dir alone by default, and etcd replays it on the restored data. */

import { stat } from 'node:fs/promises';
import { readFromMemory } from '../../../node-core/formats/bbolt/read-at.js';
import { WalOutline } from '../../../node-core/formats/wal/outline.js';
import type { HostFiles } from '../host-files.js';
import { withFile } from '../read-file.js';
import { listMemberFiles, type MemberFile } from './member-files.js';
import { readDatabase } from './membership.js';
import { findSecondWal } from './second-wal.js';

export interface OldWal {
  readonly directory: string;
  /** The directory of the WAL that the restore has written. Undefined if it is not in the data directory. */
  readonly restoredWal: string | undefined;
  /** True if etcd has applied entries since the restore. */
  readonly isReplayed: boolean;
}

/** A restore writes its Raft snapshot in this term. The first election begins the next term. */
const restoreTerm = 1;

/** A WAL that was moved or copied to the wal-dir after the restore is not old. @throws if a file cannot be read */
export async function findOldWal(
  host: HostFiles,
  dataDirectory: string,
  directory: string,
): Promise<OldWal | undefined> {
  const { database, segments, raftSnapshots, hasOwnBackend } = await listMemberFiles(
    host,
    dataDirectory,
    directory,
  );
  const [first, restore] = [segments[0], raftSnapshots.find(({ term }) => term === restoreTerm)];
  if (hasOwnBackend || database === undefined || first === undefined || restore === undefined) {
    return undefined;
  }
  const restoredWal = await findSecondWal(host, dataDirectory, directory);
  const isUnrelated = first.seq === 0 && (await lacksRestore(first, restore.index));
  const isEarlier = await isCreatedBefore(first, restore);
  // The WAL of an earlier restore begins with the same records, so only its age shows it.
  if (!isUnrelated && !(restoredWal !== undefined && isEarlier)) {
    return undefined;
  }
  const isReplayed = (await readDatabase(database.actualPath)).index > restore.index;
  // In an empty wal-dir, etcd begins a new WAL, which undoes nothing.
  return isReplayed && isEarlier === false ? undefined : { directory, restoredWal, isReplayed };
}

/** A restore writes one small entry for each member, and then the record of its Raft snapshot. */
const headBytes = 64 << 10;

async function lacksRestore({ actualPath, path }: MemberFile, restoreIndex: number): Promise<boolean> {
  const head = await withFile(actualPath, async ({ read }) => read(0, headBytes));
  const outline = new WalOutline({});
  // The head may end in the middle of a record.
  await outline.read(readFromMemory(head), path, true).catch(() => undefined);
  return (
    outline.commitIndex >= restoreIndex &&
    !outline.snapshots.some(({ index, term }) => index === restoreIndex && term === restoreTerm)
  );
}

/** Undefined on a file system without creation times. */
async function isCreatedBefore(segment: MemberFile, restore: MemberFile): Promise<boolean | undefined> {
  const [{ birthtimeMs }, { mtimeMs }] = await Promise.all([
    stat(segment.actualPath),
    stat(restore.actualPath),
  ]);
  return birthtimeMs > 0 ? birthtimeMs < mtimeMs : undefined;
}
