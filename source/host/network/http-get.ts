import { type IncomingHttpHeaders, request as requestPlain } from 'node:http';
import { type RequestOptions, request as requestSecure } from 'node:https';
import { isIP } from 'node:net';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { createVerifyingAgent, type ServerIdentity } from '../../../node-core/shared/trust/handshake.js';
import { aliasOptions } from './host-aliases.js';

export type GetOptions = Omit<RequestOptions, 'agent' | 'checkServerIdentity'> & ServerIdentity;

type Step = 'lookup' | 'connect' | 'handshake' | 'request' | 'body';

/** `code` is Node's error code, and `step` the step that has failed. */
type HttpResult =
  | { readonly status: number; readonly headers: IncomingHttpHeaders; readonly body: string }
  | { readonly code: string | undefined; readonly step: Step };

export const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$/gu, '');

/** Sends one GET request on a connection of its own, and stops reading after `lengthMax` characters. Never rejects. */
export function sendGet(
  url: URL,
  options: GetOptions,
  lengthMax = 64 * 1024,
  content = '',
): Promise<HttpResult> {
  let step: Step = isIP(hostOf(url)) === 0 ? 'lookup' : 'connect';
  const enter = (next: Step) => () => {
    step = next;
  };
  // A key that does not fit its certificate is thrown at once.
  return new Promise<HttpResult>((resolve, reject) => {
    (url.protocol === 'http:' ? requestPlain : requestSecure)(
      url,
      { agent: url.protocol !== 'http:' && createVerifyingAgent(), ...aliasOptions(hostOf(url)), ...options },
      (response) => {
        let body = '';
        const finish = (): void =>
          resolve({ status: response.statusCode ?? 0, headers: response.headers, body });
        response.on('error', (error) => resolve({ code: errorCode(error), step: 'body' }));
        response.setEncoding('utf8').on('end', finish);
        response.on('data', (text: string) => {
          body += text;
          if (body.length > lengthMax) {
            finish();
            response.destroy();
          }
        });
      },
    )
      .on('socket', (socket) =>
        socket
          .once('lookup', enter('connect'))
          .once('connect', enter(url.protocol === 'http:' ? 'request' : 'handshake'))
          .once('verified', enter('request')),
      )
      .on('error', reject)
      .end(content);
  }).catch((error: unknown) => ({ code: errorCode(error), step }));
}
