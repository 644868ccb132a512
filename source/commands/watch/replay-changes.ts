import type { Event } from '../../../proto/generated/mvccpb.js';
import type { EtcdClient, WatchMessage } from '../../etcd/client/api.js';
import { sendsProgressReliably } from '../../etcd/client/watch-fixes.js';
import { prefixRange } from '../shared/key-range.js';
import { queueMessages } from '../shared/message-queue.js';
import { findFatalError } from './fatal-error.js';

export interface ReplayRequest {
  readonly prefix: Uint8Array;
  /** The changes after this revision are read, up to `newest`. */
  readonly after: number;
  readonly newest: number;
  readonly prevKv: boolean;
}

/**
 * Reads past changes with a watch, and ends at the newest. Where etcd does not say that a watch has caught up, it watches
 * all keys: each revision changes one.
 */
export async function replayChanges(
  client: EtcdClient,
  { prefix, after, newest, prevKv }: ReplayRequest,
  signal: AbortSignal,
  take: (message: Extract<WatchMessage, { kind: 'events' | 'hole' }>) => void,
): Promise<void> {
  if (after >= newest) {
    return;
  }
  const confirmsProgress = await sendsProgressReliably(client, signal);
  const range = prefixRange(confirmsProgress ? prefix : new Uint8Array());
  const messages = queueMessages<WatchMessage>(
    (listener, pace) => {
      const options = { ...range, startRevision: after + 1, prevKv, isReplay: true, pace };
      const subscription = client.watch(options, listener);
      return () => subscription.cancel();
    },
    () => 0,
    signal,
  );
  const isWanted = ({ kv }: Event): boolean =>
    kv !== undefined &&
    kv.modRevision <= newest &&
    Buffer.compare(kv.key.subarray(0, prefix.length), prefix) === 0;
  for await (const { message } of messages) {
    const failure = message.kind === 'refused' ? message.error : findFatalError(message, true);
    if (failure !== undefined) {
      throw failure;
    }
    if (message.kind === 'events') {
      take({ ...message, events: message.events.filter(isWanted) });
    } else if (message.kind === 'hole') {
      take(message);
    }
    if (hasReached(message, newest)) {
      return;
    }
  }
  signal.throwIfAborted();
}

/** True if all changes up to `revision` have come with this message. */
export function hasReached(message: WatchMessage, revision: number): boolean {
  const last = message.kind === 'hole' ? message.toRevision : 'revision' in message ? message.revision : 0;
  return last >= revision;
}
