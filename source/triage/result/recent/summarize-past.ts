/** The few lines about the last hour below a verdict. */

import { cellWidth, cutEnd } from '../../../base/text/cells.js';
import { formatAge, formatCount, secondMs } from '../../../base/text/quantities.js';
import type { TimeBounds } from '../../../keyspace/history/timeline/timeline.js';
import { chooseEvents } from './choose-events.js';
import type { RecentEvent, RecentPast } from './recent-past.js';

/** Begins each line. It is the opposite of the arrow before the next step. */
export const pastSign = '←';

const eventsMax = 3;
/** The events, and the line about those without room. */
export const summaryLinesMax = eventsMax + 1;

/** Bounds that are at most this far apart, or a quarter of the age, are shown as one time. */
const closeBoundsMs = 10 * secondMs;

/** `45s ago`, `about 10s ago`, `within the last 5m`, `between 5m and 30s ago`. */
function formatAgo({ earliestMs = 0, latestMs }: TimeBounds, nowMs: number): string {
  const format = (ageMs: number): string => formatAge(Math.max(secondMs, ageMs));
  const ageMaxMs = nowMs - earliestMs;
  const ageMinMs = latestMs === undefined ? 0 : Math.max(0, nowMs - latestMs);
  if (earliestMs === latestMs) {
    return `${format(ageMaxMs)} ago`;
  }
  if (ageMaxMs - ageMinMs <= Math.max(closeBoundsMs, ageMaxMs / 4)) {
    return `about ${format((ageMaxMs + ageMinMs) / 2)} ago`;
  }
  if (ageMinMs < secondMs) {
    return `within the last ${format(ageMaxMs)}`;
  }
  return `between ${format(ageMaxMs)} and ${format(ageMinMs)} ago`;
}

/** Routine and the beginning of a new cluster are no news. Nor is an event without proof that it is recent. */
function isNews({ kind, time, endMs, isMinor }: RecentEvent, { fromMs }: RecentPast): boolean {
  if (kind === 'routine' || isMinor) {
    return false;
  }
  const provenMs = endMs ?? time.earliestMs;
  return provenMs !== undefined && provenMs >= fromMs;
}

/** Returns the text so that an age can follow it. */
function leadToAge({ text, endMs, isRepeated, hasDetails }: RecentEvent): string {
  if (isRepeated === true) {
    return `${text}, last`;
  }
  if (endMs !== undefined) {
    return `${text}, starting`;
  }
  return hasDetails === true ? `${text},` : text;
}

/** A narrow line keeps its age. */
function formatEvent(event: RecentEvent, nowMs: number, width: number): string {
  const { time, endMs, cause, result } = event;
  const hasUnknownStart = endMs !== undefined && time.earliestMs === undefined;
  const ago = hasUnknownStart
    ? `${formatAge(nowMs - (time.latestMs ?? endMs))} ago or earlier`
    : formatAgo(time, nowMs);
  const causeText = cause === undefined ? '' : ` (${cause})`;
  const resultText = result === undefined ? '' : `; ${result}`;
  const text = cutEnd(leadToAge(event), width - cellWidth(ago) - 1);
  return cutEnd(`${text} ${ago}${causeText}${resultText}`, width);
}

interface SummaryRoom {
  readonly width?: number;
  /** Infinity to list all events. */
  readonly rows?: number;
  /** Says how to see the events without room. */
  readonly hint: string;
}

function countShownEvents(events: number, rows: number): number {
  const listsAll = rows === Infinity;
  if (listsAll || events <= Math.min(eventsMax, rows)) {
    return events;
  }
  // One row counts the events without room, unless it is the only row.
  const eventRows = rows > 1 ? rows - 1 : rows;
  return Math.min(eventsMax, eventRows);
}

/** Returns lines, oldest first. The first line counts the events without room, unless there is only one row. */
export function summarizePast(past: RecentPast, nowMs: number, room: SummaryRoom): readonly string[] {
  const { width = Infinity, rows = summaryLinesMax, hint } = room;
  const news = past.events.filter((event) => isNews(event, past));
  const shown = chooseEvents(news, countShownEvents(news.length, rows));
  const lines = shown.map((event) => formatEvent(event, nowMs, width));
  const omitted = news.length - shown.length;
  if (omitted === 0 || shown.length >= rows) {
    return lines;
  }
  return [`${formatCount(omitted, 'more event')} in the last hour: ${hint}`, ...lines];
}

/** Says how far back a read of the WAL sees that has ended at its limit. Undefined if it covers the hour. */
export function describeShortWal({ sources, fromMs }: RecentPast, nowMs: number): string | undefined {
  const wal = sources.find(({ kind }) => kind === 'wal');
  if (wal?.fromMs === undefined) {
    return 'only the end of the WAL was read';
  }
  const age = formatAge(Math.max(secondMs, nowMs - wal.fromMs));
  return wal.fromMs > fromMs ? `only the WAL's last ${age} was read` : undefined;
}
