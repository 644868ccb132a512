import { Event, Event_EventType as EventType } from '../../../../../proto/generated/mvccpb.js';
import type { Member } from '../../../../server/member.js';
import type { WatchSpec } from '../../../../storage/watch/types.js';
import { rpcError } from '../../errors.js';
import type { CallContext } from '../../transport/call.js';
import { RpcError, StatusCode } from '../../transport/status.js';

const noBytes = new Uint8Array(0);

/** A watch of one key or range with no options, for the server's own services. */
export function watchSpec(key: Uint8Array, rangeEnd: Uint8Array, startRevision: number): WatchSpec {
  return { key, rangeEnd, startRevision, filters: [], prevKv: false, progressNotify: false, fragment: false };
}

/**
 * Resolves when an existing key is deleted, at `startRevision` or later.
 * @throws RpcError if the call ends before, or if a compaction removed the revisions to read
 */
export function waitForDelete(
  member: Member,
  key: Uint8Array,
  startRevision: number,
  context: CallContext,
): Promise<void> {
  member.checkWatch(key, noBytes, context);
  return new Promise((resolve, reject) => {
    const stream = member.watches.open({
      deliver: ({ events }) => {
        if (events.some((event) => Event.decode(event).type === EventType.DELETE)) {
          stream.close();
          resolve();
        }
        return true;
      },
      compacted: () => {
        stream.close();
        reject(new RpcError(StatusCode.UNKNOWN, rpcError('compacted').message));
      },
      progress: () => undefined,
    });
    stream.create(-1n, watchSpec(key, noBytes, startRevision));
    context.onClose(() => {
      stream.close();
      reject(new RpcError(StatusCode.CANCELLED, 'context canceled'));
    });
  });
}
