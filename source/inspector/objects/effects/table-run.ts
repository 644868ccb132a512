/** Keeps an open table in step with etcd. */

import { type Event, Event_EventType } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import type { KeySpan } from '../../../etcd/client/granted-keys.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import { bytesOfVisit } from '../../../etcd/client/response-size.js';
import type { Moment } from '../../../keyspace/history/moment.js';
import type { Budget } from '../../../keyspace/tree/budget.js';
import { EtcdObjects, keysOf, placeOf } from '../../../kubernetes/objects/etcd-objects.js';
import { findRecord } from '../../../kubernetes/objects/helm-records.js';
import { Informer } from '../../../kubernetes/objects/informer.js';
import type { ObjectPage, ObjectRange, StoredObject } from '../../../kubernetes/objects/object-source.js';
import { isOfHelm } from '../../../kubernetes/objects/tables/helm.js';
import { tableOf } from '../../../kubernetes/objects/tables/table.js';
import { changeFeed } from '../../effects/change-feed.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import { createSleep } from '../../effects/sleep.js';
import { countPart, foundRowsMax, isInNamespaces, type ObjectsQuery } from '../query.js';
import type { ObjectRow } from '../row.js';
import { type Following, type ObjectsEvent, type ReadCost, shownTimeMs, type TableRead } from '../state.js';
import { HarmlessRows } from './harmless-rows.js';
import { listRanges, readRanges } from './read-ranges.js';
import { createRowReader, type RowReader } from './row-reader.js';

/** Objects are decoded for this time, in milliseconds, before key presses get their turn. */
const sliceMs = 8;

/** Changes that one tick decodes. More of them wait for the next tick. */
const changesPerTick = 300;

export interface TableRunOptions {
  readonly run: number;
  readonly query: ObjectsQuery;
  readonly moment: Moment | undefined;
  readonly budget: Budget;
}

interface CountChange {
  readonly key: ByteString;
  readonly revision: number;
  readonly by: 1 | -1;
}

/**
 * Reads the objects of one table in parts, and follows their changes. Changes of objects that are not read yet
 * wait until their part is read.
 */
export class TableRun {
  readonly #services: Services;
  readonly #options: TableRunOptions;
  readonly #dispatch: (event: ObjectsEvent) => void;
  readonly #source: EtcdObjects;
  readonly #reader: RowReader;
  readonly #harmless: HarmlessRows;
  readonly #ranges: readonly ObjectRange[];
  /** The keys of each range. */
  readonly #spans: readonly KeySpan[];
  /** From the first range to the last. */
  readonly #keys: KeySpan;
  readonly #ticks: ReturnType<typeof sharedTicks>;
  readonly #stopped = new AbortController();
  /** Objects before this key are read. */
  #frontier: ByteString;
  /** The number of objects after the frontier. */
  #left = 0;
  /** Creations and deletions during a read, whose frontier and revision decide if they count. */
  readonly #uncounted: CountChange[] = [];
  #isReading = false;
  /** True while old rows are shown, which the objects that are being read will replace. */
  #isReplacing = false;
  #wantsAfresh = false;
  /** The revision of the oldest objects that were read. */
  #revision = 0;
  readonly #changes = new Map<ByteString, Event>();
  #following = new AbortController();
  /** Aborted once the rows can no longer be kept up to date. Undefined before the first list. */
  #round: AbortSignal | undefined;
  /** Resolves when the latest read has ended in any way. */
  #lastRead: Promise<unknown> = Promise.resolve();
  #cost: ReadCost = { objects: 0, bytes: 0, ms: 0 };

  constructor(services: Services, options: TableRunOptions, dispatch: (event: ObjectsEvent) => void) {
    const { root, kind } = options.query;
    this.#services = services;
    this.#options = options;
    this.#dispatch = dispatch;
    this.#source = new EtcdObjects(getDecryptingClient(services), root, options.moment?.revision);
    this.#reader = createRowReader(options.query, tableOf(kind));
    this.#harmless = new HarmlessRows(
      services,
      { source: this.#source, kind, signal: this.#stopped.signal },
      (rows) => dispatch({ type: 'objects-judged', run: options.run, rows }),
    );
    this.#ranges = listRanges(options.query);
    this.#spans = this.#ranges.map((range) => keysOf(root, range));
    this.#keys = this.#spans.reduce((first, last) => ({ from: first.from, to: last.to }));
    this.#frontier = this.#keys.from;
    this.#ticks = sharedTicks(services);
  }

  start(): void {
    const services = this.#services;
    this.#following.abort();
    this.#following = new AbortController();
    const signal = AbortSignal.any([this.#following.signal, this.#stopped.signal, services.signal]);
    if (this.#options.moment !== undefined) {
      this.#round = signal;
      void this.#readPart(false, signal);
      return;
    }
    if (this.#round !== undefined) {
      this.#follow('outdated');
    }
    for (const keys of this.#spans) {
      changeFeed(services).requestSpan(keys);
    }
    new Informer({
      ...{ source: this.#source, feed: changeFeed(services), signal },
      list: (round) => this.#list(round),
      onEvents: ({ events }) => this.#collect(events),
      onState: ({ kind }) => this.#follow(kind),
      nowMs: () => services.nowMs(),
      sleep: createSleep(services),
    })
      .run()
      .catch(() => this.#follow('refused'));
  }

  stop(): void {
    this.#stopped.abort();
    this.#ticks.cancel(this.#tick);
    this.#ticks.cancel(this.#showLeft);
  }

  readMore(): void {
    if (!this.#isReading && this.#round?.aborted === false) {
      void this.#readPart(false, this.#round);
    }
  }

  /** Reads everything again that was read so far. It does not wait for the informer's back-off. */
  readAgain(): void {
    if (this.#isReading) {
      this.#wantsAfresh = true;
    } else if (this.#round?.aborted === false) {
      void this.#readPart(true, this.#round);
    } else {
      this.start();
    }
  }

  async #list(round: AbortSignal): Promise<number> {
    // The revisions of waiting changes may be of a lost history.
    this.#changes.clear();
    this.#uncounted.length = 0;
    this.#harmless.forgetRows();
    if (this.#isReading) {
      await this.#lastRead;
    }
    const isAfresh = this.#round !== undefined;
    [this.#round, this.#wantsAfresh] = [round, false];
    await this.#readPart(isAfresh, round);
    return this.#revision;
  }

  /** Reads the next part, or all parts again. It shows a failure, so a caller may ignore the rejection. */
  #readPart(isAfresh: boolean, signal: AbortSignal): Promise<void> {
    this.#isReading = true;
    const reading = this.#readPages(isAfresh, signal).then(
      () => this.#endRead(signal),
      (error: unknown) => {
        if (!signal.aborted) {
          const { run } = this.#options;
          this.#dispatch({
            type: 'objects-failed',
            run,
            reason: explainError(error),
            isGone: isCompacted(error),
          });
        }
        this.#endRead(signal);
        throw error;
      },
    );
    this.#lastRead = reading.catch(() => undefined);
    return reading;
  }

  #endRead(signal: AbortSignal): void {
    [this.#isReading, this.#isReplacing] = [false, false];
    if (signal.aborted) {
      return;
    }
    for (const change of this.#uncounted.splice(0)) {
      this.#count(change);
    }
    if (this.#wantsAfresh) {
      this.#wantsAfresh = false;
      this.readAgain();
    }
  }

  get #isStopped(): boolean {
    return this.#stopped.signal.aborted || this.#services.signal.aborted;
  }

  async #readPages(isAfresh: boolean, signal: AbortSignal): Promise<void> {
    const { budget } = this.#options;
    this.#isReplacing = isAfresh;
    const part = new Part(isAfresh ? noCost : this.#cost, this.#limitPart(isAfresh), () =>
      this.#services.nowMs(),
    );
    /** Rows that replace the old rows, which stay on the screen until the last page. */
    const collected: ObjectRow[] = [];
    const hasStarted = !isAfresh && this.#frontier !== this.#keys.from;
    const options = { signal, limit: part.limit.read, ...(hasStarted ? { after: this.#frontier } : {}) };
    await budget.waitForRequest(signal);
    for await (const page of readRanges(this.#source, this.#ranges, options)) {
      const rows = await this.#decode(page);
      signal.throwIfAborted();
      budget.countKeysVisited(page.objects.length + part.add(page, rows.length) / bytesOfVisit);
      if (isAfresh) {
        collected.push(...rows);
      }
      if (!isAfresh || part.isLast) {
        this.#accept(part, page);
        this.#show(isAfresh ? collected : rows, isAfresh, part.reading);
      }
      if (part.isLast) {
        break;
      }
      if (page.hasNextPart !== true) {
        await budget.waitForRequest(signal);
      }
    }
  }

  #limitPart(isAfresh: boolean): PartLimit {
    const { query } = this.#options;
    if (!isAfresh) {
      return { read: countPart(query), found: query.search === undefined ? Infinity : foundRowsMax };
    }
    const isPausedSearch = query.search !== undefined && this.#frontier !== this.#keys.to;
    const least = isPausedSearch ? foundRowsMax : countPart(query);
    return { read: Math.max(least, this.#cost.objects), found: Infinity };
  }

  #accept({ cost, left }: Part, { objects, revision }: ObjectPage): void {
    this.#cost = cost;
    this.#left = left;
    this.#frontier = left === 0 ? this.#keys.to : (objects.at(-1)?.key ?? this.#frontier);
    this.#revision = revision;
    this.#isReplacing = false;
  }

  #show(rows: readonly ObjectRow[], isAfresh: boolean, reading: TableRead): void {
    const { run } = this.#options;
    const nowMs = this.#services.nowMs();
    this.#dispatch({ type: 'objects-read', run, rows, isAfresh, reading, cost: this.#cost, nowMs });
    this.#harmless.noteRows(rows);
    this.#tick();
  }

  /** Decodes a page, with pauses for key presses. */
  async #decode({ objects }: ObjectPage): Promise<readonly ObjectRow[]> {
    const rows: ObjectRow[] = [];
    const nowMs = shownTimeMs(this.#options.moment, this.#services.nowMs());
    let sliceStartMs = performance.now();
    for (const stored of objects) {
      const row = this.#reader.toRow(stored, nowMs);
      if (row !== undefined) {
        rows.push(row);
      }
      if (performance.now() - sliceStartMs > sliceMs) {
        await new Promise((resolve) => setImmediate(resolve));
        sliceStartMs = performance.now();
      }
    }
    return rows;
  }

  #follow(following: Following): void {
    this.#dispatch({ type: 'objects-followed', run: this.#options.run, following });
  }

  #collect(events: readonly Event[]): void {
    const { query } = this.#options;
    if (isOfHelm(query.kind)) {
      const isShown = ({ kv }: Event): boolean => {
        const record = kv && findRecord(fromBytes(kv.key), query.root, { kind: query.kind });
        return record !== undefined && isInNamespaces(query, record.namespace);
      };
      // A new revision replaces the row of another key, and a deleted one brings an older row back.
      if (events.some(isShown)) {
        this.readAgain();
      }
      return;
    }
    for (const event of events) {
      const key = event.kv === undefined ? '' : fromBytes(event.kv.key);
      this.#harmless.noteChange(key);
      if (this.#spans.some(({ from, to }) => key >= from && key < to)) {
        this.#note(key, event);
      }
    }
    if (this.#changes.size > 0) {
      this.#ticks.schedule(this.#tick);
    }
  }

  #note(key: ByteString, event: Event): void {
    // The newest change of a key comes last.
    this.#changes.delete(key);
    if (this.#isReading || key <= this.#frontier) {
      this.#changes.set(key, event);
    }
    const isDeleted = event.type === Event_EventType.DELETE;
    if (event.kv !== undefined && (isDeleted || event.kv.version === 1)) {
      this.#count({ key, revision: event.kv.modRevision, by: isDeleted ? -1 : 1 });
    }
  }

  #count(change: CountChange): void {
    if (this.#isReading) {
      this.#uncounted.push(change);
      return;
    }
    if (
      this.#isStopped ||
      this.#left === 0 ||
      change.key <= this.#frontier ||
      change.revision <= this.#revision
    ) {
      return;
    }
    this.#left += change.by;
    if (this.#left > 0) {
      this.#ticks.schedule(this.#showLeft);
    } else {
      // The table is complete, so it takes every later change.
      this.#frontier = this.#keys.to;
      this.#showLeft();
      this.#ticks.schedule(this.#tick);
    }
  }

  readonly #showLeft = (): void => {
    this.#dispatch({ type: 'objects-counted', run: this.#options.run, left: this.#left });
  };

  /** Sends the changes of objects that were read. */
  readonly #tick = (): void => {
    if (this.#isReplacing || this.#round?.aborted) {
      return;
    }
    const written: ObjectRow[] = [];
    const deleted = new Map<ByteString, number>();
    const nowMs = this.#services.nowMs();
    for (const [key, { type, kv }] of this.#changes) {
      if (written.length + deleted.size >= changesPerTick) {
        this.#ticks.schedule(this.#tick);
        break;
      }
      const isRead = key <= this.#frontier;
      if (!isRead && this.#isReading) {
        continue;
      }
      this.#changes.delete(key);
      if (!isRead || kv === undefined) {
        continue;
      }
      const row =
        type === Event_EventType.DELETE
          ? undefined
          : this.#reader.toRow(this.#toStored(key, kv.value, kv.modRevision), nowMs);
      if (row === undefined) {
        deleted.set(key, kv.modRevision);
      } else {
        written.push(row);
      }
    }
    if (written.length + deleted.size > 0) {
      const changes = { written, deleted };
      this.#dispatch({ type: 'objects-changed', run: this.#options.run, changes, nowMs });
      this.#harmless.noteRows(written, deleted.keys());
    }
  };

  #toStored(key: ByteString, value: Uint8Array, revision: number): StoredObject {
    const { root, kind } = this.#options.query;
    return { key, ...placeOf(key, root, kind), revision, value };
  }
}

const noCost: ReadCost = { objects: 0, bytes: 0, ms: 0 };

/** A part ends after this many objects, or after this many rows for the table. */
interface PartLimit {
  readonly read: number;
  readonly found: number;
}

/** One reading, page by page. */
class Part {
  readonly limit: PartLimit;
  /** The number of objects that follow the objects that were read. */
  left = 0;
  cost: ReadCost;
  readonly #earlier: ReadCost;
  readonly #nowMs: () => number;
  readonly #startMs: number;
  #read = 0;
  #found = 0;

  constructor(earlier: ReadCost, limit: PartLimit, nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#startMs = nowMs();
    this.#earlier = earlier;
    this.cost = earlier;
    this.limit = limit;
  }

  get isLast(): boolean {
    return this.left === 0 || this.#read >= this.limit.read || this.#found >= this.limit.found;
  }

  get reading(): TableRead {
    if (this.left === 0) {
      return { kind: 'done' };
    }
    return this.isLast ? { kind: 'paused', left: this.left } : { kind: 'reading', left: this.left };
  }

  /**
   * @param found rows that the page has for the table
   * @returns the bytes of the page
   */
  add({ objects, total = 0 }: ObjectPage, found: number): number {
    const bytes = objects.reduce((sum, { value }) => sum + value.length, 0);
    this.#found += found;
    this.#read += objects.length;
    this.left = Math.max(0, total - this.#read);
    this.cost = {
      objects: this.#earlier.objects + this.#read,
      bytes: this.cost.bytes + bytes,
      ms: this.#earlier.ms + this.#nowMs() - this.#startMs,
    };
    return bytes;
  }
}
