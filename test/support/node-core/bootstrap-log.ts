/** Founds a Raft group. */

import { invariant } from '../../../node-core/raft/invariant.js';
import type { NodeId } from '../../../node-core/raft/types.js';
import {
  ConfChange,
  ConfChangeType,
  type Entry,
  EntryType,
  HardState,
} from '../../../proto/generated/raftpb.js';

export interface FirstMember {
  readonly id: NodeId;
  /** Data for the state machine, such as the member's URLs. etcd stores JSON here. */
  readonly context: Uint8Array;
}

/**
 * Returns the log that every first member of a new group starts with. As in etcd, one committed entry of term
 * 1 adds each member. Every member must pass the same list in the same order.
 * The driver makes the log durable, fills its storage with it and then creates the node, which returns the
 * entries for applying.
 */
export function bootstrapLog(members: readonly FirstMember[]): { hardState: HardState; entries: Entry[] } {
  invariant(members.length > 0, 'a group has members', { members: members.length });
  const entries = members.map(({ id, context }, position) => ({
    type: EntryType.EntryConfChange,
    term: 1,
    index: position + 1,
    data: ConfChange.encode({ type: ConfChangeType.ConfChangeAddNode, nodeId: id, context }),
  }));
  return { hardState: HardState.create({ term: 1, commit: entries.length }), entries };
}
