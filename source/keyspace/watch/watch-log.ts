import type { ByteString } from '../../base/bytes/byte-string.js';
import type { LogEdge, LogEntry, LoggedChange, LoggedMark } from './log-entry.js';
import { isGap } from './log-entry.js';
import { type LogLimits, logLimits } from './log-limits.js';
import { countBytes, PackedChanges } from './packed-changes.js';

/** The log of a watch: a ring buffer with the newest entries. */

/** Entries keep their numbers when the oldest are dropped, and when earlier entries are put before them. */
export interface LogEntries {
  /** The number of the oldest entry that is kept; equals `next` if there is none. */
  readonly first: number;
  /** The number that the next entry gets. */
  readonly next: number;
  /** The most entries that are kept. */
  readonly capacity: number;
  /** Returns an entry; undefined if it is not kept. */
  at(number: number): LogEntry | undefined;
  /**
   * Returns an entry whose values are only valid until the log gets another entry. `at` copies them, which
   * takes several times as long.
   */
  peek(number: number): LogEntry | undefined;
  /** Returns the noise rule that an entry matches, without reading the rest of it. */
  noiseAt(number: number): string | undefined;
}

/** The entries that a log had at one moment. It takes at most as much memory as the log. */
export interface FrozenLog extends LogEntries {
  /** Saves the log from copying further entries. Those that it drops afterwards are missing here too. */
  release(): void;
}

/** A log for reading. */
export interface WatchLogView extends LogEntries {
  /** The number of the first entry of the watch. The entries before it are the past that was read afterwards. */
  readonly start: number;
  /** Bytes of the keys and values that are kept. */
  readonly bytes: number;
  /** The number of all changes so far. */
  readonly changes: number;
  /** The number of changes that happened before the watch began. */
  readonly replayed: number;
  /** The number of changes that each noise rule matched. */
  readonly noise: ReadonlyMap<string, number>;
  /** The newest gap, even if its entry was dropped. */
  readonly lastGap: LoggedMark | undefined;
  /** True if the oldest entries were dropped to make room. */
  readonly hasDropped: boolean;
  /** Says how far back the log goes. Undefined until earlier changes were read, and once entries were dropped. */
  readonly edge: LogEdge | undefined;
  /** Returns the key of a change without reading the rest of it; undefined for a mark. */
  keyAt(number: number): ByteString | undefined;
  /** Keeps the present entries. An entry is copied only when the log drops it, so this takes no time. */
  freeze(): FrozenLog;
}

const findNoise = (entry: LogEntry): string | undefined => ('noise' in entry ? entry.noise : undefined);

/**
 * A ring buffer with bounded memory. It is mutable and copies the bytes that it keeps, so that a flood of
 * changes leaves nothing for the garbage collector.
 */
export class WatchLog implements WatchLogView {
  readonly start: number;
  readonly #limits: LogLimits;
  readonly #packed: PackedChanges;
  /** Marks by their numbers. All other entries are changes. */
  readonly #marks = new Map<number, LoggedMark>();
  /** The changes that were put before the packed changes, by their numbers. */
  readonly #earlier = new Map<number, LoggedChange>();
  #first: number;
  #next: number;
  #hasDropped = false;
  #changes = 0;
  #replayed = 0;
  readonly #noise = new Map<string, number>();
  #bytes = 0;
  #lastGap: LoggedMark | undefined;
  /** The number of the mark of the last break. */
  #breakAt = 0;
  /** For each frozen log: its `next`, and the entries that were dropped since, oldest first. */
  readonly #frozen = new Set<{ readonly next: number; readonly dropped: (LogEntry | undefined)[] }>();

  /** @param first the number of the first entry, which is also the most entries that can be put before it */
  constructor(limits: LogLimits = logLimits, first = 0) {
    this.start = first;
    this.#first = first;
    this.#next = first;
    this.#limits = limits;
    this.#packed = new PackedChanges(limits.bytes);
  }

  get first(): number {
    return this.#first;
  }

  get next(): number {
    return this.#next;
  }

  get capacity(): number {
    return this.#limits.entries;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get changes(): number {
    return this.#changes;
  }

  get replayed(): number {
    return this.#replayed;
  }

  get noise(): ReadonlyMap<string, number> {
    return this.#noise;
  }

  get lastGap(): LoggedMark | undefined {
    return this.#lastGap;
  }

  get hasDropped(): boolean {
    return this.#hasDropped;
  }

  get edge(): LogEdge | undefined {
    const mark = this.#marks.get(this.#first);
    return mark?.kind === 'edge' ? mark : undefined;
  }

  /** The room for earlier entries, which replace the edge. */
  get room(): LogLimits {
    const free = Math.min(this.#first, this.#limits.entries - (this.#next - this.#first));
    return {
      entries: this.#hasDropped ? 0 : free + (this.edge === undefined ? 0 : 1),
      bytes: this.#limits.bytes - this.#bytes,
    };
  }

  at(number: number): LogEntry | undefined {
    if (!this.#has(number)) {
      return undefined;
    }
    return (
      this.#marks.get(number) ??
      this.#flagBreak(number, this.#earlier.get(number) ?? this.#packed.read(this.#slot(number)))
    );
  }

  #flagBreak(number: number, entry: LogEntry | undefined): LogEntry | undefined {
    return number < this.#breakAt && entry?.kind === 'change' ? { ...entry, isBeforeBreak: true } : entry;
  }

  peek(number: number): LogEntry | undefined {
    return this.#has(number)
      ? (this.#marks.get(number) ?? this.#earlier.get(number) ?? this.#packed.peek(this.#slot(number)))
      : undefined;
  }

  noiseAt(number: number): string | undefined {
    const unpacked = this.#marks.get(number) ?? this.#earlier.get(number);
    if (unpacked !== undefined) {
      return findNoise(unpacked);
    }
    return this.#has(number) ? this.#packed.noiseAt(this.#slot(number)) : undefined;
  }

  keyAt(number: number): ByteString | undefined {
    return this.#has(number) && !this.#marks.has(number)
      ? (this.#earlier.get(number)?.key ?? this.#packed.keyAt(this.#slot(number)))
      : undefined;
  }

  freeze(): FrozenLog {
    const { first, next, capacity } = this;
    const dropped: (LogEntry | undefined)[] = [];
    const frozen = { next, dropped };
    this.#frozen.add(frozen);
    return {
      first,
      next,
      capacity,
      at: (number) =>
        this.#flagBreak(number, dropped[number - first]) ?? (number < next ? this.at(number) : undefined),
      peek: (number) => dropped[number - first] ?? (number < next ? this.peek(number) : undefined),
      noiseAt: (number) => {
        const entry = dropped[number - first];
        if (entry !== undefined) {
          return findNoise(entry);
        }
        return number < next ? this.noiseAt(number) : undefined;
      },
      release: () => this.#frozen.delete(frozen),
    };
  }

  /**
   * Puts entries, oldest first, in the place of the edge. They must fit into `room`, and the log keeps them as they are.
   * A filter or a frozen log from before does not know them.
   */
  prepend(entries: readonly LogEntry[]): void {
    if (this.edge !== undefined) {
      this.#marks.delete(this.#first);
      this.#first += 1;
    }
    for (const entry of entries.toReversed()) {
      this.#first -= 1;
      if (entry.kind === 'change') {
        this.#earlier.set(this.#first, entry);
        this.#bytes += countBytes(entry);
        this.#count(entry, true);
      } else {
        this.#marks.set(this.#first, entry);
      }
    }
  }

  /**
   * Adds an entry. It copies values, whose memory may be overwritten afterwards.
   * @param isEarlier true for a change that happened before the watch began, even if its time is known
   */
  push(entry: LogEntry, isEarlier = false): void {
    const bytes = entry.kind === 'change' ? countBytes(entry) : 0;
    this.#makeRoom(bytes);
    if (entry.kind === 'change') {
      this.#packed.write(this.#slot(this.#next), entry);
      this.#count(entry, isEarlier);
    } else {
      this.#marks.set(this.#next, entry);
      this.#lastGap = isGap(entry) ? entry : this.#lastGap;
      if (entry.kind === 'reset' && entry.discontinuity.kind === 'broken') {
        this.#breakAt = this.#next;
      }
    }
    this.#next += 1;
    this.#bytes += bytes;
  }

  #count({ noise, isReplayed }: LoggedChange, isEarlier: boolean): void {
    this.#changes += 1;
    if (isEarlier || isReplayed === true) {
      this.#replayed += 1;
    }
    if (noise !== undefined) {
      this.#noise.set(noise, (this.#noise.get(noise) ?? 0) + 1);
    }
  }

  /**
   * Adds a hole. Revisions were lost after all, so this also corrects the "nothing lost" that the
   * reconnections before it logged.
   */
  pushHole(hole: Extract<LoggedMark, { kind: 'hole' }>): void {
    for (const [number, mark] of this.#marks) {
      if (
        mark.kind === 'reconnected' &&
        number >= this.#breakAt &&
        (number === this.#next - 1 || mark.revision + 1 >= hole.fromRevision)
      ) {
        this.#marks.set(number, { ...mark, nothingLost: false });
      }
    }
    this.push(hole);
  }

  #has(number: number): boolean {
    return number >= this.#first && number < this.#next;
  }

  #slot(number: number): number {
    return number % this.#limits.entries;
  }

  /** Drops the oldest entries, until another one of this size is within the limits. */
  #makeRoom(bytes: number): void {
    while (
      this.#next > this.#first &&
      (this.#next - this.#first >= this.#limits.entries || this.#bytes + bytes > this.#limits.bytes)
    ) {
      for (const { next, dropped } of this.#frozen) {
        if (this.#first < next) {
          dropped.push(this.at(this.#first));
        }
      }
      this.#bytes -= this.#release(this.#first);
      this.#first += 1;
      this.#hasDropped = true;
    }
  }

  /** @returns the bytes that the entry took */
  #release(number: number): number {
    const earlier = this.#earlier.get(number);
    if (earlier !== undefined) {
      this.#earlier.delete(number);
      return countBytes(earlier);
    }
    return this.#marks.delete(number) ? 0 : this.#packed.release(this.#slot(number));
  }
}
