import type { MemberPeriod } from '../../result/recent/recent-past.js';
import type { MemberKey, ObservedRun, ObservedTerm, Silence, Span } from './observations.js';

export interface MemberObservations {
  readonly member: MemberKey;
  /** The member's own runs and silences, oldest first. */
  readonly runs: readonly ObservedRun[];
  readonly silences: readonly Silence[];
  /** The last probe to which the member responded. */
  readonly respondedMs?: number | undefined;
  readonly terms: readonly ObservedTerm[];
}

export const listReigns = (terms: readonly ObservedTerm[]) =>
  terms.flatMap(({ leaderId, elected, heldUntilMs: toMs }) =>
    leaderId === undefined || elected.latestMs === undefined || toMs === undefined
      ? []
      : { leaderId, fromMs: elected.latestMs, toMs },
  );

/**
 * Returns the proven periods of a member within the hour.
 * @param outages the times during which it was down before a start
 */
export function listPeriods(
  { member, runs, silences, terms }: MemberObservations,
  outages: readonly Span[],
  hour: Span,
): readonly MemberPeriod[] {
  const reigns = listReigns(terms);
  const silentUntilMs = silences.at(-1)?.toMs ?? 0;
  const last = runs.at(-1);
  const stops = [
    ...outages,
    ...(last?.downUntilMs === undefined
      ? []
      : [{ fromMs: last.toMs, toMs: Math.min(last.downUntilMs, silentUntilMs) }]),
  ];
  const findState = (atMs: number): MemberPeriod['state'] | undefined => {
    const covers = ({ fromMs, toMs }: Span): boolean => fromMs <= atMs && atMs < toMs;
    const isUp = runs.some(covers);
    if (silences.some(covers) || (!isUp && stops.some(covers))) {
      // A process that has outlasted a silence was only out of reach, or frozen.
      return isUp ? 'up' : 'down';
    }
    const leaderId = reigns.findLast(covers)?.leaderId;
    if (leaderId === member) {
      return 'leader';
    }
    if (!isUp) {
      return undefined;
    }
    return leaderId === undefined ? 'up' : 'follower';
  };
  const edges = [hour, ...runs, ...silences, ...stops, ...reigns]
    .flatMap(({ fromMs, toMs }) => [fromMs, toMs])
    .filter((atMs) => atMs >= hour.fromMs && atMs <= hour.toMs)
    .sort((one, other) => one - other);
  const periods: MemberPeriod[] = [];
  for (const [index, toMs] of edges.entries()) {
    const fromMs = edges[index - 1] ?? toMs;
    const state = fromMs < toMs ? findState(fromMs) : undefined;
    const last = periods.at(-1);
    if (last !== undefined && last.state === state && last.toMs === fromMs) {
      periods[periods.length - 1] = { ...last, toMs };
    } else if (state !== undefined) {
      periods.push({ state, fromMs, toMs });
    }
  }
  return periods;
}
