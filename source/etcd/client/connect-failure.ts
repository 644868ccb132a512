import { type EndpointAddress, isSocketUrl } from './endpoint-address.js';
import { EtcdError, type EtcdErrorKind, MissingTlsFileError } from './errors.js';

/** The reason that an HTTP/2 connection to an endpoint failed. */
export type ConnectFailure =
  | { readonly reason: 'refused' }
  /** The address belongs to a member of this host that does not run, so it was not dialled. */
  | { readonly reason: 'member-down' }
  | { readonly reason: 'no-socket' }
  | { readonly reason: 'socket-forbidden' }
  | { readonly reason: 'name-unknown' }
  | { readonly reason: 'no-route' }
  /** No response to the attempt to connect. */
  | { readonly reason: 'connect-timeout'; readonly boundMs: number }
  /** Connected, but received nothing. */
  | { readonly reason: 'silent'; readonly boundMs: number }
  | { readonly reason: 'closed' }
  | { readonly reason: 'unknown-authority'; readonly issuer: string | undefined; readonly hasCa: boolean }
  | { readonly reason: 'unsupported-chain' }
  | { readonly reason: 'server-expired'; readonly validTo: string | undefined }
  | { readonly reason: 'server-not-yet-valid'; readonly validFrom: string | undefined }
  | {
      readonly reason: 'wrong-host';
      readonly name: string;
      readonly names: string | undefined;
      readonly hasServerName: boolean;
    }
  | { readonly reason: 'client-certificate-required' }
  | { readonly reason: 'client-certificate-refused'; readonly lacksUsage?: 'ca' | 'leaf' }
  | { readonly reason: 'server-speaks-plain' }
  | { readonly reason: 'server-speaks-tls'; readonly hasCa: boolean; readonly hasPair: boolean }
  | { readonly reason: 'other-tls'; readonly detail: string }
  | { readonly reason: 'http1' }
  | { readonly reason: 'tls-without-http2' }
  /** The server speaks another protocol. `said` is its first line, if that is text. */
  | { readonly reason: 'not-http2'; readonly said: string | undefined }
  | { readonly reason: 'other'; readonly detail: string };

interface FailureDescription {
  readonly kind: EtcdErrorKind;
  /** Continues a sentence that begins with the endpoint. */
  readonly text: string;
}

/** The failure as an error whose message begins with the endpoint. */
export function connectError(address: EndpointAddress, failure: ConnectFailure): EtcdError {
  const { kind, text } = describeFailure(address, failure);
  const detail = 'detail' in failure ? failure.detail : failure.reason;
  const lacksFile =
    failure.reason === 'client-certificate-required' ||
    (failure.reason === 'unknown-authority' && !failure.hasCa);
  const ErrorType = lacksFile ? MissingTlsFileError : EtcdError;
  return new ErrorType(kind, `${address.endpoint} ${text}`, detail, address.endpoint);
}

function describeFailure(address: EndpointAddress, failure: ConnectFailure): FailureDescription {
  if (isSocketUrl(address) && failure.reason === 'refused') {
    return unreachableFailure('refuses connections: check that its server runs.');
  }
  switch (failure.reason) {
    case 'no-socket':
      return unreachableFailure('does not exist: check the path, and that its server runs.');
    case 'socket-forbidden':
      return unreachableFailure('may not be opened by this user: run etcdscope with sudo.');
    case 'refused':
      return unreachableFailure(
        'refuses connections: check that etcd runs there and that the port is right.',
      );
    case 'member-down':
      return unreachableFailure('was not asked, because its etcd on this host does not run.');
    case 'name-unknown':
      return unreachableFailure(
        `cannot be found: the name "${address.host}" does not resolve, check it and the DNS.`,
      );
    case 'no-route':
      return unreachableFailure(
        'cannot be reached: there is no route to this host, check the address and the network.',
      );
    case 'connect-timeout':
      return unreachableFailure(
        `did not respond within ${formatSeconds(failure.boundMs)}: check the address, the network and firewalls.`,
      );
    case 'silent':
      return unreachableFailure(
        `accepts connections but stays silent for ${formatSeconds(failure.boundMs)}: the process there may be stuck or at its limit on connections, or is not etcd.`,
      );
    case 'closed':
      return unreachableFailure('closes connections at once: check that it is etcd, and read its log.');
    case 'tls-without-http2':
    case 'http1':
      return notEtcdFailure('is a web server that does not speak HTTP/2, not etcd: check the port.');
    case 'not-http2':
      return notEtcdFailure(
        `does not speak the protocol of etcd${failure.said === undefined ? '' : `, it says "${failure.said}"`}: check the port.`,
      );
    case 'other':
      return unreachableFailure(`cannot be reached (${failure.detail}): check the address and the network.`);
    case 'server-speaks-plain':
      return tlsFailure('speaks plain text, not TLS: write the endpoint with http://.');
    case 'server-speaks-tls': {
      const lacking = [
        failure.hasCa ? [] : '--cacert',
        failure.hasPair ? [] : '--cert and --key if it requires them',
      ]
        .flat()
        .join(', and ');
      return tlsFailure(`speaks TLS: write the endpoint with https://${lacking && ` and give ${lacking}`}.`);
    }
    default:
      return describeCertificateFailure(failure);
  }
}

type CertificateFailure = Extract<
  ConnectFailure,
  {
    reason:
      | 'unknown-authority'
      | 'server-expired'
      | 'server-not-yet-valid'
      | 'unsupported-chain'
      | 'wrong-host'
      | 'client-certificate-required'
      | 'client-certificate-refused'
      | 'other-tls';
  }
>;

const refusalAdvice = {
  none: 'give one that its CA signed and that has not expired. etcd trusts a new CA only after a restart',
  leaf: 'it lacks the extended key usage clientAuth, so reissue it with that usage',
  ca: 'a CA in its chain lacks the extended key usage clientAuth, so reissue that CA with it',
};

function describeCertificateFailure(failure: CertificateFailure): FailureDescription {
  switch (failure.reason) {
    case 'unknown-authority': {
      const issuer = failure.issuer === undefined ? '' : ` ("${failure.issuer}")`;
      const next = failure.hasCa
        ? "no CA in the CA file signed it, so check that the file is this cluster's and has its intermediate CAs"
        : "give the cluster's CA file with --cacert";
      return tlsFailure(`presents a certificate of an unknown authority${issuer}: ${next}.`);
    }
    case 'unsupported-chain':
      return tlsFailure(
        'presents a certificate that etcdscope cannot verify, because its chain has a weak algorithm or an unsupported constraint: try etcdctl, or issue the certificate again.',
      );
    case 'server-expired': {
      const since = failure.validTo === undefined ? '' : ` on ${failure.validTo}`;
      return tlsFailure(
        `presents a certificate that expired${since}: check this machine's clock, and renew it if the clock is right.`,
      );
    }
    case 'server-not-yet-valid': {
      const from = failure.validFrom === undefined ? '' : ` before ${failure.validFrom}`;
      return tlsFailure(
        `presents a certificate that is not valid${from}: check the clocks of both machines.`,
      );
    }
    case 'wrong-host': {
      const names = failure.names === undefined ? '' : ` (it is for ${failure.names})`;
      return tlsFailure(
        `presents a certificate that is not for ${failure.name}${names}: ${failure.hasServerName ? 'change the TLS server name to one of its names' : 'give one of its names with --tls-server-name'}.`,
      );
    }
    case 'client-certificate-required':
      return tlsFailure('requires a client certificate: give one with --cert and --key.');
    case 'client-certificate-refused':
      return tlsFailure(`refuses the client certificate: ${refusalAdvice[failure.lacksUsage ?? 'none']}.`);
    case 'other-tls':
      return tlsFailure(
        `failed the TLS handshake (${failure.detail}): check the certificates of both sides.`,
      );
  }
}

const unreachableFailure = (text: string): FailureDescription => ({ kind: 'unreachable', text });
const notEtcdFailure = (text: string): FailureDescription => ({ kind: 'not-etcd', text });
const tlsFailure = (text: string): FailureDescription => ({ kind: 'tls', text });

function formatSeconds(ms: number): string {
  return `${Math.round(ms / 100) / 10} s`;
}
