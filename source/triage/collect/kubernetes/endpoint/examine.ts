/**
 * Probes the cluster's endpoint. If it fails, probes each API server at its own address, and looks for the cause on
 * this host. A dead load balancer cuts off every worker, although each master is healthy.
 */

import { isIP } from 'node:net';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { unsupportedChain } from '../../../../../node-core/shared/trust/chain.js';
import { lookupInChild } from '../../../../base/lookup-in-child.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { HostReader } from '../../../../host/host-reader.js';
import { formatEndpoint, isLoopback } from '../../../../host/network/address-syntax.js';
import { hostOf } from '../../../../host/network/http-get.js';
import { isLocal } from '../../../../host/network/local-address.js';
import { scaleTimeout } from '../../../../host/probe-budget.js';
import type { EndpointEvidence, EndpointOutage } from '../../../evidence/kubernetes/endpoint/evidence.js';
import { listKubeconfigsFor } from '../../../evidence/kubernetes/endpoint/state.js';
import type { KubeconfigEvidence, KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import type { ApiEndpoint } from '../../../evidence/kubernetes/kubeadm-node.js';
import { findSilentNodes } from '../../../evidence/kubernetes/node-lifecycle.js';
import { type ApiAccess, readApiAccess } from '../host/api-server/access.js';
import { getAuthorized, isDenied } from '../host/api-server/readiness.js';
import { type HostProbeOptions, type KubernetesHost, readKubernetesHost } from '../host/read-host.js';
import { addTimeout, type Reply } from '../host/request.js';

type Ports = Pick<HostProbeOptions, 'timeoutMs' | 'signal'>;

/** Some load balancers drop the requests of their own backends, which must not delay the triage of a healthy master. */
const briefTimeoutMs = 300;
const serversMax = 9;

export async function examineEndpoint(
  server: string,
  evidence: KubernetesEvidence,
  files: HostFiles,
  ports: Ports,
): Promise<EndpointEvidence> {
  const url = new URL(server);
  const target = { address: hostOf(url), port: Number(url.port || 443) };
  const users = listKubeconfigsFor(evidence, server);
  const isBrief = users.length === 0 && findSilentNodes(evidence).length === 0;
  const timeoutMs = isBrief ? briefTimeoutMs : ports.timeoutMs;
  const resolved = await resolveName(target.address, timeoutMs);
  const addresses = typeof resolved === 'string' ? [] : resolved;
  if (addresses.length > 0 && addresses.every((address) => isOwn({ ...target, address }, users, evidence))) {
    return { server, state: 'own', detail: '' };
  }
  if (users.some(({ outcome }) => outcome === 'works')) {
    return users.some(({ outcome }) => outcome === 'unreachable')
      ? {
          server,
          state: 'unknown',
          detail: 'only some requests get through, so one server behind it may fail',
        }
      : { server, state: 'works', detail: '' };
  }
  const host = await readKubernetesHost(files);
  const access = host && (await readApiAccess(new HostReader(files), host.evidence, host.apiServer));
  const hasUntriedKubeconfig = users.some(({ outcome, detail }) => outcome === 'not-tried' && detail === '');
  if (host === undefined || typeof access !== 'object' || hasUntriedKubeconfig) {
    return { server, state: 'unknown', detail: 'no kubeconfig of this host could be tried with it' };
  }
  const failure =
    typeof resolved === 'string'
      ? { detail: resolved }
      : (users.find(({ outcome }) => outcome === 'unreachable') ??
        findFailure(await requestReadyz(access, target, { ...ports, timeoutMs }, isBrief)));
  if (failure === undefined) {
    return { server, state: 'works', detail: '' };
  }
  const { detail, isBlocked = false }: Failure = failure;
  if (detail === unsupportedChain) {
    return { server, state: 'unknown', detail: 'etcdscope cannot verify its certificate' };
  }
  if (isBrief && !isBlocked && ['ETIMEDOUT', 'EAI_AGAIN'].includes(detail)) {
    return { server, state: 'unknown', detail: 'this host does not use it, and gets no response from it' };
  }
  const port = evidence.host?.node?.apiEndpoint?.port ?? 6443;
  const [ready, balancers] = await Promise.all([
    listReadyServers(access, port, evidence, ports),
    import('./balancers.js').then(({ listBalancers }) => listBalancers(files, addresses, target.port)),
  ]);
  const master = target.port === port ? findMaster(addresses, host, evidence) : undefined;
  const outage = { ready, balancers, master, isBlocked, isOnHost: addresses.some(isLocal) };
  return { server, state: 'broken', detail, outage };
}

type Failure = Pick<KubeconfigEvidence, 'detail' | 'isBlocked'>;

/**
 * A 401 or 403 is no failure of the endpoint: the TLS handshake has already shown that an API server of this cluster
 * responds.
 */
function findFailure(reply: Reply): Failure | undefined {
  if ('code' in reply) {
    return { detail: reply.code, isBlocked: reply.isBlocked };
  }
  return reply.status === 200 || isDenied(reply) ? undefined : { detail: `HTTP ${reply.status}` };
}

/**
 * True if the endpoint is this host's own API server. The scheduler uses the local API server, so its kubeconfig has
 * the right port even after a mistake in `--secure-port`. An unused loopback endpoint also counts, because it may be a
 * proxy that runs only on workers.
 */
function isOwn(
  { address, port }: ApiEndpoint,
  users: readonly KubeconfigEvidence[],
  { host }: KubernetesEvidence,
): boolean {
  const own = host?.node?.apiEndpoint;
  return isLoopback(address)
    ? port === own?.port || users.length === 0
    : address === own?.address && (port === own.port || users.some(({ user }) => user === 'kube-scheduler'));
}

/** Returns the addresses, or Node's error code. */
async function resolveName(name: string, timeoutMs: number): Promise<readonly string[] | string> {
  if (isIP(name) !== 0) {
    return [name];
  }
  const late = new Promise<string>((resolve) =>
    setTimeout(resolve, scaleTimeout(timeoutMs), 'EAI_AGAIN').unref(),
  );
  const found = new Promise<readonly string[] | string>((resolve) =>
    lookupInChild(name, { all: true }, (error, all) =>
      resolve(
        error || !Array.isArray(all) ? (errorCode(error) ?? 'ENOTFOUND') : all.map(({ address }) => address),
      ),
    ),
  );
  return Promise.race([found, late]);
}

/** The credentials are sent only to a server that the cluster's CA has verified, and that has asked for them. */
const requestReadyz = (
  access: ApiAccess,
  at: ApiEndpoint,
  ports: Ports,
  isBrief = false,
  name = at.address,
) =>
  getAuthorized({ ...access, ...at }, '/readyz', addTimeout(ports.signal, ports.timeoutMs), {
    expectedName: name,
    hides: isBrief ? null : 'endpoint',
  });

/** The master leases in etcd have no port, so all API servers are assumed to use the same port as this host's. */
async function listReadyServers(
  access: ApiAccess,
  port: number,
  { aliveApiServers, host }: KubernetesEvidence,
  ports: Ports,
): Promise<EndpointOutage['ready']> {
  const addresses = new Set([host?.node?.apiEndpoint?.address ?? '', ...aliveApiServers.items]);
  const asked = [...addresses].filter((address) => isIP(address) !== 0).slice(0, serversMax);
  const found = asked.map(async (address) => {
    const first = await requestReadyz(access, { address, port }, ports);
    const isCertified = !('code' in first && first.code === 'ERR_TLS_CERT_ALTNAME_INVALID');
    const reply = isCertified
      ? first
      : await requestReadyz(access, { address, port }, ports, false, 'kubernetes');
    return 'status' in reply && reply.status === 200
      ? [{ endpoint: formatEndpoint(address, port), isCertified }]
      : [];
  });
  return (await Promise.all(found)).flat();
}

/** The flag `--initial-cluster` of a master that has joined still names the masters that were removed since. */
function findMaster(
  addresses: readonly string[],
  { programs }: KubernetesHost,
  { nodes }: KubernetesEvidence,
): string | undefined {
  const initial = (programs.get('etcd')?.settings.get('initial-cluster') ?? '').split(',').map((entry) => {
    const [name, text = ''] = entry.split('=');
    const url = URL.parse(text);
    return { name, addresses: url === null ? [] : [hostOf(url)] };
  });
  return [...nodes.items.filter(({ isMaster }) => isMaster), ...initial].find((master) =>
    master.addresses?.some((address) => addresses.includes(address)),
  )?.name;
}
