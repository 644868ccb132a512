import { stateDirectory } from '../../base/files/state-directory.js';
import { userHome } from '../../base/files/user-home.js';
import { KnownClusters } from '../../etcd/connect/members/known-clusters.js';
import { plainUrl } from '../../etcd/connect/members/member-urls.js';
import type { KnownMember } from '../../etcd/distributions/known-members.js';
import { isLoopbackUrl } from '../../host/network/address-syntax.js';
import type { RescuePorts } from './situation.js';

const openMemory = ({ environment }: Pick<RescuePorts, 'environment'>) =>
  new KnownClusters(stateDirectory(environment, userHome()));

/** Returns what this user has last seen of the cluster with these peer URLs. */
export const recallCluster = (peerUrls: readonly string[], ports: Pick<RescuePorts, 'environment'>) =>
  openMemory(ports).findByPeer(peerUrls.map(plainUrl));

/** Accepts the cluster that the operator has just chosen. Triage would otherwise report it as an accident. */
export async function rememberCluster(
  { clusterId, revision }: { readonly clusterId: bigint; readonly revision: number },
  members: readonly KnownMember[],
  ports: RescuePorts,
): Promise<void> {
  const peerUrls = members.flatMap((member) => member.peerUrls);
  const peers = [...new Set(peerUrls.filter((url) => !isLoopbackUrl(url)).map(plainUrl))];
  if (peers.length > 0) {
    const endpoints = ports.client.endpoints.map(plainUrl);
    const cluster = {
      peers,
      members,
      endpoints,
      clusterId,
      revision,
      seenAtMs: ports.nowMs(),
      backups: undefined,
    };
    await openMemory(ports).remember(cluster);
  }
}
