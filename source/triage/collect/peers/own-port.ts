import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { isPortBlocked } from '../../../host/network/blocked-port.js';
import { isSameSocket, parseUrls } from '../../../host/network/flag-urls.js';
import { listListeningSockets } from '../../../host/network/sockets.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findLocal, findServingOnHost } from '../../evidence/host/own-member.js';
import type { OwnRow } from '../../evidence/peers/evidence.js';
import { listListeners, type Member } from '../configuration/member.js';
import type { PeerAddress } from './peer-address.js';

const listPeerListeners = (setup: Member) =>
  listListeners(setup).filter(({ flag }) => flag === 'listen-peer-urls');

/** The ports on which this host's member listens for peers. If its files do not show them, the port of its URL. */
export function listOwnPorts(setup: Member, url: string): readonly number[] {
  const ports = listPeerListeners(setup).map(({ port }) => port);
  return ports.length > 0 ? ports : [parseEndpointUrl(url)?.port ?? []].flat();
}

/** Finds out why the listed peer URL of this host's member accepts no connection. Rejects on a system without `/proc`. */
export async function explainClosure(
  evidence: ClusterEvidence,
  setup: Member,
  { url: text, addresses, localAddress }: PeerAddress,
): Promise<OwnRow['closure']> {
  const [listed] = parseUrls('', text);
  if (listed === undefined || addresses.length === 0) {
    return undefined;
  }
  if (localAddress === undefined) {
    return 'other-address';
  }
  const url = { ...listed, host: localAddress };
  if ((await listListeningSockets()).some((socket) => isSameSocket(url, socket))) {
    return (await isPortBlocked(url)) ? 'blocked' : undefined;
  }
  // Before its first quorum, a member responds to no client. Its client port is then open, but another process could
  // hold that port. So its settings must lack the peer URL too.
  const listeners = listPeerListeners(setup);
  const isWaiting =
    findLocal(evidence)?.isListening === true &&
    listeners.length > 0 &&
    !listeners.some((listener) => isSameSocket(url, listener));
  return isWaiting || findServingOnHost(evidence) !== undefined ? 'not-listening' : undefined;
}
