import type { HostApiServer } from '../../evidence.js';
import { HostReader } from '../host-reader.js';
import type { ReadHost } from '../read-host.js';
import { readApiAccess } from './access.js';
import { findMissingSocket, readApiServerLog } from './log.js';
import type { probeReadiness } from './readiness.js';

interface ExaminationPorts {
  readonly probeReadiness: typeof probeReadiness;
  readonly nowMs: number;
  readonly signal: AbortSignal;
}

/** Asks this host's API server whether it is ready, and reads its log. Undefined if this host has none. */
export async function examineApiServer(
  { files, evidence, apiServer }: ReadHost,
  ports: ExaminationPorts,
): Promise<HostApiServer | undefined> {
  const { kind, isMaster, staticPods } = evidence;
  const pod = staticPods.find(({ program }) => program === 'kube-apiserver');
  // Only k3s and k0s run it without a manifest. A server of RKE2 may run etcd alone.
  if (pod === undefined && !(isMaster && (kind === 'k3s' || kind === 'k0s'))) {
    return undefined;
  }
  const access = await readApiAccess(new HostReader(files), kind, apiServer);
  const [readiness, log] = await Promise.all([
    typeof access === 'string'
      ? ({ kind: 'unchecked', reason: access } as const)
      : ports.probeReadiness(access, (await files.actualPath('/')) === '/', ports.signal),
    pod && readApiServerLog(files, pod.path, ports.nowMs),
  ]);
  const unmountedSocket = [
    (log?.fatal ?? log?.complaint)?.socket,
    readiness.kind === 'not-ready' ? findMissingSocket(readiness.reason) : undefined,
  ].find((path) => path !== undefined && apiServer?.isMounted(path) === false);
  return { readiness, log, unmountedSocket, address: apiServer?.settings.get('advertise-address') };
}
