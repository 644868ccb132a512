/** Asks this host's API server for `/readyz`. It connects to addresses of this machine only. */

import { get, type RequestOptions } from 'node:https';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { quoteLine } from '../../../host/logs/quote.js';
import type { Readiness } from '../../evidence.js';
import type { ApiAccess, ClientCertificate } from './access.js';

/** For all requests together. The API server's own check of etcd gives up after 2 s. */
const timeoutMs = 6_000;
const bodyLengthMax = 64 * 1024;

const isLoopback = (address: string): boolean => /^(?:127\.|::1$|localhost$)/u.test(address);

const isLocal = (address: string): boolean =>
  isLoopback(address) ||
  Object.values(networkInterfaces()).some((list) => list?.some((each) => each.address === address));

/** @param isOwnRoot false when the files are on a mounted disk, whose host may be another machine */
export async function probeReadiness(
  access: ApiAccess,
  isOwnRoot: boolean,
  cancel: AbortSignal,
): Promise<Readiness> {
  const { address, port, advertised } = access;
  const foreign = [address, advertised].find((each) => each !== undefined && !isLocal(each));
  if (foreign === address || (foreign !== undefined && !isOwnRoot)) {
    return { kind: 'unchecked', reason: `${foreign} is not an address of this machine` };
  }
  const endpoint = `${isIP(address) === 6 ? `[${address}]` : address}:${port}`;
  const signal = AbortSignal.any([cancel, AbortSignal.timeout(timeoutMs)]);
  try {
    return await requestReadiness(access, endpoint, signal);
  } catch (error) {
    cancel.throwIfAborted();
    const failure = explainFailure(signal.aborted ? 'ETIMEDOUT' : (errorCode(error) ?? 'error'), endpoint);
    // A container with the host's files has a loopback address of its own.
    const isOwnNetwork = advertised === undefined ? isOwnRoot || !isLoopback(address) : foreign === undefined;
    return isOwnNetwork || failure.kind !== 'refused'
      ? failure
      : {
          kind: 'unchecked',
          reason: `nothing listens on ${endpoint}, but etcdscope may be running outside the host’s network`,
        };
  }
}

function explainFailure(code: string, endpoint: string): Readiness {
  if (code === 'ECONNREFUSED') {
    return { kind: 'refused', endpoint };
  }
  if (/CERT|SIGNATURE/u.test(code) && !code.startsWith('ERR_')) {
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
  const { status, body } = await getAuthorized(access, '/readyz?verbose', signal);
  if (status === 200) {
    return { kind: 'ready' };
  }
  if (isDenied(status)) {
    const reason = `${endpoint} responds with ${status} without credentials, and to those that this user may read`;
    return { kind: 'unchecked', reason, isDenied: true };
  }
  const checks = [...body.matchAll(/^\[-\](\w[\w/-]{0,99}) failed/gmu)].flatMap(([, name]) => name ?? []);
  // The list withholds the reasons. Each check has a path of its own that gives it.
  const own =
    checks[0] && (await getAuthorized(access, `/readyz/${checks[0]}`, signal).catch(() => undefined));
  const message = own && own.status === 500 ? own.body.replace(/^internal server error: /u, '') : '';
  return {
    kind: 'not-ready',
    status,
    checks,
    reason: quoteLine({ message, atMs: undefined, kind: 'plain' }),
  };
}

interface Response {
  readonly status: number;
  readonly body: string;
}

const isDenied = (status: number): boolean => status === 401 || status === 403;

/** Anonymous requests may be off, and before RBAC is loaded only `system:masters` is let in. */
async function getAuthorized(access: ApiAccess, path: string, signal: AbortSignal): Promise<Response> {
  let response = await request(access, { path, signal });
  for (const client of access.clients) {
    if (isDenied(response.status)) {
      const denied = response;
      // A damaged key says nothing about the server.
      response = await request(access, { path, signal, ...client }).catch((error: unknown) =>
        signal.aborted ? Promise.reject(error) : denied,
      );
    }
  }
  return response;
}

function request(
  { address, port, authorities }: ApiAccess,
  options: Pick<RequestOptions, 'path' | 'signal'> & Partial<ClientCertificate>,
): Promise<Response> {
  // kubeadm's certificate does not name the loopback address: the CA identifies the server.
  const trust = { ca: [...authorities], allowPartialTrustChain: true, checkServerIdentity: () => undefined };
  return new Promise((resolve, reject) => {
    get({ host: address, port, agent: false, ...trust, ...options }, (response) => {
      let body = '';
      const finish = (): void => resolve({ status: response.statusCode ?? 0, body });
      response.setEncoding('utf8').on('end', finish).on('error', reject);
      response.on('data', (text: string) => {
        body += text;
        if (body.length > bodyLengthMax) {
          finish();
          response.destroy();
        }
      });
    }).on('error', reject);
  });
}
