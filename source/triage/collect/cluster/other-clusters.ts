/** Separates the members of the probed cluster from the members of other clusters. */

import type * as etcd from '../../../../proto/generated/etcdserverpb.js';
import { type Group, listGroups } from '../../../base/collections.js';
import { hexId } from '../../../base/text/quantities.js';
import type { CallOptions } from '../../../etcd/client/api.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import { normalizeUrl } from '../../../etcd/client/cluster-vote.js';
import { buildProbeFailure, type ProbeResult } from '../../../host/probe-result.js';
import type { MemberEvidence, MemberStatus, OtherCluster } from '../../evidence/cluster/evidence.js';
import { callOptions, type EndpointResult, type ProbeContext } from './probe-context.js';

export function requestMemberList(
  context: ProbeContext,
  at: CallOptions = {},
): Promise<etcd.MemberListResponse> {
  return context.client.cluster.memberList({ linearizable: false }, { ...callOptions(context), ...at });
}

export function buildOtherClusterResult(endpoint: string, clusterId: bigint): ProbeResult<never> {
  return buildProbeFailure('other-cluster', `${endpoint} responds for another cluster, ${hexId(clusterId)}`);
}

/** If the member responded for another cluster, replaces its status with a failure that says so. */
export function dropForeignStatus(member: MemberEvidence, clusterId: bigint | undefined): MemberEvidence {
  const { status, endpoint = '' } = member;
  return status.known && status.value.clusterId !== clusterId
    ? { ...member, route: 'none', status: buildOtherClusterResult(endpoint, status.value.clusterId) }
    : member;
}

/** Finds the other clusters among the responses, with the names of their members. */
export function findOtherClusters(
  context: ProbeContext,
  results: readonly EndpointResult[],
  members: readonly MemberEvidence[],
  clusterId: bigint | undefined,
): Promise<readonly OtherCluster[]> {
  const foreign = results.flatMap(({ endpoint, status }) =>
    status.known && status.value.clusterId !== clusterId ? [{ endpoint, status: status.value }] : [],
  );
  const groups = listGroups(foreign, ({ status }) => status.clusterId);
  return Promise.all(groups.map((responses) => readOtherCluster(context, responses, members)));
}

async function readOtherCluster(
  context: ProbeContext,
  results: Group<{ readonly endpoint: string; readonly status: MemberStatus }>,
  members: readonly MemberEvidence[],
): Promise<OtherCluster> {
  const { endpoint } = results[0];
  const list = await captureResult(requestMemberList(context, { endpoint, anyCluster: true }));
  const listed = list.known ? list.value.members.map(({ id, name }) => name || hexId(id)) : [];
  const respondingIds = results.map(({ status }) => hexId(status.memberId));
  return {
    clusterId: results[0].status.clusterId,
    memberNames: listed.length > 0 ? listed : [...new Set(respondingIds)],
    responses: results.map(({ endpoint: url, status }) => ({
      endpoint: url,
      revision: status.revision,
      insteadOf: members.find(
        ({ id, clientUrls }) =>
          id === status.memberId || clientUrls.some((each) => normalizeUrl(each) === normalizeUrl(url)),
      )?.id,
    })),
  };
}
