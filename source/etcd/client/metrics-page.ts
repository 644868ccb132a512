import { once } from 'node:events';
import { type IncomingMessage, request as requestHttp } from 'node:http';
import { connect as connectTcp, type Socket } from 'node:net';
import { gunzipSync } from 'node:zlib';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { readStream } from '../../../node-core/shared/read-stream.js';
import { connectVerified } from '../../../node-core/shared/trust/handshake.js';
import { debugLog, msSince } from '../../base/debug/debug-log.js';
import { isLoopback } from '../../host/network/address-syntax.js';
import type { MetricsCallOptions } from './api.js';
import { dialOptions, type EndpointAddress } from './endpoint-address.js';
import { EtcdError, type EtcdErrorKind } from './errors.js';
import { sanitizeText } from './sanitize-text.js';
import { handshakeOptions, type SecureConnection } from './secure-connection.js';

export interface MetricsPageOptions extends Pick<MetricsCallOptions, 'onDate'> {
  readonly address: EndpointAddress;
  readonly secure: SecureConnection;
  /** The time limit from the connection to the last byte. */
  readonly timeoutMs: number;
}

/** Many times the size of a page with `--metrics=extensive`, which has a quarter of a megabyte. */
const mebibytesMax = 8;
const bytesMax = mebibytesMax * 1024 ** 2;

/**
 * Reads `/metrics` over a connection of its own, with the certificates of the other connections. It sends no
 * token and follows no redirect.
 * @throws EtcdError whose message begins with the URL
 */
export async function readMetricsPage(
  { address, secure, timeoutMs, onDate }: MetricsPageOptions,
  signal: AbortSignal | undefined,
): Promise<string> {
  const url = `${address.endpoint.replace(/\/$/u, '')}/metrics`;
  const startMs = performance.now();
  const timeout = AbortSignal.timeout(timeoutMs);
  const request = requestHttp({
    host: address.host,
    port: address.port,
    path: '/metrics',
    // Compression only costs time on this host.
    headers: { accept: 'text/plain', 'accept-encoding': isLoopback(address.host) ? 'identity' : 'gzip' },
    createConnection: () => openSocket(address, secure),
    signal: signal === undefined ? timeout : AbortSignal.any([signal, timeout]),
  });
  // An error after the response says nothing new.
  request.on('error', () => {});
  request.end();
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    onDate?.(Date.parse(response.headers.date ?? ''));
    const text = await readText(response);
    debugLog?.event('http', { url, ms: msSince(startMs), received: Buffer.byteLength(text), outcome: 'ok' });
    return text;
  } catch (error) {
    const { kind, message } = timeout.aborted
      ? new PageFailure('timeout', `did not respond within ${timeoutMs / 1000} s`)
      : describeError(error);
    debugLog?.event('http', { url, ms: msSince(startMs), outcome: kind, reason: message });
    throw new EtcdError(kind, `${url} ${message}`, message, address.endpoint);
  } finally {
    request.destroy();
  }
}

function openSocket(address: EndpointAddress, secure: SecureConnection): Socket {
  return address.secure
    ? connectVerified({
        ...handshakeOptions(secure, address),
        ...dialOptions(address),
        ALPNProtocols: ['http/1.1'],
      })
    : connectTcp(dialOptions(address));
}

/** @throws PageFailure */
async function readText(response: IncomingMessage): Promise<string> {
  const { statusCode = 0 } = response;
  if (statusCode !== 200) {
    const isRedirect = statusCode >= 300 && statusCode < 400;
    throw isRedirect
      ? new PageFailure('unimplemented', 'redirects to another page, which is not followed')
      : new PageFailure(
          statusCode === 404 ? 'unimplemented' : 'internal',
          `responds with HTTP status ${statusCode}`,
        );
  }
  const body = await readStream(response, bytesMax, createSizeFailure);
  // A stream would take longer to set up than this takes for the page.
  const isPacked = response.headers['content-encoding'] === 'gzip';
  return String(isPacked ? gunzipSync(body, { maxOutputLength: bytesMax }) : body);
}

const createSizeFailure = (): PageFailure =>
  new PageFailure('too-large', `sends more than ${mebibytesMax} MiB`);

/** The text continues a sentence that begins with the URL. */
class PageFailure extends ExpectedError {
  readonly kind: EtcdErrorKind;

  constructor(kind: EtcdErrorKind, text: string) {
    super(text);
    this.kind = kind;
  }
}

function describeError(error: unknown): PageFailure {
  if (error instanceof PageFailure) {
    return error;
  }
  if (!(error instanceof Error)) {
    return new PageFailure('internal', 'cannot be read');
  }
  const code = 'code' in error ? String(error.code) : '';
  if (code.startsWith('HPE_')) {
    return new PageFailure('unimplemented', 'serves no HTTP/1.1');
  }
  switch (code) {
    case 'ECONNREFUSED':
      return new PageFailure('unreachable', 'refuses connections');
    case 'ECONNRESET':
      return new PageFailure('unreachable', 'closes the connection');
    case 'ERR_BUFFER_TOO_LARGE':
      return createSizeFailure();
    case 'ABORT_ERR':
      return new PageFailure('cancelled', 'was not read to the end');
    default:
      return new PageFailure('unreachable', `cannot be read (${sanitizeText(error.message)})`);
  }
}
