/** Sends GET requests to a component of Kubernetes. */

import type { IncomingHttpHeaders } from 'node:http';
import { lookupInChild } from '../../../../base/lookup-in-child.js';
import type { Kubeconfig } from '../../../../host/credentials/kubeconfig.js';
import { quoteLine } from '../../../../host/logs/quote.js';
import { isPortBlocked } from '../../../../host/network/blocked-port.js';
import { type GetOptions, hostOf, sendGet } from '../../../../host/network/http-get.js';
import { isLocal } from '../../../../host/network/local-address.js';
import { type Gap, noteGap, scaleTimeout } from '../../../../host/probe-budget.js';
import type { HostProbeOptions } from './read-host.js';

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

/** Returns a signal that also ends after the timeout of a probe, which begins now. */
export const addTimeout = (signal: AbortSignal, timeoutMs: number): AbortSignal =>
  AbortSignal.any([signal, AbortSignal.timeout(scaleTimeout(timeoutMs))]);

export const isCertificateError = (code: string): boolean =>
  /CERT|SIGNATURE/u.test(code) && !code.startsWith('ERR_');

export type ReadPath = (path: string) => Promise<Reply>;

/**
 * Sends requests to the kubeconfig's server with its client certificate. All of them share one timeout, which begins now.
 * Undefined if the kubeconfig needs anything else, such as a proxy or an exec plugin.
 */
export function openKubeconfig(
  { server = '', authority: ca, cert, key, serverName, hasProxy }: Kubeconfig,
  hides: Exclude<SendOptions['hides'], undefined>,
  ports: Pick<HostProbeOptions, 'signal' | 'timeoutMs'>,
): ReadPath | undefined {
  if (!ca || !cert || !key || hasProxy || !server.startsWith('https://')) {
    return undefined;
  }
  const signal = addTimeout(ports.signal, ports.timeoutMs);
  return (path) =>
    sendRequest(new URL(server.replace(/\/$/u, '') + path), {
      ca,
      cert,
      key,
      hides,
      ...(serverName && { servername: serverName }),
      signal,
    });
}

/** Node's error code, or the status with Kubernetes' message. */
export function describeReply(reply: Reply): string {
  if ('code' in reply) {
    return reply.code;
  }
  const message = /"message":\s*"((?:[^"\\]|\\.)*)"/u.exec(reply.body)?.[1] ?? reply.body;
  return quoteLine({ message: `HTTP ${reply.status}: ${message}` });
}
