import type { PathFault } from '../../etcd/path-evidence.js';
import { isCertificateFailure, type PeerFailure, type PeerOptions, requestPeerCluster } from './peer-port.js';

/** Finds out whether a request has failed because the peer port serves the other scheme. */
export async function findOtherScheme(
  url: string,
  { isConnected, outcome = '' }: Partial<PeerFailure>,
  options: PeerOptions,
): Promise<PathFault | undefined> {
  const served = url.startsWith('https:') ? 'http' : 'https';
  // A TLS port logs a plain request with the message that is a sign of this fault, so no other failure is retried.
  const signs = served === 'http' ? /WRONG_VERSION|PACKET_LENGTH/u : /^(?:ECONNRESET|EPIPE|HPE_)/u;
  if (!isConnected || !signs.test(outcome)) {
    return undefined;
  }
  const result = await requestPeerCluster(url.replace(/^https?/u, served), options);
  // A host that is set up for http has no CA, but a certificate proves TLS too.
  return !('outcome' in result) || isCertificateFailure(result.outcome)
    ? { step: 'scheme', served }
    : undefined;
}
