import { LeaseService } from '../../../proto/generated/etcdserverpb.js';
import type { LeaseApi } from './api.js';
import { attemptExchange } from './attempt.js';
import { localReadPolicy, quorumReadPolicy, writePolicy } from './call-policy.js';
import type { Caller } from './caller.js';

/** The calls of etcd's Lease service. */
export function leaseApi(caller: Caller): LeaseApi {
  return {
    grant: (request, options) =>
      caller.callUnary(LeaseService.leaseGrant, request, writePolicy('lease grant'), options),
    revoke: (id, options) =>
      caller.callUnary(LeaseService.leaseRevoke, { id }, writePolicy('lease revoke'), options),
    keepAliveOnce: (id, options = {}) =>
      caller.call(quorumReadPolicy('lease keep-alive'), options, (attempt) =>
        attemptExchange(LeaseService.leaseKeepAlive, { id }, attempt),
      ),
    timeToLive: (request, options) =>
      caller.callUnary(
        LeaseService.leaseTimeToLive,
        request,
        quorumReadPolicy('lease time-to-live'),
        options,
      ),
    list: (options) => caller.callUnary(LeaseService.leaseLeases, {}, localReadPolicy('lease list'), options),
  };
}
