import type { Clock } from '../../ports/clock.js';
import type { Steps } from '../../ports/turns.js';
import type { MvccStore, StoredEvent } from '../mvcc/types.js';
import { BatchMaker } from './batches.js';
import { CatchUp } from './catch-up.js';
import { EventCollector } from './event-collector.js';
import { HubStream } from './stream.js';
import type { WatchHub, WatchSink, WatchStream } from './types.js';
import type { Watcher } from './watcher.js';
import { WatcherIndex } from './watcher-index.js';

export interface WatchHubOptions {
  readonly clock: Clock;
  /** Maximum size of a response to a watch that accepts fragments. A single event may exceed it. */
  readonly maxFragmentBytes: number;
  /** Runs an action after the work that runs now. All revisions until then are delivered together. */
  readonly soon: (action: () => void) => void;
  /** Runs long work in steps, between other work. */
  readonly inTurns: (work: Steps<void>) => void | Promise<void>;
  /** Called when events cannot be delivered any more, because the data is damaged. */
  readonly onFailure: (error: unknown) => void;
}

/** Approximate size of the responses that deliver the events of one turn of the event loop. */
const responseBytes = 256 << 10;
/** Events to handle before other requests get their turn. */
const eventsPerStep = 64;

interface PendingRevision {
  readonly revision: number;
  readonly events: readonly StoredEvent[];
}

/** Creates a hub that delivers the store's changes to watchers, from now on. */
export function createWatchHub(store: MvccStore, options: WatchHubOptions): StoreWatchHub {
  return new StoreWatchHub(store, options);
}

export class StoreWatchHub implements WatchHub {
  #store: MvccStore;
  #options: WatchHubOptions;
  readonly #synced = new WatcherIndex();
  readonly #streams = new Set<HubStream>();
  #eventsSent = 0;
  readonly #catchUp: CatchUp;
  #unsubscribe: () => void;
  readonly #pending: PendingRevision[] = [];
  #isDelivering = false;
  #isClosed = false;
  /** Actions that must run after the delivery of all earlier events. */
  #actionsAfterDelivery: (() => void)[] = [];

  constructor(store: MvccStore, options: WatchHubOptions) {
    const { clock, maxFragmentBytes } = options;
    this.#store = store;
    this.#options = options;
    this.#catchUp = new CatchUp(store, this.#synced, { clock, maxFragmentBytes });
    this.#unsubscribe = this.#subscribe();
  }

  /**
   * Stops reading the store, which must not change any more, and whose events must be delivered. Watches stay
   * open, and new watches can be created.
   */
  detach(): void {
    this.#unsubscribe();
    this.#catchUp.suspend();
  }

  /** Continues all watches on a later state of the same history. They get the events in between from that store. */
  attach(store: MvccStore, options: WatchHubOptions): void {
    const delivered = this.#store.revision;
    this.#store = store;
    this.#options = options;
    this.#catchUp.continueOn(store);
    this.#unsubscribe = this.#subscribe();
    for (const watcher of [...this.#streams].flatMap((stream) => stream.listWatchers())) {
      const next = Math.max(watcher.nextRevision, delivered + 1);
      if (watcher.state === 'synced' && next <= store.revision) {
        this.#fallBehind(watcher, next);
      }
    }
  }

  #subscribe(): () => void {
    return this.#store.onRevision((revision, events) => this.#addRevision({ revision, events }));
  }

  get watcherCount(): number {
    return [...this.#streams].reduce((count, stream) => count + stream.watcherCount, 0);
  }

  get streamCount(): number {
    return this.#streams.size;
  }

  get slowWatcherCount(): number {
    return this.#catchUp.watcherCount;
  }

  get eventsSent(): number {
    return this.#eventsSent;
  }

  open(sink: WatchSink): WatchStream {
    const { prepare } = sink;
    const counting: WatchSink = {
      ...(prepare !== undefined && { prepare: (batch) => prepare(batch) }),
      deliver: (batch) => {
        this.#eventsSent += batch.events.length;
        return sink.deliver(batch);
      },
      compacted: (watchId, compactRevision) => sink.compacted(watchId, compactRevision),
      progress: (watchId, revision) => sink.progress(watchId, revision),
    };
    const stream = new HubStream(counting, {
      revision: () => this.#store.revision,
      synced: this.#synced,
      catchUp: this.#catchUp,
      runAfterDelivery: (action) => this.#runAfterDelivery(action),
      onClose: () => this.#streams.delete(stream),
    });
    this.#streams.add(stream);
    return stream;
  }

  notifyProgress(): void {
    this.#runAfterDelivery(() => {
      for (const stream of this.#streams) {
        stream.notifyProgress();
      }
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#unsubscribe();
    this.#pending.length = 0;
    this.#actionsAfterDelivery = [];
    this.#catchUp.close();
    for (const stream of this.#streams) {
      stream.close();
    }
  }

  #addRevision(revision: PendingRevision): void {
    this.#pending.push(revision);
    if (!this.#isDelivering) {
      this.#isDelivering = true;
      this.#options.soon(() => this.#startDelivery());
    }
  }

  #startDelivery(): void {
    try {
      this.#options.inTurns(this.#deliverAll())?.catch((error: unknown) => this.#fail(error));
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Reports a failure. While the hub closes, failures are expected, because the database may be closed. */
  #fail(error: unknown): void {
    if (!this.#isClosed) {
      this.#options.onFailure(error);
    }
  }

  *#deliverAll(): Steps<void> {
    while (this.#pending.length > 0) {
      yield* this.#deliverSome();
    }
    this.#isDelivering = false;
    const actions = this.#actionsAfterDelivery;
    this.#actionsAfterDelivery = [];
    for (const action of actions) {
      action();
    }
  }

  #runAfterDelivery(action: () => void): void {
    if (this.#isDelivering) {
      this.#actionsAfterDelivery.push(action);
    } else {
      action();
    }
  }

  /** Delivers whole revisions, as many as make one response of about `responseBytes`. */
  *#deliverSome(): Steps<void> {
    const collector = new EventCollector(this.#synced, this.#store);
    const revision = yield* this.#collect(collector);
    const maker = new BatchMaker(revision, this.#options.maxFragmentBytes);
    for (const [watcher, frames] of collector) {
      const first = frames[0]?.revision ?? revision;
      if (watcher.state !== 'synced' || first < watcher.nextRevision) {
        // The watcher has ended, or it fell behind and has caught up from the store's history meanwhile.
        continue;
      }
      if (watcher.owner.isSlow) {
        this.#fallBehind(watcher, first);
      } else {
        yield* watcher.deliver(frames, maker);
      }
      if (frames.length > eventsPerStep) {
        yield;
      }
    }
  }

  /** @returns the last revision that the collector contains */
  *#collect(collector: EventCollector): Steps<number> {
    let bytes = 0;
    let seen = 0;
    let last = 0;
    while (bytes < responseBytes) {
      const next = this.#pending.shift();
      if (next === undefined) {
        break;
      }
      last = next.revision;
      for (const event of next.events) {
        collector.add(event);
        bytes += event.kv.bytes.length;
        seen += 1;
        if (seen % eventsPerStep === 0) {
          yield;
        }
      }
    }
    return last;
  }

  /**
   * Makes a watcher with a slow reader continue from the history, so that its events do not wait in memory.
   */
  #fallBehind(watcher: Watcher, revision: number): void {
    this.#synced.delete(watcher);
    watcher.nextRevision = revision;
    this.#catchUp.add(watcher);
  }
}
