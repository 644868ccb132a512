/** The history that a cluster itself still has, in place of a member's WAL. */

import { ChangeList } from '../../../../node-core/offline/history/change-list.js';
import type {
  ChangesPage,
  ChangesRequest,
  LoggedChange,
  LoggedRevision,
} from '../../../../node-core/offline/history/log-history.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { type Event, Event_EventType, type KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, isInRange } from '../../../base/bytes/byte-string.js';
import { boundHeap } from '../../../base/heap-bounds.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { readNewestRevision } from '../find-moment.js';
import { isCreation } from '../is-creation.js';
import { planReplay } from '../replay/plan-replay.js';
import { type Hole, type ReplayCollector, replayRevisions, toPrefixRanges } from '../replay-revisions.js';
import type { ChangeSource } from './change-reader.js';

/** Beyond this only the values that `needsValue` asks for are kept. */
const valueBytesMax = 16_000_000;
const pageChanges = 5_000;
/** From here on, V8 would grow its heap by far more than the changes take. */
const manyChanges = 50_000;

const noValue = new Uint8Array();

/** Replays the newest revisions with a watch. `isCut` is true if etcd has older revisions. Rejects as the client does. */
export async function replayHistory(
  client: EtcdClient,
  needsValue: (key: ByteString) => boolean,
  signal: AbortSignal,
): Promise<{ readonly source: ChangeSource; readonly isCut: boolean }> {
  const newestRevision = await readNewestRevision({ client, signal });
  const readable = await findOldestReadableRevision(client, newestRevision, signal);
  const plan = await planReplay('timeline', { after: readable, newest: newestRevision }, { client, signal });
  const { collector, after, isComplete } = await replayRevisions(
    plan,
    { ranges: toPrefixRanges('') },
    { client, signal },
    () => new ChangeCollector(needsValue),
  );
  if (!isComplete) {
    throw new ExpectedError(`etcd stopped sending its history before revision ${newestRevision}: try again`);
  }
  // A salvage raises its revision without a change.
  const oldestRevision = collector.isEmpty
    ? newestRevision
    : Math.min(newestRevision, Math.max(after, collector.compactedRevision));
  const source: ChangeSource = {
    reach: async () => ({ oldestRevision, newestRevision, isWhole: true, base: undefined }),
    changes: async (request) => collector.readPage(request),
    marks: async () => [],
  };
  return { source, isCut: after > readable };
}

/** Keeps replayed changes in memory, and serves them as a WAL does. */
export class ChangeCollector implements ReplayCollector {
  /** Set by a compaction during the replay. */
  compactedRevision = 0;
  readonly #needsValue: (key: ByteString) => boolean;
  readonly #changes = new ChangeList();
  /** The rows of `#changes`, by revision. */
  readonly #revisions = new Map<number, number[]>();
  #valueBytes = 0;

  constructor(needsValue: (key: ByteString) => boolean) {
    this.#needsValue = needsValue;
  }

  get isEmpty(): boolean {
    return this.#revisions.size === 0;
  }

  addHole({ toRevision }: Hole): void {
    this.compactedRevision = toRevision;
    this.#changes.addGap();
  }

  addEvents(events: readonly Event[]): void {
    for (const { kv, type } of events) {
      if (kv !== undefined) {
        this.add(fromBytes(kv.key), kv, type);
      }
    }
  }

  add(key: ByteString, sent: KeyValue, type: Event['type']): void {
    const keepsValue = this.#valueBytes < valueBytesMax || this.#needsValue(key);
    const kv = keepsValue ? sent : { ...sent, value: noValue };
    this.#valueBytes += kv.value.length;
    const row = this.#changes.add(kv, type === Event_EventType.DELETE);
    const rows = this.#revisions.get(kv.modRevision) ?? [];
    rows.push(row);
    this.#revisions.set(kv.modRevision, rows);
    if (row === manyChanges) {
      boundHeap();
    }
  }

  /** The page ends with the revision that reaches the limit. */
  readPage({ fromRevision, toRevision, limit = pageChanges, ...range }: ChangesRequest): ChangesPage {
    const revisions: LoggedRevision[] = [];
    let count = 0;
    for (let revision = fromRevision; revision <= toRevision; revision += 1) {
      if (count >= limit) {
        return { revisions, holes: [], nextRevision: revision };
      }
      const rows = this.#revisions.get(revision) ?? [];
      const changes = rows
        .filter((row) => isInRange(this.#changes.keyAt(row), range))
        .map((row) => this.#describe(row));
      if (changes.length > 0) {
        revisions.push({ revision, index: 0, user: '', isLeaseEnd: false, changes, isComplete: true });
        count += changes.length;
      }
    }
    return { revisions, holes: [], nextRevision: undefined };
  }

  select(request: ChangesRequest): readonly LoggedRevision[] {
    return this.readPage({ ...request, limit: Number.POSITIVE_INFINITY }).revisions;
  }

  #describe(row: number): LoggedChange {
    const change = this.#changes.at(row);
    return isCreation(change.kv) ? { ...change, previous: 'absent' } : change;
  }
}
