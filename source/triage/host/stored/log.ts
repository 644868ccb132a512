/** Reads the ids and the configuration changes in a write-ahead log, without keeping its other entries. */

import { join } from 'node:path';
import { decodeMemberJson, isPromotion } from '../../../../node-core/formats/membership/member-json.js';
import { type OutlineListener, WalOutline } from '../../../../node-core/formats/wal/outline.js';
import { contiguousTail, type SegmentName } from '../../../../node-core/formats/wal/segment-name.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { ConfChangeType } from '../../../../proto/generated/raftpb.js';
import type { StoredMember } from '../../../etcd/distributions/known-members.js';
import type { Membership } from './membership.js';
import { withFile } from './read-file.js';

export interface StoredLog extends Pick<WalOutline, 'changes' | 'commitIndex'> {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** The index of the newest Raft snapshot that the log records as committed. */
  readonly snapshotIndex: number;
  /** False when some of the wanted entries were not read. */
  readonly isComplete: boolean;
}

type Change = StoredLog['changes'][number];

export interface LogOptions extends Pick<OutlineListener, 'onEntry'> {
  /** Most segments that are read. Each has 64 MB. */
  readonly segmentsMax?: number;
  readonly signal?: AbortSignal;
  readonly onSegment?: (segmentsLeft: number) => void;
}

/**
 * Reads the segments with the entries after an index, up to the first damage.
 * @throws WalCorruptError and the errors of the file system when not even the ids can be read
 */
export async function readLog(
  directory: string,
  segments: readonly SegmentName[],
  afterIndex: number,
  { segmentsMax = 6, signal, onEntry, onSegment }: LogOptions = {},
): Promise<StoredLog> {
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
  return {
    clusterId: owner.clusterID,
    memberId: owner.nodeID,
    changes,
    commitIndex,
    snapshotIndex,
    isComplete,
  };
}

const isAddition = ({ type }: Change): boolean =>
  type === ConfChangeType.ConfChangeAddNode || type === ConfChangeType.ConfChangeAddLearnerNode;

/** Lists every member that the log adds, also those that it removes later. */
export const listAddedMembers = ({ changes }: StoredLog): readonly StoredMember[] =>
  changes.filter(isAddition).flatMap((change) => applyChange([], change));

/**
 * Applies the changes after `base`. Of those that may not be committed only additions count, so that no member
 * that may exist is left out.
 * @param database shows which changes etcd has applied
 */
export function applyChanges(
  base: Membership,
  log: StoredLog,
  database: Membership | undefined,
): readonly StoredMember[] {
  const commitIndex = Math.max(log.commitIndex, database?.index ?? 0);
  const changes = log.changes.filter(
    (change) => change.index > base.index && (change.index <= commitIndex || isAddition(change)),
  );
  // etcd refuses a second learner, unless --max-learners allows it. Then the database or a later change has it.
  const isRefused = (members: readonly StoredMember[], { type, nodeId, index }: Change): boolean =>
    type === ConfChangeType.ConfChangeAddLearnerNode &&
    members.some(({ isLearner }) => isLearner) &&
    !database?.members.some(({ id }) => id === nodeId) &&
    !changes.some((later) => later.nodeId === nodeId && later.index > index);
  return changes.reduce(
    (members, change) => (isRefused(members, change) ? members : applyChange(members, change)),
    base.members,
  );
}

/** The log also has the changes that etcd refused when it applied them (etcd: ValidateConfigurationChange). */
function applyChange(members: readonly StoredMember[], change: Change): readonly StoredMember[] {
  const { type, nodeId: id } = change;
  const others = members.filter((member) => member.id !== id);
  if (type === ConfChangeType.ConfChangeRemoveNode) {
    return others;
  }
  const update = (fields: Partial<StoredMember>) =>
    members.map((member) => (member.id === id ? { ...member, ...fields } : member));
  const json = Buffer.from(change.context).toString();
  if (isPromotion(json)) {
    return update({ isLearner: false });
  }
  const member = decodeMemberJson(json);
  if (others.some(({ peerUrls }) => peerUrls.some((url) => member.peerUrls.includes(url)))) {
    return members;
  }
  if (!isAddition(change)) {
    return update({ peerUrls: member.peerUrls });
  }
  return others.length === members.length ? [...members, member] : members;
}
