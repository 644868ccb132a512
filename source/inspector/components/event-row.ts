/** Draws an event of the recent past, for Overview and Members. */

import { fitRight } from '../../base/text/cells.js';
import { clockTime, minuteMs, secondMs, unknownText } from '../../base/text/quantities.js';
import type { Row, Tone } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { formatBounds } from '../../keyspace/history/timeline/time-bounds.js';
import type { TimeBounds } from '../../keyspace/history/timeline/timeline.js';
import type { RecentEvent } from '../../triage/recent/recent-past.js';

/** An event is over, so none has the sign of a critical finding. */
const signs: Readonly<Record<RecentEvent['kind'], readonly [sign: string, tone: Tone]>> = {
  stop: ['▲', 'warning'],
  restart: ['▲', 'warning'],
  alarm: ['▲', 'warning'],
  incident: ['▲', 'warning'],
  start: ['•', 'plain'],
  election: ['•', 'plain'],
  membership: ['•', 'plain'],
  rollout: ['•', 'plain'],
};

const timeWidth = '~10:42:07'.length;

/** `10:42:07` if it is known to the second, and `~10:42:07` to the minute. Undefined for wider bounds. */
function formatPoint({ earliestMs, latestMs }: TimeBounds): string | undefined {
  if (earliestMs === undefined || latestMs === undefined || latestMs - earliestMs > minuteMs) {
    return undefined;
  }
  return `${latestMs - earliestMs < secondMs ? '' : '~'}${clockTime(earliestMs)}`;
}

/** @param dayMs a time of the present day */
export function eventRow({ kind, text, cause, time }: RecentEvent, dayMs: number): Row {
  const [sign, tone] = signs[kind];
  const point = formatPoint(time);
  const isBounded = point === undefined && (time.earliestMs ?? time.latestMs) !== undefined;
  return [
    span(`${fitRight(point ?? unknownText, timeWidth)} `, 'dim'),
    span(`${sign} `, tone),
    span(text, 'plain', true),
    ...(isBounded ? [span(` ${formatBounds(time, dayMs)}`, 'dim')] : []),
    ...(cause === undefined ? [] : [span(`: ${cause}`)]),
  ];
}

export const isOfMembers = ({ kind }: RecentEvent): boolean => kind !== 'rollout' && kind !== 'incident';
