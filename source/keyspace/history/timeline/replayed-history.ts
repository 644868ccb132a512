/** The history that a cluster itself still has, in place of a member's log. */

import type {
  ChangesRequest,
  LoggedChange,
  LoggedRevision,
} from '../../../../node-core/offline/history/log-history.js';
import { type Event, Event_EventType, type KeyValue } from '../../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  endOfKeys,
  fromBytes,
  isInRange,
  rangeEnd,
  rangeStart,
} from '../../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { readNewestRevision } from '../find-moment.js';
import { isCreation } from '../is-creation.js';
import type { ChangeSource } from './change-reader.js';

/** etcd reads all revisions of a replay for each thousand that it sends, which delays writes. */
export const replayedRevisionsMax = 20_000;
/** Beyond this only the values that `needsValue` asks for are kept. */
const valueBytesMax = 16_000_000;

const noValue = new Uint8Array();

/** Replays the newest revisions with a watch. `isCut` is true if there are older ones. Rejects as the client does. */
export async function replayHistory(
  client: Pick<EtcdClient, 'kv' | 'watch'>,
  needsValue: (key: ByteString) => boolean,
  signal: AbortSignal,
): Promise<{ readonly source: ChangeSource; readonly isCut: boolean }> {
  const newestRevision = await readNewestRevision({ client, signal });
  const readable = await findOldestReadableRevision(client, newestRevision, signal);
  const replay = new Replay(Math.max(readable, newestRevision - replayedRevisionsMax), needsValue);
  const isCut = replay.oldestRevision > readable;
  if (replay.oldestRevision < newestRevision) {
    await replay.run(client, newestRevision, signal);
  }
  const { oldestRevision } = replay;
  const source: ChangeSource = {
    reach: async () => ({ oldestRevision, newestRevision, isWhole: true, base: undefined, logBytes: 0 }),
    changes: async (request) => ({ revisions: replay.select(request), holes: [], nextRevision: undefined }),
    marks: async () => [],
  };
  return { source, isCut };
}

class Replay {
  /** The replay has the changes after it. A compaction during the replay moves it. */
  oldestRevision: number;
  readonly #needsValue: (key: ByteString) => boolean;
  readonly #revisions = new Map<number, LoggedChange[]>();
  readonly #latest = new Map<ByteString, KeyValue>();
  #valueBytes = 0;

  constructor(oldestRevision: number, needsValue: (key: ByteString) => boolean) {
    this.oldestRevision = oldestRevision;
    this.#needsValue = needsValue;
  }

  /** Each revision has a change, so the newest marks the end. */
  async run(client: Pick<EtcdClient, 'watch'>, newest: number, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const end = Promise.withResolvers<void>();
    const cancel = (): void => end.reject(signal.reason);
    signal.addEventListener('abort', cancel);
    const all = { key: rangeStart(''), rangeEnd: rangeEnd(endOfKeys) };
    const options = { ...all, startRevision: this.oldestRevision + 1, isReplay: true };
    const subscription = client.watch(options, (message) => {
      if (message.kind === 'refused' || message.kind === 'interrupted') {
        end.reject(message.error);
      } else if (message.kind === 'hole') {
        this.oldestRevision = Math.min(newest, message.toRevision);
        this.#latest.clear();
      } else if (message.kind === 'events') {
        for (const event of message.events) {
          this.#record(event);
        }
      }
      const isThere =
        (message.kind === 'events' || message.kind === 'progress') && message.revision >= newest;
      if (isThere || this.oldestRevision === newest) {
        end.resolve();
      }
    });
    try {
      await end.promise;
      // A salvage raises its revision without a change.
      this.oldestRevision = this.#revisions.size === 0 ? newest : this.oldestRevision;
    } finally {
      signal.removeEventListener('abort', cancel);
      subscription.cancel();
    }
  }

  /** Copies the bytes, because a view would keep the whole message in memory. */
  #record({ type, kv: sent }: Event): void {
    if (sent === undefined) {
      return;
    }
    const key = fromBytes(sent.key);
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
