/** Asks the kubelet, the scheduler and the controller manager of this host whether they are healthy. */

import { isIP } from 'node:net';
import { dropIfUnread } from '../../../../host/failed-reads.js';
import { readFileTimes } from '../../../../host/file-times.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { readKubeletSettings } from '../../../../host/kubelet/settings.js';
import { readComponentLog } from '../../../../host/logs/component-log.js';
import { readUnitJournal } from '../../../../host/logs/journal.js';
import { quoteLine } from '../../../../host/logs/quote.js';
import { findRuns, keepsRestarting, type Run } from '../../../../host/logs/runs.js';
import { formatEndpoint } from '../../../../host/network/address-syntax.js';
import { isLocal } from '../../../../host/network/local-address.js';
import { readUnitSources } from '../../../../host/systemd/read-unit.js';
import { readUnitActivity } from '../../../../host/units.js';
import { findYamlValue, textOf } from '../../../../host/yaml/yaml-value.js';
import type { HostComponent } from '../../../evidence/kubernetes/evidence.js';
import { findUnit, leaseTakeoverMs } from '../../../evidence/kubernetes/host-state.js';
import { findRelevantError, findRepeatedError } from '../../logs/repeated-error.js';
import { findMemoryKill } from './memory-kill.js';
import type { HostProbeOptions, KubernetesHost } from './read-host.js';
import { addTimeout, sendRequest } from './request.js';

const defaultPorts = { 'kube-controller-manager': 10_257, 'kube-scheduler': 10_259 } as const;
const healthTimeoutMs = 2_000;

export async function examineComponents(
  own: KubernetesHost,
  ports: HostProbeOptions,
): Promise<readonly HostComponent[]> {
  const found = await Promise.all([
    // The rules about the kubelet need the files of kubeadm.
    own.evidence.node && dropIfUnread(() => examineKubelet(own.files, ports)),
    examineController(own, 'kube-controller-manager', ports),
    examineController(own, 'kube-scheduler', ports),
  ]);
  return found.filter((component) => component !== undefined);
}

/** Undefined unless systemd runs the kubelet. */
async function examineKubelet(files: HostFiles, ports: HostProbeOptions): Promise<HostComponent | undefined> {
  const [unit, settings] = await Promise.all([
    readUnitActivity(files, 'kubelet'),
    readKubeletSettings(files),
  ]);
  const port = settings.get('healthzPort').value;
  const address = settings.get('healthzBindAddress').value;
  const health = unit?.isActive ? await probeHealth('kubelet', address, Number(port), ports) : undefined;
  const startedAtMs = unit?.startedAtMs;
  const isNew = health !== undefined && ports.nowMs - (startedAtMs ?? 0) < leaseTakeoverMs;
  const runs = isNew ? findRuns(await readUnitJournal(files, 'kubelet')) : [];
  const nextStartFault = health && (await findNextStartFault(files, startedAtMs ?? ports.nowMs));
  return (
    health && {
      program: 'kubelet',
      ...health,
      startedAtMs,
      nextStartFault,
      keepsRestarting: keepsRestarting(runs),
    }
  );
}

/** Finds a fault that the kubelet will meet at its next start, in files that were changed after it has read them. */
async function findNextStartFault(host: HostFiles, startedAtMs: number): Promise<string | undefined> {
  const isChanged = async (path: string): Promise<boolean> =>
    ((await readFileTimes(host, path))?.editedAtMs ?? 0) > startedAtMs;
  const [{ configuration: file }, { paths, program }] = await Promise.all([
    readKubeletSettings(host),
    readUnitSources(host, 'kubelet'),
  ]);
  if (
    program !== undefined &&
    !(await host.exists(program)) &&
    (await Promise.all(paths.map(isChanged))).includes(true)
  ) {
    return `its unit runs ${program}, which does not exist`;
  }
  if (file === undefined || !(await isChanged(file.path))) {
    return undefined;
  }
  if (file.kind !== 'yaml') {
    return file.kind === 'forbidden' ? undefined : `${file.path} is not valid YAML`;
  }
  const find = (...path: string[]) => textOf(findYamlValue(file.value, ...path));
  if (find('kind') !== 'KubeletConfiguration' || !find('apiVersion')?.startsWith('kubelet.config.k8s.io/')) {
    return `${file.path} is no KubeletConfiguration`;
  }
  const authority = find('authentication', 'x509', 'clientCAFile');
  return authority?.startsWith('/') && !(await host.exists(authority))
    ? `${file.path} names the clientCAFile ${authority}, which does not exist`
    : undefined;
}

async function examineController(
  { files, programs, evidence }: KubernetesHost,
  program: keyof typeof defaultPorts,
  ports: HostProbeOptions,
): Promise<HostComponent | undefined> {
  const settings = programs.get(program)?.settings;
  // The lease of a program stays fresh for a while after its manifest is gone or broken.
  const isExpected = evidence.staticPods.some((pod) => pod.program === program && pod.state.kind !== 'there');
  if (settings === undefined && !isExpected) {
    return undefined;
  }
  const port = Number(settings?.get('secure-port') ?? defaultPorts[program]);
  const [health, { runs }] = await Promise.all([
    probeHealth(program, settings?.get('bind-address'), port, ports),
    readComponentLog(files, program, findUnit(evidence, program)?.unit),
  ]);
  const run = runs.at(-1);
  const startedAtMs = run?.isCut === false ? run.startMs : undefined;
  const repeatedError = findRepeatedError(run?.entries ?? [], ports.nowMs);
  const pod = evidence.staticPods.find((each) => each.program === program && each.state.kind === 'there');
  const skipsLease =
    /^(?:false|f|0)$/iu.test(settings?.get('leader-elect') ?? '') ||
    (settings?.get('leader-elect-resource-name') ?? program) !== program;
  const memoryKill =
    pod && health?.state === 'down' ? await findMemoryKill(files, pod, ports.nowMs) : undefined;
  return (
    health && {
      program,
      ...health,
      startedAtMs,
      keepsRestarting: keepsRestarting(runs),
      ...(skipsLease && { skipsLease }),
      repeatedError,
      memoryKill,
      lostLeaseAtMs: findLostLease(runs.at(health.state === 'down' ? -1 : -2), ports.nowMs),
    }
  );
}

/** The kubelet waits up to five minutes before it restarts a container. */
const backOffMaxMs = 300_000;

/** The scheduler and the controller manager both log this message and exit when they lose their lease. */
const findLostLease = (run: Run | undefined, nowMs: number): number | undefined =>
  run?.entries.findLast(
    ({ message, atMs = 0 }) => nowMs - atMs < backOffMaxMs && /^leaderelection lost/iu.test(message),
  )?.atMs;

/** Undefined if the endpoint is turned off. */
async function probeHealth(
  program: HostComponent['program'],
  bound: string | undefined,
  port: number,
  ports: HostProbeOptions,
): Promise<Pick<HostComponent, 'state' | 'observation'> | undefined> {
  const address = bound !== undefined && isIP(bound) !== 0 && isLocal(bound) ? bound : '127.0.0.1';
  if (!(Number.isInteger(port) && port > 0 && port < 65_536)) {
    return undefined;
  }
  const endpoint = formatEndpoint(address, port);
  const [scheme, hides] =
    program === 'kubelet' ? (['http', 'host'] as const) : (['https', 'controllers'] as const);
  const signal = addTimeout(ports.signal, Math.min(healthTimeoutMs, ports.timeoutMs));
  // These programs sign their own certificates, and the request has no credentials.
  const options = { rejectUnauthorized: false, hides, signal };
  const reply = await sendRequest(new URL(`${scheme}://${endpoint}/healthz`), options);
  if ('status' in reply) {
    const message = reply.body.match(/^\[-\].*/gmu)?.join(', ') ?? reply.body;
    const observation = `${endpoint}/healthz responds: ${quoteLine({ message })}`;
    return { state: reply.status < 500 ? 'healthy' : 'unhealthy', observation };
  }
  if (reply.isBlocked) {
    return { state: 'blocked', observation: `it listens on ${endpoint}, but no connection reaches it` };
  }
  return reply.code === 'ECONNREFUSED'
    ? { state: 'down', observation: `nothing listens on ${endpoint}` }
    : { state: 'silent', observation: `${endpoint}/healthz does not respond (${reply.code})` };
}

export async function readKubeletError(files: HostFiles, isDown: boolean, nowMs: number) {
  const runs = findRuns(await readUnitJournal(files, 'kubelet', 700));
  return findRelevantError(runs, isDown, nowMs);
}
