import type { ByteString } from '../../base/bytes/byte-string.js';
import { sleep } from '../../base/sleep.js';
import type { KubeMap } from '../codec/tree.js';
import { Informer, type ObjectUpdate } from '../objects/informer.js';
import type { ObjectKind } from '../objects/kind.js';
import type { ObjectSource, StoredObject } from '../objects/object-source.js';

/** An object in memory, with what was decoded of it for tables. */
export interface LiveObject {
  readonly stored: StoredObject;
  tableFields?: KubeMap;
}

export interface ObjectsNow {
  /** In the order of their keys. */
  readonly objects: readonly LiveObject[];
  readonly revision: number;
  /** Since when no member responds, in wall milliseconds; undefined while they do. */
  readonly silentSinceMs: number | undefined;
}

/** Kinds with more objects are read from etcd page by page for each request. */
export const liveObjectsMax = 20_000;
const liveBytesMax = 64_000_000;
const idleMs = 60_000;

/**
 * The objects of a kind, read once and then watched. k9s relists some kinds every two seconds; only the first
 * list reaches etcd. An object source of a past revision is read once, too.
 */
class LiveKind {
  usedMs: number;
  hasFailed = false;
  readonly #objects = new Map<ByteString, LiveObject>();
  readonly #ending = new AbortController();
  readonly #informer: Informer;
  readonly #nowMs: () => number;
  /** Resolves at the informer's next state, and at its end. */
  #changed = Promise.withResolvers<void>();
  #failure: unknown;
  #sorted: readonly LiveObject[] | undefined;
  /** Undefined unless the objects are a complete list of the present history. */
  #revision: number | undefined;

  constructor(source: ObjectSource, kind: ObjectKind, nowMs: () => number) {
    [this.#nowMs, this.usedMs] = [nowMs, nowMs()];
    this.#informer = new Informer({
      sleep,
      ...{ source, nowMs, ranges: [{ kind }], signal: this.#ending.signal },
      list: (signal) => this.#list(source, kind, signal),
      onUpdate: (update) => this.#apply(update),
      onGap: () => {
        this.#revision = undefined;
        if (this.isIdle) {
          this.close();
        }
      },
      onState: () => this.#wake(),
    });
    this.#informer.run().catch((error: unknown) => {
      [this.hasFailed, this.#failure] = [true, error];
      this.close();
    });
  }

  get isIdle(): boolean {
    return this.#nowMs() - this.usedMs > idleMs;
  }

  /** Waits for a list that is due. Undefined if the request must go to etcd. */
  async read(): Promise<ObjectsNow | undefined> {
    while (this.#revision === undefined) {
      if (this.hasFailed) {
        throw this.#failure;
      }
      if (this.#ending.signal.aborted || this.#informer.state.kind === 'cut') {
        return undefined;
      }
      await this.#changed.promise;
    }
    this.#sorted ??= [...this.#objects.values()].toSorted((one, other) =>
      one.stored.key < other.stored.key ? -1 : 1,
    );
    return { objects: this.#sorted, revision: this.#revision, silentSinceMs: this.#informer.cutSinceMs };
  }

  close(): void {
    this.#ending.abort();
    this.#clear();
    this.#wake();
  }

  async #list(source: ObjectSource, kind: ObjectKind, signal: AbortSignal): Promise<number> {
    this.#clear();
    let [bytes, listed] = [0, 0];
    for await (const { objects, revision, total = 0 } of source.readPages({ kind }, { signal })) {
      listed = revision;
      for (const stored of objects) {
        bytes += stored.value.length;
        this.#objects.set(stored.key, { stored });
      }
      if (total > liveObjectsMax || bytes > liveBytesMax) {
        this.close();
        break;
      }
    }
    signal.throwIfAborted();
    this.#revision = listed;
    return listed;
  }

  #apply(update: ObjectUpdate): void {
    for (const change of update.kind === 'changes' ? update.changes : []) {
      this.#sorted = undefined;
      if (change.kind === 'written') {
        this.#objects.set(change.object.key, { stored: change.object });
      } else {
        this.#objects.delete(change.key);
      }
    }
    this.#revision = Math.max(this.#revision ?? 0, update.revision);
  }

  #clear(): void {
    this.#objects.clear();
    [this.#sorted, this.#revision] = [undefined, undefined];
  }

  #wake(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}

/** Caches the kinds that were requested within the last minute. */
export class LiveObjects {
  readonly #source: ObjectSource;
  readonly #nowMs: () => number;
  readonly #kinds = new Map<string, LiveKind>();

  constructor(source: ObjectSource, nowMs: () => number) {
    this.#source = source;
    this.#nowMs = nowMs;
  }

  /** Undefined if the kind is not cached, for example because it has too many objects. Rejects with an EtcdError. */
  read(kind: ObjectKind): Promise<ObjectsNow | undefined> {
    this.#drop((each) => each.isIdle || each.hasFailed);
    const live = this.#kinds.get(kind.directory) ?? new LiveKind(this.#source, kind, this.#nowMs);
    this.#kinds.set(kind.directory, live);
    live.usedMs = this.#nowMs();
    return live.read();
  }

  close(): void {
    this.#drop(() => true);
  }

  #drop(isUnwanted: (live: LiveKind) => boolean): void {
    for (const [directory, live] of this.#kinds) {
      if (isUnwanted(live)) {
        this.#kinds.delete(directory);
        live.close();
      }
    }
  }
}
