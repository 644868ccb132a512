import { statfs } from 'node:fs/promises';
import {
  ConfChange,
  ConfChangeType,
  ConfState,
  type Entry,
  EntryType,
} from '../../../proto/generated/raftpb.js';
import type { Database } from '../../formats/bbolt/reader.js';
import { openWal } from '../../formats/wal/open.js';
import { leaveOthers, listOthers } from '../../server/proposals/forced-cluster.js';
import type { Backend } from '../../storage/backend/types.js';
import type { ImportOptions } from '../../storage/import/import-database.js';
import { buildBackend } from '../../storage/import/new-backend.js';
import { Cluster } from '../../storage/membership/cluster.js';
import { formatId } from '../../storage/membership/member-id.js';
import { type ClusterMember, decodeMemberJson } from '../../storage/membership/member-json.js';
import type { EtcdLog } from '../open/etcd-log.js';
import { TakeOverError } from './errors.js';
import { type ReplayOptions, replayInto } from './replay.js';
import { type StoppedEtcd, withStoppedEtcd } from './stopped-etcd.js';

export interface TakeOverOptions extends ImportOptions, ReplayOptions {
  /** Peer URLs of this member, if the data does not have them. */
  readonly peerUrls: readonly string[];
}

/** Counts of the entries and members that a takeover kept or dropped. */
export interface TakenOver {
  /** Entries of the log that etcd's database lacked. */
  readonly replayed: number;
  /** Entries at the end of the log that were dropped, because the other members may not have had them. */
  readonly dropped: number;
  /** Number of members that the cluster has lost. */
  readonly removedMembers: number;
}

/**
 * Makes this server's backend from the data of a stopped etcd: its database, and what only its log has. The member
 * keeps its ids. Other members leave the cluster by entries in the log, as with etcd's --force-new-cluster. etcd's
 * database stays as it is, and its log only grows, so that etcd can still start there.
 * The caller must hold the locks, and have the consent of the operator.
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
    await buildBackend(options, database, async (backend) => {
      replayed = await replayInto(backend, etcd, options);
      await setMembers(backend, etcd, options.peerUrls);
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
async function setMembers(
  backend: Backend,
  { database, log }: StoppedEtcd,
  peerUrls: readonly string[],
): Promise<void> {
  const { memberId } = log.identity;
  const cluster = new Cluster(backend);
  const found = (await readStoredMember(database, memberId)) ?? findAddedMember(log);
  const latest = findLatestPeerUrls(log) ?? found?.peerUrls ?? peerUrls;
  cluster.add({
    id: memberId,
    name: found?.name ?? '',
    peerUrls: latest.length === 0 ? peerUrls : latest,
    clientUrls: found?.clientUrls ?? [],
    isLearner: false,
  });
  await copyRemovedMembers(database, backend);
  for (const id of [...listRemovedIds(log), ...log.voters, ...log.learners]) {
    if (id !== memberId) {
      cluster.remove(id);
    }
  }
  cluster.setConfState(ConfState.create({ voters: [memberId] }));
}

/** Their ids are never used again. */
async function copyRemovedMembers(database: Database, backend: Backend): Promise<void> {
  const removed = await database.findBucket('members_removed');
  for await (const batch of removed?.entries() ?? []) {
    for (const { key, value } of batch) {
      backend.put('members_removed', Uint8Array.from(key), Uint8Array.from(value));
    }
  }
}

async function readStoredMember(database: Database, id: bigint): Promise<ClusterMember | undefined> {
  const members = await database.findBucket('members');
  const text = await members?.get(Buffer.from(formatId(id)));
  return text === undefined ? undefined : decodeMemberJson(Buffer.from(text).toString());
}

const listChanges = ({ entries }: EtcdLog, type: ConfChangeType): readonly ConfChange[] =>
  entries
    .filter((entry) => entry.type === EntryType.EntryConfChange)
    .map(({ data }) => ConfChange.decode(data))
    .filter((change) => change.type === type);

const listRemovedIds = (log: EtcdLog): readonly bigint[] =>
  listChanges(log, ConfChangeType.ConfChangeRemoveNode).map(({ nodeId }) => nodeId);

/** Finds what the log says about this member. */
const listMemberChanges = (log: EtcdLog, type: ConfChangeType): readonly ClusterMember[] =>
  listChanges(log, type)
    .filter(({ nodeId }) => nodeId === log.identity.memberId)
    .map(({ context }) => decodeMemberJson(Buffer.from(context).toString()));

const findAddedMember = (log: EtcdLog): ClusterMember | undefined =>
  listMemberChanges(log, ConfChangeType.ConfChangeAddNode)[0];

const findLatestPeerUrls = (log: EtcdLog): readonly string[] | undefined =>
  listMemberChanges(log, ConfChangeType.ConfChangeUpdateNode).at(-1)?.peerUrls;
