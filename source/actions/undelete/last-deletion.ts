import type { ByteString } from '../../base/bytes/byte-string.js';
import { findOldestReadableRevision } from '../../etcd/client/history-edge.js';
import { KeyHistory } from '../../keyspace/history/key-history.js';
import type { UndeletePorts } from './ports.js';
import { describeReplayCost, replayDeletions } from './replay-deletions.js';

export type LastDeletion =
  | { readonly kind: 'exists' }
  /** `revision` belongs to a deletion that reads have found. There may be a later deletion. */
  | { readonly kind: 'costly'; readonly cost: string; readonly revision: number | undefined }
  | {
      readonly kind: 'searched';
      /** Undefined when there is no deletion after `since`, the oldest revision that can be read. */
      readonly revision: number | undefined;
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
    return { kind: 'searched', revision: step.revision, since: oldest, isComplete: true };
  }
  const span = { after: step?.revision ?? oldest, newest };
  const cost = describeReplayCost(span);
  if (cost !== undefined && !isAgreed) {
    return { kind: 'costly', cost, revision: step?.revision };
  }
  const { deletions, since, isComplete } = await replayDeletions({ prefixes: [], keys: [key] }, span, ports);
  const revision = deletions.get(key) ?? step?.revision;
  return { kind: 'searched', revision, since: since > span.after ? since : oldest, isComplete };
}
