import {
  AlarmRequest_AlarmAction,
  MaintenanceService,
  type SnapshotResponse,
} from '../../../proto/generated/etcdserverpb.js';
import type { CallOptions, MaintenanceApi } from './api.js';
import { localReadPolicy, localWritePolicy, quorumReadPolicy, writePolicy } from './call-policy.js';
import type { Caller } from './caller.js';

/** The calls of etcd's Maintenance service. */
export function maintenanceApi(
  caller: Caller,
  snapshot: (options?: CallOptions) => AsyncIterable<SnapshotResponse>,
): MaintenanceApi {
  return {
    alarm: (request, options) => {
      const action = request.action ?? AlarmRequest_AlarmAction.GET;
      const policy =
        action === AlarmRequest_AlarmAction.GET ? quorumReadPolicy('alarm list') : writePolicy('alarm');
      return caller.callUnary(MaintenanceService.alarm, request, policy, options);
    },
    status: (options) =>
      caller.callUnary(
        MaintenanceService.status,
        {},
        { ...localReadPolicy('status'), inEveryEtcd: true },
        options,
      ),
    defragment: (options) =>
      caller.callUnary(MaintenanceService.defragment, {}, localWritePolicy('defragment'), options),
    hash: (options) => caller.callUnary(MaintenanceService.hash, {}, localReadPolicy('hash'), options),
    hashKv: (revision, options) =>
      caller.callUnary(MaintenanceService.hashKV, { revision }, localReadPolicy('hashkv'), options),
    moveLeader: (targetID, options) =>
      caller.callUnary(MaintenanceService.moveLeader, { targetID }, writePolicy('move-leader'), options),
    downgrade: (request, options) =>
      caller.callUnary(MaintenanceService.downgrade, request, writePolicy('downgrade'), options),
    snapshot,
  };
}
