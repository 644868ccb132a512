/** Makes the connection to an instance, and to the other local members of its cluster. */

import type { HostFiles } from '../../../../host/host-files.js';
import type { LocalRoutes } from '../../../../host/network/local-routes.js';
import type { HostEtcd } from '../../../distributions/installation.js';
import { keyOf } from '../../../distributions/installation.js';
import type { Candidate } from '../candidate.js';
import { type Discovery, type DiscoveryInputs, discoverIn } from '../discover.js';
import type { CertificateFiles } from '../disk-certificates.js';
import { findClusterOf, findData, type LocalCluster, putFirst, surveyInstances } from './local-clusters.js';
import { findAgain, findClientUrl, RouteTable } from './routes.js';

export const connectTo = (candidate: Candidate, inputs: DiscoveryInputs): Promise<Discovery> =>
  discoverIn([{ source: candidate.source, searchedPaths: '', detect: async () => candidate }], inputs);

/** The facts in this host's files about the local members of a cluster. */
export interface DescribedCluster {
  readonly etcd: HostEtcd | undefined;
  readonly members?: readonly HostEtcd[] | undefined;
  readonly certificateFiles: CertificateFiles | undefined;
}

export interface ChosenInstance extends Discovery {
  /** Set for a single stopped container that publishes no port, and so has no endpoint. */
  readonly withoutAddress?: Candidate;
  /** Set if the cluster has several local members. */
  readonly cluster?: { readonly routes: LocalRoutes; readonly isOwnRunning: boolean };
  /** Never changes to another cluster. */
  readHost(host: HostFiles): Promise<DescribedCluster>;
}

/** The first member becomes this host's member. */
export async function chooseCluster(
  cluster: LocalCluster,
  inputs: DiscoveryInputs,
  openHost: () => HostFiles,
): Promise<ChosenInstance> {
  const [own, ...others] = cluster.members;
  const { candidate } = own;
  const readHost = async (host: HostFiles) =>
    describeCluster((await findAgain(host, cluster)) ?? cluster, { ...inputs, host });
  if (others.length === 0) {
    const chosen = { ...(await connectTo(candidate, inputs)), readHost };
    return candidate.endpoints.length > 0 ? chosen : { ...chosen, withoutAddress: candidate };
  }
  // The routes refuse the URL of a stopped container until it has an address again.
  const endpoints =
    candidate.endpoints.length > 0 ? candidate.endpoints : [findClientUrl(cluster, own) ?? []].flat();
  const discovery = await connectTo({ ...candidate, endpoints }, inputs);
  const scheme = discovery.found?.endpoints[0]?.split(':')[0];
  const otherEndpoints = others
    .filter(({ isRunning }) => isRunning)
    .flatMap((each) => each.candidate.endpoints.find((url) => url.startsWith(`${scheme}:`)) ?? []);
  const findCluster = async () => cluster;
  const routes = new RouteTable({ openHost, host: inputs.host, findCluster, reachedUrls: new Map() });
  return {
    ...discovery,
    found: discovery.found && { ...discovery.found, otherEndpoints },
    cluster: { routes, isOwnRunning: own.isRunning },
    readHost,
  };
}

/** Finds the cluster of the member that this host's files describe, if that has further local members. */
export async function findClusterOfFiles(host: HostFiles, etcd: HostEtcd): Promise<LocalCluster | undefined> {
  const byKey = await findClusterOf(host, keyOf(etcd));
  if (byKey !== undefined && byKey.members.length > 1) {
    return byKey;
  }
  // The files of a member may be found without the unit or the container that runs it.
  for (const cluster of (await surveyInstances(host)).clusters) {
    const own = cluster.members.find(
      (each) => etcd.dataDirectory !== undefined && findData(each) === etcd.dataDirectory,
    );
    if (own !== undefined) {
      return putFirst(cluster, own);
    }
  }
  return undefined;
}

export async function describeCluster(
  cluster: LocalCluster,
  inputs: DiscoveryInputs,
): Promise<DescribedCluster> {
  const members = cluster.members.map(({ candidate }) => candidate.etcd);
  const all = await Promise.all(cluster.members.map(({ candidate }) => connectTo(candidate, inputs)));
  const [first, ...others] = all.map(({ files }) => files);
  // The members often share their CA.
  const addNew = <T extends { readonly path: string }>(known: readonly T[], found: readonly T[]) => [
    ...known,
    ...found.filter(({ path }) => !known.some((each) => each.path === path)),
  ];
  const certificateFiles =
    first &&
    others.reduce(
      (known, found) => ({
        certificates: addNew(known.certificates, found.certificates),
        problems: addNew(known.problems, found.problems),
      }),
      first,
    );
  return { etcd: members[0], ...(members.length > 1 && { members }), certificateFiles };
}
