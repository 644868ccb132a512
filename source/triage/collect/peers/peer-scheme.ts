import {
  isCertificateFailure,
  type PeerFailure,
  type PeerOptions,
  requestPeerCluster,
  tryHandshake,
} from '../../../etcd/client/peer-port.js';
import { parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import type { PathFault } from '../../evidence/peers/evidence.js';

/** Finds out whether a request has failed because the peer port serves the other scheme. */
export async function findOtherScheme(
  url: string,
  { isConnected, outcome = '' }: Partial<PeerFailure>,
  options: PeerOptions,
): Promise<PathFault | undefined> {
  const served = url.startsWith('https:') ? 'http' : 'https';
  const mayDiffer =
    served === 'http'
      ? outcome === 'EPROTO' && (await lacksTls(url, options))
      : /^(?:ECONNRESET|EPIPE|HPE_)/u.test(outcome);
  if (!isConnected || !mayDiffer) {
    return undefined;
  }
  const result = await requestPeerCluster(url.replace(/^https?/u, served), options);
  // A host that is set up for http has no CA, but a certificate proves TLS too.
  return !('outcome' in result) || isCertificateFailure(result.outcome)
    ? { step: 'scheme', served }
    : undefined;
}

/**
 * EPROTO also stands for TLS alerts, and only a bare handshake tells them apart. A TLS port must get no plain request,
 * because etcd would log the message that is a sign of this fault.
 */
async function lacksTls(url: string, { tls, timeoutMs }: PeerOptions): Promise<boolean> {
  const address = parseEndpointUrl(url);
  return (
    address !== undefined && /WRONG_VERSION|PACKET_LENGTH/u.test(await tryHandshake(address, tls, timeoutMs))
  );
}
