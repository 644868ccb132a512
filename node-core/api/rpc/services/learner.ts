/** Limits the methods that a learner serves. */

import { KVService, MaintenanceService, RangeRequest } from '../../../../proto/generated/etcdserverpb.js';
import { HealthService } from '../../../../proto/generated/grpc.health.v1.js';
import type { Member } from '../../../server/member.js';
import { rpcError } from '../errors.js';

/** Calls that a learner always serves, as in etcd. */
const allowed: ReadonlySet<string> = new Set(
  [
    MaintenanceService.status,
    MaintenanceService.snapshot,
    HealthService.check,
    HealthService.list,
    HealthService.watch,
  ].map(({ path }) => path),
);

/**
 * Refuses what a learner may not serve, because it may be far behind. It serves serializable reads.
 * @param request absent for a stream of requests
 */
export function refuseAsLearner(member: Member, path: string, request: Uint8Array | undefined): void {
  if (!member.isLearner || allowed.has(path)) {
    return;
  }
  const mayBeOld =
    path === KVService.range.path && request !== undefined && RangeRequest.decode(request).serializable;
  if (!mayBeOld) {
    throw rpcError('not-for-learner');
  }
}
