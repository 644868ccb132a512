import type { Event } from '../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  fromBytes,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../base/bytes/byte-string.js';
import type { EtcdClient, WatchMessage, WatchOptions } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import type { KeySpan } from '../../etcd/client/granted-keys.js';
import { isDenied } from '../../etcd/client/read-failure.js';
import { sendsProgressReliably } from '../../etcd/client/watch-fixes.js';

/** The revisions after `after`, up to `newest`. */
export interface RevisionSpan {
  readonly after: number;
  readonly newest: number;
}

/** Everything that begins with one of the prefixes, and single keys. */
export interface KeyRanges {
  readonly prefixes: readonly ByteString[];
  readonly keys: readonly ByteString[];
  /** Ranges of any other form. */
  readonly spans?: readonly KeySpan[];
}

export const toPrefixRanges = (prefix: ByteString): KeyRanges => ({ prefixes: [prefix], keys: [] });
export const toKeyRanges = (key: ByteString): KeyRanges => ({ prefixes: [], keys: [key] });

export interface ReplayRequest extends RevisionSpan, Pick<WatchOptions, 'prevKv' | 'filters'> {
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

interface ReplayResult<Collector> {
  readonly collector: Collector;
  /** False when etcd fell silent, and did not confirm that it has sent everything. */
  readonly isComplete: boolean;
}

/**
 * Reads past changes with watches. It watches only the ranges if etcd says when a watch has caught up. Otherwise, as in
 * old versions and behind a proxy, it watches all keys: each revision changes a key, so the newest revision marks the
 * end. A user who may not read all keys gets the narrow watches again, which then end in silence.
 * @param createCollector is called for each attempt, because each attempt starts at the beginning of the span
 * @throws EtcdError
 */
export async function replayRevisions<Collector extends ReplayCollector>(
  request: ReplayRequest,
  ports: ReplayPorts,
  createCollector: () => Collector,
): Promise<ReplayResult<Collector>> {
  const { after, newest, ranges, filters } = request;
  const attempt = async (watches: readonly WatchOptions[]) => {
    const collector = createCollector();
    return {
      collector,
      isComplete: after >= newest || (await runWatches(watches, request, ports, collector)),
    };
  };
  const replayAll = () => attempt([toRange('')]);
  if (after >= newest || (ranges.prefixes.includes('') && filters === undefined)) {
    return replayAll();
  }
  const narrow = listWatchRanges(ranges);
  const replayNarrow = () => attempt(narrow.map((range) => ({ ...range, filters: filters ?? [] })));
  const first = (await sendsProgressReliably(ports.client, ports.signal)) ? await replayNarrow() : undefined;
  if (first?.isComplete === true) {
    return first;
  }
  return replayAll().catch((error) => (isDenied(error) ? (first ?? replayNarrow()) : Promise.reject(error)));
}

const toRange = (prefix: ByteString) => ({ key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)) });

export const listWatchRanges = ({
  prefixes,
  keys,
  spans = [],
}: KeyRanges): readonly Pick<WatchOptions, 'key' | 'rangeEnd'>[] => [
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
  request: ReplayRequest,
  { client, watch = (options, listener) => client.watch(options, listener), signal }: ReplayPorts,
  collector: ReplayCollector,
): Promise<boolean> {
  const { after, newest, prevKv = false } = request;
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
      deliver(message, revision, request, collector);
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
    watch({ ...range, prevKv, startRevision: after + 1, isReplay: true, onDelay }, (message) =>
      receive(message, index),
    ),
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

function deliver(
  message: WatchMessage,
  reached: number,
  { newest, ranges }: ReplayRequest,
  collector: ReplayCollector,
): void {
  const isWanted = ({ kv }: Event) =>
    kv !== undefined && kv.modRevision <= newest && isInRanges(ranges, fromBytes(kv.key));
  if (message.kind === 'refused') {
    throw message.error;
  }
  if (message.kind === 'hole') {
    collector.addHole(message);
  }
  collector.addEvents(message.kind === 'events' ? message.events.filter(isWanted) : [], reached);
}
