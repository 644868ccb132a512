import type { LoggedChange } from './log-entry.js';
import { logLimits } from './log-limits.js';
import { markReplayed } from './logged-change.js';
import type { LogEntries } from './watch-log.js';

type KnownTime = Pick<LoggedChange, 'atMs' | 'isReplayed' | 'writtenAfterMs'>;

const revisionsMax = 2 * logLimits.entries;

/** Keeps the times that earlier logs have shown, because etcd cannot tell them again. */
export class KnownTimes {
  #times = new Map<number, KnownTime>();

  /** Takes the times of a log since its last break. */
  remember(log: LogEntries): void {
    for (let number = log.next - 1; number >= log.first; number -= 1) {
      const entry = log.peek(number);
      if (entry?.kind === 'reset' && entry.discontinuity.kind === 'broken') {
        break;
      }
      if (entry?.kind === 'change' && entry.isReplayed !== true) {
        this.#times.set(entry.revision, { atMs: entry.atMs });
      } else if (entry?.kind === 'change' && entry.writtenAfterMs !== undefined) {
        const { revision, atMs, writtenAfterMs } = entry;
        this.#times.set(revision, { atMs, isReplayed: true, writtenAfterMs });
      }
    }
    if (this.#times.size > revisionsMax) {
      this.#times = new Map([...this.#times].sort(([one], [other]) => one - other).slice(-revisionsMax));
    }
  }

  /** Revisions repeat after a break. */
  forget(): void {
    this.#times.clear();
  }

  /** Gives a change that was read again the time at which it was seen live, or else the best estimate. */
  date(change: LoggedChange, writtenAfterMs: number | undefined): LoggedChange {
    const known = this.#times.get(change.revision);
    if (known === undefined || known.isReplayed === true) {
      return markReplayed(change, known?.writtenAfterMs ?? writtenAfterMs);
    }
    const { isReplayed: _replayed, writtenAfterMs: _estimate, ...rest } = change;
    return { ...rest, atMs: known.atMs };
  }
}
