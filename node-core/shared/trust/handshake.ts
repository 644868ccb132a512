/** Decides whether the other side of a connection is trusted. OpenSSL judges first, and `verifyChain` judges what it refuses. */

import type { X509Certificate } from 'node:crypto';
import type { Agent } from 'node:https';
import type { ConnectionOptions, PeerCertificate, Server, TLSSocket } from 'node:tls';
import { ExpectedError } from '../expected-error.js';
import { loadTls } from '../lazy-builtins.js';
import { type Usage, verifyChain } from './chain.js';
import { alignWithGo } from './context-options.js';
import { coversHost } from './names.js';
import { listCertificates } from './parse-certificates.js';

export interface ServerIdentity {
  /** The name that the certificate must cover, if it is not `servername` or `host`. With null, the CA alone identifies the server. */
  readonly expectedName?: string | null;
  /** Gets the server's certificate, whether it is trusted or not. */
  readonly onCertificate?: (certificate: PeerCertificate) => void;
}

/** `ca` is a CA file that was given or found, never the system's CAs. Pass it also with a `secureContext`. */
export type VerifiedOptions = Omit<ConnectionOptions, 'checkServerIdentity'> & ServerIdentity;

export class UntrustedServerError extends ExpectedError {
  /** Node's error code, or `unsupportedChain`. */
  readonly code: string;
  readonly certificate: PeerCertificate;

  constructor(code: string, certificate: PeerCertificate, expectedName: string | null) {
    super(
      `the server's certificate is not trusted${expectedName === null ? '' : ` for ${expectedName}`}: ${code}`,
    );
    this.code = code;
    this.certificate = certificate;
  }
}

/**
 * Connects as `tls.connect` does. The socket emits `verified`, or fails with an `UntrustedServerError`: do not wait for
 * `secureConnect`. As in Node's own check, the socket is destroyed inside the handshake, so no queued write is sent.
 */
export function connectVerified(options: VerifiedOptions): TLSSocket {
  const socket = loadTls().connect({
    ...alignWithGo(options),
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
  return socket.once('secureConnect', () => {
    options.onCertificate?.(socket.getPeerCertificate());
    const error = options.rejectUnauthorized === false ? undefined : verifyServer(socket, options);
    if (error === undefined) {
      socket.emit('verified');
    } else {
      socket.destroy(error);
    }
  });
}

/** Creates an agent for one request, whose options are `VerifiedOptions`. */
export const createVerifyingAgent = (): Agent =>
  Object.assign(new (process.getBuiltinModule('node:https').Agent)(), { createConnection: connectVerified });

function verifyServer(
  socket: TLSSocket,
  { ca, servername, host, expectedName = servername || host || 'localhost' }: VerifiedOptions,
): UntrustedServerError | undefined {
  const shown = socket.getPeerCertificate();
  // Node's rule also accepts a host name in the common name, which etcdctl did until Go 1.15.
  if (socket.authorized && (expectedName === null || !loadTls().checkServerIdentity(expectedName, shown))) {
    return undefined;
  }
  const leaf = socket.getPeerX509Certificate();
  const isNamed = leaf !== undefined && (expectedName === null || coversHost(leaf, expectedName));
  const code =
    findChainError(socket, leaf, { ca, usage: 'serverAuth', nowMs: Date.now() }) ??
    (isNamed ? undefined : 'ERR_TLS_CERT_ALTNAME_INVALID');
  return code === undefined ? undefined : new UntrustedServerError(code, shown, expectedName);
}

/**
 * Returns the code with which the other side's chain is refused. Undefined if it is trusted.
 * @param leaf the first result of `getPeerX509Certificate`: in some versions of Node, that call consumes the chain
 */
export function findChainError(
  socket: TLSSocket,
  leaf: X509Certificate | undefined,
  {
    ca,
    usage,
    nowMs,
  }: { readonly ca: ConnectionOptions['ca']; readonly usage: Usage; readonly nowMs: number },
): string | undefined {
  if (socket.authorized) {
    return undefined;
  }
  const chain: X509Certificate[] = [];
  for (let next = leaf; next !== undefined && !chain.includes(next); next = next.issuerCertificate) {
    chain.push(next);
  }
  const verdict = verifyChain(chain, [ca ?? []].flat().flatMap(parseAuthorities), usage, nowMs);
  if (verdict === 'no-path') {
    return String(socket.authorizationError);
  }
  return verdict === 'trusted' ? undefined : verdict;
}

/** A server checks each client against the same file, which may be a large bundle. */
const parsedFiles = new WeakMap<Buffer, readonly X509Certificate[]>();

function parseAuthorities(pem: Buffer | string): readonly X509Certificate[] {
  const file = typeof pem === 'string' ? Buffer.from(pem) : pem;
  const parsed = parsedFiles.get(file) ?? listCertificates(file);
  parsedFiles.set(file, parsed);
  return parsed;
}

/**
 * Lets a client that OpenSSL does not trust reach `secureConnection`, where the caller must use `findChainError`.
 * `rejectUnauthorized: false` would also drop the alert that tells a client without a certificate to send one.
 * `keylog` is the only event with the socket of every running handshake. If Node renames its field, Node refuses
 * these clients itself.
 */
export function deferClientVerification(server: Server): void {
  server.on('keylog', (_line, socket) => Reflect.set(socket, '_rejectUnauthorized', false));
}
