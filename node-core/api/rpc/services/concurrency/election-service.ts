import {
  DeleteRangeRequest,
  KVService,
  RequestOp,
  type ResponseHeader,
} from '../../../../../proto/generated/etcdserverpb.js';
import {
  type CampaignRequest,
  type CampaignResponse,
  ElectionService,
  type LeaderKey,
  LeaderRequest,
} from '../../../../../proto/generated/v3electionpb.js';
import type { Member } from '../../../../server/member.js';
import type { CallContext } from '../../transport/call.js';
import { type ServiceEntry, unary } from '../../transport/service-entry.js';
import { RpcError, StatusCode } from '../../transport/status.js';
import type { OwnCalls } from '../own-calls.js';
import { observeLeaders } from './observe-leaders.js';
import {
  compareCreateRevision,
  firstOfRange,
  leaseFor,
  putOperation,
  Queue,
  type QueuePlace,
  rangeOperation,
} from './queue.js';

/** etcd's election service: candidates wait in a queue, and the one at its head is the leader. */
export function electionService(member: Member, calls: OwnCalls): ServiceEntry[] {
  return [
    unary(ElectionService.campaign, (request, context) => campaign(request, member, calls, context)),
    unary(ElectionService.proclaim, async ({ leader, value }, context) => {
      const place = requireLeader(leader);
      const lease = await leaseFor(place.lease, calls, context);
      return { header: await proclaim(placeOf(place), value, lease, calls, context) };
    }),
    unary(ElectionService.leader, async ({ name }, context) => {
      const { header, kvs } = await new Queue(name, member, calls, context).readHead();
      const [kv] = kvs;
      if (kv === undefined) {
        throw new RpcError(StatusCode.UNKNOWN, 'election: no leader');
      }
      return { header, kv };
    }),
    unary(ElectionService.resign, async ({ leader }, context) => {
      const place = requireLeader(leader);
      await leaseFor(place.lease, calls, context);
      return { header: await resign(placeOf(place), calls, context) };
    }),
    [
      ElectionService.observe.path,
      {
        kind: 'server-stream',
        handle: (bytes, context) => {
          const { name } = LeaderRequest.decode(bytes);
          observeLeaders(member, new Queue(name, member, calls, context), context);
        },
      },
    ],
  ];
}

async function campaign(
  { name, value, lease: requested }: CampaignRequest,
  member: Member,
  calls: OwnCalls,
  context: CallContext,
): Promise<Partial<CampaignResponse>> {
  const queue = new Queue(name, member, calls, context);
  const lease = await leaseFor(requested, calls, context);
  const key = queue.keyOf(lease);
  const joined = await calls(
    KVService.txn,
    {
      compare: [compareCreateRevision({ key, createRevision: 0 })],
      success: [putOperation(key, value, lease)],
      failure: [rangeOperation({ key })],
    },
    context,
  );
  const known = firstOfRange(joined, 0);
  const place = { key, createRevision: known?.createRevision ?? joined.header?.revision ?? 0 };
  await leaveOnFailure(place, calls, context, async () => {
    if (known !== undefined && Buffer.compare(known.value, value) !== 0) {
      await proclaim(place, value, lease, calls, context);
    }
    await queue.waitForOlder(place.createRevision);
  });
  return { header: joined.header, leader: { name, key, rev: place.createRevision, lease } };
}

/** Runs `action`, and removes the candidate from the queue if it fails. */
async function leaveOnFailure(
  place: QueuePlace,
  calls: OwnCalls,
  context: CallContext,
  action: () => Promise<void>,
): Promise<void> {
  try {
    await action();
  } catch (error) {
    // The caller gets the first error, not one of the clean-up.
    await resign(place, calls, context).catch(() => undefined);
    throw error;
  }
}

async function proclaim(
  place: QueuePlace,
  value: Uint8Array,
  lease: bigint,
  calls: OwnCalls,
  context: CallContext,
): Promise<ResponseHeader | undefined> {
  const { succeeded, header } = await calls(
    KVService.txn,
    { compare: [compareCreateRevision(place)], success: [putOperation(place.key, value, lease)] },
    context,
  );
  if (!succeeded) {
    throw new RpcError(StatusCode.UNKNOWN, 'election: not leader');
  }
  return header;
}

/** Deletes the candidate's key. A key that is already gone is not an error. */
async function resign(
  place: QueuePlace,
  calls: OwnCalls,
  context: CallContext,
): Promise<ResponseHeader | undefined> {
  const removal = RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({ key: place.key }) });
  return (
    await calls(KVService.txn, { compare: [compareCreateRevision(place)], success: [removal] }, context)
  ).header;
}

function requireLeader(leader: LeaderKey | undefined): LeaderKey {
  if (leader === undefined) {
    throw new RpcError(StatusCode.UNKNOWN, '"leader" field must be provided');
  }
  return leader;
}

function placeOf({ key, rev }: LeaderKey): QueuePlace {
  return { key, createRevision: rev };
}
