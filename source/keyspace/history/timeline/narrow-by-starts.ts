/**
 * Dates marks by the starts that follow them. A member announces its start only after it has reached a leader, which
 * can take any time. So a start proves that a mark is older in two cases only: the cluster has no other member, or the
 * mark has added the member.
 */

import { narrowBounds } from './time-bounds.js';
import type { TimelineMark } from './timeline.js';

/** Request ids hold only the low 16 bits of a member's id. */
export const toMemberBits = (id: bigint | number): number => Number(BigInt(id) & 0xffffn);

/** @param marks in the order of the WAL */
export function narrowByStarts(
  marks: readonly TimelineMark[],
  memberIds: readonly bigint[],
): readonly TimelineMark[] {
  const nextStarts = new Map<number | undefined, number | undefined>();
  let soleBits = memberIds.length === 1 ? memberIds.map(toMemberBits)[0] : undefined;
  let soleStartMs: number | undefined;
  let latestMs = Infinity;
  const narrowed = marks.toReversed().map((mark) => {
    const { kind, time, memberBits, facts } = mark;
    if (kind === 'start') {
      nextStarts.set(memberBits, time.earliestMs);
      soleStartMs = soleBits !== undefined && memberBits === soleBits ? time.earliestMs : undefined;
      return mark;
    }
    if (kind === 'membership') {
      soleBits = undefined;
      latestMs = Math.min(latestMs, (memberBits !== undefined && nextStarts.get(memberBits)) || Infinity);
    }
    // A sole member elects itself after its start, and only then announces the start.
    const earliestMs = kind === 'election' && facts.count === 1 ? soleStartMs : undefined;
    const bounds = narrowBounds(time, { earliestMs, latestMs });
    if (kind === 'election') {
      latestMs = Math.min(latestMs, earliestMs ?? Infinity);
      soleStartMs = undefined;
    }
    return { ...mark, time: bounds };
  });
  return narrowed.reverse();
}
