/** Creates or recovers the log with which a member starts. */

import { Metadata } from '../../../proto/generated/etcdserverpb.js';
import {
  ConfChange,
  ConfChangeType,
  type ConfState,
  Entry,
  EntryType,
  HardState,
  Snapshot,
} from '../../../proto/generated/raftpb.js';
import { type ClusterMember, encodeMemberJson } from '../../formats/membership/member-json.js';
import { createWal, openWal } from '../../formats/wal/open.js';
import type { Wal, WalContents, WalOptions } from '../../formats/wal/types.js';
import type { Disk } from '../../ports/disk.js';
import { MemoryStorage } from '../../raft/memory-storage.js';
import type { ConsistentPoint } from '../../storage/backend/types.js';
import { type FoundingCluster, foundingCluster } from '../../storage/membership/founding-cluster.js';
import { bootstrapClusterId, bootstrapMemberId } from '../../storage/membership/member-id.js';
import { DataDirectoryError } from '../errors.js';
import type { MemberIdentity } from '../member.js';
import { findAcceptedLog, leaveOthers, listOthers } from './forced-cluster.js';

/** The log of a member, on disk and in memory, from which Raft continues. */
export interface OpenedLog {
  readonly identity: MemberIdentity;
  readonly wal: Wal;
  readonly storage: MemoryStorage;
  /** Index of the newest snapshot record. The WAL keeps all entries after it. */
  readonly snapshotIndex: number;
  /** File and offset of a record that a power cut left incomplete. */
  readonly torn: WalContents['torn'];
  /** Members that leave the cluster because this member was told to continue without them. */
  readonly leaving: readonly bigint[];
}

/** The settings of a member that founds a new cluster. */
export interface Founder {
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clusterToken: string;
  /** Peer URLs of all first members, by name. Without it, the member founds a cluster of one. */
  readonly cluster?: ReadonlyMap<string, readonly string[]> | undefined;
  /** The ids that a running cluster gave to this member. It joins that cluster, and founds none. */
  readonly joined?: MemberIdentity | undefined;
}

/** The state of the backend, which must match the log. */
export interface AppliedState {
  readonly durable: ConsistentPoint;
  readonly confState: ConfState | undefined;
}

export interface RecoverOptions extends WalOptions {
  /** Makes the member the only one of its cluster, as etcd's `--force-new-cluster`. */
  readonly forcesNewCluster?: boolean;
}

/** Raft's first term. As in etcd, the founding entries have it. */
export const foundingTerm = 1;

/**
 * Creates the log of a new member. The log of a founder holds a committed configuration entry for each first
 * member. A member that joins gets its log from the leader.
 * @throws WalExistsError, WalWriteError
 */
export async function createLog(
  disk: Disk,
  directory: string,
  founder: Founder,
  options?: WalOptions,
): Promise<OpenedLog> {
  const { joined, peerUrls, clusterToken } = founder;
  const { id: clusterId } = foundersOf(founder);
  const identity = joined ?? { memberId: bootstrapMemberId(peerUrls, clusterToken), clusterId };
  const metadata = Metadata.encode({ nodeID: identity.memberId, clusterID: identity.clusterId });
  const wal = await createWal(disk, directory, metadata, options);
  const storage = new MemoryStorage();
  if (joined === undefined) {
    await foundCluster(wal, storage, foundersOf(founder).members);
  }
  return { identity, wal, storage, snapshotIndex: 0, torn: undefined, leaving: [] };
}

function foundersOf({ cluster, name, peerUrls, clusterToken }: Founder): FoundingCluster {
  return foundingCluster(cluster ?? new Map([[name, peerUrls]]), clusterToken);
}

/**
 * Opens the log of a member that has run before.
 * @throws DataDirectoryError when log and backend do not match, and the errors of `openWal`
 */
export async function recoverLog(
  disk: Disk,
  directory: string,
  founder: Founder,
  applied: AppliedState,
  { forcesNewCluster = false, ...options }: RecoverOptions = {},
): Promise<OpenedLog> {
  const { durable } = applied;
  const after = { ...durable, confState: undefined };
  const { wal, contents } = await openWal(disk, directory, after, options);
  let leaving: readonly bigint[] = [];
  try {
    const { nodeID, clusterID } = Metadata.decode(contents.metadata);
    const identity = { memberId: nodeID, clusterId: clusterID };
    const storage = new MemoryStorage();
    if (isUnfounded(contents, durable)) {
      await foundCluster(wal, storage, findFounders(identity, founder));
    } else {
      const forced = forcesNewCluster ? await forceNewCluster(wal, contents, applied, nodeID) : undefined;
      leaving = forced?.leaving ?? [];
      fillStorage(storage, forced?.contents ?? contents, applied);
    }
    checkAgreement(storage, durable, directory);
    return { identity, wal, storage, snapshotIndex: contents.start.index, torn: contents.torn, leaving };
  } catch (error) {
    await wal.close();
    throw error;
  }
}

/**
 * Returns whether the member was killed after its log was created, but before the log held the founding
 * entry.
 */
function isUnfounded(contents: WalContents, durable: ConsistentPoint): boolean {
  return contents.entries.length === 0 && contents.start.index === 0 && durable.index === 0;
}

/**
 * Returns the first members of the cluster that the log belongs to. There are none if this member has joined
 * it: a second foundation would fork the cluster.
 */
function findFounders({ memberId, clusterId }: MemberIdentity, founder: Founder): readonly ClusterMember[] {
  const { name, peerUrls } = founder;
  if (clusterId === bootstrapClusterId([memberId])) {
    return [{ id: memberId, name, peerUrls, clientUrls: [], isLearner: false }];
  }
  const founding = foundersOf(founder);
  return founding.id === clusterId ? founding.members : [];
}

async function foundCluster(
  wal: Wal,
  storage: MemoryStorage,
  members: readonly ClusterMember[],
): Promise<void> {
  if (members.length === 0) {
    return;
  }
  const entries = foundingEntries(members);
  const hardState = HardState.create({ term: foundingTerm, commit: entries.length });
  await wal.save(hardState, entries, true);
  storage.append(entries);
  storage.setHardState(hardState);
}

/**
 * Creates the entries that begin every log of a cluster. Each adds one member.
 * @param members sorted by id
 */
export function foundingEntries(members: readonly ClusterMember[]): Entry[] {
  return members.map((member, position) => {
    const data = ConfChange.encode({
      type: ConfChangeType.ConfChangeAddNode,
      nodeId: member.id,
      context: new TextEncoder().encode(encodeMemberJson(member)),
    });
    return Entry.create({ type: EntryType.EntryConfChange, term: foundingTerm, index: position + 1, data });
  });
}

/**
 * Ends the log with committed entries that remove all other members. They replace entries that the others may not
 * have accepted.
 * @returns undefined if there are no others
 */
async function forceNewCluster(
  wal: Wal,
  contents: WalContents,
  { durable, confState }: AppliedState,
  memberId: bigint,
): Promise<{ readonly contents: WalContents; readonly leaving: readonly bigint[] } | undefined> {
  const log = findAcceptedLog(contents, confState ?? contents.start.confState, memberId, durable.index);
  if (!log.voters.has(memberId) && !log.learners.has(memberId)) {
    // The cluster has removed this member, which the start reports.
    return undefined;
  }
  const changes = leaveOthers(log, memberId, contents.hardState);
  const end = changes.at(-1);
  if (end === undefined) {
    return undefined;
  }
  const hardState = { ...contents.hardState, term: end.term, commit: end.index };
  await wal.save(hardState, changes, true);
  return {
    contents: { ...contents, hardState, entries: [...log.entries, ...changes] },
    leaving: listOthers(log, memberId),
  };
}

function fillStorage(
  storage: MemoryStorage,
  contents: WalContents,
  { durable, confState }: AppliedState,
): void {
  const { start, hardState, entries } = contents;
  if (start.index > 0) {
    storage.applySnapshot(Snapshot.create({ metadata: { ...start, confState: start.confState } }));
  }
  storage.append(entries);
  if (confState !== undefined) {
    storage.setConfState(confState);
  }
  // Applied entries were committed, even if the log does not hold the commit index yet.
  storage.setHardState({ ...hardState, commit: Math.max(hardState.commit, durable.index) });
}

function checkAgreement(storage: MemoryStorage, durable: ConsistentPoint, directory: string): void {
  if (durable.index === 0) {
    return;
  }
  const advice =
    'the log and the database come from different data directories; replace this member or restore a snapshot';
  if (storage.lastIndex() < durable.index) {
    throw new DataDirectoryError(
      `the write-ahead log in ${directory} ends at entry ${storage.lastIndex()}, but the database has entry ${durable.index}: ${advice}`,
    );
  }
  const term = storage.term(durable.index);
  if (term !== durable.term) {
    throw new DataDirectoryError(
      `entry ${durable.index} has term ${term} in the write-ahead log in ${directory}, but term ${durable.term} in the database: ${advice}`,
    );
  }
}
