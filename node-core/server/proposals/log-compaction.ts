/** Keeps Raft's log from growing without end. */

import type { ConfState } from '../../../proto/generated/raftpb.js';
import { emptyBytes } from '../../../proto/wire.js';
import type { Wal } from '../../formats/wal/types.js';
import type { MemoryStorage } from '../../raft/memory-storage.js';
import type { ConsistentPoint } from '../../storage/backend/types.js';

/** Entries that stay in memory when a log is shortened. This is etcd's default. */
const usualCatchUpEntries = 5_000;

export interface LogCompactionOptions {
  readonly wal: Wal;
  readonly storage: MemoryStorage;
  /** Entries between two snapshot records, from `--snapshot-count`. */
  readonly snapshotCount: number;
  readonly snapshotIndex: number;
  /** Entries that stay in memory behind the snapshot, for members that are a little behind. */
  readonly catchUpEntries?: number | undefined;
  /** Returns the last entry of the oldest database that another member receives; infinity if there is none. */
  readonly oldestSent?: () => number;
  readonly confState: () => ConfState | undefined;
  /** Writes the commit index to the WAL, because a snapshot record counts only up to it. */
  readonly flushHardState: () => Promise<void>;
  /** Called before segments are removed. Their removal waits for its promise. */
  readonly beforeRelease: () => Promise<void>;
  readonly onCompacted: (index: number) => void;
}

/**
 * Shortens the WAL once the backend has its entries on disk. It writes a snapshot record, and removes the
 * segments with only older entries. A restart reads from the newest snapshot record that the backend has
 * reached.
 */
export class LogCompaction {
  readonly #options: LogCompactionOptions;
  #snapshotIndex: number;
  #underWay: Promise<void> | undefined;

  constructor(options: LogCompactionOptions) {
    this.#options = options;
    this.#snapshotIndex = options.snapshotIndex;
  }

  /** Compacts the log when it is due. @returns undefined when it is not due, or already runs */
  advance(durable: ConsistentPoint): Promise<void> | undefined {
    const { snapshotCount } = this.#options;
    if (this.#underWay !== undefined || durable.index - this.#snapshotIndex < snapshotCount) {
      return undefined;
    }
    this.#underWay = this.#compact(durable).finally(() => {
      this.#underWay = undefined;
    });
    return this.#underWay;
  }

  /** Resolves when no compaction runs. The caller of `advance` receives failures. */
  async waitUntilIdle(): Promise<void> {
    await this.#underWay?.catch(() => undefined);
  }

  async #compact({ index, term }: ConsistentPoint): Promise<void> {
    const { wal, storage, confState, flushHardState, beforeRelease, onCompacted } = this.#options;
    const catchUpEntries = this.#options.catchUpEntries ?? usualCatchUpEntries;
    await flushHardState();
    const state = confState();
    await wal.saveSnapshot({ index, term, confState: state });
    if (state !== undefined) {
      // Raft then offers the state to members that need dropped entries.
      storage.createSnapshot(index, state, emptyBytes);
    }
    this.#snapshotIndex = index;
    await beforeRelease();
    await wal.releaseBefore(index);
    // A member that has received a database needs the entries after it. Without them, it needs another database.
    const keepFrom = Math.min(index - catchUpEntries, this.#options.oldestSent?.() ?? index);
    if (keepFrom >= storage.firstIndex()) {
      storage.compact(keepFrom);
    }
    onCompacted(index);
  }
}
