/** Asks one peer URL for its member list as etcd does, and names the response. */

import { X509Certificate } from 'node:crypto';
import type { PeerCertificate } from 'node:tls';
import { coversHost } from '../../../../node-core/shared/trust/names.js';
import { safeText } from '../../../base/text/safe-text.js';
import {
  connectMemberPort,
  type PeerFailure,
  type PeerOptions,
  requestPeerCluster,
  tryHandshake,
} from '../../../etcd/client/peer-port.js';
import { type HostAndPort, parseEndpointUrl } from '../../../etcd/connect/endpoint.js';
import { noteGap } from '../../../host/probe-budget.js';
import type { PeerResponse } from '../../evidence/peers/evidence.js';
import { readRefusal } from './certificate-refusal.js';

export interface PeerRequest extends PeerOptions {
  /** The id of this host's cluster. */
  readonly clusterId: bigint | undefined;
  /** False if this process lacks a file of etcd's handshake, as for a user who may not read the key. */
  readonly canHandshake: boolean;
  /** etcd checks these in the certificate of a server too. Empty if it allows all. */
  readonly allowedNames: { readonly commonNames: readonly string[]; readonly hosts: readonly string[] };
}

export async function askPeer(url: string, request: PeerRequest): Promise<PeerResponse> {
  let shown: PeerCertificate | undefined;
  const onCertificate = (certificate: PeerCertificate): void => {
    shown = certificate;
    request.tls.onCertificate?.(certificate);
  };
  const response = await sendRequest(url, { ...request, tls: { ...request.tls, onCertificate } });
  if (shown?.raw === undefined || !url.startsWith('https:')) {
    return response;
  }
  const detail = safeText(
    `its certificate is for CN=${shown.subject?.CN ?? ''}, from the CA CN=${shown.issuer?.CN ?? ''}`.slice(
      0,
      200,
    ),
  );
  if (response.kind === 'tls-fails' && response.refusal.by === 'this-host') {
    return { ...response, detail: `${response.detail}; ${detail}` };
  }
  return isAllowed(shown, request)
    ? response
    : { kind: 'tls-fails', refusal: { by: 'this-host', reason: 'name' }, detail };
}

const isAllowed = (
  { raw, subject }: PeerCertificate,
  { allowedNames: { commonNames, hosts } }: PeerRequest,
): boolean =>
  commonNames.length + hosts.length === 0 ||
  commonNames.includes(String(subject?.CN)) ||
  hosts.some((host) => coversHost(new X509Certificate(raw), host));

async function sendRequest(url: string, request: PeerRequest): Promise<PeerResponse> {
  const startMs = performance.now();
  const first = await requestPeerCluster(url, request);
  const isCut = 'outcome' in first && isClosed(first.outcome);
  // etcd closes a stalled connection after 5 s, which is before the timeout of a repeated probe.
  const hasStalled = isCut && !first.hasHandshake && performance.now() - startMs > request.timeoutMs;
  // A member that is stopping closes a connection too, and refuses the next.
  const result = isCut && !hasStalled ? await requestPeerCluster(url, request) : first;
  const address = parseEndpointUrl(url);
  if (!('outcome' in result)) {
    const { clusterId, members } = result;
    return clusterId === (request.clusterId ?? clusterId)
      ? { kind: 'member', members }
      : { kind: 'other-cluster', clusterId, members };
  }
  if (address === undefined) {
    return { kind: 'no-peer-port', detail: 'not a URL' };
  }
  if (!result.isConnected) {
    return explainFailedConnection(url, address, result.outcome);
  }
  if (result.outcome === 'timeout' || hasStalled) {
    noteLatePeer(url);
    return { kind: 'stalls', losesLargePackets: await losesLargePackets(address, request) };
  }
  return address.secure ? explainTls(url, address, result, request) : explainPlain(url, result, request);
}

const noteLatePeer = (url: string): void =>
  noteGap({ probe: `the request to ${url}`, hides: 'peers', isTentative: true });

/** The kernel completes a connection however little CPU time its two ends get. */
const connectTimeoutMs = 500;

async function explainFailedConnection(
  url: string,
  address: HostAndPort,
  outcome: string,
): Promise<PeerResponse> {
  if (outcome === 'EAI_AGAIN') {
    noteLatePeer(url);
  }
  // The request also times out if this process has had no CPU time.
  const again = outcome === 'timeout' ? await connectMemberPort(address, connectTimeoutMs) : outcome;
  switch (again) {
    case 'open':
      noteLatePeer(url);
      return { kind: 'stalls', losesLargePackets: false };
    case 'EAI_AGAIN':
    case 'ENOTFOUND':
      return { kind: 'unknown-name', isFinal: again === 'ENOTFOUND' };
    case 'ENETUNREACH':
      return { kind: 'no-route' };
    default:
      return { kind: again === 'ECONNREFUSED' ? 'refused' : 'silent' };
  }
}

const isClosed = (outcome: string): boolean => outcome === 'ECONNRESET' || outcome === 'EPIPE';

const reportOther = ({ outcome, status }: PeerFailure): PeerResponse => ({
  kind: 'no-peer-port',
  detail: status === undefined ? safeText(outcome) : `HTTP ${status}`,
});

/** etcd's TLS listener closes a plain connection. */
async function explainPlain(url: string, failure: PeerFailure, request: PeerRequest): Promise<PeerResponse> {
  if (!isClosed(failure.outcome) && !failure.outcome.startsWith('HPE_')) {
    return reportOther(failure);
  }
  const secure = await requestPeerCluster(url.replace(/^http/iu, 'https'), request);
  // A host that is set up for http has no CA, but a certificate proves TLS too.
  return !('outcome' in secure) || secure.hasHandshake || readRefusal(secure.outcome) !== undefined
    ? { kind: 'other-scheme', served: 'https' }
    : reportOther(failure);
}

async function explainTls(
  url: string,
  address: HostAndPort,
  failure: PeerFailure,
  request: PeerRequest,
): Promise<PeerResponse> {
  // EPROTO stands for a port without TLS and for alerts, and only a bare handshake tells them apart. A TLS port must get
  // no plain request, because etcd would log the message that is a sign of another scheme.
  const outcome =
    failure.outcome === 'EPROTO'
      ? await tryHandshake(address, request.tls, request.timeoutMs)
      : failure.outcome;
  if (/WRONG_VERSION|PACKET_LENGTH/u.test(outcome)) {
    const plain = await requestPeerCluster(url.replace(/^https/iu, 'http'), request);
    return 'outcome' in plain ? reportOther(plain) : { kind: 'other-scheme', served: 'http' };
  }
  const refusal = readRefusal(outcome);
  const hasHungUp = failure.hasHandshake && isClosed(outcome);
  if (refusal === undefined && !hasHungUp) {
    return reportOther({ ...failure, outcome });
  }
  if (!request.canHandshake) {
    return { kind: 'untested' };
  }
  return refusal === undefined
    ? { kind: 'hangs-up' }
    : { kind: 'tls-fails', refusal, detail: safeText(outcome) };
}

/**
 * Tells an MTU that is too low from a frozen process, because both stall a TLS handshake. A running process rejects an
 * unsupported cipher with a small packet, which passes a link that drops the large packet with its certificate.
 */
async function losesLargePackets(address: HostAndPort, { tls, timeoutMs }: PeerOptions): Promise<boolean> {
  const unsupported = { maxVersion: 'TLSv1.2', ciphers: 'DHE-RSA-AES128-GCM-SHA256' } as const;
  // The last handshake rules out a process that was frozen only during the request.
  return (
    address.secure &&
    (await tryHandshake(address, unsupported, timeoutMs)).startsWith('ERR_SSL') &&
    (await tryHandshake(address, tls, timeoutMs)) === 'timeout'
  );
}
