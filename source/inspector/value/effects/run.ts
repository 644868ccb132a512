import { setImmediate as turn } from 'node:timers/promises';
import { Event_EventType, type KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import type { WatchMessage } from '../../../etcd/client/api.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import { startAt } from '../../../etcd/client/watch-start.js';
import type { StoredValue } from '../../../keyspace/values/content.js';
import { bytesNature } from '../../../keyspace/values/document.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import { perSession } from '../../effects/per-session.js';
import type { Services } from '../../effects/services.js';
import { Ticker } from '../../effects/ticker.js';
import type { EffectSlots, RunEffect } from '../../state/step.js';
import { Finder, type SearchEffect, type SearchEvent } from '../finder.js';
import type { ValueEffect, ValueEvent } from '../state.js';
import { runEditEffect } from './edit.js';
import { HistoryRun } from './history.js';
import { findOwners } from './owners.js';

type Dispatch = (event: ValueEvent) => void;

/** A cursor that moves faster than this must rest for this long before its key is read, in milliseconds. */
const restMs = 120;

/** Without a reason, `abort` creates an error with a stack trace for each move of the cursor. */
const stopReason = new DOMException('the cursor has moved', 'AbortError');

/** Shortest time between two reports of changes, in milliseconds. */
const tickMs = 100;

const storedOf = ({ value, createRevision, modRevision, version, lease }: KeyValue): StoredValue => ({
  value,
  createRevision,
  modRevision,
  version,
  lease,
});

/** Reads a key once, then watches it from the next revision on. */
class FollowedKey {
  readonly #key: ByteString;
  /** A past revision to read. The key is then not watched. */
  readonly #revision: number | undefined;
  readonly #services: Services;
  readonly #dispatch: Dispatch;
  readonly #end = new AbortController();
  /** The last change that was not reported yet. */
  #waiting: Extract<ValueEvent, { type: 'value-changed' }> | undefined;
  readonly #ticker: Ticker;
  #cancelStart: () => void = () => {};
  #isRefused = false;

  constructor(key: ByteString, revision: number | undefined, services: Services, dispatch: Dispatch) {
    this.#key = key;
    this.#revision = revision;
    this.#services = services;
    this.#dispatch = dispatch;
    this.#ticker = new Ticker(services, tickMs, () => this.#report());
  }

  start(delayMs: number): void {
    if (delayMs <= 0) {
      void this.#read();
    } else {
      this.#cancelStart = this.#services.after(delayMs, () => void this.#read());
    }
  }

  stop(): void {
    this.#end.abort(stopReason);
    this.#cancelStart();
    this.#ticker.stop();
  }

  async #read(): Promise<void> {
    const { signal } = this.#end;
    try {
      const request = { key: toBytes(this.#key), revision: this.#revision ?? 0, serializable: true };
      const { kvs, header } = await getDecryptingClient(this.#services).kv.range(request, { signal });
      if (signal.aborted) {
        return;
      }
      const revision = this.#revision ?? header?.revision ?? 0;
      const [kv] = kvs;
      const stored = kv === undefined ? undefined : storedOf(kv);
      this.#dispatch({ type: 'value-read', key: this.#key, stored, revision });
      if (this.#revision === undefined) {
        this.#follow(revision + 1);
      }
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      this.#dispatch({
        type: 'value-failed',
        key: this.#key,
        reason: explainError(error),
        isGone: isCompacted(error),
      });
    }
  }

  #follow(startRevision: number): void {
    const { signal } = this.#end;
    getDecryptingClient(this.#services).watch(
      { key: toBytes(this.#key), startRevision: startAt(startRevision), signal },
      (message) => {
        if (!signal.aborted) {
          this.#take(message);
        }
      },
    );
  }

  #take(message: WatchMessage): void {
    switch (message.kind) {
      case 'events':
        this.#collect(message);
        return;
      case 'hole':
        this.#end.abort();
        this.#dispatch({ type: 'value-reload' });
        return;
      case 'refused':
        this.#isRefused = true;
        this.#dispatch({ type: 'value-failed', key: this.#key, reason: message.error.message });
        return;
      case 'created':
        if (this.#isRefused) {
          this.#dispatch({ type: 'value-reload' });
        }
        return;
      // `history-reset` has replaced this watch already.
      case 'reset':
      case 'progress':
      case 'interrupted':
        return;
    }
  }

  #collect({ events, receivedMs }: Extract<WatchMessage, { kind: 'events' }>): void {
    const last = events.at(-1);
    if (last?.kv === undefined) {
      return;
    }
    this.#waiting = {
      type: 'value-changed',
      key: this.#key,
      stored: last.type === Event_EventType.DELETE ? undefined : storedOf(last.kv),
      revision: last.kv.modRevision,
      changes: (this.#waiting?.changes ?? 0) + events.length,
      atMs: receivedMs,
    };
    this.#ticker.schedule();
  }

  #report(): void {
    const change = this.#waiting;
    this.#waiting = undefined;
    if (change !== undefined) {
      this.#dispatch(change);
    }
  }
}

/** Everything that runs for the Value pane, for one key at a time. */
class ValueRuns {
  readonly #services: Services;
  #followed: FollowedKey | undefined;
  #history: HistoryRun | undefined;
  #preparation: AbortController | undefined;
  #comparison: AbortController | undefined;
  #search: AbortController | undefined;
  #owners: AbortController | undefined;
  #changedMs = Number.NEGATIVE_INFINITY;

  constructor(services: Services) {
    this.#services = services;
    const stop = (): void => {
      this.#followed?.stop();
      this.#history?.stop();
      this.#preparation?.abort();
      this.#comparison?.abort();
      this.#search?.abort();
      this.#owners?.abort();
    };
    services.signal.addEventListener('abort', stop, { once: true });
  }

  run(effect: ValueEffect, dispatch: Dispatch): void {
    switch (effect.type) {
      case 'read-value':
        this.#follow(effect.key, effect.revision, dispatch);
        return;
      case 'read-lease':
        void this.#readLease(effect.id, dispatch);
        return;
      case 'read-history':
        this.#history?.stop();
        this.#history = new HistoryRun(this.#services, dispatch, effect.describes === true);
        void this.#history.read(effect.key, effect.revision);
        return;
      case 'stop-history':
        this.#history?.stop();
        return;
      case 'find':
        this.#search?.abort();
        this.#search = new AbortController();
        void findHits(effect, this.#search.signal, dispatch);
        return;
      case 'stop-finding':
        this.#search?.abort();
        return;
      case 'prepare-value':
        this.#preparation?.abort();
        this.#preparation = new AbortController();
        void prepareLargeValue(effect, this.#preparation.signal, dispatch);
        return;
      case 'compare-values':
        this.#comparison?.abort();
        this.#comparison = new AbortController();
        void compareLargeValues(effect, this.#comparison.signal, dispatch);
        return;
      case 'find-owners':
        this.#owners?.abort();
        this.#owners = new AbortController();
        void findOwners(effect, this.#services, this.#owners.signal, dispatch);
        return;
      case 'stop-owners':
        this.#owners?.abort();
        return;
      case 'open-editor':
      case 'merge-values':
      case 'plan-write':
      case 'plan-undo':
        void runEditEffect(effect, this.#services, dispatch);
    }
  }

  #follow(key: ByteString | undefined, revision: number | undefined, dispatch: Dispatch): void {
    this.#followed?.stop();
    const nowMs = this.#services.nowMs();
    const isRunning = nowMs - this.#changedMs < restMs;
    this.#changedMs = nowMs;
    this.#followed = key === undefined ? undefined : new FollowedKey(key, revision, this.#services, dispatch);
    this.#followed?.start(isRunning ? restMs : 0);
  }

  async #readLease(id: bigint, dispatch: Dispatch): Promise<void> {
    const { client, signal } = this.#services;
    const read = client.lease.timeToLive({ id }, { signal });
    const [ttlSeconds, grantedSeconds] = await read.then(
      ({ ttl, grantedTTL }) => [ttl, grantedTTL] as const,
      () => [undefined, 0] as const,
    );
    dispatch({ type: 'lease-read', life: { id, ttlSeconds, grantedSeconds, atMs: this.#services.nowMs() } });
  }
}

const valueRuns = perSession((services) => new ValueRuns(services));

export const valueSlots: EffectSlots<ValueEffect> = {
  'read-history': 'history',
  'stop-history': 'history',
  'merge-values': 'plan',
  'plan-write': 'plan',
  'plan-undo': 'plan',
  find: 'search',
  'stop-finding': 'search',
};

export const runValueEffect: RunEffect<ValueEffect, ValueEvent, Services> = (effect, services, dispatch) => {
  valueRuns(services).run(effect, dispatch);
};

/** Characters that are searched in a few milliseconds. Key presses have their turn between two steps. */
const stepCharacters = 500_000;

/** Steps between two reports. */
const reportSteps = 8;

/** Searches a document, one step in each turn of the event loop. */
async function findHits(
  { document, query }: Extract<SearchEffect, { type: 'find' }>,
  signal: AbortSignal,
  dispatch: (event: SearchEvent) => void,
): Promise<void> {
  const finder = new Finder(document, query);
  await turn();
  for (let steps = 1; !signal.aborted && finder.advance(stepCharacters); steps += 1) {
    if (steps % reportSteps === 0) {
      dispatch({ type: 'search-progressed', found: finder.collectHits() });
    }
    await turn();
  }
  if (!signal.aborted) {
    dispatch({ type: 'search-progressed', found: finder.collectHits() });
  }
}

/** Analyses a large value on a thread. If that fails, the value is shown as bytes. */
async function prepareLargeValue(
  { key, value }: Extract<ValueEffect, { type: 'prepare-value' }>,
  signal: AbortSignal,
  dispatch: (event: ValueEvent) => void,
): Promise<void> {
  if (value === undefined) {
    return;
  }
  // Loaded on demand, because most sessions see no large value.
  const { prepareValue } = await import('./thread.js');
  const nature = await prepareValue({ key, value }, signal).catch(() => bytesNature);
  if (!signal.aborted) {
    dispatch({ type: 'value-prepared', value, nature });
  }
}

/** Compares two large values on a thread. If that fails, the pane says so. */
async function compareLargeValues(
  { key, pair }: Extract<ValueEffect, { type: 'compare-values' }>,
  signal: AbortSignal,
  dispatch: (event: ValueEvent) => void,
): Promise<void> {
  if (pair === undefined) {
    return;
  }
  const { compareValues } = await import('./thread.js');
  const unknown = { document: undefined, isSecret: true };
  const found = await compareValues(key, pair, signal).catch(() => unknown);
  if (!signal.aborted) {
    dispatch({ type: 'values-compared', comparison: { ...pair, ...found } });
  }
}
