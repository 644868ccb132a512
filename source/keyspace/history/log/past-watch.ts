import type {
  ChangesPage,
  ChangesRequest,
  LoggedChange,
  LoggedRevision,
} from '../../../../node-core/offline/history/log-history.js';
import { WatchCreateRequest_FilterType as Filter } from '../../../../proto/generated/etcdserverpb.js';
import { type Event, Event_EventType } from '../../../../proto/generated/mvccpb.js';
import { explainError } from '../../../base/errors/explain-error.js';
import type { WatchMessage, WatchOptions, WatchSubscription } from '../../../etcd/client/api.js';
import {
  createBrokenReplayError,
  type Discontinuity,
} from '../../../etcd/client/continuity/discontinuity.js';
import { startAt } from '../../../etcd/client/watch-start.js';
import type { Hole } from '../replay-revisions.js';
import { BypassCheck } from '../timeline/bypass-check.js';
import { dateRevisions } from './date-revisions.js';
import type { LogTicks } from './log-clock.js';
import { noGaps, type Past } from './past.js';
import { explainLogBeginning } from './past-errors.js';

type Listener = (message: WatchMessage) => void;

interface PastWatchOptions extends WatchOptions {
  readonly openTicks: ((signal: AbortSignal | undefined) => Promise<LogTicks>) | undefined;
  readonly onPartial: (() => void) | undefined;
}

/** Watches etcd, and fills each hole from the WAL. etcd's watch is closed meanwhile, so that no changes queue up. */
export function watchPast(past: Past, options: PastWatchOptions, listener: Listener): WatchSubscription {
  const ended = new AbortController();
  const signal = AbortSignal.any([ended.signal, ...(options.signal ? [options.signal] : [])]);
  const send: Listener = (message) => signal.aborted || listener(message);
  /** Set if it was found during a fill, when there is no watch that would get a `reset`. */
  let missed: Discontinuity | undefined;
  const replay = new LogWatchReplay(
    past,
    { ...options, signal },
    (message) => missed?.kind === 'broken' || send(message),
  );
  const resume = ({ toRevision }: Hole): void => {
    const found = missed;
    missed = undefined;
    if (options.isReplay === true && found?.kind === 'broken') {
      send({ kind: 'refused', error: createBrokenReplayError(found) });
      return;
    }
    const isReset = found !== undefined && options.isReplay !== true;
    if (isReset) {
      send({ kind: 'reset', discontinuity: found });
    }
    if (!signal.aborted) {
      subscribe((found?.kind === 'broken' ? found.revision : toRevision) + 1, !isReset);
    }
  };
  let subscription: WatchSubscription;
  const subscribe = (startRevision: number, wasCreated: boolean): void => {
    let isRepeat = wasCreated;
    subscription = past.storedClient.watch(
      { ...options, startRevision: startAt(startRevision) },
      (message) => {
        if (message.kind === 'hole') {
          subscription.cancel();
          const stopListening = past.storedClient.onDiscontinuity((found) => {
            missed = missed?.kind === 'broken' && found.kind === 'unknown' ? missed : found;
          });
          const filling = replay.fill(message).finally(stopListening);
          options.onDelay?.(filling);
          void filling.then(() => resume(message));
        } else if (message.kind !== 'created' || !isRepeat) {
          listener(message);
        }
        isRepeat = false;
      },
    );
  };
  subscribe(options.startRevision ?? 0, false);
  return {
    cancel() {
      ended.abort();
      subscription.cancel();
    },
  };
}

/** The reader has something to show while the full pages are made. */
const firstPageChanges = 500;
const unproven = 'The write-ahead log does not prove what they changed.';

/** Turns the changes of the WAL into the messages of one watch. */
class LogWatchReplay {
  readonly #past: Past;
  readonly #options: PastWatchOptions;
  readonly #listener: Listener;
  #incomplete = 0;

  constructor(past: Past, options: PastWatchOptions, listener: Listener) {
    this.#past = past;
    this.#options = options;
    this.#listener = listener;
  }

  /** Delivers the revisions of a hole. Revisions that cannot be read stay a hole, with the reason. */
  async fill({ fromRevision, toRevision }: Hole): Promise<void> {
    const { signal, pace, openTicks, onPartial } = this.#options;
    // An empty store is at revision 1, which no change made.
    let next: number | undefined = Math.max(2, fromRevision);
    try {
      const { oldestRevision } = await this.#past.reachBack(next - 1, signal);
      if (next <= oldestRevision) {
        const last = Math.min(oldestRevision, toRevision);
        this.#sendHole(fromRevision, last, explainLogBeginning(oldestRevision));
        next = last + 1;
      }
      const ticks = await openTicks?.(signal);
      const bypasses = new BypassCheck(this.#past, signal);
      for (let reading = this.#ask(next, toRevision, firstPageChanges); reading !== undefined;) {
        const page: ChangesPage = await reading;
        if (page.isPartial === true) {
          onPartial?.();
        }
        const revisions = page.revisions.map(({ revision }) => revision);
        const times = ticks && (await dateRevisions(revisions, ticks));
        const marked = await bypasses.markPage(page);
        next = page.nextRevision;
        // The request leaves during the pause, so the history's thread makes the next page while this one is delivered.
        reading = this.#ask(next, toRevision);
        await pace?.();
        this.#sendPage(marked, times ?? []);
      }
      this.#listener({ kind: 'progress', revision: toRevision });
    } catch (error) {
      if (next !== undefined && signal?.aborted !== true) {
        this.#sendHole(next === 2 ? fromRevision : next, toRevision, explainError(error));
      }
    }
  }

  /** Returns undefined after the last page. */
  #ask(
    fromRevision: number | undefined,
    toRevision: number,
    limit?: number,
  ): Promise<ChangesPage> | undefined {
    if (fromRevision === undefined || fromRevision > toRevision) {
      return undefined;
    }
    const { key, rangeEnd = new Uint8Array(), prevKv, signal, onPartial } = this.#options;
    const request: ChangesRequest = {
      key,
      rangeEnd,
      fromRevision,
      toRevision,
      values: prevKv ? 'both' : 'new',
      ...(limit !== undefined && { limit }),
      ...(onPartial && { isPreview: true }),
    };
    const reading = this.#past.read((history, options) => history.changes(request, options), signal);
    // It may fail while the page before it waits for its reader.
    reading.catch(() => undefined);
    return reading;
  }

  /** Neighbours with the same time, and no hole between them, share a message. */
  #sendPage({ revisions, holes }: ChangesPage, times: readonly (number | undefined)[]): void {
    let next = 0;
    const sendBefore = (end: number): void => {
      const isBefore = (index: number): boolean => (revisions[index]?.revision ?? end) < end;
      while (isBefore(next)) {
        const first = next;
        do {
          next += 1;
        } while (isBefore(next) && times[next] === times[first]);
        this.#sendRevisions(revisions.slice(first, next), times[first]);
      }
    };
    for (const { fromRevision, toRevision } of holes) {
      sendBefore(fromRevision);
      this.#sendHole(fromRevision, toRevision, unproven);
    }
    sendBefore(Number.POSITIVE_INFINITY);
    const incomplete = revisions.filter(({ isComplete }) => !isComplete).length;
    this.#incomplete += incomplete;
    if (incomplete > 0) {
      this.#past.reportGaps({ ...noGaps, unnamedDeletions: this.#incomplete });
    }
  }

  #sendRevisions(revisions: readonly LoggedRevision[], writtenAfterMs: number | undefined): void {
    const { filters = [], prevKv = false } = this.#options;
    const events = revisions
      .flatMap(({ changes }) => changes)
      .filter(({ isDeletion }) => !filters.includes(isDeletion ? Filter.NODELETE : Filter.NOPUT))
      .map((change) => toEvent(change, prevKv !== false));
    const revision = events.at(-1)?.kv?.modRevision;
    if (revision !== undefined) {
      this.#listener({ kind: 'events', revision, events, receivedMs: Date.now(), writtenAfterMs });
    }
  }

  #sendHole(fromRevision: number, toRevision: number, reason: string): void {
    this.#listener({ kind: 'hole', fromRevision, toRevision, reason });
  }
}

/** A previous value that is not known is left out, as etcd does with a compacted value. */
const toEvent = ({ isDeletion, kv, previous }: LoggedChange, withPrevious: boolean): Event => ({
  type: isDeletion ? Event_EventType.DELETE : Event_EventType.PUT,
  kv,
  prevKv: withPrevious && typeof previous === 'object' ? previous : undefined,
});
