import type * as etcdserverpb from '../../../proto/generated/etcdserverpb.js';
import type { Steps } from '../../ports/turns.js';

/** A watch as the client requested it. `key` and `rangeEnd` have the same meaning as in a range request. */
export interface WatchSpec {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  /** First revision to watch; 0 means the next revision. */
  readonly startRevision: number;
  readonly filters: readonly etcdserverpb.WatchCreateRequest_FilterType[];
  readonly prevKv: boolean;
  readonly progressNotify: boolean;
  readonly fragment: boolean;
}

/** Encoded events of one or more whole revisions for one watch, ready to be copied into a response. */
export interface WatchBatch {
  readonly watchId: bigint;
  /** The store's revision that the watch has reached after this batch. */
  readonly revision: number;
  /** Encoded `mvccpb.Event`s; `revisions[i]` is the mod revision of `events[i]`. */
  readonly events: readonly Uint8Array[];
  readonly revisions: readonly number[];
  readonly fragment: boolean;
}

export interface WatchSink {
  /** Does the slow part of sending a batch, before its delivery. A prepared batch may never be delivered. */
  prepare?(batch: WatchBatch): Steps<void>;
  /**
   * Accepts a batch in any case.
   * @returns false when the reader is slow. Then no more batches come until the stream's `resume`, except the
   *   other fragments of the same response
   */
  deliver(batch: WatchBatch): boolean;
  compacted(watchId: bigint, compactRevision: number): void;
  progress(watchId: bigint, revision: number): void;
}

/** The watches of one gRPC stream. */
export interface WatchStream {
  /**
   * @param watchId −1n lets the stream choose an id
   * @returns the id, or undefined when the stream uses that id already
   */
  create(watchId: bigint, spec: WatchSpec): bigint | undefined;
  /** @returns false when there is no such watch */
  cancel(watchId: bigint): boolean;
  /**
   * Responds once, with watch id −1, if every watch of the stream has caught up. Otherwise it does not respond.
   */
  requestProgress(): void;
  resume(): void;
  close(): void;
}

export interface WatchHub {
  open(sink: WatchSink): WatchStream;
  readonly watcherCount: number;
  readonly streamCount: number;
  /**
   * Number of watchers that are behind, because they still read the history or because their reader is slow.
   */
  readonly slowWatcherCount: number;
  /** Number of events delivered to watchers. */
  readonly eventsSent: number;
  /** Sends periodic progress to watches that requested it and had no event since the last call. */
  notifyProgress(): void;
  close(): void;
}
