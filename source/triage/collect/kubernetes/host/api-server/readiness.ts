/**
 * Asks this host's API server for `/readyz`. It connects to addresses of this machine only. The kubeconfig's server may
 * be a load balancer, which would hide this API server.
 */

import { quoteLine } from '../../../../../host/logs/quote.js';
import { formatEndpoint, isLoopback } from '../../../../../host/network/address-syntax.js';
import { isLocal } from '../../../../../host/network/local-address.js';
import type { Readiness } from '../../../../evidence/kubernetes/evidence.js';
import { addTimeout, isCertificateError, type Reply, type SendOptions, sendRequest } from '../request.js';
import type { ApiAccess } from './access.js';

/** @param isOwnRoot false when the files are on a mounted disk, whose host may be another machine */
export async function probeReadiness(
  access: ApiAccess,
  isOwnRoot: boolean,
  cancel: AbortSignal,
  timeoutMs: number,
): Promise<Readiness> {
  const { address, port, advertised } = access;
  const foreign = [address, advertised].find((each) => each !== undefined && !isLocal(each));
  if (foreign === address || (foreign !== undefined && !isOwnRoot)) {
    return { kind: 'unchecked', reason: `${foreign} is not an address of this machine` };
  }
  const endpoint = formatEndpoint(address, port);
  const signal = addTimeout(cancel, timeoutMs);
  const readiness = await requestReadiness(access, endpoint, signal);
  cancel.throwIfAborted();
  // A container with the host's files has a loopback address of its own.
  const isOwnNetwork = advertised === undefined ? isOwnRoot || !isLoopback(address) : foreign === undefined;
  return isOwnNetwork || readiness.kind !== 'refused'
    ? readiness
    : {
        kind: 'unchecked',
        reason: `nothing listens on ${endpoint}, but etcdscope may be running outside the host’s network`,
      };
}

function explainFailure(code: string, endpoint: string): Readiness {
  if (code === 'ECONNREFUSED') {
    return { kind: 'refused', endpoint };
  }
  if (isCertificateError(code)) {
    return { kind: 'untrusted', endpoint, code };
  }
  return /^(?:ETIMEDOUT|ECONNRESET|EPIPE|EPROTO|HPE_)/u.test(code)
    ? { kind: 'silent', endpoint, code }
    : { kind: 'unchecked', reason: `the request to ${endpoint} failed with ${code}` };
}

async function requestReadiness(
  access: ApiAccess,
  endpoint: string,
  signal: AbortSignal,
): Promise<Readiness> {
  const reply = await getAuthorized(access, '/readyz?verbose', signal);
  if ('code' in reply) {
    return reply.isBlocked ? { kind: 'blocked', endpoint } : explainFailure(reply.code, endpoint);
  }
  const { status, body } = reply;
  if (status === 200) {
    return { kind: 'ready', ...(reply.needsCredentials && { needsCredentials: true }) };
  }
  if (isDenied(reply)) {
    const reason = `${endpoint} responds with ${status} without credentials, and to those that this user may read`;
    return { kind: 'unchecked', reason, isDenied: true };
  }
  const checks = [...body.matchAll(/^\[-\](\w[\w/-]{0,99}) failed/gmu)].flatMap(([, name]) => name ?? []);
  // `/readyz?verbose` withholds the reasons, but the path of a single check gives its reason.
  const own = checks[0] && (await getAuthorized(access, `/readyz/${checks[0]}`, signal));
  const message =
    own && 'status' in own && own.status === 500 ? own.body.replace(/^internal server error: /u, '') : '';
  return { kind: 'not-ready', status, checks, reason: quoteLine({ message }) };
}

export const isDenied = (reply: Reply): boolean =>
  'status' in reply && (reply.status === 401 || reply.status === 403);

/** kubeadm's certificate does not name the loopback address: the CA identifies the server. */
export const buildTlsOptions = ({ authorities }: ApiAccess) => ({
  ca: [...authorities],
  expectedName: null,
});

/**
 * Sends an anonymous request, and then tries each client certificate while it is denied. Anonymous requests may be off,
 * and only `system:masters` is authorized until RBAC is loaded.
 */
export async function getAuthorized(
  access: ApiAccess,
  path: string,
  signal: AbortSignal,
  overrides: SendOptions = {},
): Promise<Reply & { readonly needsCredentials: boolean }> {
  const { address, port, clients } = access;
  const url = new URL(`https://${formatEndpoint(address, port)}${path}`);
  const options = { ...buildTlsOptions(access), ...overrides, signal };
  let reply = await sendRequest(url, options);
  const needsCredentials = isDenied(reply);
  for (const client of clients) {
    if (isDenied(reply)) {
      const next = await sendRequest(url, { ...options, ...client });
      // A damaged key says nothing about the server.
      reply = 'status' in next || signal.aborted ? next : reply;
    }
  }
  return { ...reply, needsCredentials };
}
