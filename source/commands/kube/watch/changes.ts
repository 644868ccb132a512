/** The changes below the workloads on a terminal: the last changes before the start, and then the live changes. */

import { type Event, Event_EventType, KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { filterAsync } from '../../../base/collections.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { hourMs } from '../../../base/text/quantities.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { readNewestRevision } from '../../../keyspace/history/find-moment.js';
import { RecentSource } from '../../../keyspace/history/recent/recent-source.js';
import { readEarlierChanges } from '../../../keyspace/watch/earlier-changes.js';
import { type LogEntry, type LoggedChange, wholeBytesMax } from '../../../keyspace/watch/log-entry.js';
import { toLoggedChange } from '../../../keyspace/watch/logged-change.js';
import { copyChange } from '../../../keyspace/watch/packed-changes.js';
import { createNewsTest } from '../../../keyspace/watch/pod-news.js';
import type { Routine } from '../../../keyspace/watch/routines/routine.js';
import { foldPast } from '../../../keyspace/watch/routines/routine-index.js';
import type { HistoryGap } from '../../../kubernetes/objects/history-gap.js';
import type { ObjectChange, StoredObject } from '../../../kubernetes/objects/object-source.js';
import type { CommandIo } from '../../shared/command.js';
import type { OpenObjects } from '../open-objects.js';
import type { ChangeSelector } from './change-selector.js';

/** Enough for any terminal. */
const entriesMax = 80;
/** More changes between two frames are a flood, of which only the end is listed. */
const pendingMax = 1_000;
const pastLimits = { entries: 2_000, bytes: 16_000_000 };

interface Received {
  readonly change: ObjectChange;
  readonly revision: number;
  readonly receivedMs: number;
}

export class TailChanges {
  /** Oldest first. No selected change between the first entry and the last is missing, unless a mark says so. */
  entries: readonly LogEntry[] = [];
  /** The routines of the past, whose changes are not among the entries. */
  routines: readonly Routine[] = [];
  /** False until the past is read, or has failed. */
  hasPast = false;
  readonly #objects: OpenObjects;
  readonly #selector: ChangeSelector;
  readonly #io: CommandIo;
  /** False once live changes were dropped, so that the past no longer joins the list. */
  #isAtSeam = true;
  #pending: (Received | LogEntry)[] = [];
  #hasOverflowed = false;

  constructor(objects: OpenObjects, selector: ChangeSelector, io: CommandIo) {
    this.#objects = objects;
    this.#selector = selector;
    this.#io = io;
  }

  /** Puts the changes up to the revision of the first read before the live changes, which begin after it. */
  async readPast(revision: number, signal: AbortSignal): Promise<void> {
    const past = await this.#readNews(revision, signal).catch((error: unknown): readonly LogEntry[] => [
      {
        kind: 'history',
        atMs: this.#io.now(),
        text: `earlier changes are unknown: ${dropPeriod(explainError(error))}`,
      },
    ]);
    this.hasPast = true;
    if (this.#isAtSeam) {
      this.#keep([...past, ...this.entries]);
    }
  }

  async #readNews(revision: number, signal: AbortSignal): Promise<readonly LogEntry[]> {
    const { client, target, source } = this.#objects;
    const { openHistory, openKeyring, registryRoot } = target;
    const ports = { client, openHistory, openKeyring, registryRoot, signal };
    // etcd loads all changes up to the present for a replay, so its limits count from there.
    const newest = Math.max(revision, await readNewestRevision(ports));
    const { edge, entries } = await RecentSource.use(newest, ports, (recent) =>
      readEarlierChanges(recent, {
        toRevision: revision,
        prefix: source.root,
        isWanted: (key) => this.#selector.hasKey(key),
        count: pastLimits.entries,
        spanMs: hourMs,
        limits: pastLimits,
        nowMs: this.#io.now(),
      }),
    );
    const folded = foldPast(entries);
    const routines = await filterAsync([...new Set(folded.values())], ({ last }) =>
      this.#isSelected(last, signal),
    );
    this.routines = this.#isAtSeam ? routines : [];
    const unfolded = entries.filter((_, at) => !routines.some(({ id }) => id === folded.get(at)?.id));
    const isNews = createNewsTest([]);
    const news: LogEntry[] = [];
    for (const entry of unfolded.toReversed()) {
      if (
        news.length < entriesMax &&
        isNews(entry) &&
        (entry.kind !== 'change' || (await this.#isSelected(entry, signal)))
      ) {
        news.push(entry);
      }
    }
    return [{ ...edge, limit: edge.limit ?? '--since goes further back' }, ...news.reverse()];
  }

  take(changes: readonly ObjectChange[], receivedMs: number): void {
    for (const change of changes) {
      const { key, revision } = change.kind === 'written' ? change.object : change;
      if (this.#selector.hasKey(key)) {
        this.#pending.push({ change, revision, receivedMs });
      }
    }
    if (this.#pending.length > 2 * pendingMax) {
      this.#pending = this.#pending.slice(-pendingMax);
      this.#hasOverflowed = true;
    }
  }

  /** @param revision the revision of the read after the gap */
  markGap(gap: HistoryGap, revision: number): void {
    const atMs = this.#io.now();
    this.#pending.push(
      gap.kind === 'hole'
        ? { kind: 'hole', atMs, fromRevision: gap.fromRevision, toRevision: revision }
        : { kind: 'reset', atMs, discontinuity: gap },
    );
  }

  /** Lists the changes that were taken. It decodes only the newest, until the list is full. */
  async update(signal: AbortSignal): Promise<void> {
    const [pending, hasOverflowed] = [sortBetweenMarks(this.#pending), this.#hasOverflowed];
    [this.#pending, this.#hasOverflowed] = [[], false];
    const added: LogEntry[] = [];
    for (let item = pending.pop(); item !== undefined && added.length <= entriesMax; item = pending.pop()) {
      const entry = 'change' in item ? await this.#convert(item, signal) : item;
      added.unshift(...(entry === undefined ? [] : [entry]));
    }
    this.#isAtSeam &&= !hasOverflowed;
    if (added.length > 0 || hasOverflowed) {
      this.#keep(sortBetweenMarks([...(hasOverflowed ? [] : this.entries), ...added]));
    }
  }

  async #convert({ change, receivedMs }: Received, signal: AbortSignal): Promise<LoggedChange | undefined> {
    const logged = toLoggedChange(toEvent(change), receivedMs, wholeBytesMax);
    return logged && (await this.#isSelected(logged, signal)) ? copyChange(logged) : undefined;
  }

  /** A selector may read other objects. If etcd fails meanwhile, the change is listed, and the tail continues. */
  async #isSelected(change: LoggedChange, signal: AbortSignal): Promise<boolean> {
    const selected = await this.#selector
      .select(change, signal)
      .catch((error: unknown) => (error instanceof EtcdError ? change : Promise.reject(error)));
    return selected !== undefined;
  }

  #keep(entries: readonly LogEntry[]): void {
    this.#isAtSeam &&= entries.length <= entriesMax;
    this.entries = entries.slice(-entriesMax);
    this.routines = this.#isAtSeam ? this.routines : [];
  }
}

/** The watches of two kinds deliver their changes in any order. After a gap, revisions may be lower. */
function sortBetweenMarks<Item extends Received | LogEntry>(items: readonly Item[]): Item[] {
  const isChange = (item: Received | LogEntry): item is Received | LoggedChange =>
    'change' in item || item.kind === 'change';
  let marks = 0;
  return items
    .map((item) => {
      marks += isChange(item) ? 0 : 1;
      return { item, marks, revision: isChange(item) ? item.revision : 0 };
    })
    .sort((one, other) => one.marks - other.marks || one.revision - other.revision)
    .map(({ item }) => item);
}

const toKeyValue = (key: ByteString, modRevision: number, fields: Partial<KeyValue> = {}): KeyValue =>
  KeyValue.create({ key: toBytes(key), modRevision, ...fields });

function toEvent(change: ObjectChange): Event {
  const { previous } = change;
  const write = ({ key, revision, value }: StoredObject, createRevision = 0): KeyValue =>
    toKeyValue(key, revision, { value, createRevision });
  const prevKv = previous && write(previous);
  if (change.kind === 'deleted') {
    return { type: Event_EventType.DELETE, kv: toKeyValue(change.key, change.revision), prevKv };
  }
  const { object } = change;
  return {
    type: Event_EventType.PUT,
    kv: write(object, previous === undefined ? object.revision : 0),
    prevKv,
  };
}
