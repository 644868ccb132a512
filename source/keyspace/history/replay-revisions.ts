import type { Event, KeyValue } from '../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  fromBytes,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../base/bytes/byte-string.js';
import type { EtcdClient, StartRevision, WatchMessage, WatchOptions } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import type { KeySpan } from '../../etcd/client/granted-keys.js';
import { isDenied } from '../../etcd/client/read-failure.js';
import { sendsProgressReliably } from '../../etcd/client/watch-fixes.js';
import type { ReplayPlan } from './replay/plan-replay.js';
import type { Attempt } from './replay/steps.js';

/** Everything that begins with one of the prefixes, and single keys. */
export interface KeyRanges {
  readonly prefixes: readonly ByteString[];
  readonly keys: readonly ByteString[];
  /** Ranges of any other form. */
  readonly spans?: readonly KeySpan[];
}

export const toPrefixRanges = (prefix: ByteString): KeyRanges => ({ prefixes: [prefix], keys: [] });
export const toKeyRanges = (key: ByteString): KeyRanges => ({ prefixes: [], keys: [key] });

interface ReplayRequest extends Pick<WatchOptions, 'prevKv' | 'filters'> {
  readonly ranges: KeyRanges;
}

interface ReplayPorts {
  readonly client: EtcdClient;
  /** Replaces the client's own watch. */
  readonly watch?: EtcdClient['watch'];
  readonly signal: AbortSignal;
}

export type Hole = Extract<WatchMessage, { kind: 'hole' }>;

/** An error of a collector ends the replay. */
export interface ReplayCollector {
  /**
   * Gets the events in the ranges and in the span, also an empty list. `filters` may not have been applied.
   * @param reached all changes up to this revision were delivered
   */
  addEvents(events: readonly Event[], reached: number): void;
  addHole(hole: Hole): void;
}

interface ReplayResult<Collector> extends Attempt {
  readonly collector: Collector;
  /** The collector has the changes after this revision. */
  readonly after: number;
  readonly isOfAllKeys: boolean;
}

/** One attempt of a plan. */
interface Pass extends ReplayRequest {
  readonly plan: ReplayPlan;
  readonly startRevision: StartRevision;
}

const eventOverheadBytes = 50;

/**
 * Reads past changes with watches. It watches only the ranges if etcd says when a watch has caught up. Otherwise, as in
 * old versions and behind a proxy, it watches all keys: each revision changes a key, so the newest revision marks the
 * end. A user who may not read all keys gets the narrow watches again, which then end in silence.
 * @param createCollector is called for each attempt, because each attempt starts at the beginning of the span
 * @throws EtcdError, or OverBudgetError
 */
export function replayRevisions<Collector extends ReplayCollector>(
  plan: ReplayPlan,
  request: ReplayRequest,
  ports: ReplayPorts,
  createCollector: () => Collector,
): Promise<ReplayResult<Collector>> {
  return plan.run((startRevision) => replayFrom({ ...request, plan, startRevision }, ports, createCollector));
}

async function replayFrom<Collector extends ReplayCollector>(
  pass: Pass,
  ports: ReplayPorts,
  createCollector: () => Collector,
): Promise<ReplayResult<Collector>> {
  const { plan, ranges, filters } = pass;
  const after = pass.startRevision - 1;
  const attempt = async (watches: readonly WatchOptions[], isOfAllKeys: boolean) => {
    const collector = createCollector();
    const delivery = new Delivery(pass, collector);
    const isComplete = after >= plan.newest || (await runWatches(watches, pass, ports, delivery));
    return { collector, after, isComplete, isOfAllKeys, bytes: delivery.bytes, changes: delivery.changes };
  };
  const replayAll = () => attempt([toRange('')], true);
  if (after >= plan.newest || (ranges.prefixes.includes('') && filters === undefined)) {
    return replayAll();
  }
  const narrow = listWatchRanges(ranges);
  const replayNarrow = () =>
    attempt(
      narrow.map((range) => ({ ...range, filters: filters ?? [] })),
      false,
    );
  if (plan.isInSteps || !(await sendsProgressReliably(ports.client, ports.signal))) {
    return replayAll().catch((error) => (isDenied(error) ? replayNarrow() : Promise.reject(error)));
  }
  const narrowResult = await replayNarrow();
  if (narrowResult.isComplete) {
    return narrowResult;
  }
  return replayAll().catch((error) => (isDenied(error) ? narrowResult : Promise.reject(error)));
}

const toRange = (prefix: ByteString) => ({ key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)) });

type WatchRange = Pick<WatchOptions, 'key' | 'rangeEnd'>;

export const listWatchRanges = ({ prefixes, keys, spans = [] }: KeyRanges): readonly WatchRange[] => [
  ...prefixes.map(toRange),
  ...keys.map((key) => ({ key: toBytes(key) })),
  ...spans.map(({ from, to }) => ({ key: rangeStart(from), rangeEnd: rangeEnd(to) })),
];

export const isInRanges = ({ prefixes, keys, spans = [] }: KeyRanges, key: ByteString): boolean =>
  keys.includes(key) ||
  prefixes.some((prefix) => key.startsWith(prefix)) ||
  spans.some(({ from, to }) => from <= key && key < to);

/** Returns the revision up to which a message completes the changes, or 0. */
export function findReachedRevision(message: WatchMessage): number {
  if (message.kind === 'hole') {
    return message.toRevision;
  }
  return message.kind === 'events' || message.kind === 'progress' ? message.revision : 0;
}

/** Runs the watches until each has reached the end of the span. @returns false if etcd stays silent before that */
async function runWatches(
  watches: readonly WatchOptions[],
  { plan: { newest }, startRevision, prevKv = false }: Pass,
  { client, watch = (options, listener) => client.watch(options, listener), signal }: ReplayPorts,
  delivery: Delivery,
): Promise<boolean> {
  const after = startRevision - 1;
  const end = Promise.withResolvers<boolean>();
  const reached = watches.map(() => after);
  let interruption: EtcdError | undefined;
  let delayCount = 0;
  const onDelay = (work: Promise<unknown>): void => {
    delayCount += 1;
    void work.finally(() => {
      delayCount -= 1;
    });
  };
  const giveUp = () => (interruption === undefined ? end.resolve(false) : end.reject(interruption));
  // etcd sends nothing while it reads revisions without a matching change, so each revision gets a millisecond.
  const silence = setTimeout(
    () => (delayCount > 0 ? silence.refresh() : giveUp()),
    client.commandTimeoutMs + newest - after,
  );
  const receive = (message: WatchMessage, index: number): void => {
    silence.refresh();
    interruption = message.kind === 'interrupted' ? message.error : undefined;
    reached[index] = Math.max(reached[index] ?? after, findReachedRevision(message));
    const revision = Math.min(newest, ...reached);
    try {
      delivery.add(message, revision);
    } catch (error) {
      end.reject(error);
    }
    if (revision === newest) {
      end.resolve(true);
    }
  };
  const cancel = () => end.reject(new EtcdError('cancelled', 'The request was cancelled.', ''));
  signal.addEventListener('abort', cancel);
  if (signal.aborted) {
    cancel();
  }
  const subscriptions = watches.map((range, index) =>
    watch({ ...range, prevKv, startRevision, isReplay: true, onDelay }, (message) => receive(message, index)),
  );
  try {
    return await end.promise;
  } finally {
    clearTimeout(silence);
    signal.removeEventListener('abort', cancel);
    for (const subscription of subscriptions) {
      subscription.cancel();
    }
  }
}

/** Passes the wanted events to a collector, and measures all events. */
class Delivery {
  bytes = 0;
  changes = 0;
  readonly #pass: Pass;
  readonly #collector: ReplayCollector;
  #wantedRevisions = 0;

  constructor(pass: Pass, collector: ReplayCollector) {
    this.#pass = pass;
    this.#collector = collector;
  }

  add(message: WatchMessage, reached: number): void {
    const { plan, ranges } = this.#pass;
    if (message.kind === 'refused') {
      throw message.error;
    }
    if (message.kind === 'hole') {
      this.#collector.addHole(message);
    }
    const wanted: Event[] = [];
    for (const event of message.kind === 'events' ? message.events : []) {
      const { kv } = event;
      if (kv === undefined || kv.modRevision > plan.newest) {
        continue;
      }
      this.changes += 1;
      this.bytes += kv.key.length + kv.value.length + eventOverheadBytes;
      if (isInRanges(ranges, fromBytes(kv.key))) {
        this.#wantedRevisions += Number(kv.modRevision !== wanted.at(-1)?.kv?.modRevision);
        wanted.push(event);
      }
    }
    plan.checkSent(this.#wantedRevisions);
    this.#collector.addEvents(wanted, reached);
  }
}

interface TallyPorts {
  readonly client: EtcdClient;
  readonly signal: AbortSignal;
  readonly onProgress?: (revisionsLeft: number) => void;
}

interface ChangeTally {
  add(key: ByteString, kv: KeyValue, type: Event['type']): void;
}

export const sizeOf = ({ key, value }: KeyValue): number => key.length + value.length;

/**
 * Replays a plan into a tally, which then has the changes after the revision `after`.
 * @throws EtcdError, also for a compaction during the replay
 */
export async function tallyChanges<Tally extends ChangeTally>(
  plan: ReplayPlan,
  ranges: KeyRanges,
  ports: TallyPorts,
  createTally: () => Tally,
): Promise<{ readonly tally: Tally; readonly after: number }> {
  const { collector, after, isComplete, isOfAllKeys } = await replayRevisions(
    plan,
    { ranges },
    ports,
    () => ({
      tally: createTally(),
      addEvents(events: readonly Event[], reached: number): void {
        for (const { kv, type } of events) {
          if (kv !== undefined) {
            this.tally.add(fromBytes(kv.key), kv, type);
          }
        }
        ports.onProgress?.(plan.newest - reached);
      },
      addHole(): never {
        throw new EtcdError('compacted', 'The history was compacted while it was read; try again.', '');
      },
    }),
  );
  // On an old etcd, the watches of a user who may not read all keys always end in silence.
  if (!isComplete && isOfAllKeys) {
    throw new EtcdError(
      'timeout',
      'etcd did not send its history in time; try a longer --command-timeout.',
      '',
    );
  }
  return { tally: collector.tally, after };
}
