/** Finds out who the members are: from any member that responds, else from what this host knows. */

import type * as etcd from '../../../../proto/generated/etcdserverpb.js';
import { compareHostNames } from '../../../base/text/natural-order.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import type { KnownMember, KnownMembers } from '../../../etcd/distributions/known-members.js';
import { buildProbeFailure, type ProbeFailureReason, type ProbeResult } from '../../../host/probe-result.js';
import { requestStatus } from '../requests.js';
import { requestMemberList } from './other-clusters.js';
import { type ProbeContext, retryOnOthers } from './probe-context.js';

/** `etcd grpc-proxy` lists the proxies, which have no ids, instead of the members. */
export const proxiedList = buildProbeFailure(
  'not-supported',
  'a gRPC proxy responds, which does not list the members: name their own URLs with --endpoints',
);

/** Reads the member list of any member. That needs no leader, so it works when it is needed most. */
export async function listMembers(context: ProbeContext): Promise<ProbeResult<Listing>> {
  const before = context.previous?.members.filter(({ status }) => status.known) ?? [];
  const result = await retryOnOthers(await captureResult(requestMemberList(context)), before, (at) =>
    requestMemberList(context, at),
  );
  if (result.known) {
    return result.value.members.some(({ id }) => id === 0n)
      ? proxiedList
      : { known: true, value: listingOf(result.value, false) };
  }
  return (await listDirectly(context, result.why.reason)) ?? result;
}

function listingOf({ header, members }: etcd.MemberListResponse, isUndecided: boolean): Listing {
  const clusterId = header?.clusterId;
  return { clusterId, members: members.map(toListedMember).toSorted(compareByName), isUndecided };
}

/**
 * Asks each endpoint and each member that this host knows, when the client finds none or refuses to choose
 * between clusters. It takes the cluster with the most members. That does not mean that this is the real
 * cluster.
 */
async function listDirectly(
  context: ProbeContext,
  reason: ProbeFailureReason,
): Promise<ProbeResult<Listing> | undefined> {
  const known = await context.client.readKnownMembers?.();
  if (known === undefined && reason !== 'other-cluster') {
    return undefined;
  }
  const pending = [...new Set([...context.client.endpoints, ...(known?.clientUrls ?? [])])].map(
    async (endpoint) => {
      const result = await captureResult(requestMemberList(context, { endpoint, anyCluster: true }));
      if (!result.known) {
        return [];
      }
      const recognition =
        known === undefined || context.client.endpoints.includes(endpoint)
          ? 'own'
          : await recognize(context, known, endpoint, result.value);
      return recognition === 'unrelated' || recognition === 'superseded'
        ? []
        : [listingOf(result.value, recognition === 'breakaway')];
    },
  );
  const lists = (await Promise.all(pending)).flat();
  const [largest] = lists.toSorted((a, b) => b.members.length - a.members.length);
  const isUndecided =
    reason === 'other-cluster' ||
    lists.some((each) => each.isUndecided || each.clusterId !== largest?.clusterId);
  return largest && { known: true, value: { ...largest, isUndecided } };
}

async function recognize(
  context: ProbeContext,
  known: KnownMembers,
  endpoint: string,
  { members }: etcd.MemberListResponse,
) {
  // The header of a member list has no revision.
  const status = await requestStatus(context, endpoint);
  const peerUrls = members.flatMap(({ peerURLs }) => peerURLs);
  if (!status.known) {
    return 'unrelated';
  }
  const hasLeader = status.value.leader !== undefined && !status.value.isLearner;
  return known.recognize({ ...status.value, endpoint, peerUrls, hasLeader });
}

export function toListedMember(member: etcd.Member): KnownMember {
  const { id, name, clientURLs, peerURLs, isLearner } = member;
  return { id, name, clientUrls: clientURLs, peerUrls: peerURLs, isLearner };
}

/** Sorts members by name, and members without a name last. etcd sorts them by id. */
function compareByName(one: KnownMember, other: KnownMember): number {
  if (one.name === '' || other.name === '') {
    return Number(one.name === '') - Number(other.name === '');
  }
  return compareHostNames(one.name, other.name);
}

/** A member list, and the cluster it belongs to. */
interface Listing {
  readonly clusterId: bigint | undefined;
  readonly members: readonly KnownMember[];
  readonly isUndecided: boolean;
}

/** Without a member list: the list that was read last, else the members that this host knows, else the endpoints. */
export async function recallMembers({
  client,
  previous,
}: ProbeContext): Promise<Pick<KnownMembers, 'members' | 'sources'>> {
  if (previous?.knownFrom.includes('cluster') === true) {
    return { members: previous.members, sources: previous.knownFrom };
  }
  const known = await client.readKnownMembers?.();
  // Behind a proxy each response at an endpoint may come from another member, so earlier ids are not kept.
  return known === undefined || known.members.every(({ peerUrls }) => peerUrls.length === 0)
    ? { members: client.endpoints.map(toEndpointMember), sources: [] }
    : { members: known.members.toSorted(compareByName), sources: known.sources };
}

export function toEndpointMember(endpoint: string): KnownMember {
  return { id: undefined, name: '', clientUrls: [endpoint], peerUrls: [], isLearner: false };
}
