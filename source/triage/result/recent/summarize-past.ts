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

/** `45s ago`, `about 10s ago`, `between 5m and 30s ago`. */
function formatAgo({ earliestMs = 0, latestMs = Infinity }: TimeBounds, nowMs: number): string {
  const [oldMs, youngMs] = [nowMs - earliestMs, Math.max(0, nowMs - latestMs)];
  const format = (ageMs: number): string => formatAge(Math.max(secondMs, ageMs));
  if (oldMs - youngMs <= Math.max(10 * secondMs, oldMs / 4)) {
    return `${earliestMs === latestMs ? '' : 'about '}${format((oldMs + youngMs) / 2)} ago`;
  }
  return youngMs < secondMs
    ? `within the last ${format(oldMs)}`
    : `between ${format(oldMs)} and ${format(youngMs)} ago`;
}

/** Lists the events that are provably recent, oldest first. Routine and the beginning of a new cluster are no news. */
const listNews = ({ events, fromMs }: RecentPast): readonly RecentEvent[] =>
  events.filter(
    ({ kind, time, endMs, isMinor }) =>
      (endMs ?? time.earliestMs ?? 0) >= fromMs && kind !== 'routine' && !isMinor,
  );

/** Returns the text so that an age can follow it. A list of details ends with a comma. */
function leadToAge({ text, endMs, isRepeated }: RecentEvent): string {
  if (isRepeated === true) {
    return `${text}, last`;
  }
  if (endMs !== undefined) {
    return `${text}, starting`;
  }
  return /[:,(→]/u.test(text) ? `${text},` : text;
}

/** A narrow line keeps its age. */
function formatEvent(event: RecentEvent, nowMs: number, width: number): string {
  const { time, endMs, cause, result } = event;
  const isOpen = endMs !== undefined && time.earliestMs === undefined;
  const ago = isOpen
    ? `${formatAge(nowMs - (time.latestMs ?? endMs))} ago or earlier`
    : formatAgo(time, nowMs);
  const rest = `${cause === undefined ? '' : ` (${cause})`}${result === undefined ? '' : `; ${result}`}`;
  return cutEnd(`${cutEnd(leadToAge(event), width - cellWidth(ago) - 1)} ${ago}${rest}`, width);
}

interface SummaryRoom {
  readonly width?: number;
  /** Infinity to list all events. */
  readonly rows?: number;
  /** Says how to see the events without room. */
  readonly hint: string;
}

/** Returns lines, oldest first. The first line counts the events without room, unless there is only one row. */
export function summarizePast(past: RecentPast, nowMs: number, room: SummaryRoom): readonly string[] {
  const { width = Infinity, rows = summaryLinesMax, hint } = room;
  const news = listNews(past);
  const fitting = rows === Infinity ? rows : Math.min(eventsMax, rows);
  const shown = chooseEvents(news, news.length > fitting && rows > 1 ? Math.min(fitting, rows - 1) : fitting);
  const left = news.length - shown.length;
  return [
    ...(left > 0 && rows > 1 ? [`${formatCount(left, 'more event')} in the last hour: ${hint}`] : []),
    ...shown.map((event) => formatEvent(event, nowMs, width)),
  ];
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
