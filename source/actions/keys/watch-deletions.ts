/** etcd cannot guard an absent key against a creation that is followed by a deletion, so a watch has to. */

import { WatchCreateRequest_FilterType as Filter } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { replayKeys } from '../../keyspace/history/replay-keys.js';
import {
  type KeyRanges,
  listWatchRanges,
  type RevisionSpan,
} from '../../keyspace/history/replay-revisions.js';
import type { KeysPorts } from './read-keys.js';

export interface DeletionWatch {
  /** Grows until `cancel` is called. */
  readonly deleted: ReadonlySet<ByteString>;
  /** Set if the span could not be replayed. Safe text that can follow "because". */
  readonly lack: string | undefined;
  cancel(): void;
}

/** Collects the keys that were deleted in the span, and the keys that are deleted after it. */
export async function watchDeletions(
  ports: Pick<KeysPorts, 'client' | 'signal'>,
  ranges: KeyRanges,
  span: RevisionSpan,
): Promise<DeletionWatch> {
  const deleted = new Set<ByteString>();
  const options = { startRevision: span.newest + 1, filters: [Filter.NOPUT], signal: ports.signal };
  const watches = listWatchRanges(ranges).map((range) =>
    ports.client.watch({ ...range, ...options }, (message) => {
      for (const { kv } of message.kind === 'events' ? message.events : []) {
        deleted.add(fromBytes(kv?.key ?? new Uint8Array()));
      }
    }),
  );
  const { events, lack } = await replayKeys(ports, ranges, span);
  for (const [key, ofKey] of events ?? []) {
    if (ofKey.some(({ state }) => state === undefined)) {
      deleted.add(key);
    }
  }
  const cancel = (): void => {
    for (const watch of watches) {
      watch.cancel();
    }
  };
  return { deleted, lack: events === undefined ? lack : undefined, cancel };
}
