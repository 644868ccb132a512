/** Reads the changes before the first entry of a log, from the newest backward. */

import type { LoggedRevision } from '../../../node-core/offline/history/log-history.js';
import { type Event, Event_EventType, type KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { sumOf } from '../../base/collections.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { isRevisionGone } from '../../etcd/client/read-failure.js';
import { RangeBatch } from '../../etcd/ranges/range-batch.js';
import { findNoiseRule, noiseRules } from '../../kubernetes/codec/noise-rules.js';
import { decryptInPlace } from '../../kubernetes/encryption/decrypting-client.js';
import type { RecentSource } from '../history/recent/recent-source.js';
import { ChangeReader } from '../history/timeline/change-reader.js';
import type { RevisionRange } from '../history/timeline/timeline.js';
import { ChangeClock } from './change-clock.js';
import { chooseFolds } from './filter.js';
import { type LogEdge, type LogEntry, wholeBytesMax } from './log-entry.js';
import type { LogLimits } from './log-limits.js';
import { markReplayed, toLoggedChange } from './logged-change.js';
import { copyChange, countBytes } from './packed-changes.js';

export interface EarlierRequest {
  /** The newest revision to read. */
  readonly toRevision: number;
  readonly prefix: ByteString;
  readonly isWanted?: ((key: ByteString) => boolean) | undefined;
  /** The read ends after this many changes that are not folded. */
  readonly count: number;
  /** Replaces `count` on a cluster with a clock: the read goes back by this time. */
  readonly spanMs?: number | undefined;
  /** The result is at most this large, with its edge. */
  readonly limits: LogLimits;
  readonly nowMs: number;
  /** Lets key presses be handled between two parts. */
  readonly pause?: (() => Promise<void>) | undefined;
}

export interface EarlierChanges {
  readonly edge: LogEdge;
  /** Oldest first. A mark stands wherever changes are missing. */
  readonly entries: readonly LogEntry[];
}

/** The entries of one revision, or the mark of a hole that ends with it. They are kept or left out together. */
interface Group {
  readonly revision: number;
  readonly entries: readonly LogEntry[];
  readonly bytes: number;
}

/** The first blocks are small, so that the reads of previous values go to the newest changes. */
const blockRevisions = { first: 2, growth: 4, most: 1_024 } as const;
/** A block is read whole, however little of it fits, so blocks of large transactions are short. */
const blockEntriesMax = 2_000;
/** About 50 minutes of a cluster with 100 nodes. */
const revisionsMax = 40_000;
/** One request can delete any number of keys, and must not push all other changes out. */
const revisionLimit = 200;
/** Most changes of Kubernetes are folded. Only the newest are kept, to leave room for the others. */
const foldedMax = 1_000;
/** Limits the reads of previous values that the source lacks. */
const previousReads = { count: 400, bytes: 4_000_000, atOnce: 8 } as const;

/** @throws EtcdError, NoLogError */
export const readEarlierChanges = (source: RecentSource, request: EarlierRequest): Promise<EarlierChanges> =>
  new EarlierReader(source, request).read();

class EarlierReader {
  readonly #source: RecentSource;
  readonly #request: EarlierRequest;
  readonly #reader: ChangeReader;
  readonly #clock: ChangeClock;
  readonly #batch: RangeBatch;
  readonly #folds: ReadonlySet<string>;
  /** Newest first. */
  readonly #entries: LogEntry[] = [];
  readonly #counts = { bytes: 0, shown: 0, folded: 0, previous: 0, previousBytes: 0 };
  /** The changes after this revision were read. */
  #after: number;

  constructor(source: RecentSource, request: EarlierRequest) {
    const { client, openKeyring, signal } = source.ports;
    this.#source = source;
    this.#request = request;
    this.#reader = new ChangeReader(
      { changes: (asked) => source.changes({ ...asked, revisionLimit, isPreviousOptional: true }) },
      { signal },
      openKeyring && (() => openKeyring(client)),
    );
    this.#clock = new ChangeClock(this.#reader, source.lease);
    this.#batch = new RangeBatch(client.kv);
    this.#folds = chooseFolds(request.prefix);
    this.#after = request.toRevision;
  }

  async read(): Promise<EarlierChanges> {
    const limit = await this.#readBack();
    const entries = await this.#date(this.#entries.toReversed());
    const oldest = entries.find((entry) => entry.kind === 'change');
    const sinceMs = this.#clock.findFirstAfter(this.#after) ?? oldest?.writtenAfterMs;
    return {
      entries,
      edge: { kind: 'edge', atMs: this.#request.nowMs, revision: this.#after, sinceMs, limit },
    };
  }

  /** @returns why no older changes can be read, if that is so */
  async #readBack(): Promise<string | undefined> {
    for (let size: number = blockRevisions.first; ;) {
      if (this.#after <= 1) {
        return 'the history begins here';
      }
      if (this.#hasEnough() || this.#request.toRevision - this.#after >= revisionsMax) {
        return undefined;
      }
      const { oldestRevision } = await this.#source.reach(this.#after - size);
      if (oldestRevision >= this.#after) {
        return this.#source.limit;
      }
      const block = {
        fromRevision: Math.max(this.#after - size, oldestRevision) + 1,
        toRevision: this.#after,
      };
      await this.#clock.read(block);
      const groups = await this.#readBlock(block);
      for (const group of groups.toReversed()) {
        if (!this.#take(group)) {
          this.#after = group.revision;
          return undefined;
        }
      }
      this.#after = block.fromRevision - 1;
      const room = blockEntriesMax / sumOf(groups, ({ entries }) => entries.length);
      size = Math.min(blockRevisions.most, Math.ceil(size * Math.min(blockRevisions.growth, room)));
    }
  }

  #hasEnough(): boolean {
    const { spanMs, count } = this.#request;
    const readMs = this.#clock.spanMs;
    return spanMs === undefined || readMs === undefined ? this.#counts.shown >= count : readMs >= spanMs;
  }

  /** @returns false if the group does not fit */
  #take({ entries, bytes }: Group): boolean {
    const { limits, nowMs } = this.#request;
    const counts = this.#counts;
    // The edge and the mark below need an entry each.
    if (this.#entries.length + entries.length + 2 > limits.entries || counts.bytes + bytes > limits.bytes) {
      return false;
    }
    for (const entry of entries.toReversed()) {
      const noise = 'noise' in entry && this.#folds.has(entry.noise ?? '') ? entry.noise : undefined;
      counts.folded += noise === undefined ? 0 : 1;
      if (noise === undefined || counts.folded <= foldedMax) {
        this.#entries.push(entry);
        counts.bytes += measure(entry);
        counts.shown += noise === undefined ? 1 : 0;
      } else if (counts.folded === foldedMax + 1) {
        this.#entries.push({
          kind: 'history',
          atMs: nowMs,
          text: 'older folded changes are left out',
          noise,
        });
      }
    }
    return true;
  }

  /** Ascending. A group that can no longer fit keeps only its size. */
  async #readBlock(block: RevisionRange): Promise<readonly Group[]> {
    const { prefix, limits, pause } = this.#request;
    const groups: Group[] = [];
    let [bytes, emptied] = [0, 0];
    for await (const page of this.#reader.readPages({ prefix }, block, 'both')) {
      const added = [
        ...page.holes.map((hole) => this.#markHole(hole)),
        ...(await this.#convert(page.revisions)),
      ].sort((one, other) => one.revision - other.revision);
      groups.push(...added);
      bytes += added.reduce((sum, group) => sum + group.bytes, 0);
      for (
        let group = groups[emptied];
        group !== undefined && bytes > limits.bytes;
        group = groups[emptied]
      ) {
        bytes -= group.bytes;
        groups[emptied] = { ...group, entries: [], bytes: Number.POSITIVE_INFINITY };
        emptied += 1;
      }
      await pause?.();
    }
    return groups;
  }

  #markHole({ fromRevision, toRevision }: RevisionRange): Group {
    const text = `revs ${formatNumber(fromRevision)} to ${formatNumber(toRevision)} are missing: the WAL does not prove them`;
    return {
      revision: toRevision,
      entries: [{ kind: 'history', atMs: this.#request.nowMs, text }],
      bytes: 0,
    };
  }

  async #convert(revisions: readonly LoggedRevision[]): Promise<readonly Group[]> {
    const { isWanted = () => true, nowMs } = this.#request;
    const { client, openKeyring, signal } = this.#source.ports;
    const parts = revisions.map((logged) => {
      const wanted = logged.changes.filter(({ kv }) => isWanted(fromBytes(kv.key)));
      const changes = wanted.slice(0, revisionLimit);
      const omitted = wanted.length - changes.length + (wanted.length > 0 ? (logged.omittedChanges ?? 0) : 0);
      const events = changes.map(({ isDeletion, kv, previous }) => ({
        type: isDeletion ? Event_EventType.DELETE : Event_EventType.PUT,
        kv: { ...kv },
        prevKv: typeof previous === 'object' ? { ...previous } : undefined,
        isPreviousUnknown: previous === 'unknown',
      }));
      return { logged, events, omitted };
    });
    const events = parts.flatMap((part) => part.events);
    await this.#addPrevious(events.filter(({ isPreviousUnknown }) => isPreviousUnknown).toReversed());
    if (openKeyring !== undefined) {
      const kvs = events.flatMap(({ kv, prevKv }) => (prevKv === undefined ? [kv] : [kv, prevKv]));
      await decryptInPlace(kvs, () => openKeyring(client), signal);
    }
    return parts.map((part) => {
      const changes = part.events.flatMap((event) => toLoggedChange(event, nowMs, wholeBytesMax) ?? []);
      const entries = [...changes.map(copyChange), ...this.#markLack(part.logged, part.omitted)];
      const bytes = entries.reduce((sum, entry) => sum + measure(entry), 0);
      return { revision: part.logged.revision, entries, bytes };
    });
  }

  #markLack({ revision, isComplete, isLeaseEnd }: LoggedRevision, omitted: number): readonly LogEntry[] {
    const mark = { kind: 'history', atMs: this.#request.nowMs } as const;
    const name = `rev ${formatNumber(revision)}`;
    if (omitted > 0) {
      return [{ ...mark, text: `${name} changed ${formatCount(omitted, 'more key')}` }];
    }
    const text = `${name} may have changed keys that the WAL does not name`;
    // In Kubernetes, Events end with their leases all the time.
    const isRoutine = isLeaseEnd && this.#source.lease !== undefined;
    return isComplete ? [] : [{ ...mark, text, ...(isRoutine && { noise: 'events' }) }];
  }

  /** Reads previous values from etcd, because the words of a change need them. */
  async #addPrevious(events: readonly (Event & { readonly kv: KeyValue })[]): Promise<void> {
    const { signal } = this.#source.ports;
    const counts = this.#counts;
    const stored = events.length === 0 ? 0 : await this.#source.findStored();
    const open = events.filter(({ kv }) => kv.modRevision > stored && !this.#isFoldedKey(fromBytes(kv.key)));
    while (
      open.length > 0 &&
      counts.previous < previousReads.count &&
      counts.previousBytes < previousReads.bytes
    ) {
      const some = open.splice(0, previousReads.atOnce);
      const requests = some.map(({ kv }) => ({
        key: kv.key,
        revision: kv.modRevision - 1,
        serializable: true,
      }));
      const responses = await this.#batch
        .readRanges(requests, { signal })
        .catch((error: unknown) => (isRevisionGone(error) ? [] : Promise.reject(error)));
      for (const [index, event] of some.entries()) {
        event.prevKv = responses[index]?.kvs[0];
        counts.previous += 1;
        counts.previousBytes += event.prevKv?.value.length ?? 0;
      }
    }
  }

  #isFoldedKey(key: ByteString): boolean {
    const change = { key, type: 'updated', before: undefined, after: undefined } as const;
    return this.#folds.has(findNoiseRule(change, noiseRules)?.id ?? '');
  }

  async #date(entries: readonly LogEntry[]): Promise<readonly LogEntry[]> {
    const dated: LogEntry[] = [];
    for (const entry of entries) {
      dated.push(entry.kind === 'change' ? markReplayed(entry, this.#clock.date(entry)) : entry);
      if (dated.length % datedAtOnce === 0) {
        await this.#request.pause?.();
      }
    }
    return dated;
  }
}

/** Dating a change may decode its values, which takes up to a millisecond before V8 has optimized the decoder. */
const datedAtOnce = 20;

const measure = (entry: LogEntry): number => (entry.kind === 'change' ? countBytes(entry) : 0);
