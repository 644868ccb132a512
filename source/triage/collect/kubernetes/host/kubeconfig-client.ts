import type { Kubeconfig } from '../../../../host/credentials/kubeconfig.js';
import { quoteLine } from '../../../../host/logs/quote.js';
import { scaleTimeout } from '../../../../host/probe-budget.js';
import type { HostProbeOptions } from './probe-options.js';
import { type Reply, type SendOptions, sendRequest } from './request.js';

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
  const signal = AbortSignal.any([ports.signal, AbortSignal.timeout(scaleTimeout(ports.timeoutMs))]);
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
