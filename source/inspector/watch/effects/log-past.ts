import type { ByteString } from '../../../base/bytes/byte-string.js';
import { hourMs } from '../../../base/text/quantities.js';
import type { EarlierChanges } from '../../../keyspace/watch/earlier-changes.js';
import { KnownTimes } from '../../../keyspace/watch/known-times.js';
import type { LogEntry } from '../../../keyspace/watch/log-entry.js';
import type { LogLimits } from '../../../keyspace/watch/log-limits.js';
import { countBytes } from '../../../keyspace/watch/packed-changes.js';
import type { WatchLog } from '../../../keyspace/watch/watch-log.js';
import { perSession } from '../../effects/per-session.js';
import { getReadableKeys } from '../../effects/readable-keys.js';
import { getRecentPast } from '../../effects/recent-past.js';
import type { Services } from '../../effects/services.js';

export const getKnownTimes = perSession(() => new KnownTimes());

/** One read leaves most of the log to the new changes, and to the next read. */
const readLimits: LogLimits = { entries: 4_000, bytes: 6_000_000 };
const changesAtOnce = 300;
const fullText = 'the list is full';

/** Puts the changes before a log's beginning into it: first as it opens, and then whenever the operator asks for more. */
export class LogPast {
  readonly #services: Services;
  readonly #log: WatchLog;
  readonly #prefix: ByteString;
  readonly #onExtended: () => void;
  /** Earlier entries get this time, so that the times of the entries ascend. */
  readonly #openedMs: number;
  /** The log has the changes after this revision. */
  #after: number;
  /** The watches of a limited user begin at different revisions, so some deliver changes from before the opening. */
  readonly #mayRepeat: boolean;
  #phase: 'idle' | 'reading' | 'failed' | 'ended' = 'idle';

  constructor(
    services: Services,
    log: WatchLog,
    beginning: { readonly prefix: ByteString; readonly after: number },
    onExtended: () => void,
  ) {
    this.#services = services;
    this.#log = log;
    this.#prefix = beginning.prefix;
    this.#after = beginning.after;
    this.#onExtended = onExtended;
    this.#openedMs = services.nowMs();
    this.#mayRepeat = getReadableKeys(services).spans !== undefined;
  }

  readLastHour(): void {
    this.#read(hourMs);
  }

  readMore(): void {
    this.#read(undefined);
  }

  retry(): void {
    if (this.#phase === 'failed') {
      this.readLastHour();
    }
  }

  /** @param reason a clause for the edge, if the log stays on the screen */
  end(reason?: string): void {
    if (reason !== undefined && this.#phase !== 'ended') {
      this.#setEdge(reason);
    }
    this.#phase = 'ended';
  }

  #read(spanMs: number | undefined): void {
    const { room } = this.#log;
    if (this.#phase === 'reading' || this.#phase === 'ended' || room.entries === 0) {
      return;
    }
    this.#phase = 'reading';
    getRecentPast(this.#services).readChanges({
      toRevision: this.#after,
      prefix: this.#prefix,
      count: changesAtOnce,
      spanMs,
      nowMs: this.#openedMs,
      limits: {
        entries: Math.min(room.entries, readLimits.entries),
        bytes: Math.min(room.bytes, readLimits.bytes),
      },
      onRead: (changes) => this.#phase === 'reading' && this.#take(changes),
      onFailure: (reason) => {
        if (this.#phase === 'reading') {
          this.#phase = 'failed';
          this.#setEdge(`older changes were not read: ${reason}`);
        }
      },
    });
  }

  #take({ edge, entries }: EarlierChanges): void {
    const known = getKnownTimes(this.#services);
    const added = (this.#mayRepeat ? this.#dropRepeated(entries) : entries).map((entry) =>
      entry.kind === 'change' ? known.date(entry, entry.writtenAfterMs) : entry,
    );
    const bytes = added.reduce((sum, entry) => sum + (entry.kind === 'change' ? countBytes(entry) : 0), 0);
    // New changes have come meanwhile.
    const { room } = this.#log;
    const isStuck = edge.revision === this.#after && edge.limit === undefined;
    if (added.length >= room.entries || bytes > room.bytes || isStuck) {
      this.end(fullText);
      return;
    }
    this.#after = edge.revision;
    this.#phase = edge.limit === undefined ? 'idle' : 'ended';
    this.#log.prepend([
      { ...edge, sinceMs: edge.sinceMs ?? (added.length === 0 ? this.#log.edge?.sinceMs : undefined) },
      ...added,
    ]);
    this.#onExtended();
  }

  #dropRepeated(entries: readonly LogEntry[]): readonly LogEntry[] {
    const log = this.#log;
    const delivered = new Set<string>();
    for (let number = log.first; number < log.next && log.replayed === 0; number += 1) {
      const entry = log.peek(number);
      if (entry?.kind === 'change' && entry.revision <= this.#after) {
        delivered.add(`${entry.revision} ${entry.key}`);
      }
    }
    return entries.filter(
      (entry) => entry.kind !== 'change' || !delivered.has(`${entry.revision} ${entry.key}`),
    );
  }

  #setEdge(limit: string): void {
    const log = this.#log;
    if (log.room.entries > 0) {
      log.prepend([
        {
          kind: 'edge',
          atMs: this.#openedMs,
          revision: this.#after,
          sinceMs: log.edge?.sinceMs,
          limit,
        },
      ]);
      this.#onExtended();
    }
  }
}

/** Fills a log whose watch was never created with the last changes of this host's stopped member. */
export function readStoppedPast(
  services: Services,
  request: { readonly dataDirectory: string; readonly prefix: ByteString },
  onRead: (entries: readonly LogEntry[]) => void,
): void {
  const atMs = services.nowMs();
  let isRead = false;
  void getRecentPast(services).readStopped(request.dataDirectory, {
    prefix: request.prefix,
    count: changesAtOnce,
    spanMs: hourMs,
    limits: readLimits,
    nowMs: atMs,
    onRead({ edge, entries }) {
      isRead = true;
      const end = {
        kind: 'history',
        atMs,
        text: "the data of this host's stopped member ends here",
      } as const;
      onRead([
        { ...edge, limit: edge.limit ?? 'open the data directory with --file for more' },
        ...entries,
        end,
      ]);
    },
    onFailure: (reason) =>
      isRead ||
      onRead([{ kind: 'history', atMs, text: `the last changes before the stop were not read: ${reason}` }]),
  });
}
