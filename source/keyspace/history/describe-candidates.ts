import { calendarDay, clockTime, formatNumber } from '../../base/text/quantities.js';
import type { Candidates } from './moment.js';
import { formatDatedTime } from './timeline/time-bounds.js';

export const formatDayAndTime = (atMs: number): string => `${calendarDay(atMs)} ${clockTime(atMs)}`;

/** The beginning of a sentence that says what is known about the revision of a time. */
export const describeCandidates = ({
  earliest,
  latestRevision,
  atMs,
  beforeMs,
  afterMs,
}: Candidates): string =>
  `The revision at ${formatDayAndTime(atMs)} is not known: it is one from ${formatNumber(earliest.revision)} to ${formatNumber(latestRevision)}, which have no times between ${formatDatedTime(beforeMs, atMs)} and ${formatDatedTime(afterMs, atMs)}`;
