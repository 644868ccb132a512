/** Finds the local members of the cluster that given endpoints lead to. */

import { filterAsync } from '../../../../base/collections.js';
import type { HostFiles } from '../../../../host/host-files.js';
import type { HostEtcd } from '../../../distributions/installation.js';
import { type DescribedCluster, describeCluster, findClusterOfFiles } from './connect-cluster.js';
import { isMemberInstance, type MemberInstance } from './instance.js';
import { isNode } from './kubernetes-node.js';
import { type LocalCluster, putFirst, surveyInstances } from './local-clusters.js';
import { includesTarget, parseAddresses } from './network.js';
import { findArrival, isClientPort } from './routes.js';
import { isAtDefaultAddress, listChoices } from './search.js';

export interface GivenEndpoints {
  readonly endpoints: readonly string[];
  readonly nowMs: number;
  acceptsConnections(endpoint: string): Promise<boolean>;
}

/**
 * The member at the first such endpoint comes first. A cluster with one local member counts only if that is a container.
 * @param ofFiles the member that this host's files describe
 */
export async function findNamedCluster(
  host: HostFiles,
  ofFiles: HostEtcd | undefined,
  { endpoints, acceptsConnections }: GivenEndpoints,
): Promise<LocalCluster | undefined> {
  const { clusters, singles, resolveOwn } = await surveyInstances(host);
  const containers = (ofFiles !== undefined || (await isNode(host)) ? [] : singles)
    .filter(isMemberInstance)
    .filter(({ candidate }) => candidate.etcd.container !== undefined);
  const all = [...clusters, ...containers.map((each): LocalCluster => ({ members: [each], resolveOwn }))];
  const named = endpoints.flatMap((endpoint) =>
    all.flatMap((cluster) => {
      const member = findMemberAt(cluster, endpoint);
      return member === undefined ? [] : { cluster, member, endpoint };
    }),
  );
  // Another container or a tunnel may have taken the port of a stopped container.
  const [first, ...others] = await filterAsync(
    named,
    async ({ member, endpoint }) => member.isRunning || !(await acceptsConnections(endpoint)),
  );
  return first !== undefined && others.every(({ cluster }) => cluster === first.cluster)
    ? putFirst(first.cluster, first.member)
    : undefined;
}

function findMemberAt(cluster: LocalCluster, endpoint: string): MemberInstance | undefined {
  const [address] = parseAddresses(endpoint);
  if (address === undefined) {
    return undefined;
  }
  if (cluster.members.length === 1) {
    return cluster.members.find(({ candidate }) =>
      includesTarget(parseAddresses(candidate.endpoints.join()), address),
    );
  }
  const arrival = findArrival(cluster, address);
  return arrival?.isDirect && isClientPort(arrival) ? arrival.member : undefined;
}

export async function describeNamedCluster(
  host: HostFiles,
  ofFiles: HostEtcd | undefined,
  given: GivenEndpoints,
): Promise<DescribedCluster | undefined> {
  const cluster = await findNamedCluster(host, ofFiles, given);
  if (cluster === undefined) {
    return undefined;
  }
  const inputs = { host, nowMs: given.nowMs, clientIsGiven: true, authorityIsGiven: true };
  const described = await describeCluster(cluster, inputs);
  if (described.members !== undefined && (await isFoundWithoutFlags(host, ofFiles, cluster))) {
    return described;
  }
  const mark = (etcd: HostEtcd): HostEtcd => ({ ...etcd, isChosenByEndpoint: true });
  const { etcd, members } = described;
  return { ...described, etcd: etcd && mark(etcd), ...(members && { members: members.map(mark) }) };
}

/** @param ofFiles the member that this host's files describe */
export async function isFoundWithoutFlags(
  host: HostFiles,
  ofFiles: HostEtcd | undefined,
  { members }: LocalCluster,
): Promise<boolean> {
  if (ofFiles !== undefined) {
    return (await findClusterOfFiles(host, ofFiles))?.members.includes(members[0]) === true;
  }
  return members.some(isAtDefaultAddress) || (await listChoices(host)).length === 1;
}
