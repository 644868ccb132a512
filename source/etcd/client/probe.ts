import { connect as connectTcp, type Socket } from 'node:net';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { allowsUsage, unsupportedChain } from '../../../node-core/shared/trust/chain.js';
import { connectVerified, UntrustedServerError } from '../../../node-core/shared/trust/handshake.js';
import { listCertificates } from '../../../node-core/shared/trust/parse-certificates.js';
import type { ConnectFailure } from './connect-failure.js';
import { dialOptions, type EndpointAddress, isSocketUrl } from './endpoint-address.js';
import type { ClientEnvironment } from './environment.js';
import { sanitizeText } from './sanitize-text.js';
import { handshakeOptions, type SecureConnection } from './secure-connection.js';

/** The first bytes that a client sends on HTTP/2 (RFC 9113 §3.4): the preface and an empty SETTINGS frame. */
const preface = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1'),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);
const frameHeaderBytes = 9;
const settingsFrameType = 4;

export interface ProbeOptions {
  readonly address: EndpointAddress;
  readonly secure: SecureConnection;
  readonly haveClientCertificate: boolean;
  /** Timeout of each connection. A probe makes at most two. */
  readonly boundMs: number;
  readonly environment: ClientEnvironment;
}

/**
 * Connects without grpc-js to find out why a channel failed, because grpc-js does not say. Sends only the
 * start of an HTTP/2 connection. undefined: the endpoint speaks HTTP/2 now.
 */
export async function probe(options: ProbeOptions): Promise<ConnectFailure | undefined> {
  return options.address.secure ? probeSecure(options) : probePlain(options);
}

async function probePlain(options: ProbeOptions): Promise<ConnectFailure | undefined> {
  const failure = await converse(options, speakHttp2);
  const mayBeTls = failure?.reason === 'closed' || failure?.reason === 'not-http2';
  return mayBeTls && (await speaksTls(options))
    ? {
        reason: 'server-speaks-tls',
        hasCa: options.secure.ca !== undefined,
        hasPair: options.haveClientCertificate,
      }
    : failure;
}

async function probeSecure(options: ProbeOptions): Promise<ConnectFailure | undefined> {
  const failure = await converse(options, shakeHands);
  if (failure?.reason !== 'closed' && failure?.reason !== 'not-http2') {
    return failure;
  }
  const plain = await converse(options, speakHttp2);
  return plain === undefined ? { reason: 'server-speaks-plain' } : plain;
}

/** Returns true when the server speaks TLS, whatever certificate it shows or asks for. */
async function speaksTls(options: ProbeOptions): Promise<boolean> {
  const failure = await converse(options, shakeHands);
  return failure === undefined || tlsReasons.has(failure.reason);
}

const tlsReasons = new Set<ConnectFailure['reason']>([
  'unknown-authority',
  'server-expired',
  'server-not-yet-valid',
  'wrong-host',
  'unsupported-chain',
  'client-certificate-required',
  'client-certificate-refused',
  'other-tls',
  'tls-without-http2',
  'http1',
]);

type Finish = (failure: ConnectFailure | undefined) => void;
type Conversation = (socket: Socket, options: ProbeOptions, finish: Finish) => void;

/** Connects, runs the conversation, and closes the connection. */
function converse(options: ProbeOptions, conversation: Conversation): Promise<ConnectFailure | undefined> {
  return new Promise((resolve) => {
    const { address, boundMs, environment } = options;
    const socket = connectTcp(dialOptions(address));
    let connected = false;
    const finish: Finish = (failure) => {
      stopTimer();
      socket.destroy();
      resolve(failure);
    };
    const stopTimer = environment.after(boundMs, () =>
      finish({ reason: connected ? 'silent' : 'connect-timeout', boundMs }),
    );
    socket.on('error', (error) => finish(socketFailure(error, options)));
    socket.on('close', () => finish({ reason: 'closed' }));
    socket.once('connect', () => {
      connected = true;
      conversation(socket, options, finish);
    });
  });
}

function speakHttp2(socket: Socket, _options: ProbeOptions, finish: Finish): void {
  let received = Buffer.alloc(0);
  socket.on('data', (bytes: Buffer) => {
    received = Buffer.concat([received, bytes]);
    if (received.length >= frameHeaderBytes) {
      finish(checkFirstFrame(received));
    }
  });
  socket.on('end', () => finish(received.length === 0 ? { reason: 'closed' } : describeNonHttp2(received)));
  socket.write(preface);
}

function checkFirstFrame(received: Buffer): ConnectFailure | undefined {
  if (received.subarray(0, 7).toString('latin1') === 'HTTP/1.') {
    return { reason: 'http1' };
  }
  const isSettings = received[3] === settingsFrameType && received.readUInt32BE(5) === 0;
  return isSettings ? undefined : describeNonHttp2(received);
}

const saidMax = 60;

function describeNonHttp2(received: Buffer): ConnectFailure {
  const [line = ''] = received.subarray(0, saidMax).toString('latin1').split(/\r?\n/u);
  return { reason: 'not-http2', said: /^[\x20-\x7e]{4,}$/u.test(line) ? line : undefined };
}

/**
 * With TLS 1.3 a server refuses the client certificate only after the handshake, so HTTP/2 is tried as well.
 */
function shakeHands(socket: Socket, options: ProbeOptions, finish: Finish): void {
  const secured = connectVerified({ ...handshakeOptions(options.secure, options.address), socket });
  secured.on('error', (error) => finish(socketFailure(error, options)));
  secured.once('verified', () => speakHttp2(secured, options, finish));
}

function socketFailure(error: Error, options: ProbeOptions): ConnectFailure {
  if (error instanceof UntrustedServerError) {
    return certificateFailure(error, options);
  }
  const code = errorCode(error) ?? '';
  if (isSocketUrl(options.address) && (code === 'ENOENT' || code === 'EACCES')) {
    return { reason: code === 'ENOENT' ? 'no-socket' : 'socket-forbidden' };
  }
  switch (code) {
    case 'ECONNREFUSED':
      return { reason: 'refused' };
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return { reason: 'name-unknown' };
    case 'EHOSTUNREACH':
    case 'ENETUNREACH':
      return { reason: 'no-route' };
    case 'ETIMEDOUT':
      return { reason: 'connect-timeout', boundMs: options.boundMs };
    case 'ECONNRESET':
    case 'EPIPE':
      return { reason: 'closed' };
    default:
      return isNotTls(code)
        ? { reason: 'not-http2', said: undefined }
        : (alertFailure(code, options) ?? otherFailure(error, code));
  }
}

function otherFailure(error: Error, code: string): ConnectFailure {
  const detail = sanitizeText(error.message);
  return code.startsWith('ERR_SSL') ? { reason: 'other-tls', detail } : { reason: 'other', detail };
}

const unknownAuthority = new Set([
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'CERT_UNTRUSTED',
  'CERT_SIGNATURE_FAILURE',
]);

function certificateFailure(
  { code, certificate }: UntrustedServerError,
  { secure, address }: ProbeOptions,
): ConnectFailure {
  if (unknownAuthority.has(code)) {
    return {
      reason: 'unknown-authority',
      issuer: nameOf(certificate.issuer?.CN),
      hasCa: secure.ca !== undefined,
    };
  }
  switch (code) {
    case unsupportedChain:
      return { reason: 'unsupported-chain' };
    case 'CERT_HAS_EXPIRED':
      return Date.parse(certificate.valid_to) < Date.now()
        ? { reason: 'server-expired', validTo: nameOf(certificate.valid_to) }
        : { reason: 'other-tls', detail: 'a CA of its certificate has expired' };
    case 'CERT_NOT_YET_VALID':
      return { reason: 'server-not-yet-valid', validFrom: nameOf(certificate.valid_from) };
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return {
        reason: 'wrong-host',
        name: address.via?.serverName ?? secure.serverName ?? address.host,
        hasServerName: secure.serverName !== undefined,
        names: nameOf(certificate.subjectaltname ?? certificate.subject?.CN),
      };
    default:
      return { reason: 'other-tls', detail: code };
  }
}

/** TLS alerts by which a server refuses the client certificate, or asks for one (RFC 8446 §6.2). */
const aboutOurCertificate =
  /ALERT_(CERTIFICATE_REQUIRED|BAD_CERTIFICATE|UNKNOWN_CA|CERTIFICATE_EXPIRED|CERTIFICATE_UNKNOWN|CERTIFICATE_REVOKED|UNSUPPORTED_CERTIFICATE|HANDSHAKE_FAILURE|ACCESS_DENIED)$/u;

/** The failure that a TLS alert of the server stands for. undefined when the error is not an alert. */
function alertFailure(
  code: string,
  { haveClientCertificate, secure }: ProbeOptions,
): ConnectFailure | undefined {
  if (aboutOurCertificate.test(code)) {
    // Go requires the usage of each CA in the chain, too.
    const lacking = listCertificates(secure.certificate ?? '').find(
      (each) => !allowsUsage(each, 'clientAuth'),
    );
    return haveClientCertificate
      ? { reason: 'client-certificate-refused', ...(lacking && { lacksUsage: lacking.ca ? 'ca' : 'leaf' }) }
      : { reason: 'client-certificate-required' };
  }
  if (code.endsWith('_ALERT_NO_APPLICATION_PROTOCOL')) {
    return { reason: 'tls-without-http2' };
  }
  return code.includes('_ALERT_') ? { reason: 'other-tls', detail: code } : undefined;
}

/** Returns true when the server sent something other than TLS. */
function isNotTls(code: string): boolean {
  return (
    code === 'ERR_SSL_WRONG_VERSION_NUMBER' || code === 'ERR_SSL_PACKET_LENGTH_TOO_LONG' || code === 'EPROTO'
  );
}

function nameOf(text: string | string[] | undefined): string | undefined {
  return text === undefined ? undefined : sanitizeText(String(text));
}
