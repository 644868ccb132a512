/** Computes the log entries of `--force-new-cluster`. */

import {
  ConfChange,
  ConfChangeType,
  type ConfState,
  Entry,
  EntryType,
  type HardState,
} from '../../../proto/generated/raftpb.js';
import type { WalContents } from '../../formats/wal/types.js';
import type { ConsistentPoint } from '../../storage/backend/types.js';

/** The entries of a log that its cluster had accepted, and the members of the cluster after them. */
export interface AcceptedLog {
  /** A member alone accepts all of its own. */
  readonly entries: readonly Entry[];
  /** Number of entries after the accepted entries, which the other members may not have. */
  readonly uncertain: number;
  /** The last accepted entry. */
  readonly last: ConsistentPoint;
  readonly voters: ReadonlySet<bigint>;
  readonly learners: ReadonlySet<bigint>;
}

/**
 * Finds the accepted part of the WAL of a stopped member.
 * @param confState members at the start of the WAL, or later
 * @param stored index of the last entry that the member's database has
 */
export function findAcceptedLog(
  { start, hardState, entries: all }: Pick<WalContents, 'start' | 'hardState' | 'entries'>,
  confState: ConfState | undefined,
  memberId: bigint,
  stored: number,
): AcceptedLog {
  const voters = new Set(confState?.voters);
  const learners = new Set(confState?.learners);
  const accepted = Math.max(hardState.commit, stored);
  const entries: Entry[] = [];
  for (const entry of all) {
    const isAlone = voters.size === 1 && voters.has(memberId);
    if (entry.index > accepted && !isAlone) {
      break;
    }
    if (entry.type === EntryType.EntryConfChange) {
      changeMembers(ConfChange.decode(entry.data), voters, learners);
    }
    entries.push(entry);
  }
  const { index, term } = entries.at(-1) ?? start;
  return { entries, uncertain: all.length - entries.length, last: { index, term }, voters, learners };
}

function changeMembers({ type, nodeId }: ConfChange, voters: Set<bigint>, learners: Set<bigint>): void {
  switch (type) {
    case ConfChangeType.ConfChangeAddNode:
      voters.add(nodeId);
      learners.delete(nodeId);
      break;
    case ConfChangeType.ConfChangeAddLearnerNode:
      learners.add(nodeId);
      break;
    case ConfChangeType.ConfChangeRemoveNode:
      voters.delete(nodeId);
      learners.delete(nodeId);
      break;
    case ConfChangeType.ConfChangeUpdateNode:
      break;
  }
}

/** Returns the members besides this member, by ascending id. */
export function listOthers(
  { voters, learners }: Pick<AcceptedLog, 'voters' | 'learners'>,
  memberId: bigint,
): readonly bigint[] {
  return [...voters, ...learners].filter((id) => id !== memberId).sort((a, b) => (a < b ? -1 : 1));
}

/**
 * Creates the entries that make this member the only member, as with etcd's --force-new-cluster. Empty if it
 * already is.
 */
export function leaveOthers(log: AcceptedLog, memberId: bigint, hardState: HardState): readonly Entry[] {
  const { last, voters } = log;
  const changes = listOthers(log, memberId).map((nodeId) =>
    ConfChange.encode({ type: ConfChangeType.ConfChangeRemoveNode, nodeId }),
  );
  if (!voters.has(memberId)) {
    // A learner must vote before the last other voter leaves.
    const context = Buffer.from(`{"id":${memberId},"peerURLs":null,"isPromote":true}`);
    changes.unshift(ConfChange.encode({ type: ConfChangeType.ConfChangeAddNode, nodeId: memberId, context }));
  }
  const term = Math.max(hardState.term, last.term);
  return changes.map((data, position) =>
    Entry.create({ type: EntryType.EntryConfChange, term, index: last.index + 1 + position, data }),
  );
}
