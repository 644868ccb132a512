import type { CatchUp } from './catch-up.js';
import type { WatchSink, WatchSpec, WatchStream } from './types.js';
import { Watcher, type WatcherOwner } from './watcher.js';
import type { WatcherIndex } from './watcher-index.js';

const anyId = -1n;

/** The parts of a hub that its streams share. */
export interface StreamHost {
  /** Returns the store's revision. */
  readonly revision: () => number;
  readonly synced: WatcherIndex;
  readonly catchUp: CatchUp;
  /** Runs an action after all earlier events are delivered. */
  readonly runAfterDelivery: (action: () => void) => void;
  readonly onClose: () => void;
}

export class HubStream implements WatchStream, WatcherOwner {
  readonly sink: WatchSink;
  isSlow = false;
  readonly #host: StreamHost;
  readonly #watchers = new Map<bigint, Watcher>();
  #nextId = 0n;

  constructor(sink: WatchSink, host: StreamHost) {
    this.sink = sink;
    this.#host = host;
  }

  get watcherCount(): number {
    return this.#watchers.size;
  }

  listWatchers(): Watcher[] {
    return [...this.#watchers.values()];
  }

  create(watchId: bigint, spec: WatchSpec): bigint | undefined {
    const id = watchId === anyId ? this.#freeId() : watchId;
    if (this.#watchers.has(id)) {
      return undefined;
    }
    const watcher = new Watcher(id, spec, this, this.#host.revision());
    this.#watchers.set(id, watcher);
    if (watcher.state === 'synced') {
      this.#host.synced.add(watcher);
    } else {
      this.#host.catchUp.add(watcher);
    }
    return id;
  }

  cancel(watchId: bigint): boolean {
    const watcher = this.#watchers.get(watchId);
    if (watcher === undefined) {
      return false;
    }
    this.#watchers.delete(watchId);
    this.#end(watcher);
    return true;
  }

  requestProgress(): void {
    this.#host.runAfterDelivery(() => this.#sendProgress());
  }

  #sendProgress(): void {
    const watchers = this.listWatchers();
    if (!this.isSlow && watchers.length > 0 && watchers.every((watcher) => this.#isCurrent(watcher))) {
      this.sink.progress(anyId, this.#host.revision());
    }
  }

  notifyProgress(): void {
    for (const watcher of this.#watchers.values()) {
      const due = watcher.spec.progressNotify && watcher.isQuiet;
      if (due && !this.isSlow && this.#isCurrent(watcher)) {
        this.sink.progress(watcher.id, this.#host.revision());
      }
      watcher.isQuiet = true;
    }
  }

  resume(): void {
    this.isSlow = false;
    this.#host.catchUp.resume(this);
  }

  close(): void {
    for (const watcher of this.#watchers.values()) {
      this.#end(watcher);
    }
    this.#watchers.clear();
    this.#host.onClose();
  }

  /** Returns whether the watch has received everything up to the store's revision, and has begun by then. */
  #isCurrent(watcher: Watcher): boolean {
    return watcher.state === 'synced' && this.#host.revision() >= watcher.spec.startRevision;
  }

  #end(watcher: Watcher): void {
    this.#host.synced.delete(watcher);
    this.#host.catchUp.remove(watcher);
    watcher.state = 'ended';
  }

  #freeId(): bigint {
    while (this.#watchers.has(this.#nextId)) {
      this.#nextId += 1n;
    }
    this.#nextId += 1n;
    return this.#nextId - 1n;
  }
}
