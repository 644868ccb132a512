/** Finds why the kubelet does not run, or does not start the static pod of etcd. */

import { formatAge, minuteMs } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import type { HostEtcd, Installation } from '../../../../etcd/distributions/installation.js';
import { controlPlaneOf, supervisorOf } from '../../../../etcd/distributions/registry.js';
import { type HostFiles, oncePerHost, statFile } from '../../../../host/host-files.js';
import { findProcesses } from '../../../../host/kernel-files.js';
import { readUnitJournal } from '../../../../host/logs/journal.js';
import { findFailedRun, findRuns, type Run } from '../../../../host/logs/runs.js';
import { connectPort } from '../../../../host/network/connect-port.js';
import { isRepeatedProbe, noteGap } from '../../../../host/probe-budget.js';
import { listUnitFiles } from '../../../../host/systemd/read-unit.js';
import { isUnitDisabled, readUnitActivity } from '../../../../host/units.js';
import { fatalMessages, waitingMessages } from '../../../causes/etcd.js';
import { kubeletMessages } from '../../../causes/host.js';
import { matchesMessage } from '../../../causes/known-cause.js';
import { citeLine } from '../../../evidence/facts.js';
import type { Services } from '../../../evidence/host/evidence.js';
import { type Examination, findCause, type StartCause } from '../../../evidence/start/cause.js';
import { checkWitnesses, type FactChecks, type ServiceFact } from '../../../evidence/start/witness.js';
import { findFrozenService } from '../../services/frozen-processes.js';
import {
  findKubeletFileCauses,
  findRuntimeSocket,
  findRuntimeUnit,
  nameKubeletFiles,
} from '../../services/kubelet-files.js';
import { dropUnreadCauses } from '../drop-unread-causes.js';
import type { SupervisorContext } from './context.js';
import { findPodErrorCauses } from './pod-errors.js';

/** A service, as systemd's state and its journal show it. */
interface Service {
  readonly unit: string;
  readonly runs: readonly Run[];
  readonly failed: Run | undefined;
  /** Undefined when neither systemd's state nor the journal shows it. */
  readonly isDown: boolean | undefined;
  /** The state in systemd. Undefined when it cannot be read. */
  readonly isActive: boolean | undefined;
  /** Only read for a service that is down. */
  readonly isDisabled: boolean;
  readonly problem: string | undefined;
}

/** `runs` are the runs of an etcd that does not serve. Without them, only the journals of inactive units are read. */
type ServiceContext = Pick<SupervisorContext, 'host' | 'nowMs'> &
  Partial<Pick<SupervisorContext, 'runs' | 'timeoutMs'>>;

/** Says why the kubelet does not start an etcd that does not run. */
export async function examineKubelet(context: SupervisorContext): Promise<Examination> {
  const { etcd, runs, nowMs } = context;
  const last = runs.at(-1);
  // A running container needs no kubelet. An etcd that waits for its peers writes every few seconds.
  const isRunning =
    last?.fatal === undefined && last?.isStopped === false && nowMs - (last.endMs ?? 0) < 10_000;
  const { causes = [], kubelet } =
    isRunning || etcd.parkedManifest !== undefined ? {} : await examineServices(context, etcd.installation);
  if (kubelet === undefined) {
    return { causes: [], unchecked: [] };
  }
  const found = causes.length > 0 ? causes : await findPodErrorCauses(context, kubelet.runs.at(-1));
  // A back-off from before the manifest came back does not hold any more.
  const pending = found.every(({ id }) => id === 'stopped-repeatedly')
    ? await findPendingStart(context)
    : undefined;
  return {
    causes: pending === undefined ? found : [pending],
    unchecked: kubelet.problem === undefined ? [] : [`the log of ${kubelet.unit}: ${kubelet.problem}`],
  };
}

/**
 * Examines the services that keep etcd and the static pods running. An inactive unit of etcd itself is left to the
 * examination of its start.
 * @param installation missing for a host of kubeadm, with or without etcd
 */
export const examineServices: typeof findServiceCauses = (...args) =>
  dropUnreadCauses(() => findServiceCauses(...args));

async function findServiceCauses(
  context: ServiceContext,
  installation: Installation = { kind: 'kubeadm' },
): Promise<Services & { readonly kubelet?: Service }> {
  const { host } = context;
  const { unit: own, kubelet: expected } = supervisorOf({ installation });
  if (expected === undefined) {
    const isActive = own === undefined ? undefined : (await readUnitActivity(host, own))?.isActive;
    const name = safeText(`${own}.service`);
    return { running: isActive ? [name] : [], ...(isActive === false && { inactiveUnit: name }), causes: [] };
  }
  const runtimeUnit = expected.runtimeUnit ?? (await findRuntimeUnit(host));
  const [kubelet, runtime] = await Promise.all([
    readService(context, expected.unit),
    runtimeUnit === undefined ? undefined : readService(context, runtimeUnit),
  ]);
  const causes = await explainDown({ ...context, installation }, kubelet, runtime);
  return {
    running: [kubelet, runtime].flatMap((each) => (each?.isActive === true ? [safeText(each.unit)] : [])),
    causes: await Promise.all(causes.map((cause) => nameKubeletFiles(host, cause))),
    kubelet,
  };
}

async function readService(
  { host, runs: ofEtcd, timeoutMs }: ServiceContext,
  unit: string,
): Promise<Service> {
  const isActive = (await readUnitActivity(host, unit))?.isActive;
  if (isActive !== false && ofEtcd === undefined) {
    const unread = { runs: [], failed: undefined, problem: undefined };
    return { unit, isActive, isDown: false, isDisabled: false, ...unread };
  }
  const log = await readUnitJournal(host, unit, timeoutMs);
  const runs = findRuns(log);
  const failed = findFailedRun(runs);
  const byJournal = runs.at(-1)?.isStopped;
  const isDown = failed !== undefined || (isActive === undefined ? byJournal : !isActive);
  const isDisabled = isDown === true && (await isUnitDisabled(host, unit));
  return { unit, runs, failed, isDown, isActive, isDisabled, problem: log.problem };
}

async function explainDown(
  { host, installation, runs = [], nowMs }: ServiceContext & Pick<HostEtcd, 'installation'>,
  kubelet: Service,
  runtime: Service | undefined,
): Promise<readonly StartCause[]> {
  const logged = explainKubeletFailure(kubelet);
  const ofRuntime = runtime && (await explainRuntime(host, runtime));
  const checks: FactChecks<ServiceFact, StartCause> = {
    // After a boot, the kubelet often starts before the runtime listens.
    'runtime-is-down': () =>
      runtime?.isActive === true && ofRuntime === undefined
        ? { reason: 'the container runtime responds', isOutdated: true }
        : undefined,
  };
  if (logged !== undefined && checkWitnesses([logged], checks).causes.length === 0) {
    return [reportDown({ ...kubelet, failed: undefined }, 'kubelet-down', 'the kubelet')];
  }
  if (logged !== undefined) {
    // The runtime's own log says why it is down.
    return logged.id === 'runtime-down' || ofRuntime === undefined
      ? [ofRuntime ?? logged]
      : [logged, ofRuntime];
  }
  const hung = kubelet.isActive === true ? await findHungKubelet(host, kubelet.unit) : undefined;
  const mayBeDown =
    kubelet.isDown !== false && kubelet.failed === undefined && controlPlaneOf(installation).hasKubeletFiles;
  const inFiles = mayBeDown
    ? await findKubeletFileCauses(host, { nowMs, isDown: kubelet.isDown === true })
    : [];
  const name = kubelet.unit === 'kubelet' ? 'the kubelet' : kubelet.unit;
  // RKE2 exits whenever it has waited too long for etcd.
  const isChild = supervisorOf({ installation }).kubelet?.childLog !== undefined;
  const isConsequence = isChild && kubelet.failed !== undefined && findFailedRun(runs) !== undefined;
  const isUnexplained = kubelet.isDown === true && inFiles.length === 0 && !isConsequence;
  const unexplained = isUnexplained ? reportDown(kubelet, 'kubelet-down', name) : undefined;
  return [ofRuntime, hung, ...inFiles, unexplained].filter((cause) => cause !== undefined);
}

async function explainRuntime(host: HostFiles, runtime: Service): Promise<StartCause | undefined> {
  if (runtime.isDown === true) {
    return reportDown(runtime, 'runtime-down', 'the container runtime');
  }
  return runtime.isActive === true ? findHungRuntime(host, runtime.unit) : undefined;
}

const rke2Messages = {
  'other-token': fatalMessages['other-token'],
  'not-a-member': waitingMessages['not-a-member'],
  'disk-full': fatalMessages['disk-full'],
};

function explainKubeletFailure({ unit, failed }: Service): StartCause | undefined {
  if (failed?.fatal === undefined) {
    return undefined;
  }
  const { source, entries, fatal } = failed;
  // The fatal line only names the missing bootstrap kubeconfig, which is normal. An earlier line has the reason.
  const expiry = fatal.message.includes('bootstrap kubeconfig')
    ? entries.findLast(({ message }) => matchesMessage(kubeletMessages['kubelet-certificate'], message))
    : undefined;
  const catalogue = unit === 'kubelet' ? kubeletMessages : rke2Messages;
  return findCause(catalogue, source, expiry ?? fatal);
}

function reportDown({ unit, failed, isDisabled }: Service, id: StartCause['id'], name: string): StartCause {
  const cause = { id, title: `${safeText(name)} is down`, concerns: 'host' } as const;
  return failed?.fatal === undefined
    ? {
        ...cause,
        evidence: `${safeText(unit)}.service does not run${isDisabled ? ', and is disabled' : ''}`,
        details: { kind: 'stopped-service', unit, name, isDisabled },
      }
    : { ...cause, evidence: citeLine(failed.source, failed.fatal), details: { kind: 'failed-service' } };
}

/** Real kubelets have needed up to 124 s. */
const pendingMaxMs = 3 * minuteMs;

/** Finds a kubelet that is only slow. It asks the API server about a static pod first, and waits for each timeout. */
async function findPendingStart(context: SupervisorContext): Promise<StartCause | undefined> {
  const { host, etcd, runs, nowMs } = context;
  const { manifest } = supervisorOf(etcd);
  if (manifest === undefined) {
    return undefined;
  }
  // Moving a file changes its ctime, but not its mtime.
  const placedMs = (await statFile(host, manifest).catch(() => undefined))?.ctimeMs ?? 0;
  const hasStarted = (runs.at(-1)?.startMs ?? runs.at(-1)?.endMs ?? 0) > placedMs;
  if (hasStarted || nowMs - placedMs > pendingMaxMs || !(await hasApiServer(host))) {
    return undefined;
  }
  return {
    id: 'start-pending',
    concerns: 'host',
    title: 'the kubelet has not started it yet',
    evidence: `${safeText(manifest)} was put in place ${formatAge(nowMs - placedMs)} ago, etcd has not started since, and an API server runs on this host`,
  };
}

const hasApiServer = async (host: HostFiles): Promise<boolean> =>
  (await findProcesses(await host.actualPath('/proc'), ['kube-apiserver'])).length > 0;

const socketTimeoutMs = 1_500;
/** The preface of HTTP/2 and an empty SETTINGS frame. Every gRPC server responds with its own settings. */
const greeting = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0';
const socketProblems: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist',
  ECONNREFUSED: 'refuses connections',
  timeout: 'does not respond',
};

/** A hung service does no work, although systemd counts it as active. */
const findHungKubelet = oncePerHost(async (host, unit: string): Promise<StartCause | undefined> => {
  const freeze = await findFrozenService(host, unit, 'the kubelet');
  return freeze && { ...freeze, id: 'kubelet-down' };
});

export const findHungRuntime = oncePerHost(async (host, unit: string): Promise<StartCause | undefined> => {
  const freeze = await findFrozenService(host, unit, `the container runtime ${unit}`);
  if (freeze !== undefined) {
    return { ...freeze, id: 'runtime-down' };
  }
  const socket = await findRuntimeSocket(host);
  const outcome =
    socket && (await connectPort({ path: await host.actualPath(socket) }, socketTimeoutMs, greeting));
  if (outcome === 'timeout') {
    noteGap({ probe: 'the request to the container runtime', hides: 'host', isTentative: true });
  }
  const socketUnit = await findSocketUnit(host, unit);
  const problem = outcome && (outcome !== 'timeout' || isRepeatedProbe()) && socketProblems[outcome];
  return socket && problem
    ? {
        id: 'runtime-down',
        concerns: 'host',
        title: `the socket of the container runtime ${problem}`,
        evidence: `${unit}.service runs, but ${safeText(socket)} ${problem}`,
        details: { kind: 'silent-runtime', unit: socketUnit },
      }
    : undefined;
});

/**
 * Finds the unit that serves the CRI socket. For Docker that is cri-dockerd, whose unit is `cri-docker` in its
 * packages, and `cri-dockerd` with Kubespray.
 */
async function findSocketUnit(host: HostFiles, runtime: string): Promise<string> {
  if (runtime !== 'docker') {
    return runtime;
  }
  return (await listUnitFiles(host)).has('cri-dockerd.service') ? 'cri-dockerd' : 'cri-docker';
}
