/** The key-value store with all revisions since the last compaction. */

import type { HashKVResponse } from '../../../proto/generated/etcdserverpb.js';
import { encodeCompactRevision, metaKeys } from '../../formats/schema/meta.js';
import type { Clock } from '../../ports/clock.js';
import type { Steps } from '../../ports/turns.js';
import type { Backend } from '../backend/types.js';
import type { Lessor } from '../lease/types.js';
import type { BackgroundScope } from './background-scope.js';
import type { PackedIndex } from './change-table.js';
import { type CompactionObserver, type CompactionPace, compactRevisions } from './compaction.js';
import { type CompactionHash, CompactionHashes } from './compaction-hashes.js';
import { CompactedError, FutureRevisionError } from './errors.js';
import { hashForCompaction, hashKeyBucket, isHashComparable } from './hash.js';
import { keyHistory, rangeHistory } from './history.js';
import type { KeyIndex } from './key-index.js';
import { keyRange } from './key-range.js';
import { readChanges, restoreStore } from './restore.js';
import { type RevisionBounds, RevisionReader, readableRevision } from './revision-reader.js';
import type {
  AppliedEntry,
  MvccStore,
  PackedRange,
  PackOptions,
  RangeOptions,
  RangeReader,
  StoredEvent,
  StoreRangeResult,
  StoreView,
  WriteTransaction,
} from './types.js';
import { RevisionTransaction, type TransactionScope } from './write-transaction.js';

export interface MvccOptions {
  /** Without it, a compaction only hides old revisions and removes nothing. */
  readonly compaction?: CompactionPace;
  readonly compactionObserver?: CompactionObserver;
  /** The index of the backend, if it was made before. */
  readonly index?: PackedIndex;
}

/** The same pace as in etcd. */
export const defaultMvccOptions: MvccOptions = { compaction: { batchRevisions: 1000, pauseMs: 10 } };

type RevisionListener = (revision: number, events: readonly StoredEvent[]) => void;

/**
 * Opens the store on a backend. It reads the whole `key` bucket to build the index, and resumes a compaction
 * that was interrupted.
 * @throws DamagedStoreError, MalformedRevisionKeyError
 */
export function openMvccStore(
  backend: Backend,
  lessor: Lessor,
  clock: Clock,
  options: MvccOptions = defaultMvccOptions,
): MvccStore {
  return new BackendStore(backend, lessor, clock, options);
}

class BackendStore implements MvccStore {
  readonly #backend: Backend;
  readonly #pace: CompactionPace | undefined;
  readonly #compactionObserver: CompactionObserver | undefined;
  readonly #index: KeyIndex;
  readonly #reader: RevisionReader;
  readonly #transactionScope: TransactionScope;
  readonly #scope: BackgroundScope;
  readonly #listeners = new Set<RevisionListener>();
  #revision: number;
  #compactRevision: number;
  /**
   * Compactions and hashes, which run one after another: a hash needs all changes that a compaction would
   * keep.
   */
  #background: Promise<void> = Promise.resolve();
  readonly #hashes = new CompactionHashes();
  #unfinishedCompactions = 0;
  /** One promise per open view, which resolves when the view is closed. */
  readonly #views = new Set<Promise<void>>();
  #closed = false;

  constructor(backend: Backend, lessor: Lessor, clock: Clock, options: MvccOptions) {
    this.#backend = backend;
    this.#pace = options.compaction;
    this.#compactionObserver = options.compactionObserver;
    const restored = restoreStore(backend, lessor, options.index ?? readChanges(backend).pack());
    this.#index = restored.index;
    this.#revision = restored.revision;
    this.#compactRevision = restored.compactRevision;
    this.#reader = new RevisionReader(backend, this.#index, this);
    this.#transactionScope = {
      backend,
      index: this.#index,
      lessor,
      readerAt: (currentRevision) => this.#readerAt(currentRevision),
      publish: (events) => this.#publish(events),
    };
    this.#scope = { backend, index: this.#index, clock, isClosed: () => this.#closed };
    if (restored.unfinishedCompaction !== undefined) {
      this.#compactInBackground(restored.unfinishedCompaction, undefined);
    }
  }

  get revision(): number {
    return this.#revision;
  }

  get compactRevision(): number {
    return this.#compactRevision;
  }

  get applied(): AppliedEntry {
    return this.#backend.consistent;
  }

  get durable(): AppliedEntry {
    return this.#backend.durable;
  }

  range(key: Uint8Array, rangeEnd: Uint8Array, options: RangeOptions): StoreRangeResult {
    return this.#reader.range(key, rangeEnd, options);
  }

  rangeInSteps(key: Uint8Array, rangeEnd: Uint8Array, options: RangeOptions): Steps<StoreRangeResult> {
    return this.#reader.rangeInSteps(key, rangeEnd, options);
  }

  packRange(key: Uint8Array, rangeEnd: Uint8Array, options: PackOptions): Steps<PackedRange> {
    return this.#reader.packRange(key, rangeEnd, options);
  }

  openView(): StoreView {
    const { revision, compactRevision } = this;
    const closed = Promise.withResolvers<void>();
    this.#views.add(closed.promise);
    return new OpenView(this.#backend, this.#index, { revision, compactRevision }, () => {
      this.#views.delete(closed.promise);
      closed.resolve();
    });
  }

  beginWrite(entry: AppliedEntry): WriteTransaction {
    return new RevisionTransaction(this.#transactionScope, entry, this.#revision + 1);
  }

  markApplied(entry: AppliedEntry): void {
    this.#backend.setConsistent(entry);
  }

  compact(revision: number, entry: AppliedEntry): { readonly done: Promise<void> } {
    this.markApplied(entry);
    if (revision <= this.#compactRevision) {
      throw new CompactedError(revision, this.#compactRevision);
    }
    this.#assertNotFuture(revision);
    const before = this.#compactRevision;
    const isHashed = this.#unfinishedCompactions === 0;
    this.#compactRevision = revision;
    this.#backend.put('meta', metaKeys.scheduledCompaction, encodeCompactRevision(revision));
    return { done: this.#compactInBackground(revision, isHashed ? before : undefined) };
  }

  async hashKv(revision: number): Promise<Omit<HashKVResponse, 'header'>> {
    const known = this.#hashes.find(revision);
    if (known !== undefined) {
      return known;
    }
    // etcd hashes nothing for a negative revision, and returns the same revision.
    const hashRevision = revision < 0 ? revision : readableRevision(revision, this);
    const compactRevision = this.#compactRevision;
    const computeHash = async () => {
      const hash = await hashKeyBucket(this.#scope, hashRevision, compactRevision);
      return { hash, compactRevision, hashRevision };
    };
    // The compaction that ran before may have stored this hash.
    return this.#inBackground(async () => this.#hashes.find(revision) ?? computeHash());
  }

  isHashComparable(): boolean {
    return isHashComparable(this.#index, this.#revision);
  }

  compactionHashes(): readonly CompactionHash[] {
    return this.#hashes.list();
  }

  history(
    key: Uint8Array,
    rangeEnd: Uint8Array,
    fromRevision: number,
    toRevision: number,
  ): Iterable<StoredEvent> {
    const range = keyRange(key, rangeEnd);
    return range.single
      ? keyHistory(this.#backend, this.#index, range, fromRevision, toRevision)
      : rangeHistory(this.#backend, range, fromRevision, toRevision);
  }

  onRevision(listener: RevisionListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#background;
  }

  #publish(events: readonly StoredEvent[]): number {
    if (events.length > 0) {
      this.#revision += 1;
      for (const listener of this.#listeners) {
        listener(this.#revision, events);
      }
    }
    return this.#revision;
  }

  /** Returns a reader that is valid until the next compaction is applied. */
  #readerAt(currentRevision: () => number): RangeReader {
    return new RevisionReader(this.#backend, this.#index, {
      get revision() {
        return currentRevision();
      },
      compactRevision: this.#compactRevision,
    });
  }

  #assertNotFuture(revision: number): void {
    if (revision > this.#revision) {
      throw new FutureRevisionError(revision, this.#revision);
    }
  }

  /**
   * @param before the previously compacted revision. Without it no hash is stored: etcd stores none either if
   *   the previous compaction was interrupted or still runs.
   */
  #compactInBackground(revision: number, before: number | undefined): Promise<void> {
    const pace = this.#pace;
    if (pace === undefined) {
      return Promise.resolve();
    }
    const olderViews = [...this.#views];
    this.#unfinishedCompactions += 1;
    return this.#inBackground(async () => {
      await Promise.all(olderViews);
      const hashed =
        before === undefined ? undefined : await hashForCompaction(this.#scope, revision, before);
      await compactRevisions(this.#scope, pace, revision, this.#compactionObserver);
      if (before !== undefined && hashed !== undefined) {
        const { hash, isComparable } = hashed;
        this.#hashes.keep({ hash, compactRevision: before, hashRevision: revision }, isComparable);
      }
      this.#unfinishedCompactions -= 1;
    });
  }

  #inBackground<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#background.then(work);
    this.#background = result.then(ignore, ignore);
    return result;
  }
}

class OpenView extends RevisionReader implements StoreView {
  readonly revision: number;
  readonly compactRevision: number;
  readonly close: () => void;

  constructor(backend: Backend, index: KeyIndex, bounds: RevisionBounds, close: () => void) {
    super(backend, index, bounds);
    this.revision = bounds.revision;
    this.compactRevision = bounds.compactRevision;
    this.close = close;
  }
}

function ignore(): void {}
