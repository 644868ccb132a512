import type { Event } from '../../../proto/generated/mvccpb.js';
import { fromBytes, keyAfter } from '../../base/bytes/byte-string.js';
import type { EtcdClient, WatchMessage } from '../../etcd/client/api.js';
import type { ChangeFeed } from './change-feed.js';

/**
 * Returns a `watch` for ranges that have an end. Once a watch has caught up with the shared feed, it is cancelled and the
 * feed supplies its changes, so that etcd does not send them twice. Events have no previous values.
 */
export function joinFeed(
  client: Pick<EtcdClient, 'watch'>,
  feed: Pick<ChangeFeed, 'listen' | 'revision'>,
): EtcdClient['watch'] {
  return (options, listener) => {
    const from = fromBytes(options.key);
    const to = options.rangeEnd === undefined ? keyAfter(from) : fromBytes(options.rangeEnd);
    let leaveFeed: (() => void) | undefined;
    let joinedAt = 0;
    const takeShared = (message: WatchMessage): void => {
      if (message.kind === 'reset' && message.discontinuity.kind === 'broken') {
        // Revisions repeat after a break.
        joinedAt = 0;
      }
      if (message.kind !== 'events') {
        listener(message);
        return;
      }
      const events = message.events
        .filter(({ kv }) => {
          const key = fromBytes(kv?.key ?? new Uint8Array());
          return key >= from && key < to && (kv?.modRevision ?? 0) > joinedAt;
        })
        .map(({ type, kv }): Event => ({ type, kv, prevKv: undefined }));
      if (events.length > 0) {
        listener({ ...message, events });
      }
    };
    const own = client.watch({ ...options, prevKv: false }, (message) => {
      if (message.kind === 'events' && message.revision >= (feed.revision ?? Infinity)) {
        own.cancel();
        joinedAt = message.revision;
        leaveFeed = feed.listen(takeShared);
        options.signal?.addEventListener('abort', leaveFeed, { once: true });
      }
      listener(message);
    });
    return { cancel: () => (leaveFeed === undefined ? own.cancel() : leaveFeed()) };
  };
}
