/** Derives the state of an upgrade from the versions on this host and in the cluster. No other file compares them. */

import { cacheLast } from '../../../../base/cache-last.js';
import { minuteMs } from '../../../../base/text/quantities.js';
import { type Facts, findLogLine, listFacts } from '../../facts.js';
import { findLocal } from '../../host/own-member.js';
import { hasCauseTrait, type StartCause } from '../../start/cause.js';
import { findClusterTime } from '../cluster-time.js';
import type { KubernetesEvidence } from '../evidence.js';
import { findComponent, findOwnNodeName } from '../host-state.js';
import {
  type ControlPlanePod,
  compareVersions,
  controlPlane,
  findNewest,
  type KubeadmRun,
  parseVersion,
  restartMaxMs,
  type UpgradedProgram,
  type Version,
} from './evidence.js';

/** A program on a node. */
export interface Part {
  readonly program: UpgradedProgram | 'kubelet';
  readonly node: string;
  readonly version: Version;
}

/** The step of an upgrade that is restarting pods right now. */
export type Activity =
  | { readonly kind: 'kubeadm-run'; readonly run: KubeadmRun }
  | { readonly kind: 'kubelet'; readonly path: string; readonly ageMs: number }
  /** The cluster does not show kubeadm, only the pod that it has replaced last. */
  | { readonly kind: 'cluster'; readonly pod: ControlPlanePod; readonly ageMs: number };

export interface Upgrade {
  readonly activity: Activity | undefined;
  /**
   * `activity` comes first. The upgrade of another master follows if it began while the pods of this host may still
   * restart.
   */
  readonly activities: readonly Activity[];
  /** The newest version of the control plane, or the version that kubeadm was told to install. */
  readonly target: Version | undefined;
  /** The parts of the control plane with an older minor version than the target. */
  readonly lagging: readonly Part[];
  /** True if parts lag, or kubeadm was interrupted before it stored the new version. */
  readonly isHalfDone: boolean;
  /** The kubelets that Kubernetes' version skew policy does not allow. */
  readonly tooNew: readonly Part[];
  readonly tooOld: readonly Part[];
}

/** Finds only upgrades by kubeadm. Other installers, such as RKE2, upgrade their parts by themselves. */
export const findUpgrade = cacheLast((evidence: KubernetesEvidence): Upgrade => {
  const { hostUpgrade, essentials } = evidence;
  const isKubeadm = hostUpgrade !== undefined || essentials?.isKubeadm === true;
  const run = hostUpgrade?.kubeadm;
  const parts = isKubeadm ? listControlPlane(evidence) : [];
  const target = findNewest([run?.target, ...parts.map(({ version }) => version)]);
  const isBehind = (version: Version | undefined) => (version?.minor ?? Infinity) < (target?.minor ?? 0);
  const lagging = parts.filter(({ version }) => isBehind(version));
  const apiServer = findNewest(
    parts.map((each) => (each.program === 'kube-apiserver' ? each.version : undefined)),
  );
  const kubelets = listKubelets(evidence).map((part) => ({
    ...part,
    lag: (apiServer ?? part.version).minor - part.version.minor,
  }));
  const activities = isKubeadm ? listActivities(evidence) : [];
  return {
    activity: activities[0],
    activities,
    target,
    lagging,
    isHalfDone:
      lagging.length > 0 || (run?.state === 'interrupted' && isBehind(essentials?.configuration?.version)),
    // While API servers lag or restart, the newest API server may not be among the parts.
    tooNew: kubelets.filter(({ lag, version }) => lag < 0 && version.minor > (target?.minor ?? 0)),
    tooOld: kubelets.filter(({ lag, version }) => lag > (version.minor < 25 ? 2 : 3)),
  };
});

/** A version counts if it has become ready, or if kubeadm has installed it. Any other version may be a typo. */
function listControlPlane(evidence: KubernetesEvidence): readonly Part[] {
  const { hostUpgrade, controlPlanePods = [] } = evidence;
  const own = hostUpgrade?.kubeadm && (findOwnNodeName(evidence) ?? '');
  const installed = controlPlane.flatMap((program) => {
    const version = hostUpgrade?.manifests[program];
    return own === undefined || version === undefined ? [] : { program, node: own, version };
  });
  const ready = controlPlanePods.filter(
    ({ program, node, isReady }) => program !== 'etcd' && node !== own && isReady,
  );
  return [...installed, ...ready];
}

/** A node that is not ready may have been given up long ago. */
const listKubelets = ({ nodes }: KubernetesEvidence) =>
  nodes.items.flatMap(({ name, isMaster, conditions, kubeletVersion = '' }) => {
    const version = parseVersion(kubeletVersion);
    const isReady = conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
    return version !== undefined && isReady
      ? { program: 'kubelet' as const, node: name, version, isMaster }
      : [];
  });

function listActivities(evidence: KubernetesEvidence): readonly Activity[] {
  const own = findHostActivity(evidence);
  const isKubeadmRunning = own?.kind === 'kubeadm-run' && own.run.state === 'running';
  // Only kubeadm rolls back, so waiting does not help any other pod that fails.
  return [own, isKubeadmRunning ? undefined : findClusterActivity(evidence)]
    .filter((each) => each !== undefined)
    .filter(({ kind }) => kind === 'kubeadm-run' || findPodFailure(evidence) === undefined);
}

function findHostActivity(evidence: KubernetesEvidence): Activity | undefined {
  const { kubeadm: run, newKubelet } = evidence.hostUpgrade ?? {};
  if (run?.state === 'running') {
    return { kind: 'kubeadm-run', run };
  }
  if (newKubelet !== undefined && findComponent(evidence, 'kubelet')?.keepsRestarting !== true) {
    return { kind: 'kubelet', path: newKubelet.path, ageMs: evidence.probedAtMs - newKubelet.startedAtMs };
  }
  return run?.isRecent === true && run.state !== 'interrupted' ? { kind: 'kubeadm-run', run } : undefined;
}

/** kubeadm waits five minutes for a pod, and the operator needs some minutes between two masters. */
const pauseMaxMs = 10 * minuteMs;
/** From the first master to the last kubelet of a master. */
const upgradeMaxMs = 120 * minuteMs;

/** Finds a new pod with a version that another master does not have yet. */
function findClusterActivity(evidence: KubernetesEvidence): Activity | undefined {
  const { controlPlanePods: pods = [], hostUpgrade } = evidence;
  if (['interrupted', 'rolled-back'].includes(hostUpgrade?.kubeadm?.state ?? '')) {
    return undefined;
  }
  const wasUpgraded = evidence.probedAtMs - (hostUpgrade?.upgradedAtMs ?? 0) < upgradeMaxMs;
  // Pinned packages can lag permanently, so a kubelet counts only after kubeadm has upgraded this host.
  const older = [...pods, ...(wasUpgraded ? listKubelets(evidence).filter(({ isMaster }) => isMaster) : [])];
  // Any edit of a manifest makes a new pod, also on a master that has been ahead for months.
  const hasNewVersion = (pod: ControlPlanePod): boolean =>
    !pods.some(
      ({ node, version, createdAtMs }) =>
        node === pod.node &&
        compareVersions(version, pod.version) === 0 &&
        pod.createdAtMs - createdAtMs > upgradeMaxMs,
    );
  const isAhead = (pod: ControlPlanePod): boolean =>
    hasNewVersion(pod) &&
    older.some(
      ({ program, node, version }) =>
        node !== pod.node &&
        (program === 'etcd') === (pod.program === 'etcd') &&
        compareVersions(version, pod.version) < 0,
    );
  // The pods of a master stop being ready while its kubelet cannot report.
  const stored = evidence.essentials?.configuration?.version;
  const isConfigured = ({ version }: ControlPlanePod): boolean =>
    stored !== undefined && compareVersions(version, stored) === 0;
  // Once the last kubelet has started, no versions differ, but it still replaces its pods.
  const { judgedAtMs } = findClusterTime(evidence);
  const isLast = ({ node, createdAtMs }: ControlPlanePod): boolean =>
    wasUpgraded && node !== findOwnNodeName(evidence) && judgedAtMs - createdAtMs < restartMaxMs;
  const pod = pods
    .filter((each) => (each.isReady || isConfigured(each)) && (isAhead(each) || isLast(each)))
    .toSorted((one, other) => one.createdAtMs - other.createdAtMs)
    .at(-1);
  const ageMs = judgedAtMs - (pod?.createdAtMs ?? 0);
  return pod !== undefined && Math.abs(ageMs) < pauseMaxMs ? { kind: 'cluster', pod, ageMs } : undefined;
}

/** A program exits with these errors while a program that it needs is being replaced. */
const transientErrors =
  /address already in use|connection refused|deadline exceeded|timeout|timed out|forbidden|leader ?election|PostStartHook|storage (?:factory|backend)|createTransport|^connection to /iu;

/** A static pod of this host that exits with a permanent error. */
export interface PodFailure {
  readonly program: UpgradedProgram;
  readonly error: Facts;
  /** The flag that the error names, without dashes. */
  readonly flag: string | undefined;
}

export function findPodFailure({
  etcd,
  hostApiServer,
  host,
  components,
}: KubernetesEvidence): PodFailure | undefined {
  const cause = findLocal(etcd)?.start?.causes.find(({ id }) => hasCauseTrait(id, 'follows-new-version'));
  const fatal = hostApiServer?.readiness.kind === 'ready' ? undefined : hostApiServer?.log?.fatal;
  const readLastLine = (program: UpgradedProgram): PodFailure | undefined =>
    components?.some((each) => each.program === program && each.state === 'down')
      ? readFailure(program, host?.staticPods.find((each) => each.program === program)?.lastLogLine)
      : undefined;
  const apiServer = readFailure('kube-apiserver', fatal?.line);
  return (
    (cause && readEtcdFailure(cause)) ??
    (apiServer && { ...apiServer, flag: fatal?.flag ?? findGateFlag(fatal?.line ?? '') }) ??
    readLastLine('kube-controller-manager') ??
    readLastLine('kube-scheduler')
  );
}

const findGateFlag = (line: string): string | undefined =>
  /feature.gate/u.test(line) ? 'feature-gates' : undefined;

const findFlag = (line: string): string | undefined =>
  /(?<![\w-])--([a-z][a-z\d-]{0,80})/u.exec(line)?.[1] ?? findGateFlag(line);

/** The name of a flag, such as `--election-timeout`, is no error. */
const isTransient = (line: string): boolean =>
  transientErrors.test(line.replaceAll(/(?<![\w-])-[\w-]+/gu, ''));

const readFailure = (program: UpgradedProgram, line: string | undefined): PodFailure | undefined =>
  line && !isTransient(line) ? { program, error: line, flag: findFlag(line) } : undefined;

function readEtcdFailure({ title, evidence, flags, witness }: StartCause): PodFailure | undefined {
  const line = witness?.line ?? findLogLine(evidence);
  return isTransient(line)
    ? undefined
    : { program: 'etcd', error: listFacts(title, evidence), flag: flags?.[0] ?? findFlag(line) };
}
