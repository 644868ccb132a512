import type { ByteString } from '../../base/bytes/byte-string.js';
import type { KubeMap } from '../codec/tree.js';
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
  readonly #objects = new Map<ByteString, LiveObject>();
  readonly #ending = new AbortController();
  #sorted: readonly LiveObject[] | undefined;
  #revision = 0;
  #silentSinceMs: number | undefined;
  #isLost = false;

  get isLost(): boolean {
    return this.#isLost;
  }

  get now(): ObjectsNow {
    this.#sorted ??= [...this.#objects.values()].toSorted((one, other) =>
      one.stored.key < other.stored.key ? -1 : 1,
    );
    return { objects: this.#sorted, revision: this.#revision, silentSinceMs: this.#silentSinceMs };
  }

  /** False when the kind has too much data to be cached. */
  async load(source: ObjectSource, kind: ObjectKind, nowMs: () => number): Promise<boolean> {
    let bytes = 0;
    for await (const { objects, revision, total = 0 } of source.readPages({ kind })) {
      this.#revision = revision;
      for (const stored of objects) {
        bytes += stored.value.length;
        this.#objects.set(stored.key, { stored });
      }
      if (total > liveObjectsMax || bytes > liveBytesMax) {
        return false;
      }
    }
    source.watch(
      { kind },
      this.#revision,
      (message) => {
        switch (message.kind) {
          case 'changes':
            for (const change of message.changes) {
              if (change.kind === 'written') {
                this.#objects.set(change.object.key, { stored: change.object });
              } else if (change.previous !== undefined) {
                this.#objects.delete(change.previous.key);
              }
            }
            this.#sorted = undefined;
            this.#revision = Math.max(this.#revision, message.revision);
            this.#silentSinceMs = undefined;
            break;
          case 'progress':
            this.#revision = Math.max(this.#revision, message.revision);
            this.#silentSinceMs = undefined;
            break;
          case 'interrupted':
            this.#silentSinceMs ??= nowMs();
            break;
          case 'lost':
          case 'refused':
            this.#isLost = true;
            break;
        }
      },
      this.#ending.signal,
    );
    return true;
  }

  close(): void {
    this.#ending.abort();
  }
}

interface Entry {
  readonly live: Promise<LiveKind | undefined>;
  usedMs: number;
}

/** Caches the kinds that were requested within the last minute. */
export class LiveObjects {
  readonly #source: ObjectSource;
  readonly #nowMs: () => number;
  readonly #entries = new Map<string, Entry>();

  constructor(source: ObjectSource, nowMs: () => number) {
    this.#source = source;
    this.#nowMs = nowMs;
  }

  /** undefined for a kind that has too many objects to be cached. Rejects with an EtcdError. */
  async read(kind: ObjectKind): Promise<ObjectsNow | undefined> {
    this.#dropIdle();
    const entry = this.#entries.get(kind.directory) ?? this.#open(kind);
    entry.usedMs = this.#nowMs();
    const live = await entry.live;
    if (live?.isLost === true) {
      this.#drop(kind.directory, entry);
      return this.read(kind);
    }
    return live?.now;
  }

  close(): void {
    for (const [directory, entry] of this.#entries) {
      this.#drop(directory, entry);
    }
  }

  #open(kind: ObjectKind): Entry {
    const live = new LiveKind();
    const loading = live.load(this.#source, kind, this.#nowMs).then((isKept) => (isKept ? live : undefined));
    const entry: Entry = { live: loading, usedMs: this.#nowMs() };
    this.#entries.set(kind.directory, entry);
    loading.catch(() => this.#entries.delete(kind.directory));
    return entry;
  }

  #dropIdle(): void {
    const oldest = this.#nowMs() - idleMs;
    for (const [directory, entry] of this.#entries) {
      if (entry.usedMs < oldest) {
        this.#drop(directory, entry);
      }
    }
  }

  #drop(directory: string, entry: Entry): void {
    this.#entries.delete(directory);
    entry.live.then((live) => live?.close()).catch(() => undefined);
  }
}
