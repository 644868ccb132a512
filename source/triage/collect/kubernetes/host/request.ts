/** Sends one GET request to a component of Kubernetes. */

import type { IncomingHttpHeaders } from 'node:http';
import { lookupInChild } from '../../../../base/lookup-in-child.js';
import { isPortBlocked } from '../../../../host/network/blocked-port.js';
import { type GetOptions, hostOf, sendGet } from '../../../../host/network/http-get.js';
import { isLocal } from '../../../../host/network/local-address.js';
import { type Gap, noteGap } from '../../../../host/probe-budget.js';

/** `code` is Node's error code. `isBlocked`: a process of this host listens on the port, but no connection reaches it. */
export type Reply =
  | { readonly status: number; readonly headers: IncomingHttpHeaders; readonly body: string }
  | { readonly code: string; readonly isBlocked?: boolean };

/**
 * `hides` is the link that a timeout leaves unproven. With null, a timeout leaves no gap, and so causes no second
 * examination.
 */
export type SendOptions = GetOptions & { readonly hides?: Gap['hides'] | null };

/** A request that `options.signal` ends has the code `ETIMEDOUT`, and leaves a gap that `hides` a link. Never rejects. */
export async function sendRequest(
  url: URL,
  { hides = 'api-server', ...options }: SendOptions,
  bodyLengthMax?: number,
): Promise<Reply> {
  const result = await sendGet(url, { lookup: lookupInChild, ...options }, bodyLengthMax);
  if ('status' in result) {
    return result;
  }
  const code = options.signal?.aborted ? 'ETIMEDOUT' : (result.code ?? 'error');
  const isStopped =
    ['lookup', 'connect'].includes(result.step) && (code === 'ETIMEDOUT' || code === 'ECONNREFUSED');
  const host = hostOf(url);
  const isBlocked = isStopped && isLocal(host) && (await isPortBlocked({ host, port: Number(url.port) }));
  if (code === 'ETIMEDOUT' && !isBlocked && hides !== null) {
    noteGap({ probe: `the request to ${url.host}`, hides, isTentative: true });
  }
  return { code, isBlocked };
}

export const isCertificateError = (code: string): boolean =>
  /CERT|SIGNATURE/u.test(code) && !code.startsWith('ERR_');
