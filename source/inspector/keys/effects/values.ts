import { setImmediate as nextTurn } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Event, type KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, toBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import type { WatchMessage } from '../../../etcd/client/api.js';
import { isCompacted, isDenied } from '../../../etcd/client/read-failure.js';
import { RangeBatch } from '../../../etcd/ranges/range-batch.js';
import { isLarge } from '../../../keyspace/values/document.js';
import { summariseValue, type ValueSummary } from '../../../keyspace/values/summary.js';
import type { ChangeWords } from '../../../keyspace/watch/log-entry.js';
import { changeType, toLoggedChange } from '../../../keyspace/watch/logged-change.js';
import { describeForRow } from '../../../keyspace/watch/rows/row-words.js';
import { changeFeed } from '../../effects/change-feed.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import { runInTurns } from '../../effects/run-in-turns.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import { createSleep } from '../../effects/sleep.js';
import type { Leaf } from '../children.js';
import type { KeysEffect, KeysEvent } from '../reduce.js';
import { markedMs, type ValueLine } from '../value-line.js';
import { findExcerpt } from './excerpt.js';
import { VisibleLeases } from './leases.js';

/** Rows that scroll by faster than this are not read. */
const restMs = 80;
/** Once the values on the screen have this size, only rows that are probably small are read, one at a time. */
const screenBytesMax = 4_000_000;
/** A value, or the visible values of a directory together, are small up to this size. */
const smallBytesMax = 200_000;
/** It costs one large value to learn that a directory is not small. Reading stops at this many such directories. */
const largeDirectoriesMax = 5;
/** etcd tells the size of a value only with the value. So requests begin with one key, and grow to this many. */
const batchMax = 8;
/** A pause after each response keeps scrolling through large values below 4 MB a second. */
const bytesPerMs = 4_000;
const cachedMax = 1_000;
const retryMs = 3_000;

const reading: ValueLine = { kind: 'reading' };
const overLimit: ValueLine = { kind: 'unread', reason: 'too much data for one screen' };

/** A line, and the revision of the key that it is about. */
interface Entry {
  readonly revision: number;
  readonly line: ValueLine;
}

type Update = Pick<Event, 'prevKv'> & { readonly kv: KeyValue };

/** Says nothing unless both values may be shown, because a value that was replaced by a secret may be a secret, too. */
function describeUpdate(update: Update, summary: ValueSummary, nowMs: number): ChangeWords | undefined {
  const { kv, prevKv } = update;
  if (prevKv === undefined || summary.kind === 'label') {
    return undefined;
  }
  const isShown = summariseValue(fromBytes(kv.key), prevKv.value, nowMs).kind !== 'label';
  const change = isShown ? toLoggedChange(Event.create(update), nowMs, Number.POSITIVE_INFINITY) : undefined;
  return change && describeForRow(change);
}

/** Reads the values of the rows on the screen once, and takes their changes from the shared watch. */
export class VisibleValuesRun {
  readonly #services: Services;
  readonly #dispatch: (event: KeysEvent) => void;
  readonly #batch: RangeBatch;
  readonly #leases: VisibleLeases;
  #leaves: ReadonlyMap<ByteString, Leaf> = new Map();
  #separator = '/';
  #moment: number | undefined;
  #sought: string | undefined;
  /** Replaced when the history, the moment or the searched text changes, so that late responses end in the old map. */
  #entries = new Map<ByteString, Entry>();
  /** The newest change of each visible key, until it has a line. */
  #updates = new Map<ByteString, Update>();
  #lines: ReadonlyMap<ByteString, ValueLine> = new Map();
  #cancelWait: (() => void) | undefined;
  #cancelRetry: (() => void) | undefined;
  #isScrolling = false;
  #isReading = false;

  constructor(services: Services, dispatch: (event: KeysEvent) => void) {
    this.#services = services;
    this.#dispatch = dispatch;
    this.#batch = new RangeBatch(getDecryptingClient(services).kv);
    this.#leases = new VisibleLeases(services, () => this.#publish());
    changeFeed(services).listen((message) => this.#take(message));
  }

  show(effect: Extract<KeysEffect, { type: 'show-values' }>): void {
    const { leaves, separator, moment, isSearch, sought, isScrolling } = effect;
    // A match cannot tell whether its key has changed while it was off the screen.
    this.#dropEntries((key) => isSearch && !this.#leaves.has(key));
    this.#leaves = new Map(leaves.map((leaf) => [leaf.key, leaf]));
    this.#separator = separator;
    if (moment !== this.#moment || sought !== this.#sought) {
      this.#sought = sought;
      this.#moment = moment;
      this.forget();
    }
    this.#dropEntries(
      (key, { line }) => !this.#leaves.has(key) && (line.kind === 'unread' || this.#entries.size > cachedMax),
    );
    if (isScrolling) {
      this.#isScrolling = true;
      this.#cancelWait?.();
      this.#cancelWait = undefined;
    }
    this.#refresh();
  }

  forget(): void {
    this.#entries = new Map();
    this.#updates = new Map();
    this.#lines = new Map();
    this.#leases.show([]);
    this.#refresh();
  }

  #dropEntries(isDropped: (key: ByteString, entry: Entry) => boolean): void {
    for (const [key, entry] of this.#entries) {
      if (isDropped(key, entry)) {
        this.#entries.delete(key);
      }
    }
  }

  #take(message: WatchMessage): void {
    if (message.kind === 'reset') {
      this.forget();
    } else if (message.kind === 'created') {
      // A restart or an election renews every lease.
      this.#leases.show([]);
      this.#retryUnread();
    } else if (message.kind === 'events' && this.#leaves.size > 0 && this.#moment === undefined) {
      for (const event of message.events) {
        const { kv, prevKv } = event;
        if (kv !== undefined && changeType(event) !== 'deleted' && this.#leaves.has(fromBytes(kv.key))) {
          this.#updates.set(fromBytes(kv.key), { kv, prevKv });
          sharedTicks(this.#services).schedule(this.#applyUpdates);
        }
      }
    }
  }

  #retryUnread(): void {
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
    this.#dropEntries((_, { line }) => line.kind === 'unread');
    this.#refresh();
  }

  /** A read can fail after the watch has resumed, and then no other event would repeat it. */
  #scheduleRetry(): void {
    this.#cancelRetry ??= this.#services.after(retryMs, () => this.#retryUnread());
  }

  readonly #applyUpdates = (): void => {
    void runInTurns(this.#summariseUpdates()).then(() => this.#refresh());
  };

  *#summariseUpdates(): Generator<void, void> {
    const updates = this.#updates;
    for (const [key, update] of updates) {
      if (updates !== this.#updates) {
        return;
      }
      updates.delete(key);
      this.#store(this.#entries, key, this.#createEntry(key, update));
      yield;
    }
  }

  #createEntry(key: ByteString, update: Update): Entry {
    const { kv } = update;
    const nowMs = this.#services.dataTimeMs?.() ?? this.#services.nowMs();
    const summary = summariseValue(key, kv.value, nowMs);
    const details =
      this.#sought === undefined
        ? { change: describeUpdate(update, summary, nowMs) }
        : { excerpt: findExcerpt(key, kv.value, summary, this.#sought) };
    return { revision: kv.modRevision, line: { kind: 'read', summary, leaseId: kv.lease, ...details } };
  }

  /** A response may be older than a change that the watch has brought meanwhile. */
  #store(entries: Map<ByteString, Entry>, key: ByteString, entry: Entry): void {
    const known = entries.get(key);
    if (
      known === undefined ||
      known.revision < entry.revision ||
      (known.revision === entry.revision && entry.line.kind === 'read')
    ) {
      entries.set(key, entry);
    }
  }

  #findCurrent({ key, modRevision }: Leaf): ValueLine | undefined {
    const entry = this.#entries.get(key);
    return entry !== undefined && entry.revision >= modRevision ? entry.line : undefined;
  }

  #listSizes(): readonly number[] {
    return [...this.#leaves.values()].flatMap((leaf) => {
      const line = this.#findCurrent(leaf);
      return line?.kind === 'read' ? line.summary.bytes : [];
    });
  }

  #listLeaseIds(): readonly bigint[] {
    return [...this.#leaves.values()].map((leaf) => {
      const line = this.#findCurrent(leaf);
      return line?.kind === 'read' ? line.leaseId : leaf.lease;
    });
  }

  get #bytesLeft(): number {
    return this.#listSizes().reduce((left, bytes) => left - bytes, screenBytesMax);
  }

  /** The rows without a current line that may be read. */
  #listReadable(): readonly Leaf[] {
    const leaves = [...this.#leaves.values()];
    const missing = leaves.filter((leaf) => this.#findCurrent(leaf) === undefined);
    if (this.#bytesLeft > 0) {
      return missing;
    }
    const findLastSize = (key: ByteString): number | undefined => {
      const line = this.#entries.get(key)?.line;
      return line?.kind === 'read' ? line.summary.bytes : undefined;
    };
    const findDirectory = (key: ByteString) => key.slice(0, key.lastIndexOf(this.#separator) + 1);
    const sizes = new Map<ByteString, number>();
    for (const { key } of leaves) {
      sizes.set(findDirectory(key), (sizes.get(findDirectory(key)) ?? 0) + (findLastSize(key) ?? 0));
    }
    const largeCount = [...sizes.values()].filter((bytes) => bytes > smallBytesMax).length;
    return largeCount >= largeDirectoriesMax
      ? []
      : missing.filter(
          ({ key }) => (findLastSize(key) ?? sizes.get(findDirectory(key)) ?? 0) <= smallBytesMax,
        );
  }

  #refresh(): void {
    this.#publish();
    if (this.#leaves.size === 0) {
      this.#leases.show([]);
      return;
    }
    this.#cancelWait ??= this.#services.after(restMs, () => {
      this.#cancelWait = undefined;
      this.#isScrolling = false;
      const hasClock = this.#moment === undefined && this.#services.isFile !== true;
      this.#leases.show(hasClock ? this.#listLeaseIds() : []);
      void this.#readMissing();
    });
  }

  /** A row keeps its line until the line of its change is made, so that it does not flicker. */
  #publish(): void {
    if (this.#services.signal.aborted) {
      return;
    }
    const readable = new Set(this.#listReadable());
    const lines = new Map<ByteString, ValueLine>();
    for (const [key, leaf] of this.#leaves) {
      const missing =
        readable.has(leaf) || this.#updates.has(key) ? (this.#lines.get(key) ?? reading) : overLimit;
      const line = this.#findCurrent(leaf) ?? missing;
      lines.set(key, line.kind === 'read' ? { ...line, lease: this.#leases.find(line.leaseId) } : line);
    }
    if (!isDeepStrictEqual(lines, this.#lines) || lines.size === 0) {
      this.#lines = lines;
      this.#dispatch({ type: 'values-read', lines });
    }
  }

  #chooseBatch(countMax: number): readonly Leaf[] {
    const fitting = Math.ceil(this.#bytesLeft / Math.max(1, ...this.#listSizes()));
    return this.#listReadable()
      .filter(({ key }) => !this.#updates.has(key))
      .slice(0, Math.max(1, Math.min(countMax, fitting)));
  }

  async #readMissing(): Promise<void> {
    if (this.#isReading) {
      return;
    }
    this.#isReading = true;
    const { signal } = this.#services;
    for (let count = 1; !signal.aborted && !this.#isScrolling; count = Math.min(2 * count, batchMax)) {
      const leaves = this.#chooseBatch(count);
      if (leaves.length === 0) {
        break;
      }
      const pauseMs = Math.floor((await this.#read(leaves)) / bytesPerMs);
      sharedTicks(this.#services).schedule(this.#applyUpdates);
      if (pauseMs > restMs) {
        await createSleep(this.#services)(pauseMs, signal).catch(() => undefined);
      }
    }
    this.#isReading = false;
    this.#publish();
  }

  /** @returns the bytes that were read */
  async #read(leaves: readonly Leaf[]): Promise<number> {
    const entries = this.#entries;
    const fail = ({ key, modRevision }: Leaf, reason: string) =>
      this.#store(entries, key, { revision: modRevision, line: { kind: 'unread', reason } });
    let bytes = 0;
    try {
      const kvs = await this.#readAt(leaves, () => this.#moment ?? 0);
      const previous = await this.#readPrevious(leaves.filter((_, at) => kvs[at] && !isLarge(kvs[at].value)));
      for (const [at, leaf] of leaves.entries()) {
        const kv = kvs[at];
        const prevKv = kv?.modRevision === leaf.modRevision ? previous.get(leaf.key) : undefined;
        if (kv === undefined || kv.modRevision < leaf.modRevision) {
          fail(leaf, 'the member does not have this version');
          this.#scheduleRetry();
          continue;
        }
        bytes += kv.value.length + (prevKv?.value.length ?? 0);
        this.#store(entries, leaf.key, this.#createEntry(leaf.key, { kv, prevKv }));
        await nextTurn();
      }
    } catch (error) {
      for (const leaf of leaves) {
        fail(leaf, explainError(error));
      }
      if (!isDenied(error) && !isCompacted(error) && !this.#services.signal.aborted) {
        this.#scheduleRetry();
      }
    }
    return bytes;
  }

  /** The values before the changes that the tree saw while their rows were not on the screen. They may be compacted. */
  async #readPrevious(leaves: readonly Leaf[]): Promise<ReadonlyMap<ByteString, KeyValue>> {
    const sinceMs = this.#services.nowMs() - markedMs;
    const changed = leaves.filter(({ changedMs, version }) => changedMs > sinceMs && version > 1);
    const kvs = await this.#readAt(changed, ({ modRevision }) => modRevision - 1).catch(() => []);
    return new Map(kvs.flatMap((kv) => (kv === undefined ? [] : [[fromBytes(kv.key), kv]])));
  }

  async #readAt(leaves: readonly Leaf[], revisionOf: (leaf: Leaf) => number) {
    const responses = await this.#batch.readRanges(
      leaves.map((leaf) => ({ key: toBytes(leaf.key), revision: revisionOf(leaf), serializable: true })),
      { signal: this.#services.signal },
    );
    return responses.map(({ kvs }) => kvs[0]);
  }
}
