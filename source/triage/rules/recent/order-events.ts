/** Orders events by their times, and by the timeline where a time is only a bound. */

import { narrowBounds } from '../../../keyspace/history/timeline/time-bounds.js';
import type { TimeBounds, TimelineMark } from '../../../keyspace/history/timeline/timeline.js';
import { quorumSize } from '../../evidence/cluster/responding-members.js';
import { isStart, type RecentEvent } from '../../result/recent/recent-past.js';
import type { Span } from './observations.js';

interface Order {
  readonly marks: readonly TimelineMark[];
  readonly memberCount: number;
  /** The times during which the cluster provably wrote nothing. */
  readonly outages: readonly Span[];
}

/** Returns the events with narrower times, oldest first. */
export function orderEvents(events: readonly RecentEvent[], order: Order): readonly RecentEvent[] {
  const places = new Map(order.marks.map((mark, index) => [mark, index]));
  const findPlace = ({ mark }: RecentEvent): number => (mark && places.get(mark)) ?? -1;
  const logged = events
    .filter((event) => findPlace(event) >= 0)
    .sort((one, other) => findPlace(one) - findPlace(other))
    .map((event) => (isStart(event) ? event : { ...event, time: avoidOutages(event.time, order.outages) }));
  const others = events
    .filter((event) => findPlace(event) < 0)
    .map((event) => ({ event, sortMs: event.time.latestMs ?? Number.MAX_SAFE_INTEGER }));
  return [...placeLogged(logged, order.memberCount), ...others]
    .sort((one, other) => one.sortMs - other.sortMs)
    .map(({ event }) => event);
}

function avoidOutages(time: TimeBounds, outages: readonly Span[]): TimeBounds {
  const find = (atMs = Number.NaN) => outages.find(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);
  const [first, last] = [find(time.earliestMs), find(time.latestMs)];
  return first === last ? time : narrowBounds(time, { earliestMs: first?.toMs, latestMs: last?.fromMs });
}

/** An event sorts before all that follow it in the timeline, unless its own time proves that it is later. */
function placeLogged(logged: readonly RecentEvent[], memberCount: number) {
  const starters = new Set<number | undefined>();
  // The WAL dates a start a little later than the process does, and bounds earlier events by that time.
  const startTimes = new Map<number | undefined, number>();
  let latestMs = Infinity;
  let nextMs = Number.MAX_SAFE_INTEGER;
  let nextStartMs = nextMs;
  const placed = logged.toReversed().map((event) => {
    if (isStart(event)) {
      const sortMs = event.time.latestMs ?? nextMs;
      starters.add(event.mark?.memberBits);
      nextStartMs = Math.min(nextStartMs, sortMs);
      startTimes.set(event.mark?.time.latestMs, sortMs);
      return { event, sortMs };
    }
    latestMs = Math.min(latestMs, startTimes.get(event.time.latestMs) ?? Infinity);
    const time = narrowBounds(event.time, { earliestMs: undefined, latestMs });
    // The members that start a cluster announce themselves only after they have elected a leader.
    const isAfterStarts = event.kind === 'election' && starters.size >= quorumSize(memberCount);
    const limitMs = Math.min(time.latestMs ?? nextMs, nextMs, isAfterStarts ? nextMs : nextStartMs);
    const sortMs = limitMs > (time.earliestMs ?? 0) ? limitMs : (time.earliestMs ?? 0) + 1;
    latestMs = time.latestMs ?? latestMs;
    nextMs = Math.min(sortMs, nextStartMs);
    starters.clear();
    return { event: { ...event, time }, sortMs };
  });
  return placed.reverse();
}
