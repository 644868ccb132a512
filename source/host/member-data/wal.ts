/** Reads the ids and the configuration changes in a write-ahead log, without keeping its other entries. */

import { join } from 'node:path';
import {
  applyMemberChange,
  decodeMemberChange,
  isAddition,
  usualMaxLearners,
  validateMemberChange,
} from '../../../node-core/formats/membership/member-change.js';
import type { ClusterMember } from '../../../node-core/formats/membership/member-json.js';
import { type OutlineListener, WalOutline } from '../../../node-core/formats/wal/outline.js';
import { contiguousTail, type SegmentName } from '../../../node-core/formats/wal/segment-name.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { withFile } from '../read-file.js';
import type { Membership } from './membership.js';

export interface WalChanges extends Pick<WalOutline, 'changes' | 'commitIndex'> {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** The index of the newest Raft snapshot that the WAL records as committed. */
  readonly snapshotIndex: number;
  /** False when some of the wanted entries were not read. */
  readonly isComplete: boolean;
  /** The error at which the reading has ended. */
  readonly damage?: unknown;
}

export interface WalOptions extends Pick<OutlineListener, 'onEntry'> {
  /** The maximum number of segments that are read. Each has 64 MB. */
  readonly segmentsMax?: number;
  readonly signal?: AbortSignal;
  readonly onSegment?: (segmentsLeft: number) => void;
}

/**
 * Reads the segments with the entries after an index, up to the first damage.
 * @throws WalCorruptError and the errors of the file system when not even the ids can be read
 */
export async function readWalChanges(
  directory: string,
  segments: readonly SegmentName[],
  afterIndex: number,
  { segmentsMax = 6, signal, onEntry, onSegment }: WalOptions = {},
): Promise<WalChanges> {
  const newest = contiguousTail(segments).slice(-segmentsMax);
  const first = newest.findLastIndex(({ index }) => index <= afterIndex + 1);
  const outline = new WalOutline({ onEntry });
  let damage: unknown;
  try {
    for (const segment of newest.slice(Math.max(first, 0))) {
      signal?.throwIfAborted();
      onSegment?.(newest.length - newest.indexOf(segment));
      const path = join(directory, segment.file);
      await withFile(path, (file) => outline.read(file, path, segment === newest.at(-1)));
    }
  } catch (error) {
    damage = error;
  }
  const { owner, changes, commitIndex, snapshots } = outline;
  if (owner === undefined) {
    throw damage ?? new ExpectedError(`the WAL in ${directory} is empty`);
  }
  const isComplete = first >= 0 && damage === undefined;
  const snapshotIndex = snapshots.at(-1)?.index ?? 0;
  const { clusterID: clusterId, nodeID: memberId } = owner;
  return {
    clusterId,
    memberId,
    changes,
    commitIndex,
    snapshotIndex,
    isComplete,
    ...(damage !== undefined && { damage }),
  };
}

/** Lists every member that the WAL adds, including members that it removes later. */
export const listAddedMembers = ({ changes }: WalChanges): readonly ClusterMember[] =>
  changes
    .map(decodeMemberChange)
    .filter(isAddition)
    .map(({ member }) => member);

/**
 * Applies the changes after `base`. Of the changes that may not be committed, only additions count, so that no
 * member that may exist is left out.
 * @param database shows which changes etcd has applied
 */
export function applyChanges(
  base: Membership,
  log: WalChanges,
  database: Membership | undefined,
): readonly ClusterMember[] {
  const commitIndex = Math.max(log.commitIndex, database?.index ?? 0);
  const changes = log.changes
    .filter(({ index }) => index > base.index)
    .map((change) => ({ ...decodeMemberChange(change), index: change.index }))
    .filter((change) => change.index <= commitIndex || isAddition(change));
  const members = new Map(base.members.map((member) => [member.id, member]));
  const removedIds = new Set<bigint>();
  for (const change of changes) {
    const { id } = change.member;
    // The WAL does not show --max-learners. So an additional learner counts only if the database or a later change has
    // it.
    const isConfirmed =
      database?.members.some((member) => member.id === id) === true ||
      changes.some((later) => later.member.id === id && later.index > change.index);
    const limits = { wasRemoved: removedIds.has(id), maxLearners: isConfirmed ? Infinity : usualMaxLearners };
    if (validateMemberChange(change, [...members.values()], limits) !== undefined) {
      continue;
    }
    const member = applyMemberChange(change, members.get(id));
    if (member === undefined) {
      members.delete(id);
      removedIds.add(id);
    } else {
      members.set(id, member);
    }
  }
  return [...members.values()];
}
