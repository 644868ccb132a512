import { readPeerTls } from '../../../etcd/client/peer-port.js';
import type { HostFiles } from '../../../host/host-files.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findHostEtcd } from '../../evidence/host/own-member.js';
import type { PeerResponse } from '../../evidence/peers/evidence.js';
import { askPeer } from './ask-peer.js';

/** Finds out what listens at these peer URLs, also from a host without a member. It does not judge certificates. */
export async function askPeerUrls(
  host: HostFiles,
  urls: readonly string[],
  evidence: ClusterEvidence,
): Promise<readonly PeerResponse[]> {
  const request = {
    tls: { ...(await readPeerTls(host, findHostEtcd(evidence))), rejectUnauthorized: false },
    canHandshake: false,
    clusterId: evidence.clusterId,
    allowedNames: { commonNames: [], hosts: [] },
    timeoutMs: 1_500,
  };
  return Promise.all(urls.map((url) => askPeer(url, request)));
}
