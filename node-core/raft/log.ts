import type { Entry, Snapshot } from '../../proto/generated/raftpb.js';
import { sliceWithin, totalBytes } from './entry-size.js';
import { UnavailableError } from './errors.js';
import { invariant } from './invariant.js';
import { snapshotPoint } from './snapshot-point.js';
import type { RaftStorage } from './types.js';
import { Unstable } from './unstable.js';

/** Identifies an entry in the whole group. Logs with an equal point are equal up to it (log matching). */
export interface LogPoint {
  readonly index: number;
  readonly term: number;
}

/**
 * The whole log: first the entries in storage, then the unstable ones. Invariant: applied ≤ committed ≤ last
 * index.
 */
export class RaftLog {
  readonly #storage: RaftStorage;
  readonly #unstable: Unstable;
  #committed: number;
  #applied: number;

  /** @param applied last index in the state machine; committed, even if the hard state does not say so yet */
  constructor(storage: RaftStorage, applied: number, committed: number) {
    this.#storage = storage;
    this.#unstable = new Unstable(storage.lastIndex() + 1);
    this.#applied = applied;
    this.#committed = Math.max(applied, committed);
    const compacted = storage.firstIndex() - 1;
    invariant(applied >= compacted, 'the state machine holds everything that the log has dropped', {
      applied,
      compacted,
    });
    invariant(this.#committed <= storage.lastIndex(), 'the stored log reaches to its commit index', {
      committed: this.#committed,
      lastIndex: storage.lastIndex(),
    });
  }

  get committed(): number {
    return this.#committed;
  }

  get applied(): number {
    return this.#applied;
  }

  firstIndex(): number {
    return this.#unstable.firstIndex() ?? this.#storage.firstIndex();
  }

  lastIndex(): number {
    return this.#unstable.lastIndex() ?? this.#storage.lastIndex();
  }

  /** Returns the term of an entry in `[firstIndex - 1, lastIndex]`, and undefined outside. */
  term(index: number): number | undefined {
    const unstable = this.#unstable.term(index);
    if (unstable !== undefined || index < this.firstIndex() - 1 || index > this.lastIndex()) {
      return unstable;
    }
    return this.#storage.term(index);
  }

  last(): LogPoint {
    const index = this.lastIndex();
    const term = this.term(index);
    invariant(term !== undefined, 'the term of the last entry is known', { index });
    return { index, term };
  }

  matches(point: LogPoint): boolean {
    return this.term(point.index) === point.term;
  }

  /** Returns whether a log that ends at `theirs` holds at least as much as this one (Raft thesis §3.6.1). */
  isUpToDate(theirs: LogPoint): boolean {
    const ours = this.last();
    return theirs.term > ours.term || (theirs.term === ours.term && theirs.index >= ours.index);
  }

  /** Returns entries from `low` to the end, up to `maxBytes` but at least one, if there is any. */
  entriesFrom(low: number, maxBytes: number): Entry[] {
    return this.slice(low, this.lastIndex() + 1, maxBytes);
  }

  /** Returns the entries in `[low, high)`, up to `maxBytes` but at least one, if there is any. */
  slice(low: number, high: number, maxBytes: number): Entry[] {
    const { offset } = this.#unstable;
    if (low >= high) {
      return [];
    }
    if (low >= offset) {
      return sliceWithin(this.#unstable.slice(low, high), 0, high - low, maxBytes);
    }
    const stable = this.#storage.entries(low, Math.min(high, offset), maxBytes);
    if (low + stable.length < offset || high <= offset) {
      return stable;
    }
    const budget = maxBytes - totalBytes(stable);
    return stable.concat(sliceWithin(this.#unstable.slice(offset, high), 0, high - offset, budget, false));
  }

  append(entries: readonly Entry[]): void {
    const first = entries[0]?.index ?? this.lastIndex() + 1;
    invariant(first > this.#committed, 'committed entries are never overwritten', {
      first,
      committed: this.#committed,
    });
    this.#unstable.append(entries);
  }

  /**
   * Appends `entries` from the leader if the log matches the leader's at `previous`, and takes over the
   * leader's commit index.
   * @returns the last index known to match; undefined when the logs do not match at `previous`
   */
  tryAppend(previous: LogPoint, entries: readonly Entry[], leaderCommit: number): number | undefined {
    if (!this.matches(previous)) {
      return undefined;
    }
    const conflict = entries.findIndex((entry) => !this.matches(entry));
    if (conflict >= 0) {
      this.append(entries.slice(conflict));
    }
    const lastNew = previous.index + entries.length;
    this.commitTo(Math.min(leaderCommit, lastNew));
    return lastNew;
  }

  /**
   * Returns the highest index at or below `index` where this log's term is at most `term`. A log that holds
   * the entry (index, term) can match this log at that index at best. The returned term is 0 where it is
   * unknown.
   */
  findConflictByTerm(index: number, term: number): LogPoint {
    for (let guess = index; guess > 0; guess -= 1) {
      const ours = this.term(guess);
      if (ours === undefined || ours <= term) {
        return { index: guess, term: ours ?? 0 };
      }
    }
    return { index: 0, term: 0 };
  }

  /** Raises the commit index, which never decreases. */
  commitTo(index: number): void {
    if (index <= this.#committed) {
      return;
    }
    invariant(index <= this.lastIndex(), 'committed entries are in the log: was a part of the log lost?', {
      index,
      lastIndex: this.lastIndex(),
    });
    this.#committed = index;
  }

  appliedTo(index: number): void {
    invariant(
      index >= this.#applied && index <= this.#committed,
      'entries are applied once, when committed',
      {
        index,
        applied: this.#applied,
        committed: this.#committed,
      },
    );
    this.#applied = index;
  }

  /** Replaces the whole log by a snapshot from the leader. */
  restore(snapshot: Snapshot): void {
    this.#unstable.restore(snapshot);
    this.#committed = snapshotPoint(snapshot).index;
  }

  get pendingSnapshot(): Snapshot | undefined {
    return this.#unstable.snapshot;
  }

  get hasUnstableEntries(): boolean {
    return !this.#unstable.isEmpty;
  }

  unstableEntries(): Entry[] {
    return this.#unstable.all();
  }

  /**
   * Returns committed entries that storage holds and the state machine lacks. There are none while a snapshot
   * is pending, because it replaces the state machine first.
   */
  entriesToApply(maxBytes: number): Entry[] {
    const end = Math.min(this.#committed + 1, this.#unstable.offset);
    return this.pendingSnapshot === undefined ? this.slice(this.#applied + 1, end, maxBytes) : [];
  }

  stableTo(point: LogPoint): void {
    this.#unstable.stableTo(point.index, point.term);
  }

  /** Records that storage and the state machine hold the snapshot. */
  markSnapshotApplied(index: number): void {
    this.#unstable.markSnapshotStable(index);
    this.appliedTo(Math.max(index, this.#applied));
  }

  /** Returns a snapshot for a peer, or undefined while storage has none. */
  snapshot(): Snapshot | undefined {
    try {
      return this.pendingSnapshot ?? this.#storage.snapshot();
    } catch (error) {
      if (error instanceof UnavailableError) {
        return undefined;
      }
      throw error;
    }
  }
}
