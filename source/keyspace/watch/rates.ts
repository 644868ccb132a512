import type { ByteString } from '../../base/bytes/byte-string.js';
import { registryKey } from '../../kubernetes/codec/registry-key.js';

/** Counts what changes most, for the log's table and for `top`. */

/** Changes are counted by each of these. */
export const rateDimensions = ['kind', 'prefix', 'writer'] as const;
export type RateDimension = (typeof rateDimensions)[number];

/** Keys are counted only on request, by `KeyRates`. */
export const changeDimensions = [...rateDimensions, 'key'] as const;
export type ChangeDimension = (typeof changeDimensions)[number];

/** Writers and names such as `(others)` are text. All other names are keys or their parts, as a `ByteString`. */
export const isTextName = (by: ChangeDimension, name: string): boolean =>
  by === 'writer' || (by !== 'key' && name.startsWith('('));

export const approximateText = 'too many changes to count each key: rarely changed keys may be missing';

/** Counts are kept for this many seconds. */
export const ratesKeptSeconds = 60;
/** One more slot, for the current second. */
const slots = ratesKeptSeconds + 1;
/**
 * The most names of a dimension, because each keeps a minute of counts. Further names are counted together.
 */
const namesMax = 1_000;
/** The most directories whose kind and prefix are cached, and the longest of them in bytes. */
const directoriesMax = 5_000;
const directoryBytesMax = 512;
/** Longer names are cut. */
const nameCharactersMax = 128;

/**
 * Names for changes that are not counted by name: there were too many names, the writer was not looked up, or
 * it is not known.
 */
export const unnamed = { others: '(others)', unread: '(not looked at)', nobody: '(unknown)' } as const;

/** Counts of one name for each second. */
export class NameCounts {
  readonly events = new Uint32Array(slots);
  readonly bytes = new Float64Array(slots);
  #last = Number.NEGATIVE_INFINITY;

  /** Counts a change. A change that comes late, or after the clock was set back, counts for the latest second. */
  add(asked: number, bytes: number): void {
    const second = Math.max(asked, this.#last);
    this.#advance(second);
    const slot = second % slots;
    this.events[slot] = (this.events[slot] ?? 0) + 1;
    this.bytes[slot] = (this.bytes[slot] ?? 0) + bytes;
  }

  isIdle(second: number): boolean {
    return second - this.#last >= slots;
  }

  /** Returns the counts of the last `seconds` seconds before `second`, oldest first. */
  listCountsBefore(second: number, seconds: number, of: Uint32Array | Float64Array): readonly number[] {
    return Array.from({ length: seconds }, (_, index) => {
      const asked = second - seconds + index;
      const isKept = asked <= this.#last && asked > this.#last - slots;
      return isKept ? (of[((asked % slots) + slots) % slots] ?? 0) : 0;
    });
  }

  measureRates(second: number, seconds: number): Pick<RateRow, 'eventsPerSecond' | 'bytesPerSecond'> {
    return {
      eventsPerSecond: sum(this.listCountsBefore(second, seconds, this.events)) / seconds,
      bytesPerSecond: sum(this.listCountsBefore(second, seconds, this.bytes)) / seconds,
    };
  }

  #advance(second: number): void {
    if (second <= this.#last) {
      return;
    }
    const from = Math.max(this.#last + 1, second - slots + 1);
    for (let each = from; each <= second; each += 1) {
      this.events[each % slots] = 0;
      this.bytes[each % slots] = 0;
    }
    this.#last = second;
  }
}

/** A name and its rates over the requested time. */
export interface RateRow {
  readonly name: string;
  readonly eventsPerSecond: number;
  readonly bytesPerSecond: number;
  /** Events in each second that is kept, oldest first. */
  readonly history: readonly number[];
}

export interface RateTable extends Pick<RateRow, 'eventsPerSecond' | 'bytesPerSecond'> {
  readonly rows: readonly RateRow[];
  /** The number of names, including names without a row. */
  readonly names: number;
  /** True if some changes are missing from the rows. */
  readonly isApproximate?: boolean;
  /** The seconds that were measured; fewer than requested at the beginning. */
  readonly seconds: number;
}

/** The parts of a change that are counted. */
export interface CountedChange {
  readonly key: ByteString;
  /** Bytes of key and value. */
  readonly bytes: number;
  /** Undefined if the writer was not looked up. */
  readonly writer: string | undefined;
  /** The current or previous value, or its beginning. */
  readonly value?: Uint8Array | undefined;
  /** Wall time in milliseconds. */
  readonly atMs: number;
}

interface Place {
  readonly kind: string;
  readonly prefix: string;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Returns at most the first three names of a directory: `/registry/pods/default/`. */
function prefixOf(directory: ByteString): string {
  const parts = directory.split('/');
  const isRooted = parts[0] === '';
  const kept = parts.slice(0, isRooted ? 4 : 3).join('/');
  return kept.endsWith('/') || kept === '' ? kept : `${kept}/`;
}

function findPlace(directory: ByteString, value: Uint8Array | undefined): Place {
  const prefix = prefixOf(directory) || '(no directory)';
  const kind = registryKey(`${directory}x`, value)?.resource;
  return { kind: kind ?? prefix, prefix };
}

function writerName(writer: string | undefined): string {
  if (writer === undefined) {
    return unnamed.unread;
  }
  return writer === '' ? unnamed.nobody : writer.slice(0, nameCharactersMax);
}

/**
 * Counts events and bytes by kind, prefix and writer over the last minute, in bounded memory. It is mutable,
 * to be fast enough in a flood of changes.
 */
export class ChangeRates {
  readonly #counts: Readonly<Record<RateDimension, Map<string, NameCounts>>> = {
    kind: new Map(),
    prefix: new Map(),
    writer: new Map(),
  };
  /** Divides the kind `(others)` by the first directory of the keys. */
  readonly #others = new Map<string, NameCounts>();
  #places = new Map<ByteString, Place>();
  readonly #all = new NameCounts();
  readonly #sinceSecond: number;
  readonly #tidiedSeconds = new Map<Map<string, NameCounts>, number>();

  /** `sinceMs` is the wall time from which on every change is counted. */
  constructor(sinceMs: number) {
    this.#sinceSecond = Math.floor(sinceMs / 1_000);
  }

  count({ key, bytes, writer, value, atMs }: CountedChange): void {
    const second = Math.max(this.#sinceSecond, Math.floor(atMs / 1_000));
    const { kind, prefix } = this.#place(key, value);
    this.#named(this.#counts.kind, kind, second).add(second, bytes);
    this.#named(this.#counts.prefix, prefix, second).add(second, bytes);
    this.#named(this.#counts.writer, writerName(writer), second).add(second, bytes);
    if (!this.#counts.kind.has(kind)) {
      this.#named(this.#others, prefix.slice(0, prefix.indexOf('/', 1) + 1), second).add(second, bytes);
    }
    this.#all.add(second, bytes);
  }

  /** Returns the names that changed most over the last whole seconds, at most `seconds` of them. */
  buildTable(by: RateDimension, seconds: number, nowMs: number, sortBy: 'events' | 'bytes'): RateTable {
    const now = Math.floor(nowMs / 1_000);
    const covered = Math.max(1, Math.min(seconds, now - this.#sinceSecond));
    const rows = Array.from(this.#counts[by], ([name, counts]): RateRow => {
      const history = counts.listCountsBefore(now, ratesKeptSeconds, counts.events);
      return { name, ...counts.measureRates(now, covered), history };
    }).filter(({ history }) => history.some((count) => count > 0));
    const rateOf = ({ eventsPerSecond, bytesPerSecond }: RateRow): number =>
      sortBy === 'events' ? eventsPerSecond : bytesPerSecond;
    const compareRows = (one: RateRow, other: RateRow): number =>
      rateOf(other) - rateOf(one) ||
      sum(other.history) - sum(one.history) ||
      (one.name < other.name ? -1 : 1);
    return {
      rows: rows.toSorted(compareRows),
      names: rows.length,
      seconds: covered,
      ...this.#all.measureRates(now, covered),
    };
  }

  /**
   * Says in which first directories the changes of the kind `(others)` were. The path is empty for changes that can
   * have been anywhere.
   */
  locateOthers(seconds: number, nowMs: number): readonly { path: ByteString; eventsPerSecond: number }[] {
    return Array.from(this.#others, ([name, counts]) => ({
      path: name === unnamed.others ? '' : name,
      eventsPerSecond: counts.measureRates(Math.floor(nowMs / 1_000), seconds).eventsPerSecond,
    })).filter(({ eventsPerSecond }) => eventsPerSecond > 0);
  }

  /** Returns the name under which a change is counted. */
  findName(by: RateDimension, { key, value, writer }: CountedChange): string {
    return by === 'writer' ? writerName(writer) : this.#place(key, value)[by];
  }

  #place(key: ByteString, value: Uint8Array | undefined): Place {
    const directory = key.slice(0, Math.min(key.lastIndexOf('/') + 1, directoryBytesMax));
    const known = this.#places.get(directory);
    if (known !== undefined) {
      return known;
    }
    const place = findPlace(directory, value);
    // A cut directory is not cached, because it would keep the whole key in memory. Without a value the kind
    // may be unknown, and the next change may show it.
    if (directory.length === directoryBytesMax || value === undefined) {
      return place;
    }
    if (this.#places.size >= directoriesMax) {
      this.#places = new Map();
    }
    this.#places.set(directory, place);
    return place;
  }

  #named(names: Map<string, NameCounts>, name: string, second: number): NameCounts {
    const known = names.get(name);
    if (known !== undefined) {
      return known;
    }
    if (names.size >= namesMax && (this.#tidiedSeconds.get(names) ?? 0) < second) {
      this.#tidiedSeconds.set(names, second);
      dropIdle(names, second);
    }
    const kept = names.size < namesMax ? name : unnamed.others;
    const counts = names.get(kept) ?? new NameCounts();
    names.set(kept, counts);
    return counts;
  }
}

function dropIdle(names: Map<string, NameCounts>, second: number): void {
  for (const [name, counts] of names) {
    if (counts.isIdle(second)) {
      names.delete(name);
    }
  }
}
