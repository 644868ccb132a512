/**
 * Requests to a member's peer port. A member that has started without a quorum serves no client, but it responds
 * there. An open port also shows a member that refuses this user, or that is frozen.
 */

import { isIP } from 'node:net';
import { dirname } from 'node:path';
import { decodeMemberJson } from '../../../node-core/formats/membership/member-json.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { connectVerified, type VerifiedOptions } from '../../../node-core/shared/trust/handshake.js';
import { debugLog, msSince } from '../../base/debug/debug-log.js';
import type { HostFiles } from '../../host/host-files.js';
import { connectPort } from '../../host/network/connect-port.js';
import { sendGet } from '../../host/network/http-get.js';
import { hasAddress } from '../../host/network/local-address.js';
import { findProbeRoute, type SocketTarget } from '../../host/network/local-routes.js';
import { scaleTimeout } from '../../host/probe-budget.js';
import { type HostAndPort, parseEndpointUrl } from '../connect/endpoint.js';
import type { HostEtcd } from '../distributions/installation.js';
import type { KnownMember } from '../distributions/known-members.js';
import { distributionOf } from '../distributions/registry.js';

/** `closed`: the host is up, and nothing listens. `unreachable`: nothing is known about the host. */
export type PortState = 'open' | 'closed' | 'unreachable';

/** Like `connectPort`, for an address that a member advertises. */
export async function connectMemberPort(address: SocketTarget, timeoutMs: number): Promise<string> {
  const route = await findProbeRoute(address);
  return 'code' in route ? route.code : connectPort({ host: route.host, port: route.port }, timeoutMs);
}

/** Opens a TCP connection to the URL, and sends nothing. */
export async function probePort(url: string, timeoutMs: number): Promise<PortState> {
  const address = parseEndpointUrl(url);
  const outcome = address && (await connectMemberPort(address, timeoutMs));
  return outcome === 'open' ? outcome : outcome === 'ECONNREFUSED' ? 'closed' : 'unreachable';
}

/** The contents of PEM files. */
export interface PeerTls {
  readonly ca: Buffer | undefined;
  readonly cert: Buffer | undefined;
  readonly key: Buffer | undefined;
}

/** Reads the files with which this host's member talks to the others. Files that cannot be read are left out. */
export async function readPeerTls(host: HostFiles, etcd: HostEtcd | undefined): Promise<PeerTls> {
  const findPath = (flag: string) => etcd?.settings?.get(`peer-${flag}-file`);
  // Peers reject a certificate whose SANs lack the caller's address. This client certificate of kubeadm has no SANs.
  const healthcheckClient = `${dirname(findPath('cert') || '/')}/healthcheck-client`;
  const pair =
    (await hasMovedMaster(etcd)) && (await host.exists(`${healthcheckClient}.key`))
      ? [`${healthcheckClient}.crt`, `${healthcheckClient}.key`]
      : [findPath('client-cert') || findPath('cert'), findPath('client-key') || findPath('key')];
  const [ca, cert, key] = await Promise.all(
    [findPath('trusted-ca'), ...pair].map((path) =>
      path === undefined ? undefined : host.read(path).catch(() => undefined),
    ),
  );
  return { ca, cert, key };
}

/** True if this is a kubeadm master that no longer has the IP address in its member's peer URL. */
async function hasMovedMaster(etcd: HostEtcd | undefined): Promise<boolean> {
  const address = parseEndpointUrl(etcd?.peerUrls[0] ?? '')?.host ?? '';
  return (
    distributionOf(etcd?.installation).canIssueCertificates === true &&
    isIP(address) !== 0 &&
    !(await hasAddress(address))
  );
}

export interface PeerOptions {
  readonly tls: PeerTls & Pick<VerifiedOptions, 'rejectUnauthorized' | 'onCertificate'>;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

export interface PeerCluster {
  readonly clusterId: bigint;
  readonly members: readonly KnownMember[];
}

/** The step at which a request has failed. */
export interface PeerFailure {
  readonly isConnected: boolean;
  /** As `connectPort` returns it. */
  readonly outcome: string;
  /** True if this side has finished a TLS handshake. The other side may still refuse it. */
  readonly hasHandshake?: boolean;
  /** The status of a response that is no member list. */
  readonly status?: number;
}

/** Reads the member list that a member has. Undefined without a response. */
export async function readPeerCluster(url: string, options: PeerOptions): Promise<PeerCluster | undefined> {
  const result = await requestPeerCluster(url, options);
  return 'outcome' in result ? undefined : result;
}

/** Makes one complete request, which etcd does not log. */
export async function requestPeerCluster(
  url: string,
  options: PeerOptions,
): Promise<PeerCluster | PeerFailure> {
  const response = await get(url, '/members', '', options);
  if ('outcome' in response) {
    return response;
  }
  if (!/^[0-9a-f]{1,16}$/u.test(response.clusterId)) {
    return badResponse;
  }
  // Each member is an object without nested objects. JSON.parse would round their ids.
  const objects = response.body.match(/\{[^{}]*\}/gu) ?? [];
  try {
    return {
      clusterId: BigInt(`0x${response.clusterId}`),
      members: objects.map((text) => decodeMemberJson(text)),
    };
  } catch {
    return badResponse;
  }
}

/**
 * Reads a member's revision. This is expensive: only the hash request of the peer port returns it, and that reads the
 * whole database.
 */
export async function readPeerRevision(url: string, options: PeerOptions): Promise<number | undefined> {
  const response = await get(url, '/members/hashkv', '{"revision":0}', options);
  const revision = /"header":\{[^{}]*"revision":(\d{1,15})\b/u.exec(
    'body' in response ? response.body : '',
  )?.[1];
  return revision === undefined ? undefined : Number(revision);
}

interface PeerVersions {
  readonly server: string;
  /** Such as `3.5`. Undefined until the members have agreed on a version. */
  readonly cluster: string | undefined;
}

/** Undefined without a response. */
export async function readPeerVersions(url: string, options: PeerOptions): Promise<PeerVersions | undefined> {
  const response = await get(url, '/version', '', options);
  const body = 'body' in response ? response.body : '';
  const server = /"etcdserver":"(\d+\.\d+\.[\w.-]{1,20})"/u.exec(body)?.[1];
  const cluster = /"etcdcluster":"(\d{1,3}\.\d{1,3})\./u.exec(body)?.[1];
  return server === undefined ? undefined : { server, cluster };
}

const bodyLengthMax = 64 * 1024;

const badResponse: PeerFailure = { isConnected: true, outcome: 'failed', status: 200 };

interface Page {
  readonly clusterId: string;
  readonly body: string;
}

async function get(
  url: string,
  path: string,
  body: string,
  { tls, timeoutMs, signal: cancel }: PeerOptions,
): Promise<Page | PeerFailure> {
  if (!URL.canParse(path, url)) {
    return { isConnected: false, outcome: 'failed' };
  }
  const address = parseEndpointUrl(url);
  const route = address && (await findProbeRoute(address));
  if (route !== undefined && 'code' in route) {
    return { isConnected: false, outcome: route.code };
  }
  const isRedirected = address && route && (route.host !== address.host || route.port !== address.port);
  const target = isRedirected && { hostname: route.host, port: route.port, expectedName: address.host };
  const startMs = performance.now();
  const signal = AbortSignal.any([...(cancel ? [cancel] : []), AbortSignal.timeout(scaleTimeout(timeoutMs))]);
  const options = { ...tls, ...target, headers: { 'content-length': body.length }, signal };
  const result = await sendGet(new URL(path, url), options, bodyLengthMax, body);
  const page = 'status' in result && result.status === 200 ? result : undefined;
  const [received, outcome] = [page?.body.length, page === undefined ? 'failed' : 'ok'];
  debugLog?.event('http', { url: url + path, ms: msSince(startMs), received, outcome });
  if ('status' in result) {
    const { status, headers } = result;
    return page
      ? { clusterId: String(headers['x-etcd-cluster-id']), body: page.body }
      : { ...badResponse, status };
  }
  if (result.step === 'body') {
    return badResponse;
  }
  const late = result.step === 'lookup' ? 'EAI_AGAIN' : 'timeout';
  return {
    isConnected: result.step !== 'lookup' && result.step !== 'connect',
    ...(result.step === 'request' && url.startsWith('https:') && { hasHandshake: true }),
    outcome: signal.aborted ? late : (result.code ?? 'failed'),
  };
}

/** Returns `done`, `timeout` or an error code. */
export async function tryHandshake(
  address: HostAndPort,
  options: VerifiedOptions,
  timeoutMs: number,
): Promise<string> {
  const route = await findProbeRoute(address);
  if ('code' in route) {
    return route.code;
  }
  const { host, port } = route;
  return new Promise<string>((resolve) => {
    const socket = connectVerified({ expectedName: address.host, ...options, host, port });
    const startMs = performance.now();
    const timer = setTimeout(() => finish('timeout'), scaleTimeout(timeoutMs));
    const finish = (outcome: string): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(outcome);
    };
    socket.once('verified', () => finish('done'));
    socket.on('error', (error) => {
      const code = errorCode(error) ?? 'failed';
      finish(code === 'ECONNRESET' && performance.now() - startMs > timeoutMs ? 'timeout' : code);
    });
    // A key that does not fit its certificate is thrown at once.
  }).catch(() => 'failed');
}
