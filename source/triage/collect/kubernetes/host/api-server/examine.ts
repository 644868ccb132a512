import { isIP } from 'node:net';
import { parseOverrides } from '../../../../../etcd/connect/discovery/api-server.js';
import { parseEndpointUrl } from '../../../../../etcd/connect/endpoint.js';
import { controlPlaneOf } from '../../../../../etcd/distributions/registry.js';
import type { HostFiles } from '../../../../../host/host-files.js';
import { HostReader } from '../../../../../host/host-reader.js';
import { formatEndpoint } from '../../../../../host/network/address-syntax.js';
import { hasAddress, isLocal, listOwnAddresses } from '../../../../../host/network/local-address.js';
import { isThisMachine } from '../../../../../host/programs.js';
import type { HostApiServer } from '../../../../evidence/kubernetes/evidence.js';
import { findLine } from '../../../../evidence/kubernetes/host/manifest-files.js';
import { findUnit } from '../../../../evidence/kubernetes/host-state.js';
import type { PortProbe } from '../../../network/address-holder.js';
import type { LivePorts } from '../../live-ports.js';
import type { HostProgram } from '../manifest-program.js';
import { findMemoryKill } from '../memory-kill.js';
import type { HostProbeOptions, KubernetesHost } from '../read-host.js';
import { readApiAccess } from './access.js';
import { findMissingSocket, readApiServerLog } from './log.js';

/** Asks this host's API server whether it is ready, and reads its log. Undefined if this host has none. */
export async function examineApiServer(
  { files, evidence, apiServer }: KubernetesHost,
  ports: HostProbeOptions & Pick<LivePorts, 'probeReadiness' | 'connectPort'>,
): Promise<HostApiServer | undefined> {
  const { isMaster, staticPods } = evidence;
  const pod = staticPods.find(({ program }) => program === 'kube-apiserver');
  const unit = findUnit(evidence, 'kube-apiserver');
  // k3s and k0s run it inside their own service. A server of RKE2 may run etcd alone.
  if ((pod ?? unit) === undefined && !(isMaster && controlPlaneOf(evidence).unit !== undefined)) {
    return undefined;
  }
  const reader = new HostReader(files);
  const access = await readApiAccess(reader, evidence, apiServer);
  const isLive = await isThisMachine(files);
  const overrides = parseOverrides(apiServer?.settings.get('etcd-servers-overrides') ?? '');
  const [readiness, log, otherEtcds] = await Promise.all([
    typeof access === 'string'
      ? ({ kind: 'unchecked', reason: access } as const)
      : ports.probeReadiness(access, isLive, ports.signal, ports.timeoutMs),
    (pod ?? unit) && readApiServerLog(files, { manifest: pod?.path, unit: unit?.unit }, ports.nowMs),
    Promise.all(
      overrides.map(async (each) => ({
        ...each,
        failure: isLive ? await findFailure(each.endpoints, ports) : undefined,
      })),
    ),
  ]);
  const unmountedSocket = [
    (log?.fatal ?? log?.complaint)?.socket,
    readiness.kind === 'not-ready' ? findMissingSocket(readiness.reason) : undefined,
  ].find((path) => path !== undefined && apiServer?.isMounted(path) === false);
  const etcdServers = await locateEtcdServers(reader, apiServer, pod ? [pod.path] : unit?.files);
  const address = apiServer?.settings.get('advertise-address');
  const port = Number(apiServer?.settings.get('secure-port')) || 6443;
  const lost = await examineAddress(
    files,
    address,
    isLive ? { port, connect: ports.connectPort } : undefined,
  );
  const isDown = ['refused', 'silent', 'not-ready'].includes(readiness.kind);
  const memoryKill =
    pod?.state.kind === 'there' && isDown ? await findMemoryKill(files, pod, ports.nowMs) : undefined;
  return {
    readiness,
    memoryKill,
    log,
    etcdServers,
    otherEtcds,
    unmountedSocket,
    address,
    ...(unit && isLive && address === undefined && { hostAddresses: listOwnAddresses() }),
    ...lost,
    hasAnonymousProbe: apiServer?.hasAnonymousProbe,
    deadProbe: isLive && readiness.kind === 'ready' ? await findDeadProbe(apiServer, ports) : undefined,
  };
}

async function examineAddress(
  files: HostFiles,
  address: string | undefined,
  probe: PortProbe | undefined,
): Promise<Pick<HostApiServer, 'lostAddress' | 'move'>> {
  if (address === undefined || isIP(address) === 0 || (await hasAddress(address))) {
    return { lostAddress: undefined };
  }
  const { findMove } = await import('../../../network/judge-move.js');
  return { lostAddress: address, move: await findMove(files, undefined, address, probe) };
}

/** @param paths later files override earlier files */
async function locateEtcdServers(
  reader: HostReader,
  program: HostProgram | undefined,
  paths: readonly string[] = [],
): Promise<HostApiServer['etcdServers']> {
  const urls = program?.settings.get('etcd-servers')?.split(',');
  if (urls === undefined) {
    return undefined;
  }
  const places = await Promise.all(
    paths.map(async (path) => ({
      urls,
      path,
      line: findLine(await reader.readOrEmpty(path), '--etcd-servers'),
    })),
  );
  return places.findLast(({ line }) => line !== undefined) ?? places[0];
}

/** Another port than the API server's is no fault by itself, because a sidecar may serve it, as with kops. */
async function findDeadProbe(
  program: HostProgram | undefined,
  ports: Pick<LivePorts, 'connectPort' | 'timeoutMs'>,
): Promise<HostApiServer['deadProbe']> {
  const { restartProbes = [], settings } = program ?? {};
  for (const { name, host = settings?.get('advertise-address') ?? '', port } of restartProbes) {
    const endpoint = formatEndpoint(host, port);
    const isOther = port !== Number(settings?.get('secure-port') ?? 6443) && isLocal(host);
    if (isOther && (await findFailure([`https://${endpoint}`], ports)) === 'ECONNREFUSED') {
      return { name, endpoint };
    }
  }
  return undefined;
}

/** `/readyz` of older API servers checks only the main etcd. Returns undefined if any of the endpoints accepts a connection. */
async function findFailure(
  endpoints: readonly string[],
  { connectPort, timeoutMs }: Pick<LivePorts, 'connectPort' | 'timeoutMs'>,
): Promise<string | undefined> {
  const outcomes = await Promise.all(
    endpoints.map(parseEndpointUrl).map((url) => (url === undefined ? 'open' : connectPort(url, timeoutMs))),
  );
  return outcomes.includes('open') ? undefined : outcomes[0];
}
