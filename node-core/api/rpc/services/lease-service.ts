import {
  LeaseGrantRequest,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseService,
} from '../../../../proto/generated/etcdserverpb.js';
import { leaseCostBytes } from '../../../server/apply/quota.js';
import type { Member } from '../../../server/member.js';
import type { StreamContext, StreamReceiver } from '../transport/call.js';
import { type ServiceEntry, unary } from '../transport/service-entry.js';
import { responseHeader } from './response-header.js';

/** LeaseTimeToLive returns this TTL for a lease that does not exist. */
const noLeaseTtl = -1;

/** etcd's lease service: grants, renews, revokes and lists leases. */
export function leaseService(member: Member): ServiceEntry[] {
  return [
    unary(LeaseService.leaseGrant, async (request, context) => {
      await member.requireSpace(leaseCostBytes);
      const granted = await member.grantLease(LeaseGrantRequest.create(request), context);
      const { id, ttlSeconds, revision } = granted;
      return { header: responseHeader(member, revision), id, ttl: ttlSeconds };
    }),
    unary(LeaseService.leaseRevoke, async ({ id }, context) => {
      const { revision } = await member.revokeLease(id, context);
      return { header: responseHeader(member, revision) };
    }),
    unary(LeaseService.leaseTimeToLive, async ({ id, keys }, context) => {
      const lease = await member.findLease(id, context, keys);
      const header = responseHeader(member, lease?.revision);
      if (lease === undefined) {
        return { header, id, ttl: noLeaseTtl };
      }
      return {
        header,
        id,
        ttl: lease.remainingTtlSeconds,
        grantedTTL: lease.grantedTtlSeconds,
        keys: [...lease.keys],
      };
    }),
    unary(LeaseService.leaseLeases, (_request, context) => ({
      header: responseHeader(member),
      leases: member.leases(context).map((id) => ({ id })),
    })),
    [
      LeaseService.leaseKeepAlive.path,
      { kind: 'bidirectional', handle: (context) => keepAlive(member, context) },
    ],
  ];
}

/** Renews leases. The responses of one stream come in the order of its requests. */
function keepAlive(member: Member, context: StreamContext): StreamReceiver {
  let previous: Promise<void> = Promise.resolve();
  const renew = async (id: bigint) => {
    const header = responseHeader(member);
    const ttl = await member.renewLease(id, context);
    context.send(LeaseKeepAliveResponse.encode({ header, id, ttl }));
  };
  const enqueue = (action: () => Promise<void> | void) => {
    previous = previous.then(action).catch((error: unknown) => context.finish(error));
  };
  return {
    message: (bytes) => {
      const { id } = LeaseKeepAliveRequest.decode(bytes);
      enqueue(() => renew(id));
    },
    end: () => enqueue(() => context.finish()),
  };
}
