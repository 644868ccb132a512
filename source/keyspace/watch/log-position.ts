import type { LogEntry } from './log-entry.js';
import type { WatchLogView } from './watch-log.js';

/** A place between two changes. Unlike the number of an entry, it stays valid when the log is read again. */
export interface LogPosition {
  readonly revision: number;
  readonly atMs: number;
}

/** Returns the position after all changes so far. */
export function findLogEnd(log: WatchLogView, nowMs: number): LogPosition {
  let revision = 0;
  let atMs = nowMs;
  for (let number = log.next - 1; number >= log.first; number -= 1) {
    const entry = log.peek(number);
    atMs = Math.max(atMs, entry?.atMs ?? 0);
    if (entry?.kind === 'change' || entry?.kind === 'started') {
      revision = Math.max(revision, entry.revision);
      // Older entries have higher revisions only before a restore.
      if (entry.kind === 'change' && log.lastGap === undefined) {
        break;
      }
    }
  }
  return { revision, atMs };
}

/** The time counts too, because the revision can go back after a restore. */
export function isBefore(entry: LogEntry, { revision, atMs }: LogPosition): boolean {
  if (entry.kind !== 'change') {
    return entry.atMs <= atMs;
  }
  return entry.revision <= revision && (entry.isReplayed === true || entry.atMs <= atMs);
}

/** "Clear" hides only changes. A gap, like every other mark of the watch, stays in view. */
export const isCleared = (entry: LogEntry, cleared: LogPosition | undefined): boolean =>
  cleared !== undefined && entry.kind === 'change' && isBefore(entry, cleared);
