/** The history that a cluster itself still has, in place of a member's WAL. */

import type {
  ChangesRequest,
  LoggedChange,
  LoggedRevision,
} from '../../../../node-core/offline/history/log-history.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { type Event, Event_EventType, type KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, isInRange } from '../../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { readNewestRevision } from '../find-moment.js';
import { isCreation } from '../is-creation.js';
import { planReplay } from '../replay/plan-replay.js';
import { type Hole, type ReplayCollector, replayRevisions, toPrefixRanges } from '../replay-revisions.js';
import type { ChangeSource } from './change-reader.js';

/** Beyond this only the values that `needsValue` asks for are kept. */
const valueBytesMax = 16_000_000;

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
    changes: async (request) => ({
      revisions: collector.select(request),
      holes: [],
      nextRevision: undefined,
    }),
    marks: async () => [],
  };
  return { source, isCut: after > readable };
}

/** Keeps replayed changes in memory, and serves them as a WAL does. */
export class ChangeCollector implements ReplayCollector {
  /** Set by a compaction during the replay. */
  compactedRevision = 0;
  readonly #needsValue: (key: ByteString) => boolean;
  readonly #revisions = new Map<number, LoggedChange[]>();
  readonly #latest = new Map<ByteString, KeyValue>();
  #valueBytes = 0;

  constructor(needsValue: (key: ByteString) => boolean) {
    this.#needsValue = needsValue;
  }

  get isEmpty(): boolean {
    return this.#revisions.size === 0;
  }

  addHole({ toRevision }: Hole): void {
    this.compactedRevision = toRevision;
    this.#latest.clear();
  }

  addEvents(events: readonly Event[]): void {
    for (const { kv, type } of events) {
      if (kv !== undefined) {
        this.add(fromBytes(kv.key), kv, type);
      }
    }
  }

  /** Copies the bytes, because a view would keep the whole message in memory. */
  add(key: ByteString, sent: KeyValue, type: Event['type']): void {
    const keepsValue = this.#valueBytes < valueBytesMax || this.#needsValue(key);
    const kv = {
      ...sent,
      key: new Uint8Array(sent.key),
      value: keepsValue ? new Uint8Array(sent.value) : noValue,
    };
    this.#valueBytes += kv.value.length;
    const previous = isCreation(kv) ? 'absent' : (this.#latest.get(key) ?? 'unknown');
    this.#latest.set(key, kv);
    const changes = this.#revisions.get(kv.modRevision) ?? [];
    changes.push({ isDeletion: type === Event_EventType.DELETE, kv, previous });
    this.#revisions.set(kv.modRevision, changes);
  }

  select({ fromRevision, toRevision, ...range }: ChangesRequest): readonly LoggedRevision[] {
    const revisions: LoggedRevision[] = [];
    for (let revision = fromRevision; revision <= toRevision; revision += 1) {
      const changes = this.#revisions.get(revision)?.filter(({ kv }) => isInRange(kv.key, range)) ?? [];
      if (changes.length > 0) {
        revisions.push({ revision, index: 0, user: '', isLeaseEnd: false, changes, isComplete: true });
      }
    }
    return revisions;
  }
}
