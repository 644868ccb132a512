/** Brings the members and the version of a salvaged cluster up to the end of its log. */

import { EntryType } from '../../../../proto/generated/raftpb.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import type { MemberState } from '../../../server/state.js';
import { EntryReplay } from '../../replay/replay.js';
import type { Choice } from '../bases.js';
import type { Examination } from '../examination.js';

/** @param result has the members of the base, and the logged changes only if the choice is complete */
export function updateMembership(
  result: MemberState,
  { base: { state }, isComplete }: Choice,
  { snapshots, evidence }: Examination,
): void {
  const { cluster } = result;
  const { log, outline } = evidence;
  const isWhole = state.buckets.get('members')?.isWhole === true;
  const reach = log?.entries.findReach(state.index) ?? state.index;
  const snapshot = snapshots.find(
    ({ index, contents }) => (contents?.members.length ?? 0) > 0 && (!isWhole || index > reach),
  );
  const members = snapshot?.contents?.members;
  for (const { id } of cluster.members().filter(({ id }) => members?.every((member) => member.id !== id))) {
    cluster.remove(id);
  }
  for (const member of members?.filter(({ id }) => cluster.member(id) === undefined) ?? []) {
    unlessMalformed(() => cluster.add(member));
  }
  const known = snapshot?.index ?? (isWhole ? state.index : 0);
  const replay = new EntryReplay(result);
  for (const entry of isComplete ? [] : outline.clusterEntries) {
    // The last name and version count, whatever the state has.
    if (entry.index > (entry.type === EntryType.EntryConfChange || isWhole ? known : 0)) {
      unlessMalformed(() => replay.apply(entry));
    }
  }
}
