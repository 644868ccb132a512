/** Draws an event of the recent past, for Overview and Members. */

import { fitRight } from '../../base/text/cells.js';
import { clockTime, minuteMs, secondMs, unknownText } from '../../base/text/quantities.js';
import type { Row } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import type { TimeBounds } from '../../keyspace/history/timeline/timeline.js';
import type { RecentEvent } from '../../triage/result/recent/recent-past.js';

/** An event is over, so none has the sign of a critical finding. */
const warnings: readonly RecentEvent['kind'][] = [
  'outage',
  'stop',
  'restart',
  'alarm',
  'incident',
  'restore',
];

const [timeWidth, ageWidth] = ['~10:42:07'.length, '<59m'.length];

/** The middle of wider bounds would be a guess. */
const estimateMaxMs = 4 * minuteMs;

/** Ages are in whole minutes, so that they change the screen once a minute at most. */
function formatMinutes(ageMs: number): string {
  if (ageMs >= 100 * minuteMs) {
    return '';
  }
  return ageMs < minuteMs ? '<1m' : `${Math.floor(ageMs / minuteMs)}m`;
}

/** `10:42:07` is exact, and `~10:42:07` an estimate. A time that is hardly known has only its greatest age. */
function formatTime({ earliestMs = -Infinity, latestMs = Infinity }: TimeBounds, nowMs: number) {
  const spreadMs = Math.min(latestMs, nowMs) - earliestMs;
  if (spreadMs > estimateMaxMs) {
    const age = formatMinutes(nowMs - earliestMs + minuteMs);
    return { time: unknownText, age: age && `<${age}` };
  }
  const atMs = earliestMs + Math.max(0, spreadMs) / 2;
  return { time: `${spreadMs < secondMs ? '' : '~'}${clockTime(atMs)}`, age: formatMinutes(nowMs - atMs) };
}

/** @param indent the cells before the sign of an unfolded part */
export function eventRow(event: RecentEvent, nowMs: number, indent = 0): Row {
  const { kind, text, cause, result, mark } = event;
  // An outage that was noticed late stands at the time when it was noticed.
  const { earliestMs = event.endMs && (event.time.latestMs ?? 0) - secondMs, latestMs } = event.time;
  const { time, age } = formatTime({ earliestMs, latestMs }, nowMs);
  const isWarning = warnings.includes(kind) && !mark?.isCleared && !mark?.isBrief;
  const tone = kind === 'routine' ? 'dim' : 'plain';
  return [
    span(`${fitRight(time, timeWidth)} ${fitRight(age, ageWidth)} ${' '.repeat(indent)}`, 'dim'),
    isWarning ? span('▲ ', 'warning') : span('• ', tone),
    span(text, tone, kind !== 'routine' && indent === 0),
    ...(cause === undefined ? [] : [span(`: ${cause}`)]),
    ...(result === undefined ? [] : [span(`; ${result}`)]),
  ];
}

/** A row below an event, which begins where its parts begin. */
export const detailRow = (text: string): Row => [
  span(`${' '.repeat(timeWidth + ageWidth + 4)}${text}`, 'dim'),
];

const objectKinds: readonly RecentEvent['kind'][] = ['rollout', 'incident', 'change', 'routine'];

export const isOfMembers = ({ kind }: RecentEvent): boolean => !objectKinds.includes(kind);
