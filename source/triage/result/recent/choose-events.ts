import type { RecentEvent } from './recent-past.js';

/** A lower rank is more important. */
const ranks: Readonly<Record<RecentEvent['kind'], number>> = {
  outage: 0,
  stop: 0,
  restart: 0,
  restore: 0,
  alarm: 0,
  incident: 0,
  change: 1,
  rollout: 1,
  election: 1,
  membership: 1,
  start: 2,
  routine: 3,
};

const rank = ({ kind, isMinor }: RecentEvent): number => (isMinor ? ranks.routine : ranks[kind]);

/** Chooses the most important events, and among equally important events the newest. They keep their order. */
export function chooseEvents(ascending: readonly RecentEvent[], count: number): readonly RecentEvent[] {
  const chosen = new Set(
    ascending
      .toReversed()
      .sort((one, other) => rank(one) - rank(other))
      .slice(0, Math.max(0, count)),
  );
  return ascending.filter((event) => chosen.has(event));
}
