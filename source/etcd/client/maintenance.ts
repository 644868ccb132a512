import {
  AlarmRequest_AlarmAction,
  KVService,
  MaintenanceService,
  type SnapshotResponse,
  type StatusResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { toBytes } from '../../base/bytes/byte-string.js';
import type { CallOptions, MaintenanceApi } from './api.js';
import { type Attempt, attemptUnaryCall } from './attempt.js';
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
    status: (options = {}) =>
      caller.call(
        { ...localReadPolicy('status'), inEveryEtcd: true, needsNoRaft: true },
        options,
        (attempt) => readStatus(caller, attempt),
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

/** A store without Raft sends an empty header, so its revision takes a read. */
async function readStatus(caller: Caller, attempt: Attempt): Promise<StatusResponse> {
  const status = await attemptUnaryCall(MaintenanceService.status, {}, attempt);
  if (status.header?.revision !== 0 || (await caller.readCapabilities(attempt)).hasRaft) {
    return status;
  }
  const { header } = await attemptUnaryCall(KVService.range, { key: toBytes('health') }, attempt);
  return { ...status, header };
}
