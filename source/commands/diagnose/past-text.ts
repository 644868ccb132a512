/** The lines about the last hour at the end of a diagnosis. */

import type { CommandFlags } from '../../messages/command-flags.js';
import { commandText } from '../../messages/command-text.js';
import { onExamined } from '../../messages/typed-command.js';
import type { RecentPast } from '../../triage/result/recent/recent-past.js';
import {
  describeShortWal,
  pastSign,
  summarizePast,
  summaryLinesMax,
} from '../../triage/result/recent/summarize-past.js';

export interface RecentView {
  readonly past: RecentPast;
  readonly nowMs: number;
  /** How the read of this host's WAL has ended. `partial` is its limit of size, and `late` its limit of time. */
  readonly wal: 'read' | 'partial' | 'late' | 'failed' | 'not-read';
}

/** The summary, and the line about the WAL. */
export const pastLinesMax = summaryLinesMax + 1;

function describeWal({ past, nowMs, wal }: RecentView): string | undefined {
  switch (wal) {
    case 'failed':
      return 'the WAL could not be read';
    case 'late':
      return 'the WAL was not read in time';
    case 'partial':
      return describeShortWal(past, nowMs);
    default:
      return undefined;
  }
}

/**
 * Returns the lines, oldest first. The line about the WAL never replaces the only event, and its command is not cut.
 * @param rows infinity to list all events
 */
export function listPast(
  recent: RecentView,
  commandFlags: CommandFlags,
  { columns = Infinity, rows }: { readonly columns?: number | undefined; readonly rows: number },
): readonly string[] {
  const gap = describeWal(recent);
  const notes =
    gap === undefined ? [] : [`${gap}; for more: ${commandText(onExamined('timeline'), commandFlags)}`];
  const room = { width: columns - 2, rows: Math.max(1, rows - notes.length), hint: '--all shows all' };
  const lines = [...notes, ...summarizePast(recent.past, recent.nowMs, room)];
  return lines.slice(Math.max(0, lines.length - rows)).map((line) => `${pastSign} ${line}`);
}
