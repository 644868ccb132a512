/** Finds why the kubelet does not start the static pod of etcd. */

import { minuteMs } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import type { Installation } from '../../../../etcd/distributions/installation.js';
import type { Examination, StartCause } from '../../../etcd/start/cause.js';
import { fatalMessages } from '../../../etcd/start/messages/etcd.js';
import { kubeletMessages, podMessages } from '../../../etcd/start/messages/host.js';
import {
  buildCause,
  findCause,
  type KnownMessage,
  matchesMessage,
} from '../../../etcd/start/messages/message.js';
import { hostCommand } from '../../../etcd/typed-command.js';
import type { Entry } from '../entry.js';
import { citeLine } from '../quote.js';
import { readUnitJournal } from '../read/journal.js';
import { readLogFile, readWriteTime } from '../read/log-file.js';
import { findFailedRun, findRuns, type Run } from '../runs.js';
import { findKubeletFileCauses, findRuntimeUnit } from './kubelet-files.js';
import type { Situation } from './situation.js';
import { isUnitActive } from './unit-state.js';

/** A service, as systemd's state and its journal show it. */
interface Service {
  readonly unit: string;
  readonly runs: readonly Run[];
  readonly failed: Run | undefined;
  /** Undefined when neither says it. */
  readonly isDown: boolean | undefined;
  readonly problem: string | undefined;
}

export async function examineKubelet(situation: Situation): Promise<Examination> {
  const { host, etcd, runs, nowMs } = situation;
  const unit = findKubeletUnit(etcd.installation);
  const last = runs.at(-1);
  // A running container needs no kubelet. An etcd that waits for its peers writes every few seconds.
  const isRunning =
    last?.fatal === undefined && last?.isStopped === false && nowMs - (last.endMs ?? 0) < 10_000;
  if (unit === undefined || etcd.parkedManifest !== undefined) {
    return { causes: [], unchecked: [] };
  }
  const runtimeUnit = etcd.installation.kind === 'openshift' ? 'crio' : await findRuntimeUnit(host);
  const [kubelet, runtime] = await Promise.all([
    readService(situation, unit),
    runtimeUnit === undefined ? undefined : readService(situation, runtimeUnit),
  ]);
  const down = isRunning ? [] : await explainDown(situation, kubelet, runtime);
  return {
    causes: down.length > 0 || isRunning ? down : await explainPod(situation, kubelet),
    unchecked: kubelet.problem === undefined ? [] : [`the log of ${unit}: ${kubelet.problem}`],
  };
}

function findKubeletUnit(installation: Installation): string | undefined {
  if (installation.kind === 'rke2') {
    return installation.server?.unit ?? 'rke2-server';
  }
  return ['kubeadm', 'static-pod', 'openshift', 'kops'].includes(installation.kind) ? 'kubelet' : undefined;
}

async function readService({ host, timeoutMs }: Situation, unit: string): Promise<Service> {
  const [log, isActive] = await Promise.all([
    readUnitJournal(host, unit, timeoutMs),
    isUnitActive(host, unit),
  ]);
  const runs = findRuns(log);
  const failed = findFailedRun(runs);
  const byJournal = runs.at(-1)?.isStopped;
  const isDown = failed !== undefined || (isActive === undefined ? byJournal : !isActive);
  return { unit, runs, failed, isDown, problem: log.problem };
}

async function explainDown(
  { host, etcd, nowMs }: Situation,
  kubelet: Service,
  runtime: Service | undefined,
): Promise<readonly StartCause[]> {
  const logged = explainKubeletFailure(kubelet);
  const ofRuntime =
    runtime?.isDown === true ? [reportDown(runtime, 'runtime-down', 'the container runtime')] : [];
  if (logged !== undefined) {
    // The runtime's own log says why it is down.
    return ofRuntime.length > 0 && logged.id === 'runtime-down' ? ofRuntime : [logged, ...ofRuntime];
  }
  const mayBeDown =
    kubelet.isDown !== false && kubelet.failed === undefined && etcd.installation.kind === 'kubeadm';
  const inFiles = mayBeDown
    ? await findKubeletFileCauses(host, { nowMs, isDown: kubelet.isDown === true })
    : [];
  const name = kubelet.unit === 'kubelet' ? 'the kubelet' : kubelet.unit;
  const isUnexplained = kubelet.isDown === true && inFiles.length === 0;
  return [...ofRuntime, ...inFiles, ...(isUnexplained ? [reportDown(kubelet, 'kubelet-down', name)] : [])];
}

function explainKubeletFailure({ unit, failed }: Service): StartCause | undefined {
  if (failed?.fatal === undefined) {
    return undefined;
  }
  const { source, entries, fatal } = failed;
  // The fatal line only names the missing bootstrap kubeconfig, which is normal. An earlier one has the reason.
  const expiry = fatal.message.includes('bootstrap kubeconfig')
    ? entries.findLast(({ message }) => matchesMessage(kubeletMessages['kubelet-certificate'], message))
    : undefined;
  const { 'other-token': token, 'disk-full': full } = fatalMessages;
  const catalogue = unit === 'kubelet' ? kubeletMessages : { 'other-token': token, 'disk-full': full };
  return findCause(catalogue, (expiry ?? fatal).message, citeLine(source, expiry ?? fatal));
}

function reportDown({ unit, failed }: Service, id: string, name: string): StartCause {
  const cause = { id, title: `${safeText(name)} is down`, concerns: 'host' } as const;
  return failed?.fatal === undefined
    ? {
        ...cause,
        evidence: `${safeText(unit)}.service does not run`,
        next: `start ${safeText(name)}, and see that it is enabled`,
        commands: [hostCommand('systemctl', 'start', unit)],
      }
    : { ...cause, evidence: citeLine(failed.source, failed.fatal), next: 'correct what its message names' };
}

/** The kubelet repeats its complaints about a pod at least every five minutes. */
const complaintAgeMaxMs = 10 * minuteMs;

/** Finds the last complaint of a running kubelet about the pod of etcd. */
async function explainPod(situation: Situation, kubelet: Service): Promise<readonly StartCause[]> {
  const { etcd, runs, nowMs } = situation;
  const { installation } = etcd;
  const run =
    installation.kind === 'rke2' ? await readRke2Kubelet(situation, installation) : kubelet.runs.at(-1);
  const manifest = 'manifest' in installation ? installation.manifest : '/pod-manifests/etcd.yaml';
  // A complaint from before the last edit of the manifest is about another pod.
  const sinceMs = Math.max(
    nowMs - complaintAgeMaxMs,
    (await readWriteTime(situation.host, manifest)) - 1_000,
  );
  const last = runs.at(-1);
  const isCurrent = (id: string, { message, atMs = 0 }: Entry): boolean => {
    if (id === 'invalid-manifest') {
      return atMs >= sinceMs && message.includes(manifest);
    }
    const isOfPod =
      /pod="(?:kube-system|openshift-etcd)\/etcd-(?!manager-events|guard)|Container etcd /u.test(message);
    // The probe of an etcd that never served fails for the reason that its own log gives.
    const fitsRun =
      id === 'probe-failed'
        ? last?.isStopped === true && Math.abs((last.endMs ?? 0) - atMs) < minuteMs
        : atMs > (last?.endMs ?? 0);
    return atMs >= sinceMs && isOfPod && fitsRun;
  };
  const find = ([id, known]: [string, KnownMessage]): readonly StartCause[] => {
    const entry = run?.entries.findLast((each) => isCurrent(id, each) && matchesMessage(known, each.message));
    return run === undefined || entry === undefined
      ? []
      : [buildCause(id, known, citeLine(run.source, entry))];
  };
  const lostRuntime = run?.entries.findLast(
    ({ message, atMs = 0 }) =>
      nowMs - atMs < minuteMs / 2 && matchesMessage(kubeletMessages['runtime-down'], message),
  );
  return run !== undefined && lostRuntime !== undefined
    ? [buildCause('runtime-down', kubeletMessages['runtime-down'], citeLine(run.source, lostRuntime))]
    : Object.entries(podMessages).flatMap(find).slice(0, 1);
}

/** RKE2 runs the kubelet as a child, with a log of its own. */
async function readRke2Kubelet({ host }: Situation, { dataDirectory }: { dataDirectory: string }) {
  return findRuns(await readLogFile(host, `${dataDirectory}/agent/logs/kubelet.log`)).at(-1);
}
