import { stateDirectory } from '../../../base/files/state-directory.js';
import { userHome } from '../../../base/files/user-home.js';
import { KnownClusters } from '../../../etcd/connect/members/known-clusters.js';
import { plainUrl } from '../../../etcd/connect/members/member-urls.js';
import type { MemberSearch } from '../../../etcd/connect/members/read-members.js';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { readStoredCluster } from '../../../host/member-data/stored-cluster.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { ageOfDataMaxMs } from '../../evidence/data-directories/earlier-data.js';
import { findMemberOnHost } from '../../evidence/host/own-member.js';

/** The cluster that this host's member was last known to be in. Usually it is still the present cluster. */
export interface EarlierCluster {
  readonly clusterId: bigint | undefined;
  readonly revision?: number | undefined;
  readonly members?: readonly KnownMember[] | undefined;
}

/** The remembered cluster comes first, because the operator may have accepted it since the member's removal. */
export async function findEarlierCluster(
  evidence: ClusterEvidence,
  { host, etcd, environment }: Omit<MemberSearch, 'canGuess'>,
): Promise<EarlierCluster | undefined> {
  const peers = [...etcd.peerUrls, ...(findMemberOnHost(evidence)?.peerUrls ?? [])].map(plainUrl);
  const remembered = await new KnownClusters(stateDirectory(environment, userHome())).findByPeer(peers);
  const { removedDataPlace } = distributionOf(etcd.installation);
  if (remembered !== undefined || removedDataPlace === undefined) {
    return remembered;
  }
  const { readDataDirectories } = await import('../../../etcd/snapshots/older-data.js');
  const [last] = (await readDataDirectories(host, [removedDataPlace]))
    .filter(({ writtenAtMs }) => evidence.probedAtMs - writtenAtMs < ageOfDataMaxMs)
    .toSorted((a, b) => b.writtenAtMs - a.writtenAtMs);
  return last && readStoredCluster(await host.actualPath(last.path), undefined);
}
