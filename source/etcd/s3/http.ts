import { type Agent, type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { urlToHttpOptions } from 'node:url';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { readStream } from '../../../node-core/shared/read-stream.js';

export interface HttpRequest {
  /** Only its scheme, host and port count. */
  readonly server: URL;
  readonly method: string;
  /** Sent as it is. A `URL` would remove `..` from a key. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | undefined;
  /** Without an agent, the connection is direct and is used once. */
  readonly agent?: Agent;
  /** How long the connection may be silent, also during the response's body. */
  readonly idleMs: number;
  readonly signal: AbortSignal;
}

/** Creates an error in the form of Node's network errors. */
const createError = (code: string, message: string): Error =>
  Object.assign(new ExpectedError(message), { code });

/** Sends one request. The caller reads or destroys the response. @throws the errors of the network */
export function sendHttp({ server, body, idleMs, agent, ...options }: HttpRequest): Promise<IncomingMessage> {
  const { protocol, hostname, port } = urlToHttpOptions(server);
  const send = protocol === 'https:' ? requestHttps : requestHttp;
  return new Promise((resolve, reject) => {
    let response: IncomingMessage | undefined;
    const request = send({ ...options, protocol, hostname, port, agent: agent ?? false, timeout: idleMs });
    request.on('response', (received) => {
      response = received;
      resolve(received);
    });
    request.on('timeout', () => (response ?? request).destroy(createError('ETIMEDOUT', 'timed out')));
    request.on('error', reject);
    request.end(body);
  });
}

/** A page of 1,000 of the longest keys has 3.5 MB. */
const textBytesMax = 16_000_000;

/** Reads a response that is a document. @throws the errors of the network */
export async function readText(response: IncomingMessage): Promise<string> {
  const tooLarge = () => createError('EMSGSIZE', 'the response is too large');
  return String(await readStream(response, textBytesMax, tooLarge));
}
