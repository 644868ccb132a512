import { probePort, readPeerCluster, readPeerTls } from '../../../etcd/client/peer-port.js';
import type { HostFiles } from '../../../host/host-files.js';
import { noteGap } from '../../../host/probe-budget.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { isInState } from '../../evidence/cluster/member-state.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import { findHostEtcd } from '../../evidence/host/own-member.js';

const timeoutMs = 1_000;

/**
 * Notes a gap for each member whose status timed out although it accepts connections. It may be slow, and it may run
 * in another cluster. A host that is powered off accepts none.
 */
export async function noteSlowMembers(host: HostFiles, evidence: ClusterEvidence): Promise<void> {
  const mayLackQuorum = evidence.members.length > 1 && !hasQuorum(evidence);
  const probes = evidence.members.map(async (member) => {
    const [endpoint, peerUrl] = [member.endpoint, member.peerUrls[0]];
    const isLate = endpoint !== undefined && isInState(member, 'timeout');
    if (!isLate || (await probePort(endpoint, timeoutMs)) !== 'open') {
      return;
    }
    // A member that has started without a quorum responds only at its peer port.
    const tls = await readPeerTls(host, findHostEtcd(evidence));
    const peer = mayLackQuorum && peerUrl ? await readPeerCluster(peerUrl, { tls, timeoutMs }) : undefined;
    if (peer === undefined || peer.clusterId !== (evidence.clusterId ?? peer.clusterId)) {
      noteGap({ probe: `the request to ${endpoint}`, hides: 'member', isTentative: true });
    }
  });
  await Promise.all(probes);
}
