import { ClusterService } from '../../../proto/generated/etcdserverpb.js';
import type { ClusterApi } from './api.js';
import { localReadPolicy, quorumReadPolicy, writePolicy } from './call-policy.js';
import type { Caller } from './caller.js';
import type { ClusterChoice } from './cluster-choice.js';

/** @param choice - learns the members of the cluster in use */
export function clusterApi(caller: Caller, choice: ClusterChoice): ClusterApi {
  return {
    memberList: async (request = {}, options) => {
      const policy =
        request.linearizable === true ? quorumReadPolicy('member list') : localReadPolicy('member list');
      const response = await caller.callUnary(
        ClusterService.memberList,
        request,
        { ...policy, needsNoRaft: true },
        options,
      );
      if (response.header !== undefined) {
        choice.learn(response.header.clusterId, response.members);
      }
      return response;
    },
    memberAdd: (request, options) =>
      caller.callUnary(ClusterService.memberAdd, request, writePolicy('member add'), options),
    memberRemove: (id, options) =>
      caller.callUnary(ClusterService.memberRemove, { id }, writePolicy('member remove'), options),
    memberUpdate: (request, options) =>
      caller.callUnary(ClusterService.memberUpdate, request, writePolicy('member update'), options),
    memberPromote: (id, options) =>
      caller.callUnary(ClusterService.memberPromote, { id }, writePolicy('member promote'), options),
  };
}
