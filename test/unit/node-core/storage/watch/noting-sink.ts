import { runToEnd, type Steps } from '../../../../../node-core/ports/turns.js';
import type { WatchBatch, WatchSink, WatchSpec } from '../../../../../node-core/storage/watch/types.js';
import { Event } from '../../../../../proto/generated/mvccpb.js';
import { bytesOf, textOf } from '../../../../support/node-core/byte-strings.js';

/** Options for a hub that delivers each revision before its write ends. */
export const immediateDelivery = {
  soon: (action: () => void) => action(),
  inTurns: (work: Steps<void>) => runToEnd(work),
  onFailure: (error: unknown) => {
    throw error;
  },
} as const;

/** Options for a hub that delivers on request, one step at a time. */
export class SteppedDelivery {
  readonly #actions: (() => void)[] = [];
  #work: Steps<void> | undefined;

  readonly options = {
    soon: (action: () => void) => void this.#actions.push(action),
    inTurns: (work: Steps<void>) => {
      this.#work = work;
    },
    onFailure: immediateDelivery.onFailure,
  } as const;

  /** @returns false when there is nothing more to do */
  step(): boolean {
    this.#actions.shift()?.();
    if (this.#work?.next().done === true) {
      this.#work = undefined;
    }
    return this.#work !== undefined || this.#actions.length > 0;
  }

  finish(): void {
    while (this.step()) {
      // Runs all steps.
    }
  }
}

/** Records the batches of a stream as text: `2:put a=1`, `3:delete a (was 1)`. */
export class NotingSink implements WatchSink {
  readonly batches: WatchBatch[] = [];
  readonly notes: string[] = [];
  /** Number of batches to accept before the sink reports that it is slow. */
  patience = Number.POSITIVE_INFINITY;

  deliver(batch: WatchBatch): boolean {
    this.batches.push(batch);
    this.patience -= 1;
    return this.patience > 0;
  }

  compacted(watchId: bigint, compactRevision: number): void {
    this.notes.push(`${watchId} compacted at ${compactRevision}`);
  }

  progress(watchId: bigint, revision: number): void {
    this.notes.push(`${watchId} at ${revision}`);
  }

  /** Returns all events of a watch so far. */
  events(watchId: bigint): string[] {
    return this.batches
      .filter((batch) => batch.watchId === watchId)
      .flatMap((batch) => describeEvents(batch));
  }
}

export function describeEvents(batch: WatchBatch): string[] {
  return batch.events.map((bytes, i) => {
    const { type, kv, prevKv } = Event.decode(bytes);
    const key = textOf(kv?.key ?? bytesOf(''));
    const what = type === 0 ? `put ${key}=${textOf(kv?.value ?? bytesOf(''))}` : `delete ${key}`;
    const was = prevKv === undefined ? '' : ` (was ${textOf(prevKv.value)})`;
    return `${batch.revisions[i]}:${what}${was}`;
  });
}

export function watchOf(key: string, rangeEnd = '', spec: Partial<WatchSpec> = {}): WatchSpec {
  return {
    key: bytesOf(key),
    rangeEnd: bytesOf(rangeEnd),
    startRevision: 0,
    filters: [],
    prevKv: false,
    progressNotify: false,
    fragment: false,
    ...spec,
  };
}
