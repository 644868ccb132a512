import { KVService, type ResponseHeader } from '../../../../../proto/generated/etcdserverpb.js';
import { type LockRequest, type LockResponse, LockService } from '../../../../../proto/generated/v3lockpb.js';
import type { Member } from '../../../../server/member.js';
import type { CallContext } from '../../transport/call.js';
import { type ServiceEntry, unary } from '../../transport/service-entry.js';
import { RpcError, StatusCode } from '../../transport/status.js';
import type { OwnCalls } from '../own-calls.js';
import {
  compareCreateRevision,
  firstOfRange,
  leaseFor,
  putOperation,
  Queue,
  type QueuePlace,
  rangeOperation,
} from './queue.js';

const noValue = new Uint8Array(0);

/** etcd's lock service: a lock is a queue, and the caller at its head holds the lock. */
export function lockService(member: Member, calls: OwnCalls): ServiceEntry[] {
  return [
    unary(LockService.lock, (request, context) => lock(request, member, calls, context)),
    unary(LockService.unlock, async ({ key }, context) => {
      const { header } = await calls(KVService.deleteRange, { key }, context);
      return { header };
    }),
  ];
}

async function lock(
  request: LockRequest,
  member: Member,
  calls: OwnCalls,
  context: CallContext,
): Promise<Partial<LockResponse>> {
  const queue = new Queue(request.name, member, calls, context);
  const lease = await leaseFor(request.lease, calls, context);
  const key = queue.keyOf(lease);
  const joined = await calls(
    KVService.txn,
    {
      compare: [compareCreateRevision({ key, createRevision: 0 })],
      success: [putOperation(key, noValue, lease), rangeOperation(queue.headRequest())],
      failure: [rangeOperation({ key }), rangeOperation(queue.headRequest())],
    },
    context,
  );
  const own = joined.succeeded ? joined.header?.revision : firstOfRange(joined, 0)?.createRevision;
  if (own === undefined || firstOfRange(joined, 1)?.createRevision === own) {
    return { header: joined.header, key };
  }
  return { header: await waitForTurn({ key, createRevision: own }, queue, calls, context), key };
}

/**
 * Waits until the caller is at the head of the queue. A caller that stops waiting leaves the queue. In etcd
 * it stays there if authentication is on.
 */
async function waitForTurn(
  { key, createRevision }: QueuePlace,
  queue: Queue,
  calls: OwnCalls,
  context: CallContext,
): Promise<ResponseHeader | undefined> {
  try {
    await queue.waitForOlder(createRevision);
    const { kvs, header } = await calls(KVService.range, { key }, context);
    if (kvs.length > 0) {
      return header;
    }
  } catch (error) {
    // The caller gets the first error, not one of the clean-up.
    await calls(KVService.deleteRange, { key }, context).catch(() => undefined);
    throw error;
  }
  throw new RpcError(StatusCode.UNKNOWN, 'mutex: session is expired');
}
