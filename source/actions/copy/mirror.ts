import { DeleteRangeRequest, PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { FollowedChanges, type WatchedSide } from './followed-changes.js';

export interface MirrorOptions {
  readonly source: WatchedSide;
  readonly targetPrefix: ByteString;
  /** The first revision of the source that is repeated. */
  readonly startRevision: number;
  readonly operationsMax: number;
  /** Aborts if the source's history breaks. The mirror then writes the changes that it has, and throws the reason. */
  readonly broken?: AbortSignal;
  /** Sends one transaction to the target. @param next the revision at which a mirror continues after it */
  readonly commit: (success: RequestOp[], next: number) => Promise<void>;
}

const waitMs = 60_000;

/**
 * Repeats the source's changes on the target, as etcdctl's make-mirror does: each revision is a transaction, unless it
 * has too many changes for one. Unlike a copy, it leaves no mark and compares nothing. @throws EtcdError
 */
export async function mirrorChanges(
  { source, targetPrefix, startRevision, operationsMax, broken, commit }: MirrorOptions,
  stop: AbortSignal,
): Promise<'stopped' | 'compacted'> {
  const followed = new FollowedChanges(source, startRevision - 1, broken);
  let next = startRevision;
  try {
    while (!stop.aborted && !followed.isBroken) {
      const group = followed.takeRevision(operationsMax);
      if (group === undefined) {
        await followed.wait(waitMs, stop);
        continue;
      }
      next = group.revision === undefined ? next : group.revision + 1;
      await commit(
        Array.from(group.changes, ([name, value]) => toRequest(toBytes(targetPrefix + name), value)),
        next,
      );
    }
  } finally {
    followed.end();
  }
  broken?.throwIfAborted();
  return stop.aborted ? 'stopped' : 'compacted';
}

const toRequest = (key: Uint8Array, value: Uint8Array | undefined): RequestOp =>
  RequestOp.create(
    value === undefined
      ? { requestDeleteRange: DeleteRangeRequest.create({ key }) }
      : { requestPut: PutRequest.create({ key, value }) },
  );
