/** The queue of keys on which locks and elections are built. */

import {
  Compare,
  Compare_CompareTarget as CompareTarget,
  KVService,
  LeaseService,
  PutRequest,
  RangeRequest,
  type RangeResponse,
  RequestOp,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
  type TxnResponse,
} from '../../../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../../../proto/generated/mvccpb.js';
import type { Member } from '../../../../server/member.js';
import type { CallContext } from '../../transport/call.js';
import type { OwnCalls } from '../own-calls.js';
import { waitForDelete } from './wait-for-delete.js';

/** etcd grants a lease of this length to a caller that brings none. */
const sessionTtlSeconds = 60;

/**
 * A place in a queue: a key below the queue's prefix, bound to a lease. Create revisions order the queue, and
 * the oldest key is its head.
 */
export interface QueuePlace {
  readonly key: Uint8Array;
  readonly createRevision: number;
}

/** The keys below `<name>/`. etcd's locks and elections both wait in such a queue. */
export class Queue {
  readonly prefix: Uint8Array;
  readonly #member: Member;
  readonly #calls: OwnCalls;
  readonly #context: CallContext;

  constructor(name: Uint8Array, member: Member, calls: OwnCalls, context: CallContext) {
    this.prefix = Buffer.concat([name, Buffer.from('/')]);
    this.#member = member;
    this.#calls = calls;
    this.#context = context;
  }

  /** The key of a lease in this queue. etcd prints the lease's id as a signed hexadecimal number. */
  keyOf(lease: bigint): Uint8Array {
    const digits = lease < 0n ? `-${(-lease).toString(16)}` : lease.toString(16);
    return Buffer.concat([this.prefix, Buffer.from(digits)]);
  }

  /** Reads the head of the queue: one kv, or none if the queue is empty. */
  readHead(): Promise<RangeResponse> {
    return this.#calls(KVService.range, this.headRequest(), this.#context);
  }

  headRequest(): RangeRequest {
    return RangeRequest.create({
      key: this.prefix,
      rangeEnd: this.rangeEnd,
      limit: 1,
      sortOrder: SortOrder.ASCEND,
      sortTarget: SortTarget.CREATE,
    });
  }

  /** The prefix ends with `/`, and the next byte after `/` is `0`. */
  get rangeEnd(): Uint8Array {
    return Buffer.concat([this.prefix.subarray(0, -1), Buffer.from('0')]);
  }

  /** Resolves when no key older than `createRevision` is left. */
  async waitForOlder(createRevision: number): Promise<void> {
    for (;;) {
      const { kvs, header } = await this.#youngestBefore(createRevision);
      const [last] = kvs;
      if (last === undefined) {
        return;
      }
      await waitForDelete(this.#member, last.key, (header?.revision ?? 0) + 1, this.#context);
    }
  }

  #youngestBefore(createRevision: number): Promise<RangeResponse> {
    const request = RangeRequest.create({
      ...this.headRequest(),
      sortOrder: SortOrder.DESCEND,
      maxCreateRevision: createRevision - 1,
    });
    return this.#calls(KVService.range, request, this.#context);
  }
}

/** Returns the lease that the caller brings, or grants a new lease if it is 0. */
export async function leaseFor(lease: bigint, calls: OwnCalls, context: CallContext): Promise<bigint> {
  if (lease !== 0n) {
    return lease;
  }
  return (await calls(LeaseService.leaseGrant, { ttl: sessionTtlSeconds }, context)).id;
}

/** Compares the key's create revision. 0 means that the key does not exist. */
export function compareCreateRevision({ key, createRevision }: QueuePlace): Compare {
  return Compare.create({ key, target: CompareTarget.CREATE, createRevision });
}

export function putOperation(key: Uint8Array, value: Uint8Array, lease: bigint): RequestOp {
  return RequestOp.create({ requestPut: PutRequest.create({ key, value, lease }) });
}

export function rangeOperation(request: Partial<RangeRequest>): RequestOp {
  return RequestOp.create({ requestRange: RangeRequest.create(request) });
}

/** The first kv of a range in a transaction. @param operation the position of the range in the transaction */
export function firstOfRange({ responses }: TxnResponse, operation: number): KeyValue | undefined {
  return responses[operation]?.responseRange?.kvs[0];
}
