import type { RequestOp } from '../../../proto/generated/etcdserverpb.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { StartRevision } from '../../etcd/client/api.js';
import { type ChangeGroup, FollowedChanges, type WatchedSide } from './followed-changes.js';
import type { TargetLeases } from './target-leases.js';
import { toOperation } from './target-writer.js';

export interface MirrorOptions {
  readonly source: WatchedSide;
  readonly targetPrefix: ByteString;
  /** The first revision of the source that is repeated. */
  readonly startRevision: StartRevision;
  readonly operationsMax: number;
  /** Aborts if the source's history breaks. The mirror then writes the changes that it has, and throws the reason. */
  readonly broken?: AbortSignal;
  /** Without it, the keys are permanent on the target, as with etcdctl. */
  readonly leases?: MirrorLeases | undefined;
  /** Sends one transaction to the target. @param next the revision at which a mirror continues after it */
  readonly commit: (success: RequestOp[], next: number) => Promise<void>;
}

export interface MirrorLeases {
  readonly onTarget: Pick<TargetLeases, 'write' | 'takeExpired'>;
  /** Reads keys of the source as they are now, and leaves out those that are gone. */
  read(names: readonly ByteString[]): Promise<ChangeGroup['changes']>;
}

const waitMs = 500;

/**
 * Repeats the source's changes on the target, as etcdctl's make-mirror does: each revision is a transaction, unless it
 * has too many changes for one. Unlike a copy, it leaves no mark and compares nothing. @throws EtcdError
 */
export async function mirrorChanges(
  { source, targetPrefix, startRevision, operationsMax, broken, leases, commit }: MirrorOptions,
  stop: AbortSignal,
): Promise<'stopped' | 'compacted'> {
  const followed = new FollowedChanges(source, startRevision, broken);
  let next: number = startRevision;
  const write = (changes: ChangeGroup['changes']): Promise<void> => {
    const keys = Array.from(changes, ([name, put]) => ({
      name,
      value: put?.value,
      sourceLease: put?.lease ?? 0n,
    }));
    const send = (ids: readonly bigint[]) =>
      commit(
        keys.map(({ name, value }, index) =>
          toOperation({ key: targetPrefix + name, value, lease: ids[index] }),
        ),
        next,
      );
    return leases === undefined ? send([]) : leases.onTarget.write(keys, send);
  };
  try {
    while (!stop.aborted && !followed.isBroken) {
      for (const change of (await leases?.read(leases.onTarget.takeExpired())) ?? []) {
        await write(new Map([change]));
      }
      const group = followed.takeRevision(operationsMax);
      if (group === undefined) {
        await followed.wait(waitMs, stop);
        continue;
      }
      next = group.revision === undefined ? next : group.revision + 1;
      await write(group.changes);
    }
  } finally {
    followed.end();
  }
  broken?.throwIfAborted();
  return stop.aborted ? 'stopped' : 'compacted';
}
