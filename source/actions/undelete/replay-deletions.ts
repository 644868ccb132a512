/** etcd has no index of deletions. Only a watch from a past revision sees all of them. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { WatchCreateRequest_FilterType } from '../../../proto/generated/etcdserverpb.js';
import { type Event, Event_EventType } from '../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  fromBytes,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import type { WatchMessage, WatchOptions } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { isDenied } from '../../etcd/client/read-failure.js';
import { sendsProgressReliably } from '../../etcd/client/watch-fixes.js';
import type { KeyRanges, UndeletePorts } from './ports.js';

/** The revisions after `after`, up to `newest`. */
export interface RevisionSpan {
  readonly after: number;
  readonly newest: number;
}

export interface ReplayedDeletions {
  /** The revision of the last deletion of each key. */
  readonly deletions: ReadonlyMap<ByteString, number>;
  /** The span began after this revision. A compaction during the replay moves it. */
  readonly since: number;
  /** False when etcd fell silent, and did not confirm that it has sent everything. */
  readonly isComplete: boolean;
}

const unaskedRevisionsMax = 100_000;
/** More names are not held in memory. */
const deletionsMax = 1_000_000;

/** Undefined for a replay that needs nobody's consent. */
export function describeReplayCost({ after, newest }: RevisionSpan): string | undefined {
  return newest - after > unaskedRevisionsMax
    ? `${formatNumber(newest - after)} revisions have to be searched for deletions: etcd reads all of them, which delays writes; naming a moment before the deletion avoids that`
    : undefined;
}

/**
 * Watches only the deletions in the ranges, where etcd says when a watch has caught up. Elsewhere, as in old versions
 * and behind a proxy, it watches every change: each revision has one, so the newest marks the end.
 * @throws EtcdError, or ExpectedError when there are too many deletions
 */
export async function replayDeletions(
  ranges: KeyRanges,
  span: RevisionSpan,
  ports: UndeletePorts,
): Promise<ReplayedDeletions> {
  if (span.after >= span.newest) {
    return { deletions: new Map(), since: span.after, isComplete: true };
  }
  const filters = [WatchCreateRequest_FilterType.NOPUT];
  const narrow = [...ranges.prefixes.map(toRange), ...ranges.keys.map((key) => ({ key: toBytes(key) }))];
  const replayNarrow = () =>
    new Replay(ranges, span, ports).run(narrow.map((range) => ({ ...range, filters })));
  const first = (await sendsProgressReliably(ports.client, ports.signal)) ? await replayNarrow() : undefined;
  if (first?.isComplete === true) {
    return first;
  }
  try {
    return await new Replay(ranges, span, ports).run([toRange('')]);
  } catch (error) {
    if (!isDenied(error)) {
      throw error;
    }
    return first ?? replayNarrow();
  }
}

const toRange = (prefix: ByteString) => ({ key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)) });

const progressEveryMs = 200;

/** Runs watches until each has reached the end of the span. */
class Replay {
  readonly #ranges: KeyRanges;
  readonly #span: RevisionSpan;
  readonly #ports: UndeletePorts;
  readonly #deletions = new Map<ByteString, number>();
  /** Resolves with false when etcd stays silent. */
  readonly #end = Promise.withResolvers<boolean>();
  /** The revision that each watch has reached. */
  #reached: number[] = [];
  #since: number;
  #interruption: EtcdError | undefined;

  constructor(ranges: KeyRanges, span: RevisionSpan, ports: UndeletePorts) {
    this.#ranges = ranges;
    this.#span = span;
    this.#ports = ports;
    this.#since = span.after;
  }

  async run(watches: readonly WatchOptions[]): Promise<ReplayedDeletions> {
    const { client, watch, signal, onProgress } = this.#ports;
    const { after, newest } = this.#span;
    this.#reached = watches.map(() => after);
    const cancel = () => this.#end.reject(new EtcdError('cancelled', 'The request was cancelled.', ''));
    signal.addEventListener('abort', cancel);
    if (signal.aborted) {
      cancel();
    }
    // etcd sends nothing while it reads revisions without a deletion, so each gets a millisecond.
    const silence = setTimeout(() => this.#giveUp(), client.commandTimeoutMs + newest - after);
    const progress = setInterval(() => onProgress?.(this.#describeProgress()), progressEveryMs);
    const subscriptions = watches.map((options, index) =>
      watch({ ...options, startRevision: after + 1, isReplay: true }, (message) => {
        silence.refresh();
        this.#receive(message, index);
      }),
    );
    try {
      const isComplete = await this.#end.promise;
      const deletions = new Map([...this.#deletions].filter(([, revision]) => revision > this.#since));
      return { deletions, since: this.#since, isComplete };
    } finally {
      clearTimeout(silence);
      clearInterval(progress);
      signal.removeEventListener('abort', cancel);
      for (const subscription of subscriptions) {
        subscription.cancel();
      }
    }
  }

  #giveUp(): void {
    if (this.#interruption === undefined) {
      this.#end.resolve(false);
    } else {
      this.#end.reject(this.#interruption);
    }
  }

  #describeProgress(): string {
    const { after, newest } = this.#span;
    const done = Math.min(newest, ...this.#reached) - after;
    const share = done === 0 ? '' : `${formatNumber(done)} of `;
    return `Searching ${share}${formatCount(newest - after, 'revision')}: ${formatCount(this.#deletions.size, 'deleted key')} so far`;
  }

  #receive(message: WatchMessage, index: number): void {
    this.#interruption = message.kind === 'interrupted' ? message.error : undefined;
    if (message.kind === 'refused') {
      this.#end.reject(message.error);
    } else if (message.kind === 'hole') {
      this.#since = Math.max(this.#since, message.toRevision);
      this.#reach(message.toRevision, index);
    } else if (message.kind === 'events') {
      this.#record(message.events);
      this.#reach(message.revision, index);
    } else if (message.kind === 'progress') {
      this.#reach(message.revision, index);
    }
  }

  #record(events: readonly Event[]): void {
    const { prefixes, keys } = this.#ranges;
    for (const { type, kv } of events) {
      if (type === Event_EventType.DELETE && kv !== undefined && kv.modRevision <= this.#span.newest) {
        const key = fromBytes(kv.key);
        if (keys.includes(key) || prefixes.some((prefix) => key.startsWith(prefix))) {
          this.#deletions.set(key, kv.modRevision);
        }
      }
    }
    if (this.#deletions.size > deletionsMax) {
      const problem = `more than ${formatNumber(deletionsMax)} keys were deleted: choose a longer prefix, or restore a snapshot`;
      this.#end.reject(new ExpectedError(problem));
    }
  }

  #reach(revision: number, index: number): void {
    this.#reached[index] = revision;
    if (this.#reached.every((each) => each >= this.#span.newest)) {
      this.#end.resolve(true);
    }
  }
}
