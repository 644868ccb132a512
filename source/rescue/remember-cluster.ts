import { stateDirectory } from '../files/state-directory.js';
import { userHome } from '../files/user-home.js';
import type { KnownMember } from '../installation/known-members.js';
import { KnownClusters } from '../local-evidence/known-clusters.js';
import { isLoopback } from '../triage/answering-members.js';
import { plainUrl } from '../triage/host.js';
import type { RescuePorts } from './situation.js';

/** Accepts the cluster that the operator has just chosen. Triage would otherwise report it as an accident. */
export async function rememberCluster(
  { clusterId, revision }: { readonly clusterId: bigint; readonly revision: number },
  members: readonly KnownMember[],
  { environment, client, nowMs }: RescuePorts,
): Promise<void> {
  const peerUrls = members.flatMap((member) => member.peerUrls);
  const peers = [...new Set(peerUrls.filter((url) => !isLoopback(url)).map(plainUrl))];
  if (peers.length > 0) {
    const endpoints = client.endpoints.map(plainUrl);
    const cluster = { peers, members, endpoints, clusterId, revision, seenAtMs: nowMs(), backups: undefined };
    await new KnownClusters(stateDirectory(environment, userHome())).remember(cluster);
  }
}
