/** etcd has no index of deletions. Only a watch from a past revision sees all of them. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { WatchCreateRequest_FilterType } from '../../../proto/generated/etcdserverpb.js';
import { type Event, Event_EventType } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import { KeyHistory } from '../../keyspace/history/key-history.js';
import { unconfirmedRevisionsMax } from '../../keyspace/history/replay/budgets.js';
import { planReplay } from '../../keyspace/history/replay/plan-replay.js';
import type { RevisionSpan } from '../../keyspace/history/replay/span.js';
import {
  type Hole,
  type KeyRanges,
  type ReplayCollector,
  replayRevisions,
} from '../../keyspace/history/replay-revisions.js';
import type { UndeletePorts } from './ports.js';

export interface ReplayedDeletions {
  /** The revision of the last deletion of each key. */
  readonly deletions: ReadonlyMap<ByteString, number>;
  /** The span began after this revision. A compaction during the replay moves it. */
  readonly since: number;
  /** False when etcd fell silent, and did not confirm that it has sent everything. */
  readonly isComplete: boolean;
}

/** Limits the memory for the names of deleted keys. */
const deletionsMax = 1_000_000;

/** Returns undefined if the replay is so short that the operator need not confirm it. */
export function describeReplayCost({ after, newest }: RevisionSpan): string | undefined {
  return newest - after > unconfirmedRevisionsMax
    ? `${formatNumber(newest - after)} revisions have to be searched for deletions: etcd reads all of them, which delays writes; naming a moment before the deletion avoids that`
    : undefined;
}

const progressEveryMs = 200;

/** @throws EtcdError, or ExpectedError when there are too many deletions */
export async function replayDeletions(
  ranges: KeyRanges,
  span: RevisionSpan,
  ports: UndeletePorts,
): Promise<ReplayedDeletions> {
  const plan = await planReplay('requested', span, ports);
  const request = { ranges, filters: [WatchCreateRequest_FilterType.NOPUT] };
  let current = new DeletionCollector(span);
  const progress = setInterval(() => ports.onProgress?.(current.describeProgress()), progressEveryMs);
  try {
    const { collector, isComplete } = await replayRevisions(plan, request, ports, () => {
      current = new DeletionCollector(span);
      return current;
    });
    const { since } = collector;
    const deletions = new Map([...collector.deletions].filter(([, revision]) => revision > since));
    return { deletions, since, isComplete };
  } finally {
    clearInterval(progress);
  }
}

class DeletionCollector implements ReplayCollector {
  readonly deletions = new Map<ByteString, number>();
  since: number;
  readonly #span: RevisionSpan;
  #searchedCount = 0;

  constructor(span: RevisionSpan) {
    this.#span = span;
    this.since = span.after;
  }

  addEvents(events: readonly Event[], reached: number): void {
    this.#searchedCount = reached - this.#span.after;
    for (const { type, kv } of events) {
      if (type === Event_EventType.DELETE && kv !== undefined) {
        this.deletions.set(fromBytes(kv.key), kv.modRevision);
      }
    }
    if (this.deletions.size > deletionsMax) {
      throw new ExpectedError(
        `more than ${formatNumber(deletionsMax)} keys were deleted: choose a longer prefix, or restore a snapshot`,
      );
    }
  }

  addHole({ toRevision }: Hole): void {
    this.since = Math.max(this.since, toRevision);
  }

  describeProgress(): string {
    const { after, newest } = this.#span;
    const share = this.#searchedCount === 0 ? '' : `${formatNumber(this.#searchedCount)} of `;
    return `Searching ${share}${formatCount(newest - after, 'revision')}: ${formatCount(this.deletions.size, 'deleted key')} so far`;
  }
}

export type LastDeletion =
  | { readonly kind: 'exists' }
  /** `revision` belongs to a deletion that reads have found. There may be a later deletion. */
  | { readonly kind: 'costly'; readonly cost: string; readonly revision: number | undefined }
  | {
      readonly kind: 'searched';
      /** Undefined when there is no deletion after `since`, the oldest revision that can be read. */
      readonly revision: number | undefined;
      /** The newest revision that was searched. */
      readonly newest: number;
      readonly since: number;
      readonly isComplete: boolean;
    };

/**
 * Finds the last deletion of one key. A few reads find most deletions, but can miss a short life. So a replay
 * follows, which then needs only the revisions after that deletion. Rejects with an EtcdError.
 */
export async function findLastDeletion(
  key: ByteString,
  isAgreed: boolean,
  ports: UndeletePorts,
): Promise<LastDeletion> {
  const { client, reads, signal } = ports;
  const history = new KeyHistory({ key, requestsMax: 1 }, reads);
  const step = await history.next(signal);
  if (step?.kind === 'written') {
    return { kind: 'exists' };
  }
  const newest = history.head ?? 0;
  const oldest = await findOldestReadableRevision(client, newest, signal);
  if (step?.unseen === 0) {
    return { kind: 'searched', revision: step.revision, newest, since: oldest, isComplete: true };
  }
  const span = { after: step?.revision ?? oldest, newest };
  const cost = describeReplayCost(span);
  if (cost !== undefined && !isAgreed) {
    return { kind: 'costly', cost, revision: step?.revision };
  }
  const { deletions, since, isComplete } = await replayDeletions({ prefixes: [], keys: [key] }, span, ports);
  const revision = deletions.get(key) ?? step?.revision;
  return { kind: 'searched', revision, newest, since: since > span.after ? since : oldest, isComplete };
}
