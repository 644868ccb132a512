import type { Reach } from '../../../../node-core/offline/history/log-history.js';
import type { Json } from '../../../base/text/json-output.js';
import { calendarDay, clockTime, dayMs, formatNumber } from '../../../base/text/quantities.js';
import type { LogOrigin } from '../moment.js';
import { narrowBracket, type RevisionSample } from '../revision-clock.js';
import type { LogTicks } from './log-clock.js';
import type { Past } from './past.js';

/** How far back the WAL goes, as far as it was read. */
export interface HistoryExtent {
  readonly oldestRevision: number;
  /** False while older parts of the WAL are unread. */
  readonly isWhole: boolean;
  /** A time that the WAL reaches. `isFirst` if it begins about then. Unless `isWhole`, only its files show that. */
  readonly since: { readonly atMs: number; readonly isFirst: boolean } | undefined;
}

/** A sample within this many revisions of the oldest revision dates the beginning. */
const nearRevisions = 64;

/** Dates the beginning of the WAL without reading more of it. Call it after a read of `past`. */
export async function findExtent(
  past: Past,
  openTicks: () => Promise<LogTicks>,
  signal: AbortSignal,
): Promise<HistoryExtent> {
  const reach = await past.readReach(Number.MAX_SAFE_INTEGER, signal);
  const { oldestRevision, isWhole, oldestFileEndMs: atMs } = reach;
  if (!isWhole) {
    return { oldestRevision, isWhole, since: atMs === undefined ? undefined : { atMs, isFirst: false } };
  }
  const first = await findFirstSample(reach, await openTicks());
  const isFirst = first !== undefined && first.revision - oldestRevision <= nearRevisions;
  return { oldestRevision, isWhole, since: first && { atMs: first.atMs, isFirst } };
}

async function findFirstSample(
  { oldestRevision, newestRevision }: Reach,
  ticks: LogTicks,
): Promise<RevisionSample | undefined> {
  for (let step = 0; ; step = Math.max(1, 2 * step)) {
    const revision = Math.min(oldestRevision + step, newestRevision);
    const tick = await ticks.at(revision);
    if (tick !== undefined && tick.revision >= oldestRevision) {
      const before = { revision: oldestRevision + Math.floor(step / 2), atMs: Number.NEGATIVE_INFINITY };
      return (await narrowBracket({ before, after: tick }, before.atMs, ticks.at)).after;
    }
    if (revision === newestRevision) {
      return undefined;
    }
  }
}

const weekdays = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];

/** `14:02` today, `Tue 14:02` within a week, else `2026-11-21 14:02`. */
function formatMinute(atMs: number, nowMs: number): string {
  const time = clockTime(atMs).slice(0, 5);
  if (calendarDay(atMs) === calendarDay(nowMs)) {
    return time;
  }
  const isThisWeek = atMs < nowMs && nowMs - atMs < 6 * dayMs;
  return `${isThisWeek ? weekdays[new Date(atMs).getDay()] : calendarDay(atMs)} ${time}`;
}

/** For example, `history since Tue 14:02, from this host's WAL`. */
export function describeOrigin(extent: HistoryExtent, isFile: boolean, nowMs: number): LogOrigin {
  const { oldestRevision, isWhole, since } = extent;
  const log = nameLog(isFile);
  const start = since === undefined ? `rev ${formatNumber(oldestRevision)}` : formatMinute(since.atMs, nowMs);
  if (!isWhole && since !== undefined) {
    return { text: `history ${log}, whose files go back to before ${start}`, since: `files since ${start}` };
  }
  const short = `since ${start}${(since?.isFirst ?? isWhole) ? '' : ' or earlier'}`;
  return { text: `history ${short}, ${log}`, since: short };
}

export const nameLog = (isFile: boolean): string =>
  isFile ? "from the data directory's WAL" : "from this host's WAL";

export function extentJson({ oldestRevision, isWhole, since }: HistoryExtent): {
  readonly [name: string]: Json | undefined;
} {
  return { oldestRevision, wholeLogRead: isWhole, since: since && new Date(since.atMs).toISOString() };
}
