import type { Row } from '../../../../source/base/text/row.js';
import type { Discontinuity } from '../../../../source/etcd/client/continuity/discontinuity.js';
import type { EtcdError } from '../../../../source/etcd/client/errors.js';
import { keysOf, placeOf } from '../../../../source/kubernetes/objects/etcd-objects.js';
import type {
  ObjectChange,
  ObjectPage,
  ObjectRange,
  ObjectSource,
  ObjectWatchMessage,
  ReadObjectsOptions,
  StoredObject,
} from '../../../../source/kubernetes/objects/object-source.js';
import { TailFollower } from '../../../../source/kubernetes/tail/follow.js';
import type { TailLayout } from '../../../../source/kubernetes/tail/workload-lines.js';
import type { StoredValue } from '../../../support/kubernetes/workloads.js';

interface Watch {
  readonly range: ObjectRange;
  readonly listener: (message: ObjectWatchMessage) => void;
  readonly signal: AbortSignal;
  readonly waiting: ObjectChange[];
}

/** A registry whose watches deliver their changes only when the test says so, each on its own. */
export class FakeObjects implements ObjectSource {
  readonly root = '/registry/';
  readonly revision = undefined;
  readonly values = new Map<string, Uint8Array>();
  nowMs: number;
  failure: EtcdError | undefined;
  countFailure: EtcdError | undefined;
  readonly historyListeners = new Set<(found: Discontinuity) => void>();
  #watches: Watch[] = [];

  constructor(objects: readonly StoredValue[], nowMs: number) {
    this.nowMs = nowMs;
    for (const each of objects) {
      this.write(each);
    }
  }

  get watches(): readonly Watch[] {
    this.#watches = this.#watches.filter(({ signal }) => !signal.aborted);
    return this.#watches;
  }

  list(): readonly StoredValue[] {
    return [...this.values].map(([key, value]) => ({ key, value }));
  }

  write({ key, value }: StoredValue): void {
    this.values.set(key, value);
    for (const { range, waiting } of this.watches.filter((each) => this.#has(each.range, key))) {
      waiting.push({ kind: 'written', object: this.#toObject(range, key, value), previous: undefined });
    }
  }

  delete(key: string): void {
    this.values.delete(key);
    for (const { waiting } of this.watches.filter((each) => this.#has(each.range, key))) {
      waiting.push({ kind: 'deleted', key, previous: undefined, revision: 1 });
    }
  }

  deliver(watches = this.watches): void {
    for (const { listener, waiting } of watches) {
      listener({ kind: 'changes', changes: waiting.splice(0), revision: 1, receivedMs: this.nowMs });
    }
  }

  async *readPages(range: ObjectRange, { limit }: ReadObjectsOptions = {}): AsyncGenerator<ObjectPage> {
    if (this.failure !== undefined) {
      throw this.failure;
    }
    const all = [...this.values]
      .filter(([key]) => this.#has(range, key))
      .sort(([one], [other]) => (one < other ? -1 : 1));
    yield {
      objects: all.slice(0, limit).map((each) => this.#toObject(range, ...each)),
      revision: 1,
      total: all.length,
    };
  }

  async count(range: ObjectRange): Promise<number> {
    if (this.countFailure !== undefined) {
      throw this.countFailure;
    }
    const { from, to } = keysOf(this.root, range);
    return this.list().filter(({ key }) => key >= from && key < to).length;
  }

  watch(range: ObjectRange, _: number, listener: Watch['listener'], signal: AbortSignal): void {
    this.#watches.push({ range, listener, signal, waiting: [] });
  }

  onDiscontinuity(listener: (found: Discontinuity) => void): () => void {
    this.historyListeners.add(listener);
    return () => this.historyListeners.delete(listener);
  }

  reset(found: Discontinuity): void {
    for (const listener of this.historyListeners) {
      listener(found);
    }
  }

  #has(range: ObjectRange, key: string): boolean {
    return key.startsWith(keysOf(this.root, range).from);
  }

  #toObject({ kind }: ObjectRange, key: string, value: Uint8Array): StoredObject {
    return { key, ...placeOf(key, this.root, kind), revision: 1, value };
  }
}

export const listRows = ({ pinned, lines }: TailLayout): readonly Row[] =>
  [...pinned, ...lines].map(({ row }) => row);

/** Lets the follower read and watch. It waits for nothing but promises. */
export const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Returns a follower that has read all. `retries` has the ends of its waits after failed reads. */
export async function follow(source: FakeObjects, retries: (() => void)[] = []): Promise<TailFollower> {
  const follower = new TailFollower({
    source,
    namespaces: [],
    signal: new AbortController().signal,
    nowMs: () => source.nowMs,
    sleep: (delayMs) => (delayMs === 0 ? Promise.resolve() : new Promise((resolve) => retries.push(resolve))),
    onChange: () => undefined,
  });
  void follower.run();
  await settle();
  return follower;
}
