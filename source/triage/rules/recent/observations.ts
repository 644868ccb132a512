/** One source's observations of the members' processes and of the terms. Times are wall times of this host. */

import { narrowBounds } from '../../../keyspace/history/timeline/time-bounds.js';
import type { TimeBounds, TimelineMark } from '../../../keyspace/history/timeline/timeline.js';
import type { MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';

/** A member's id, or the label of an endpoint whose member is not known. */
export type MemberKey = bigint | string;

export const keyOf = (member: MemberEvidence): MemberKey => member.id ?? memberLabel(member);

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A time during which a member did not respond to the inspector or to this host's member, or by its own log. */
export interface Silence extends Span {
  readonly member: MemberKey;
  readonly witness: 'probe' | 'peer' | 'self';
  /** It may have begun this long before `fromMs`. */
  readonly lateMs?: number | undefined;
}

/** One process of a member, and the time during which it provably ran. */
export interface ObservedRun extends Span {
  readonly member: MemberKey;
  /** True if the process started at `fromMs`. Otherwise it started at an unknown time before. */
  readonly hasStart: boolean;
  /** True if this source proves an earlier run. */
  readonly isRestart?: boolean | undefined;
  /** True if its host has booted since the run before it. */
  readonly hasRebooted?: boolean | undefined;
  /** Why the process ended at `toMs`. */
  readonly cause?: string | undefined;
  /** The supervisor's next start, or infinity. Only set if the end is known. */
  readonly downUntilMs?: number | undefined;
  readonly mark?: TimelineMark | undefined;
}

/** A term that had a leader. */
export interface ObservedTerm {
  readonly term: number;
  readonly leaderId: bigint | undefined;
  readonly elected: TimeBounds;
  /** The last time at which a member had this leader. */
  readonly heldUntilMs?: number | undefined;
  readonly mark?: TimelineMark | undefined;
}

export interface PastObservations {
  /** The runs of each member are in their order. */
  readonly runs: readonly ObservedRun[];
  readonly terms: readonly ObservedTerm[];
}

/** Sources differ by this much about one start: the kernel gives the time of its boot in whole seconds. */
const startSlackMs = 2_500;

/** `added` may be a later observation, or begin in the middle of a run. */
function isSameRun(known: ObservedRun, added: ObservedRun): boolean {
  if (known.member !== added.member) {
    return false;
  }
  if (known.hasStart && added.hasStart && Math.abs(known.fromMs - added.fromMs) <= startSlackMs) {
    return true;
  }
  // The WAL has the time at which a process had opened its database.
  const slackMs = added.hasStart && added.mark === undefined ? startSlackMs : 0;
  return known.fromMs <= added.toMs && known.toMs >= added.fromMs + slackMs;
}

function joinRuns(known: ObservedRun, added: ObservedRun): ObservedRun {
  const isKept = known.hasStart || (!added.hasStart && known.fromMs <= added.fromMs);
  const { fromMs, hasStart } = isKept ? known : added;
  // A process that was seen after its logged end is still stopping.
  const hasEnded = known.cause !== undefined && added.toMs <= known.toMs + startSlackMs;
  const { toMs, cause, downUntilMs } = hasEnded || known.toMs > added.toMs ? known : added;
  const isRestart = known.isRestart || added.isRestart;
  const [mark, hasRebooted] = [known.mark ?? added.mark, known.hasRebooted || added.hasRebooted];
  return { member: known.member, fromMs, hasStart, toMs, cause, downUntilMs, isRestart, hasRebooted, mark };
}

const joinTerms = (known: ObservedTerm, added: ObservedTerm): ObservedTerm => ({
  term: known.term,
  leaderId: known.leaderId ?? added.leaderId,
  elected: narrowBounds(known.elected, added.elected),
  heldUntilMs: Math.max(known.heldUntilMs ?? 0, added.heldUntilMs ?? 0) || undefined,
  mark: known.mark ?? added.mark,
});

/** Joins what two sources say about the same run or term. The times of `known` are trusted more. */
export function joinObservations(known: PastObservations, added: PastObservations): PastObservations {
  const runs = [...known.runs];
  for (const run of added.runs) {
    const index = known.runs.findLastIndex((each) => isSameRun(each, run));
    const same = runs[index];
    runs[same === undefined ? runs.length : index] = same === undefined ? run : joinRuns(same, run);
  }
  const terms = Map.groupBy([...known.terms, ...added.terms], ({ term }) => term);
  return {
    runs: runs.sort((one, other) => one.fromMs - other.fromMs),
    terms: [...terms.values()]
      .map((same) => same.reduce(joinTerms))
      .sort((one, other) => one.term - other.term),
  };
}

/** A peer notices a silence up to this much later than a probe. */
const noticeMs = 5_000;

export const overlaps = (one: Silence, other: Silence): boolean =>
  one.member === other.member && one.fromMs <= other.toMs + noticeMs && other.fromMs <= one.toMs + noticeMs;

/**
 * Joins the silences of the log to those of the probes, oldest first.
 * @param logged a silence that lasts has no end. It counts only if the probes find the member silent too
 */
export function joinSilences(probed: readonly Silence[], logged: readonly Silence[]): readonly Silence[] {
  const extended = probed.map((silence) => {
    const earlier = logged.filter(
      (each) => overlaps(each, silence) && probed.find((other) => overlaps(each, other)) === silence,
    );
    const first = earlier.find(({ fromMs }) => fromMs < silence.fromMs);
    return first === undefined ? silence : { ...silence, fromMs: first.fromMs, lateMs: first.lateMs };
  });
  const others = logged.filter(
    (each) => each.toMs < Infinity && !probed.some((silence) => overlaps(each, silence)),
  );
  return [...extended, ...others].sort((one, other) => one.fromMs - other.fromMs);
}
