/** Draws an event of the recent past, for Overview and Members. */

import { fitRight } from '../../base/text/cells.js';
import { clockTime, unknownText } from '../../base/text/quantities.js';
import type { Row, Tone } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { formatDatedTime } from '../../keyspace/history/timeline/time-bounds.js';
import type { TimeBounds } from '../../keyspace/history/timeline/timeline.js';
import type { RecentEvent } from '../../triage/result/recent/recent-past.js';

/** An event is over, so none has the sign of a critical finding. */
const signs: Readonly<Record<RecentEvent['kind'], readonly [sign: string, tone: Tone]>> = {
  stop: ['▲', 'warning'],
  restart: ['▲', 'warning'],
  alarm: ['▲', 'warning'],
  incident: ['▲', 'warning'],
  restore: ['▲', 'warning'],
  start: ['•', 'plain'],
  election: ['•', 'plain'],
  membership: ['•', 'plain'],
  rollout: ['•', 'plain'],
};

const timeWidth = '~10:42:07'.length;

/** Bounds that are this close are shown as one time. */
const closeMs = 15_000;

/** `10:42:07` is exact, `~10:42:07` an estimate, `<10:42:07` the latest and `>10:42:07` the earliest possible time. */
function formatTime({ earliestMs = Number.NEGATIVE_INFINITY, latestMs }: TimeBounds): string {
  if (latestMs === undefined) {
    return Number.isFinite(earliestMs) ? `>${clockTime(earliestMs)}` : unknownText;
  }
  const spreadMs = latestMs - earliestMs;
  if (spreadMs > closeMs) {
    return `<${clockTime(latestMs)}`;
  }
  return `${spreadMs === 0 ? '' : '~'}${clockTime(earliestMs + spreadMs / 2)}`;
}

/** @param dayMs a time of the present day */
export function eventRow({ kind, text, cause, time }: RecentEvent, dayMs: number): Row {
  const [sign, tone] = signs[kind];
  const { earliestMs, latestMs = earliestMs } = time;
  const isSpread = earliestMs !== undefined && latestMs !== undefined && latestMs - earliestMs > closeMs;
  return [
    span(`${fitRight(formatTime(time), timeWidth)} `, 'dim'),
    span(`${sign} `, tone),
    span(text, 'plain', true),
    ...(cause === undefined ? [] : [span(`: ${cause}`)]),
    ...(isSpread ? [span(`, not before ${formatDatedTime(earliestMs, dayMs)}`, 'dim')] : []),
  ];
}

export const isOfMembers = ({ kind }: RecentEvent): boolean => kind !== 'rollout' && kind !== 'incident';
