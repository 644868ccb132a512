import { isIP } from 'node:net';
import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { isPortBlocked } from '../../../host/network/blocked-port.js';
import { isSameSocket, parseUrls } from '../../../host/network/flag-urls.js';
import { hasAddress } from '../../../host/network/local-address.js';
import { hasConnectionAtPort, listListeningSockets } from '../../../host/network/sockets.js';
import type { PathFault } from '../../evidence/peers/evidence.js';

interface Observed {
  /** True if this host has connected to the member's own peer URL. */
  readonly isConnected: boolean;
  /** True if the member has opened its listeners. */
  readonly hasStarted: boolean;
  /** True if another member runs, and so dials this member. */
  readonly hasPeers: boolean;
}

/** Finds out whether the others can connect to this host's member. Rejects on a system without `/proc`. */
export async function findInboundFault(
  { peerUrls: [text = ''] }: KnownMember,
  { isConnected, hasStarted, hasPeers }: Observed,
): Promise<PathFault | undefined> {
  const [url] = parseUrls('', text);
  // An address that is not on this host may lead here through NAT or a proxy.
  if (url === undefined || isLoopbackUrl(text) || isIP(url.host) === 0 || !(await hasAddress(url.host))) {
    return undefined;
  }
  const isListening = (await listListeningSockets()).some((socket) => isSameSocket(url, socket));
  if (!isConnected && isListening) {
    return (await isPortBlocked(url)) ? { step: 'inbound', reason: 'blocked' } : undefined;
  }
  if (!isConnected) {
    return hasStarted ? { step: 'inbound', reason: 'not-listening' } : undefined;
  }
  // Most firewalls let a host reach itself, so that connection proves nothing. But each running peer keeps connections
  // open, so a port without any connection is not reached.
  return isListening && hasPeers && !(await hasConnectionAtPort(url.port))
    ? { step: 'inbound', reason: 'no-callers' }
    : undefined;
}
