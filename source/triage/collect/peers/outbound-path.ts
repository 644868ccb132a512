import { X509Certificate } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import type { PeerOptions } from '../../../etcd/client/peer-port.js';
import { type HostAndPort, parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { canonicalHost, isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { connectPort } from '../../../host/network/connect-port.js';
import { hasAddress } from '../../../host/network/local-address.js';
import type { Settings } from '../../../host/settings.js';
import type { OwnCalls, PeerRow } from '../../evidence/peers/evidence.js';
import { isUnconnected } from '../../evidence/peers/responses.js';

/**
 * Finds out whether the voters accept connections from this host, and whether their packets reach the address that it
 * advertises. Both can fail if the kernel picks another source address. Undefined if that cannot be tested. Never
 * rejects.
 */
export async function probeOutboundPath(
  ownUrl: string,
  settings: Settings,
  calls: readonly Pick<PeerRow, 'url' | 'response'>[],
  { tls, timeoutMs }: PeerOptions,
): Promise<OwnCalls | undefined> {
  const advertised = canonicalHost(parseEndpointUrl(ownUrl)?.host ?? '');
  const peer = parseEndpointUrl(calls.find(({ response }) => !isUnconnected(response))?.url ?? '');
  // An address that is not on this host may lead here through NAT or a proxy.
  if (
    peer === undefined ||
    isIP(advertised) === 0 ||
    isLoopbackUrl(ownUrl) ||
    !(await hasAddress(advertised))
  ) {
    return undefined;
  }
  const source = await findSource(peer, isIP(advertised));
  if (source === undefined) {
    return undefined;
  }
  if (source === advertised) {
    return { advertised, source, isRejected: false, isReached: true };
  }
  const isRejected =
    calls.every(({ response }) => response.kind === 'hangs-up') &&
    !mayConnectDifferently(settings) &&
    lacksAddress(tls.cert, source);
  const outcome = await connectPort(
    { host: peer.host, port: peer.port, localAddress: advertised },
    timeoutMs,
  );
  return { advertised, source, isRejected, isReached: outcome === 'open' };
}

/** True if etcd may call with another certificate or from another address than this process. */
const mayConnectDifferently = (settings: Settings): boolean =>
  settings.has('peer-client-cert-file') || /set-?member-?localaddr/iu.test([...settings].join());

/** etcd closes the connection of a caller whose certificate has SANs, but not its address (etcd: checkCertSAN). */
function lacksAddress(pem: Buffer | undefined, address: string): boolean {
  try {
    const certificate = new X509Certificate(pem ?? '');
    return certificate.subjectAltName !== undefined && certificate.checkIP(address) === undefined;
  } catch {
    return false;
  }
}

/** Asks the kernel from which address it calls this peer. Sends nothing. */
function findSource({ host, port }: HostAndPort, family: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket(family === 6 ? 'udp6' : 'udp4');
    const finish = (address?: string): void => void socket.close(() => resolve(address));
    socket.once('error', () => finish());
    socket.once('connect', () => finish(canonicalHost(socket.address().address)));
    socket.connect(port, host);
  });
}
