import type { EtcdClient, WatchMessage } from '../../etcd/client/api.js';
import { EtcdError, isAccessRefusal } from '../../etcd/client/errors.js';
import type { HistoryGap } from './history-gap.js';
import type { ObjectRange, ObjectSource, ObjectWatchMessage } from './object-source.js';

export type InformerState =
  /** `outdated` lasts from a gap until the next list is complete. */
  | { readonly kind: 'starting' | 'live' | 'outdated' }
  /** A watch or a list has failed, and is retried. */
  | { readonly kind: 'cut' | 'refused'; readonly error: EtcdError };

export type ObjectUpdate = Extract<ObjectWatchMessage, { kind: 'changes' | 'progress' }>;

/** Each range gets a watch that starts at the revision of the list. */
interface OwnWatches {
  readonly source: Pick<ObjectSource, 'watch' | 'onDiscontinuity'>;
  readonly ranges: readonly ObjectRange[];
  onUpdate(update: ObjectUpdate, range: ObjectRange): void;
}

/** A watch that runs anyway. Its events also arrive during a list, and the consumer merges them by revision. */
interface SharedWatch {
  readonly source: Pick<EtcdClient, 'onDiscontinuity'>;
  readonly feed: { listen(listener: (message: WatchMessage) => void): () => void };
  onEvents(message: Extract<WatchMessage, { kind: 'events' }>): void;
}

type InformerOptions = (OwnWatches | SharedWatch) & {
  readonly signal: AbortSignal;
  /**
   * Reads the objects, and replaces all that the consumer has. Calls do not overlap.
   * @param signal is aborted at the next gap, during the list or after it
   * @returns the revision of the list; 0 if it has no single revision, which only a shared watch allows
   */
  list(signal: AbortSignal): Promise<number>;
  /** No changes are delivered from this call until the next list begins. Revisions may then be lower. */
  onGap?(gap: HistoryGap): void;
  onState?(state: InformerState): void;
  nowMs(): number;
  /** May reject once the signal is aborted. */
  sleep(delayMs: number, signal: AbortSignal): Promise<void>;
};

/**
 * The first repetition of a list starts at once. The pause before the next is as long as a list takes, and then doubles,
 * so that a flapping connection does not keep a large cluster busy. A list that stays valid for `calmMs` resets it.
 */
const backoff = { unitMinMs: 250, factorMax: 16, maxMs: 30_000, calmMs: 120_000 } as const;

/** Lists, watches, and lists again after a gap, as client-go's reflector does. The consumer keeps the objects. */
export class Informer {
  readonly #options: InformerOptions;
  /** A round is one list and the changes that follow it. */
  #round = new AbortController();
  #state: InformerState = { kind: 'starting' };
  /** The watches that do not run at present. */
  readonly #cuts = new Map<ObjectRange | 'shared', InformerState>();
  #cutSinceMs: number | undefined;
  #listFailure: InformerState | undefined;
  #refusal: EtcdError | undefined;
  #lastGap: HistoryGap | undefined;
  #isOutdated = false;
  #listed: { readonly revision: number; readonly tookMs: number } | undefined;
  /** The revision at which the shared watch began, until it is compared with the first list. */
  #sharedStart: number | 'pending' | 'compared' = 'pending';
  #repetitions = 0;

  constructor(options: InformerOptions) {
    this.#options = options;
  }

  get state(): InformerState {
    return this.#state;
  }

  /** The time since which a watch delivers nothing; undefined while all run. */
  get cutSinceMs(): number | undefined {
    return this.#cutSinceMs;
  }

  /** Runs until the signal is aborted. Rejects if the first list fails, or if etcd refuses a list or an own watch. */
  async run(): Promise<void> {
    const { source, signal, nowMs } = this.#options;
    // No watch would report a discontinuity during a list.
    const stops = [source.onDiscontinuity((found) => this.#noteGap(found)), this.#listenToFeed()];
    try {
      while (!signal.aborted) {
        this.#round = new AbortController();
        const round = AbortSignal.any([signal, this.#round.signal]);
        const ended = new Promise((resolve) => round.addEventListener('abort', resolve, { once: true }));
        await this.#listAndWatch(round).catch((error: unknown) => round.aborted || this.#failList(error));
        const listedMs = nowMs();
        await ended;
        if (this.#refusal !== undefined) {
          throw this.#refusal;
        }
        await this.#backOff(Math.max(0, nowMs() - listedMs));
      }
    } finally {
      this.#round.abort();
      for (const stop of stops) {
        stop?.();
      }
    }
  }

  async #listAndWatch(round: AbortSignal): Promise<void> {
    const options = this.#options;
    const startMs = options.nowMs();
    const revision = await options.list(round);
    round.throwIfAborted();
    this.#listed = { revision, tookMs: options.nowMs() - startMs };
    [this.#isOutdated, this.#listFailure] = [false, undefined];
    if ('ranges' in options) {
      for (const range of options.ranges) {
        const listener = (message: ObjectWatchMessage) =>
          round.aborted || this.#takeOwn(options, range, message);
        options.source.watch(range, revision, listener, round);
      }
    }
    this.#compareSharedStart();
    this.#report();
  }

  #failList(error: unknown): void {
    if (!(error instanceof EtcdError) || isAccessRefusal(error)) {
      throw error;
    }
    // A page can fail in a restored etcd before the client has found the break.
    const mayBeBreak = error.kind === 'future-revision' && this.#repetitions === 0;
    if (this.#listed === undefined && !this.#isOutdated && !mayBeBreak) {
      throw error;
    }
    this.#listFailure = { kind: 'cut', error };
    this.#round.abort();
    this.#report();
  }

  async #backOff(sinceListMs: number): Promise<void> {
    const { signal, sleep } = this.#options;
    const repetitions = sinceListMs >= backoff.calmMs ? 0 : this.#repetitions;
    this.#repetitions = repetitions + 1;
    const factor = repetitions === 0 ? 0 : Math.min(backoff.factorMax, 2 ** (repetitions - 1));
    const pauseMs = Math.min(backoff.maxMs, factor * Math.max(backoff.unitMinMs, this.#listed?.tookMs ?? 0));
    if (pauseMs > sinceListMs && !signal.aborted) {
      await sleep(pauseMs - sinceListMs, signal).catch(() => undefined);
    }
  }

  #takeOwn({ onUpdate }: OwnWatches, range: ObjectRange, message: ObjectWatchMessage): void {
    if (message.kind === 'changes' || message.kind === 'progress') {
      onUpdate(message, range);
    } else if (message.kind === 'refused') {
      this.#refusal = message.error;
      this.#round.abort();
    } else {
      this.#takeStatus(range, message);
    }
  }

  #listenToFeed(): (() => void) | undefined {
    const options = this.#options;
    if (!('feed' in options)) {
      return undefined;
    }
    this.#cuts.set('shared', this.#state);
    this.#cutSinceMs = options.nowMs();
    return options.feed.listen((message) => {
      if (options.signal.aborted) {
        return;
      }
      if (message.kind === 'created' && this.#sharedStart === 'pending') {
        this.#sharedStart = message.revision;
        this.#compareSharedStart();
      }
      if (message.kind !== 'events') {
        this.#takeStatus('shared', message);
      } else if (!this.#round.signal.aborted) {
        options.onEvents(message);
      }
    });
  }

  /** Lists again if changes between the list and the start of the shared watch are missing. */
  #compareSharedStart(): void {
    const [start, revision] = [this.#sharedStart, this.#listed?.revision];
    if (typeof start === 'number' && revision !== undefined) {
      this.#sharedStart = 'compared';
      if (revision > 0 && revision < start) {
        this.#round.abort();
      }
    }
  }

  #takeStatus(watch: ObjectRange | 'shared', message: WatchMessage | ObjectWatchMessage): void {
    if (message.kind === 'hole' || message.kind === 'reset') {
      this.#noteGap(message.kind === 'hole' ? message : message.discontinuity);
    } else if (message.kind === 'interrupted' || message.kind === 'refused') {
      this.#cuts.set(watch, { kind: message.kind === 'refused' ? 'refused' : 'cut', error: message.error });
      this.#report();
    } else if (message.kind === 'created' && this.#cuts.delete(watch)) {
      this.#report();
    }
  }

  /**
   * A discontinuity comes from the client, and again from the shared watch. The second report also ends a round, because
   * decryption can delay it together with events of the lost history.
   */
  #noteGap(gap: HistoryGap): void {
    if (this.#options.signal.aborted || (gap === this.#lastGap && this.#round.signal.aborted)) {
      return;
    }
    [this.#lastGap, this.#isOutdated] = [gap, true];
    this.#round.abort();
    if ('ranges' in this.#options) {
      this.#cuts.clear();
    }
    this.#options.onGap?.(gap);
    this.#report();
  }

  #report(): void {
    const [cut] = this.#cuts.values();
    this.#cutSinceMs = cut && (this.#cutSinceMs ?? this.#options.nowMs());
    const before = this.#state;
    const kind = this.#listed === undefined ? 'starting' : 'live';
    this.#state = this.#listFailure ?? cut ?? { kind: this.#isOutdated ? 'outdated' : kind };
    if (this.#state.kind !== before.kind) {
      this.#options.onState?.(this.#state);
    }
  }
}
