import type { HistoryGap } from '../objects/history-gap.js';
import { Informer, type InformerState, type ObjectUpdate } from '../objects/informer.js';
import type { ObjectKind } from '../objects/kind.js';
import type { ObjectChange, ObjectPage, ObjectRange, ObjectSource } from '../objects/object-source.js';
import { type BatchedChange, FloodBatches } from './flood-batches.js';
import { MissingNodes } from './missing-nodes.js';
import { limitOf, TailModel, type TailSelectors, tailedKinds } from './tail-model.js';

export interface ReadCost {
  readonly objects: number;
  readonly bytes: number;
  readonly ms: number;
}

export type TailStream =
  /** `isAgain`: the read follows a gap. The old model stays until the new model is complete. */
  | { readonly kind: 'reading'; readonly objects: number; readonly isAgain: boolean }
  | { readonly kind: 'live' }
  /** The follower retries. `reason` is a sentence. */
  | { readonly kind: 'cut'; readonly reason: string };

export type DatedGap = HistoryGap & { readonly atMs: number };

export interface FollowOptions {
  readonly source: ObjectSource;
  /** Empty for all namespaces. */
  readonly namespaces: readonly string[];
  readonly selectors?: TailSelectors | undefined;
  /** The model of a replay of the past, which this follower continues. */
  readonly earlier?: TailModel | undefined;
  readonly signal: AbortSignal;
  nowMs(): number;
  /** Waits, and lets other work run. It may reject once the signal is aborted. */
  sleep(delayMs: number): Promise<void>;
  /** Called after each change of the model or the stream. */
  onChange(): void;
  /** Called after each read of the present. `onChanges` then gets all changes after its revision, until the next read. */
  onRead?(revision: number): void;
  /** Each kind has its own watch, so only the changes of one kind are in order. */
  onChanges?(changes: readonly ObjectChange[], receivedMs: number): void;
}

const historyGapsMax = 20;

/** Objects that are decoded before other work gets its turn. */
const objectsAtOnce = 50;

/** Fewer pods are read so fast that a part of them is not worth showing. */
const partialPodsMin = 2_000;

/**
 * Reads pods, workloads and events at one revision, and keeps a model in step with their changes. It has its own watch
 * for each kind and namespace, because a command uses it too, and each watch must start at the revision of the first read.
 */
export class TailFollower {
  /** Undefined until the first read is complete. */
  model: TailModel | undefined;
  /** The model so far, while the first read goes through many pods. */
  partialModel: TailModel | undefined;
  stream: TailStream = { kind: 'reading', objects: 0, isAgain: false };
  cost: ReadCost = { objects: 0, bytes: 0, ms: 0 };
  /** How often all objects were read again after a gap. */
  rereads = 0;
  /** The latest gaps, oldest first. */
  historyGaps: readonly DatedGap[] = [];
  /** The objects that are followed, in the order of reading. */
  readonly ranges: readonly ObjectRange[];
  readonly #options: FollowOptions;
  /** True if the model is of a lost history, from which the next model inherits nothing. */
  #isBroken = false;
  readonly #batches = new Map<ObjectKind, FloodBatches>();
  readonly #missingNodes: MissingNodes;
  /** Ends when the models may change again. */
  #hold: Promise<void> | undefined;
  /** The changes that have arrived during a hold or in a batch, from `#nextChange` on. */
  #changes: (() => void)[] = [];
  #nextChange = 0;

  constructor(options: FollowOptions) {
    this.#options = options;
    this.#missingNodes = new MissingNodes(options);
    const namespaces = options.namespaces.length === 0 ? [undefined] : options.namespaces;
    this.ranges = tailedKinds.flatMap((kind) => namespaces.map((namespace) => ({ kind, namespace })));
    for (const kind of tailedKinds) {
      this.#batches.set(
        kind,
        new FloodBatches({
          sleep: options.sleep,
          onBatch: (changes, receivedMs) => this.#takeBatch(kind, changes, receivedMs),
        }),
      );
    }
  }

  /** Runs until the signal is aborted. Rejects if the first read fails, or if etcd refuses a watch. */
  run(): Promise<void> {
    const { source, signal, nowMs, sleep } = this.#options;
    return new Informer({
      ...{ source, signal, nowMs, sleep },
      ranges: this.ranges,
      list: async (round) => {
        const { revision } = await this.read(round);
        this.#missingNodes.follow(this.model);
        this.#options.onRead?.(revision);
        return revision;
      },
      onUpdate: (update, { kind }) => this.#take(kind, update),
      onGap: (gap) => this.#noteGap(gap),
      onState: (state) => this.#report(toStream(state)),
    }).run();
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
    this.#missingNodes.follow(this.model);
    this.#options.onChange();
  }

  #noteGap(gap: HistoryGap): void {
    for (const batches of this.#batches.values()) {
      batches.flush();
    }
    this.#isBroken ||= gap.kind === 'broken';
    this.partialModel = undefined;
    this.historyGaps = [...this.historyGaps, { ...gap, atMs: this.#options.nowMs() }].slice(-historyGapsMax);
    this.#options.onChange();
  }

  /** Reads all objects at a revision, or at present, into a new model. */
  async read(
    signal: AbortSignal,
    atRevision = 0,
  ): Promise<{ readonly model: TailModel; readonly revision: number }> {
    const { source, selectors, nowMs, sleep } = this.#options;
    const model = new TailModel(selectors);
    model.isPartial = true;
    const isAgain = this.model !== undefined;
    const startMs = nowMs();
    const count = { objects: 0, bytes: 0 };
    let revision = atRevision;
    for (const range of this.ranges) {
      const { kind } = range;
      const limit = limitOf(kind);
      for await (const page of source.readPages(range, { signal, limit, revision })) {
        revision ||= page.revision;
        await this.#takePage(model, kind, page, count);
      }
    }
    if (atRevision === 0) {
      await this.#missingNodes.check(model);
    }
    // The history that is inherited includes the changes that still wait.
    while (this.#hold !== undefined || this.#changes.length > 0) {
      await (this.#hold ?? sleep(0));
    }
    signal.throwIfAborted();
    model.isPartial = false;
    const earlier = this.model ?? this.#options.earlier;
    if (earlier !== undefined && !this.#isBroken) {
      model.inherit(earlier);
    }
    [this.model, this.partialModel, this.#isBroken] = [model, undefined, false];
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

  #takeBatch(kind: ObjectKind, changes: readonly BatchedChange[], receivedMs: number): void {
    for (const change of changes) {
      this.#changes.push(() =>
        typeof change === 'string'
          ? this.model?.delete(kind, change, receivedMs)
          : this.model?.put(kind, change.read(), receivedMs, true),
      );
    }
    void this.#catchUp();
  }

  #take(kind: ObjectKind, update: ObjectUpdate): void {
    if (update.kind !== 'changes') {
      return;
    }
    this.#options.onChanges?.(update.changes, update.receivedMs);
    if (this.#batches.get(kind)?.take(update.changes, update.receivedMs)) {
      return;
    }
    for (const change of update.changes) {
      this.#changes.push(() =>
        change.kind === 'written'
          ? this.model?.put(kind, change.object, update.receivedMs)
          : this.model?.delete(kind, change.key, update.receivedMs),
      );
    }
    // As many changes leave as have come, so the queue grows only during a hold.
    if (this.#hold === undefined) {
      this.#applyChanges(update.changes.length);
    }
  }

  #report(stream: TailStream): void {
    this.stream = stream;
    this.#options.onChange();
  }
}

function toStream(state: InformerState): TailStream {
  if ('error' in state) {
    return { kind: 'cut', reason: state.error.message };
  }
  return state.kind === 'live'
    ? { kind: 'live' }
    : { kind: 'reading', objects: 0, isAgain: state.kind === 'outdated' };
}
