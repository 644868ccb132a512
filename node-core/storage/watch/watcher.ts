import { WatchCreateRequest_FilterType as FilterType } from '../../../proto/generated/etcdserverpb.js';
import { Event_EventType } from '../../../proto/generated/mvccpb.js';
import type { Steps } from '../../ports/turns.js';
import { type KeyRange, keyRange } from '../mvcc/key-range.js';
import type { StoredEvent } from '../mvcc/types.js';
import type { BatchMaker } from './batches.js';
import type { EventFrame } from './event-frame.js';
import type { WatchSink, WatchSpec } from './types.js';

/**
 * State of a watcher:
 * - `synced`: has every event so far, and receives new events as they happen.
 * - `behind`: still reads the history.
 * - `parked`: is behind, and waits for its slow reader.
 * - `ended`: was cancelled, or its history was compacted. As in etcd, a compacted watch keeps its id until
 *   the client cancels it, which clients do at once. Until then its stream sends no progress.
 */
export type WatcherState = 'synced' | 'behind' | 'parked' | 'ended';

/** The stream that watchers belong to. */
export interface WatcherOwner {
  readonly sink: WatchSink;
  /** True while the reader accepts no more batches. */
  isSlow: boolean;
}

export class Watcher {
  readonly id: bigint;
  readonly spec: WatchSpec;
  readonly range: KeyRange;
  readonly owner: WatcherOwner;
  state: WatcherState;
  /** All earlier events are delivered, or were not requested. */
  nextRevision: number;
  /** True when there was no event since the last periodic progress. */
  isQuiet = true;
  readonly #wantsPuts: boolean;
  readonly #wantsDeletes: boolean;

  constructor(id: bigint, spec: WatchSpec, owner: WatcherOwner, storeRevision: number) {
    this.id = id;
    this.spec = spec;
    this.range = keyRange(spec.key, spec.rangeEnd);
    this.owner = owner;
    this.nextRevision = spec.startRevision > 0 ? spec.startRevision : storeRevision + 1;
    this.state = this.nextRevision > storeRevision ? 'synced' : 'behind';
    this.#wantsPuts = !spec.filters.includes(FilterType.NOPUT);
    this.#wantsDeletes = !spec.filters.includes(FilterType.NODELETE);
  }

  wants(event: StoredEvent): boolean {
    const wanted = event.type === Event_EventType.PUT ? this.#wantsPuts : this.#wantsDeletes;
    return wanted && event.kv.modRevision >= this.nextRevision;
  }

  /** Delivers events of whole revisions, at least one, unless the watch ends while they are prepared. */
  *deliver(frames: readonly EventFrame[], maker: BatchMaker): Steps<void> {
    const { sink } = this.owner;
    const batches = yield* maker.batchesFor(this, frames);
    for (const batch of batches) {
      yield* sink.prepare?.(batch) ?? [];
    }
    if (this.state === 'ended') {
      return;
    }
    this.isQuiet = false;
    this.nextRevision = maker.revision + 1;
    for (const batch of batches) {
      if (!sink.deliver(batch)) {
        this.owner.isSlow = true;
      }
    }
  }
}
