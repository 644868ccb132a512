/**
 * Locks and elections share the protocol of Go's `concurrency` package. Each client puts the key `NAME/LEASE`,
 * and the key with the lowest create revision holds the lock, or leads.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import {
  Compare,
  Compare_CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  type RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  type RangeResponse,
  RequestOp,
} from '../../../proto/generated/etcdserverpb.js';
import { type Event, Event_EventType, type KeyValue } from '../../../proto/generated/mvccpb.js';
import { fromBytes, prefixEnd, rangeEnd, toBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient, WatchOptions } from '../client/api.js';
import { startAt } from '../client/watch-start.js';
import { type Session, SessionExpiredError } from './session.js';

/** The first place in a queue: a lock that is held, or the leadership. */
export interface Holding {
  readonly key: Uint8Array;
  /** The revision at which the place was known to be the first: etcdctl's `ETCD_LOCK_REV`. */
  readonly revision: number;
  /** The key as it was read then. etcdctl prints it. */
  readonly response: RangeResponse;
  /** Unlocks, or resigns. */
  release(): Promise<void>;
}

/** Waits for a lock. Rejects as `campaign` does. */
export const lock = (session: Session, name: Uint8Array, signal: AbortSignal): Promise<Holding> =>
  campaign(session, name, new Uint8Array(), signal);

/**
 * Waits for the leadership. A session takes one place under a name.
 * @throws SessionExpiredError, the reason of `signal`, or an EtcdError. Close the session then: that leaves the queue.
 */
export async function campaign(
  { client, lease, expired }: Session,
  name: Uint8Array,
  value: Uint8Array,
  stop: AbortSignal,
  onWait?: (holder: Uint8Array) => void,
): Promise<Holding> {
  const signal = AbortSignal.any([stop, expired]);
  const key = toBytes(`${fromBytes(name)}/${lease.toString(16)}`);
  const isCreatedAt = (createRevision: number): Compare[] => [
    Compare.create({ key, target: Compare_CompareTarget.CREATE, createRevision }),
  ];
  try {
    const success = [RequestOp.create({ requestPut: PutRequest.create({ key, value, lease }) })];
    const { header } = await client.kv.txn({ compare: isCreatedAt(0), success }, { signal });
    const created = header?.revision ?? 0;
    let response: RangeResponse;
    let isFirst: boolean;
    do {
      isFirst = await awaitDeletions(client, name, created - 1, signal, onWait);
      response = await client.kv.range({ key }, { signal });
      if (response.kvs[0]?.createRevision !== created) {
        throw new SessionExpiredError();
      }
    } while (!isFirst);
    const deletion = RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key }) });
    return {
      key,
      revision: response.header?.revision ?? created,
      response,
      release: async () => void (await client.kv.txn({ compare: isCreatedAt(created), success: [deletion] })),
    };
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  }
}

/** Notices the loss of a first place. */
export interface HoldingGuard {
  /** Aborts with a SessionExpiredError when the key is deleted, or the session expires. */
  readonly lost: AbortSignal;
  /** Stops watching, and reads the key a last time, because the watch may lag. Never rejects. */
  close(): Promise<void>;
}

const retryMs = 1_000;

/** A failed request is no loss: the session expires if etcd stays out of reach. */
export function guardHolding({ client, expired }: Session, { key, response }: Holding): HoldingGuard {
  const [deletion, closing] = [new AbortController(), new AbortController()];
  const lost = AbortSignal.any([deletion.signal, expired]);
  const signal = AbortSignal.any([lost, closing.signal]);

  /** @returns the revision at which the key was read */
  async function checkKey(until: AbortSignal): Promise<number> {
    const { kvs, header } = await client.kv.range({ key }, { signal: until });
    if (kvs[0]?.createRevision !== response.kvs[0]?.createRevision) {
      deletion.abort(new SessionExpiredError());
    }
    return header?.revision ?? 0;
  }

  async function watchKey(): Promise<void> {
    while (!signal.aborted) {
      try {
        const startRevision = startAt((await checkKey(signal)) + 1);
        if ((await awaitEvent(client, { key, startRevision }, isDeletion, signal)) !== 0) {
          deletion.abort(new SessionExpiredError());
        }
      } catch {
        await sleep(retryMs, undefined, { signal }).catch(() => undefined);
      }
    }
  }

  void watchKey();
  return {
    lost,
    async close() {
      closing.abort();
      await checkKey(lost).catch(() => undefined);
    },
  };
}

const isDeletion = ({ type }: Event): boolean => type === Event_EventType.DELETE;

/** Yields the leader's key, and again when the leader or its value changes. Ends when `signal` aborts. */
export async function* observe(
  client: EtcdClient,
  name: Uint8Array,
  signal: AbortSignal,
): AsyncGenerator<RangeResponse> {
  const first = readOneOf(name, RangeRequest_SortOrder.ASCEND);
  let shown: KeyValue | undefined;
  let isStale = false;
  // No watch is open while the reader takes a response.
  const stopListening = client.onDiscontinuity(() => {
    isStale = true;
  });
  try {
    for (let revision = 0; ;) {
      isStale = false;
      // Each change is read at its own revision, so that a short leadership is not missed.
      const response = await client.kv.range({ ...first, revision }, { signal });
      const [leader] = response.kvs;
      if (leader !== undefined && !isDeepStrictEqual(leader, shown)) {
        shown = leader;
        yield { ...response, more: false, count: 1 };
      }
      const startRevision = startAt((revision || (response.header?.revision ?? 0)) + 1);
      const watched =
        leader === undefined ? { key: first.key, rangeEnd: first.rangeEnd } : { key: leader.key };
      revision = isStale ? 0 : await awaitEvent(client, { ...watched, startRevision }, () => true, signal);
    }
  } catch (error) {
    if (!signal.aborted) {
      throw error;
    }
  } finally {
    stopListening();
  }
}

function readOneOf(name: Uint8Array, sortOrder: RangeRequest_SortOrder) {
  const prefix = `${fromBytes(name)}/`;
  return {
    key: toBytes(prefix),
    rangeEnd: rangeEnd(prefixEnd(prefix)),
    sortTarget: RangeRequest_SortTarget.CREATE,
    sortOrder,
    limit: 1,
  } satisfies Partial<RangeRequest>;
}

/**
 * Each client watches only the client ahead of it, so a release wakes one client.
 * @returns false if changes were missed, so that the client's own key may be gone too
 */
async function awaitDeletions(
  client: EtcdClient,
  name: Uint8Array,
  maxCreateRevision: number,
  signal: AbortSignal,
  onWait: ((holder: Uint8Array) => void) | undefined,
): Promise<boolean> {
  const last = { ...readOneOf(name, RangeRequest_SortOrder.DESCEND), maxCreateRevision, keysOnly: true };
  for (;;) {
    const { kvs, header } = await client.kv.range(last, { signal });
    if (kvs[0] === undefined) {
      return true;
    }
    if (onWait !== undefined) {
      const first = await client.kv.range({ ...last, sortOrder: RangeRequest_SortOrder.ASCEND }, { signal });
      onWait((first.kvs[0] ?? kvs[0]).key);
    }
    const watched = { key: kvs[0].key, startRevision: startAt((header?.revision ?? 0) + 1) };
    if ((await awaitEvent(client, watched, isDeletion, signal)) === 0) {
      return false;
    }
  }
}

/** @returns the revision of the first such event; 0 if it may have been compacted, or the history may have changed. */
function awaitEvent(
  client: EtcdClient,
  options: WatchOptions,
  isAwaited: (event: Event) => boolean,
  signal: AbortSignal,
): Promise<number> {
  signal.throwIfAborted();
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  const abort = (): void => reject(signal.reason);
  signal.addEventListener('abort', abort);
  const watch = client.watch(options, (message) => {
    const event = message.kind === 'events' ? message.events.find(isAwaited) : undefined;
    if (event !== undefined || message.kind === 'hole' || message.kind === 'reset') {
      resolve(event?.kv?.modRevision ?? 0);
    } else if (message.kind === 'refused') {
      reject(message.error);
    }
  });
  return promise.finally(() => {
    watch.cancel();
    signal.removeEventListener('abort', abort);
  });
}
