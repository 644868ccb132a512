import { explainError } from '../../base/errors/explain-error.js';
import type { ObjectKind } from '../objects/kind.js';
import type { ObjectPage, ObjectSource, ObjectWatchMessage } from '../objects/object-source.js';
import { type BatchedChange, FloodBatches } from './flood-batches.js';
import { limitOf, TailModel, type TailSelectors, tailedKinds } from './tail-model.js';

export interface ReadCost {
  readonly objects: number;
  readonly bytes: number;
  readonly ms: number;
}

export type TailStream =
  /** `isAgain`: changes were compacted before they arrived. The old model stays until the new model is complete. */
  | { readonly kind: 'reading'; readonly objects: number; readonly isAgain: boolean }
  | { readonly kind: 'live' }
  /** The follower retries. `reason` is a sentence. */
  | { readonly kind: 'cut'; readonly reason: string };

export interface FollowOptions {
  readonly source: ObjectSource;
  /** Undefined for all. */
  readonly namespace: string | undefined;
  readonly selectors?: TailSelectors | undefined;
  /** The model of a replay of the past, which this follower continues. */
  readonly earlier?: TailModel | undefined;
  readonly signal: AbortSignal;
  nowMs(): number;
  /** Waits, and lets other work run. It may reject once the signal is aborted. */
  sleep(delayMs: number): Promise<void>;
  /** Called after each change of the model or the stream. */
  onChange(): void;
}

const retryMs = 2_000;

/** Objects that are decoded before other work gets its turn. */
const objectsAtOnce = 50;

/** Fewer pods are read so fast that a part of them is not worth showing. */
const partialPodsMin = 2_000;

/**
 * Reads pods, workloads and events at one revision, and keeps a model in step with their changes. It has its own watch
 * for each kind, because a command uses it too, and each watch must start at the revision of the first read.
 */
export class TailFollower {
  /** Undefined until the first read is complete. */
  model: TailModel | undefined;
  /** The model so far, while the first read goes through many pods. */
  partialModel: TailModel | undefined;
  stream: TailStream = { kind: 'reading', objects: 0, isAgain: false };
  cost: ReadCost = { objects: 0, bytes: 0, ms: 0 };
  /** How often all objects were read again after a compaction. */
  rereads = 0;
  readonly #options: FollowOptions;
  /** The kinds whose watch is interrupted. */
  readonly #cutKinds = new Set<ObjectKind>();
  /** Ends when the models may change again. */
  #hold: Promise<void> | undefined;
  /** The changes that have arrived during a hold or in a batch, from `#nextChange` on. */
  #changes: (() => void)[] = [];
  #nextChange = 0;

  constructor(options: FollowOptions) {
    this.#options = options;
  }

  /** Runs until the signal is aborted. Rejects if the first read fails, or if etcd refuses a watch. */
  async run(): Promise<void> {
    const { signal, sleep } = this.#options;
    while (!signal.aborted) {
      const read = await this.read().catch((error: unknown) => this.#failRead(error));
      await (read === undefined
        ? sleep(retryMs).catch(() => undefined)
        : this.#watch(read.model, read.revision));
    }
  }

  /** Keeps the models as they are until `look` has ended. One call at a time. */
  async hold<Result>(look: () => Promise<Result>): Promise<Result> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#hold = promise;
    try {
      return await look();
    } finally {
      this.#hold = undefined;
      resolve();
      void this.#catchUp();
    }
  }

  async #catchUp(): Promise<void> {
    while (this.#hold === undefined && this.#changes.length > 0) {
      this.#applyChanges(objectsAtOnce);
      await this.#options.sleep(0).catch(() => undefined);
    }
  }

  #applyChanges(count: number): void {
    for (const apply of this.#changes.slice(this.#nextChange, this.#nextChange + count)) {
      apply();
    }
    this.#nextChange += count;
    if (this.#nextChange >= this.#changes.length) {
      [this.#changes, this.#nextChange] = [[], 0];
    }
    this.#options.onChange();
  }

  #failRead(error: unknown): undefined {
    if (this.model === undefined && !this.#options.signal.aborted) {
      throw error;
    }
    this.#report({ kind: 'cut', reason: explainError(error) });
    return undefined;
  }

  /** Reads all objects at a revision, or at present, into a new model. */
  async read(atRevision = 0): Promise<{ readonly model: TailModel; readonly revision: number }> {
    const { source, namespace, selectors, signal, nowMs, sleep } = this.#options;
    const model = new TailModel(selectors);
    model.isPartial = true;
    const isAgain = this.model !== undefined;
    const startMs = nowMs();
    const count = { objects: 0, bytes: 0 };
    let revision = atRevision;
    for (const kind of tailedKinds) {
      const limit = limitOf(kind);
      for await (const page of source.readPages({ kind, namespace }, { signal, limit, revision })) {
        revision ||= page.revision;
        await this.#takePage(model, kind, page, count);
      }
    }
    // The history that is inherited includes the changes that still wait.
    while (this.#hold !== undefined || this.#changes.length > 0) {
      await (this.#hold ?? sleep(0));
    }
    model.isPartial = false;
    model.inherit(this.model ?? this.#options.earlier ?? model);
    [this.model, this.partialModel] = [model, undefined];
    this.rereads += isAgain ? 1 : 0;
    this.cost = { ...count, ms: nowMs() - startMs };
    this.#report({ kind: 'live' });
    return { model, revision };
  }

  async #takePage(
    model: TailModel,
    kind: ObjectKind,
    { objects, total = 0 }: ObjectPage,
    count: { objects: number; bytes: number },
  ): Promise<void> {
    const isAgain = this.model !== undefined;
    if (!isAgain && kind.kind === 'Pod' && total >= partialPodsMin) {
      this.partialModel = model;
    }
    if (total > limitOf(kind)) {
      model.markIncomplete(kind);
    }
    for (const stored of objects) {
      while (this.#hold !== undefined) {
        await this.#hold;
      }
      model.put(kind, stored);
      count.bytes += stored.value.length;
      count.objects += 1;
      if (count.objects % objectsAtOnce === 0) {
        this.#report({ kind: 'reading', objects: count.objects, isAgain });
        await this.#options.sleep(0);
      }
    }
  }

  /** Resolves when changes were lost, or the signal is aborted. */
  async #watch(model: TailModel, revision: number): Promise<void> {
    const { source, namespace, signal, sleep } = this.#options;
    if (signal.aborted) {
      return;
    }
    const ending = new AbortController();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    signal.addEventListener('abort', () => resolve(), { signal: ending.signal });
    this.#cutKinds.clear();
    for (const kind of tailedKinds) {
      const batches = new FloodBatches({
        sleep,
        onBatch: (changes, receivedMs) => this.#takeBatch(model, kind, changes, receivedMs),
      });
      ending.signal.addEventListener('abort', () => batches.flush());
      const listener = (message: ObjectWatchMessage): void => {
        if (message.kind !== 'changes' || !batches.take(message.changes, message.receivedMs)) {
          this.#take(model, kind, message);
        }
        if (message.kind === 'lost') {
          ending.abort();
          resolve();
        } else if (message.kind === 'refused') {
          reject(message.error);
        }
      };
      source.watch({ kind, namespace }, revision, listener, ending.signal);
    }
    await promise.finally(() => ending.abort());
  }

  #takeBatch(
    model: TailModel,
    kind: ObjectKind,
    changes: readonly BatchedChange[],
    receivedMs: number,
  ): void {
    for (const change of changes) {
      this.#changes.push(() =>
        typeof change === 'string'
          ? model.delete(kind, change, receivedMs)
          : model.put(kind, change.read(), receivedMs, true),
      );
    }
    void this.#catchUp();
  }

  #take(model: TailModel, kind: ObjectKind, message: ObjectWatchMessage): void {
    if (message.kind === 'changes') {
      for (const change of message.changes) {
        this.#changes.push(() =>
          change.kind === 'written'
            ? model.put(kind, change.object, message.receivedMs)
            : model.delete(kind, change.key, message.receivedMs),
        );
      }
      // As many changes leave as have come, so the queue grows only during a hold.
      if (this.#hold === undefined) {
        this.#applyChanges(message.changes.length);
      }
    } else if (message.kind === 'interrupted') {
      this.#cutKinds.add(kind);
      this.#report({ kind: 'cut', reason: message.error.message });
    } else if (message.kind === 'created' && this.#cutKinds.delete(kind) && this.#cutKinds.size === 0) {
      this.#report({ kind: 'live' });
    } else if (message.kind === 'lost') {
      this.#report({ kind: 'reading', objects: 0, isAgain: true });
    }
  }

  #report(stream: TailStream): void {
    this.stream = stream;
    this.#options.onChange();
  }
}
