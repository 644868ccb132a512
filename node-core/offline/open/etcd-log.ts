import { join } from 'node:path';
import { Metadata } from '../../../proto/generated/etcdserverpb.js';
import type { ConfState, HardState } from '../../../proto/generated/raftpb.js';
import type * as walpb from '../../../proto/generated/walpb.js';
import { decodeRaftSnapshot, findRaftSnapshots, raftSnapshotName } from '../../formats/raft-snapshot.js';
import { WalSnapshotMissingError } from '../../formats/wal/errors.js';
import { readWal } from '../../formats/wal/read.js';
import type { WalContents } from '../../formats/wal/types.js';
import type { Disk } from '../../ports/disk.js';
import type { MemberIdentity } from '../../server/member.js';
import { type AcceptedLog, findAcceptedLog } from '../../server/proposals/forced-cluster.js';
import { errorCode } from '../../shared/disk-error.js';
import { OfflineError } from './errors.js';
import type { LogOptions } from './file-contents.js';

/** The WAL of a stopped etcd, from its last snapshot on. */
export interface EtcdLog extends AcceptedLog {
  readonly identity: MemberIdentity;
  readonly hardState: HardState;
}

interface Places {
  readonly member: string;
  readonly wal: string;
}

/**
 * Reads the WAL of a stopped etcd, and the members of its cluster. etcd's database is not reliable for the
 * members: after a restore it may still have the members of the old cluster.
 * @param stored index of the last entry that etcd's database has
 * @throws OfflineError, and the errors of `readWal`
 */
export async function readEtcdLog(
  disk: Disk,
  { member, wal }: Places,
  stored: number,
  { includesUncertain, checkedEntries }: LogOptions = {},
): Promise<EtcdLog> {
  const contents = await readContents(disk, { member, wal }, stored, checkedEntries);
  const { start, hardState } = contents;
  const { nodeID, clusterID } = Metadata.decode(contents.metadata);
  const confState = start.confState ?? (await readConfState(disk, join(member, 'snap'), start));
  const log = findAcceptedLog(
    contents,
    confState,
    nodeID,
    includesUncertain ? Number.POSITIVE_INFINITY : stored,
  );
  if (log.last.index < stored) {
    throw new OfflineError(
      `the write-ahead log in ${wal} ends at entry ${log.last.index}, but the database in ${member} has entry ${stored}: they come from different data directories, or were copied while etcd ran`,
    );
  }
  return { ...log, identity: { memberId: nodeID, clusterId: clusterID }, hardState };
}

/** With `checkedEntries`, it skips the files before these entries and before the last Raft snapshot. */
async function readContents(
  disk: Disk,
  { member, wal }: Places,
  stored: number,
  checkedEntries = Number.POSITIVE_INFINITY,
): Promise<WalContents> {
  const after = { index: stored, term: 0, confState: undefined };
  if (stored <= checkedEntries) {
    return readWal(disk, wal, after);
  }
  const snapshots = findRaftSnapshots(await disk.list(join(member, 'snap')));
  const snapshotIndex = snapshots.find(({ index }) => index <= stored)?.index;
  const firstIndex = Math.min(snapshotIndex ?? 0, stored - checkedEntries);
  // etcd writes the file of a snapshot before its record, so the WAL may only have an older snapshot.
  return readWal(disk, wal, after, firstIndex).catch((error: unknown) =>
    error instanceof WalSnapshotMissingError ? readWal(disk, wal, after) : Promise.reject(error),
  );
}

/** Reads the members from the file of a snapshot, because etcd 3.4 does not write them to its WAL. */
async function readConfState(
  disk: Disk,
  directory: string,
  { index, term }: walpb.Snapshot,
): Promise<ConfState | undefined> {
  if (index === 0) {
    return undefined;
  }
  const path = join(directory, raftSnapshotName({ index, term }));
  try {
    const snapshot = decodeRaftSnapshot(await disk.readAll(path));
    if (snapshot === undefined) {
      throw new OfflineError(`${path} is damaged: it does not match its checksum`);
    }
    return snapshot.confState;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      throw new OfflineError(`${path} is missing, which says who the members of the cluster are`);
    }
    throw error;
  }
}
