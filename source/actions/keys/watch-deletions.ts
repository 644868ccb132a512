/** etcd cannot guard an absent key against a creation that is followed by a deletion, so a watch has to. */

import { WatchCreateRequest_FilterType as Filter } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { startAt } from '../../etcd/client/watch-start.js';
import type { RevisionSpan } from '../../keyspace/history/replay/span.js';
import { replayKeys } from '../../keyspace/history/replay-keys.js';
import { type KeyRanges, listWatchRanges } from '../../keyspace/history/replay-revisions.js';
import { CheckFailure } from '../plans/effects/batch-checks.js';

export interface DeletionWatch {
  /** Grows until `cancel` is called. */
  readonly deleted: ReadonlySet<ByteString>;
  /** @throws CheckFailure if a deletion may have been missed */
  assertComplete(): void;
  cancel(): void;
}

/** Collects the keys that were deleted in the span, and the keys that are deleted after it. */
export async function watchDeletions(
  ports: Parameters<typeof replayKeys>[0],
  ranges: KeyRanges,
  span: RevisionSpan,
  allowsUnproven: boolean,
): Promise<DeletionWatch> {
  const deleted = new Set<ByteString>();
  let lack: string | undefined;
  const options = { startRevision: startAt(span.newest + 1), filters: [Filter.NOPUT], signal: ports.signal };
  const watches = listWatchRanges(ranges).map((range) =>
    ports.client.watch({ ...range, ...options }, (message) => {
      if (message.kind === 'hole' || message.kind === 'refused') {
        lack = 'the watch for deletions has missed revisions';
      }
      for (const { kv } of message.kind === 'events' ? message.events : []) {
        deleted.add(fromBytes(kv?.key ?? new Uint8Array()));
      }
    }),
  );
  const replayed = await replayKeys(ports, ranges, span);
  lack ??= replayed.lack;
  for (const [key, ofKey] of replayed.events) {
    if (ofKey.some(({ state }) => state === undefined)) {
      deleted.add(key);
    }
  }
  const cancel = (): void => {
    for (const watch of watches) {
      watch.cancel();
    }
  };
  const assertComplete = (): void => {
    if (lack !== undefined && !allowsUnproven) {
      throw new CheckFailure(
        `${lack}, so another client may have deleted a key since the plan; plan again, or add --allow-unproven to the command`,
      );
    }
  };
  return { deleted, assertComplete, cancel };
}
