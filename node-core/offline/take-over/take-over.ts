import { statfs } from 'node:fs/promises';
import { ConfState, type Entry } from '../../../proto/generated/raftpb.js';
import type { Database } from '../../formats/bbolt/reader.js';
import { openWal } from '../../formats/wal/open.js';
import { leaveOthers, listOthers } from '../../server/proposals/forced-cluster.js';
import type { Backend } from '../../storage/backend/types.js';
import type { ImportOptions } from '../../storage/import/import-database.js';
import { buildBackend } from '../../storage/import/new-backend.js';
import { Cluster, readMembers } from '../../storage/membership/cluster.js';
import type { EtcdLog } from '../open/etcd-log.js';
import { TakeOverError } from './errors.js';
import { type ReplayOptions, replayInto } from './replay.js';
import { withStoppedEtcd } from './stopped-etcd.js';

export interface TakeOverOptions extends ImportOptions, ReplayOptions {
  /** Peer URLs of this member, if the data does not have them. */
  readonly peerUrls: readonly string[];
}

/** Counts of the entries and members that a takeover kept or dropped. */
export interface TakenOver {
  /** Entries of the WAL that etcd's database lacked. */
  readonly replayed: number;
  /** Entries at the end of the WAL that were dropped, because the other members may not have had them. */
  readonly dropped: number;
  /** Number of members that the cluster has lost. */
  readonly removedMembers: number;
}

/**
 * Makes this server's backend from the data of a stopped etcd: its database, and what only its WAL has. The
 * member keeps its ids. Other members leave the cluster by entries in the WAL, as with etcd's
 * --force-new-cluster. etcd's database stays as it is, and its WAL only grows, so that etcd can still start
 * there. The caller must hold the locks, and have the consent of the operator.
 * @throws TakeOverError and others for data that cannot be used. The directory is as before then.
 */
export function takeOver(options: TakeOverOptions): Promise<TakenOver> {
  return withStoppedEtcd(options, async (etcd) => {
    const { database, log } = etcd;
    await requireSpace(options.member, database);
    const { identity, hardState } = log;
    const changes = leaveOthers(log, identity.memberId, hardState);
    const last = changes.at(-1) ?? log.last;
    let replayed = 0;
    await buildBackend({ ...options, withMembers: true }, database, async (backend) => {
      replayed = await replayInto(backend, etcd, options);
      setMembers(backend, log, options.peerUrls);
      backend.setConsistent({ index: last.index, term: last.term });
      await backend.commit();
      options.signal.throwIfAborted();
      await appendToLog(options, log, changes);
    });
    return { replayed, dropped: log.uncertain, removedMembers: listOthers(log, identity.memberId).length };
  });
}

/** @throws TakeOverError */
async function requireSpace(directory: string, { sizeBytes }: Database): Promise<void> {
  const { bavail, bsize } = await statfs(directory);
  if (bavail * bsize < sizeBytes) {
    const megabytes = (bytes: number) => `${Math.ceil(bytes / 1_000_000)} MB`;
    throw new TakeOverError(
      `the disk of ${directory} has ${megabytes(bavail * bsize)} free, and a copy of etcd's database needs ${megabytes(sizeBytes)}: free space there, or copy the data directory to a larger disk`,
    );
  }
}

/** Entries that the other members may not have had are replaced. */
async function appendToLog(
  { disk, wal: directory }: TakeOverOptions,
  { hardState, last }: EtcdLog,
  changes: readonly Entry[],
): Promise<void> {
  const end = changes.at(-1);
  if (end === undefined) {
    return;
  }
  const { wal } = await openWal(disk, directory, { ...last, confState: undefined });
  try {
    await wal.save({ ...hardState, term: end.term, commit: end.index }, changes, true);
  } finally {
    await wal.close();
  }
}

/** Leaves this member alone in the cluster. The removed ones are remembered, as in etcd. */
function setMembers(backend: Backend, log: EtcdLog, peerUrls: readonly string[]): void {
  const { memberId } = log.identity;
  const found = readMembers(backend).find(({ id }) => id === memberId);
  // After a restore by etcd 3.4, the bucket also has the members of the old cluster.
  for (const { key } of [...backend.range('members', {})]) {
    backend.delete('members', key);
  }
  const cluster = new Cluster(backend);
  cluster.add({
    id: memberId,
    name: found?.name ?? '',
    peerUrls: found === undefined || found.peerUrls.length === 0 ? peerUrls : found.peerUrls,
    clientUrls: found?.clientUrls ?? [],
    isLearner: false,
  });
  for (const id of listOthers(log, memberId)) {
    cluster.remove(id);
  }
  cluster.setConfState(ConfState.create({ voters: [memberId] }));
}
