import { listGroups } from '../../../../base/collections.js';
import { formatList } from '../../../../base/text/format-list.js';
import { formatAge } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import { type Facts, formatFacts, listFacts } from '../../../evidence/facts.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { findOwnNodeName } from '../../../evidence/kubernetes/host-state.js';
import { formatNames } from '../../../evidence/kubernetes/names.js';
import {
  configurationFields,
  controlPlane,
  formatMinor,
  formatVersion,
  type KubeadmRun,
  upgradedPrograms,
  type Version,
} from '../../../evidence/kubernetes/upgrade/evidence.js';
import {
  type Activity,
  findPodFailure,
  findUpgrade,
  type Part,
  type PodFailure,
  type Upgrade,
} from '../../../evidence/kubernetes/upgrade/state.js';
import { buildTitle } from '../../../evidence/title.js';
import { type Advice, type Finding, listSteps } from '../../../result/finding.js';
import { type Codes, defineRule, type Verdict } from '../../rule.js';

const codes = {
  'upgrade-under-way': {
    severities: ['remark', 'warning', 'critical'],
    when: 'An [upgrade of Kubernetes](upgrading.md) restarts pods. It is as severe as the worst finding that it causes. If it causes no finding, it is a warning while the upgrade has work left, and a remark afterwards.',
    traits: ['blames-no-file'],
  },
  'kube-version-skew': {
    severities: ['warning'],
    when: 'An upgrade is half done, or a kubelet violates the version skew policy.',
    threshold:
      'A kubelet may not have a newer minor version than the API server, and may be at most 3 minor versions older. A kubelet before 1.25 may be at most 2 minor versions older.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const upgradeRule = defineRule({
  id: 'upgrade',
  scope: 'host',
  subject: 'control',
  section: 'workloads',
  codes,
  judge: judgeUpgrade,
});

function judgeUpgrade(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const upgrade = findUpgrade(evidence);
  const { activity, target, isHalfDone } = upgrade;
  const isStopped = activity === undefined || findStoppedRun(evidence) !== undefined;
  return [
    ...(activity ? [reportUnderWay(activity, upgrade, evidence)] : []),
    ...(isHalfDone && isStopped && target ? [reportHalfDone(target, upgrade, evidence)] : []),
    ...reportKubelets(upgrade),
  ];
}

const formatAgo = (ms: number): string => `${formatAge(Math.max(1_000, ms))} ago`;
const listNodes = (parts: readonly Part[]): readonly string[] =>
  [...new Set(parts.map(({ node }) => safeText(node)))].toSorted();

/** `m2 and m3 have 1.33`, `kube-scheduler on m1 has 1.33` */
function describeLagging({ lagging }: Upgrade): readonly string[] {
  const byNode = listGroups(lagging, ({ node, version }) => `${node} ${version.minor}`).map((parts) => ({
    ...parts[0],
    programs:
      parts.length === controlPlane.length
        ? 'the control plane'
        : formatList(parts.map(({ program }) => program)),
    verb: parts.length === 2 ? 'have' : 'has',
  }));
  return listGroups(byNode, ({ programs, version }) => `${programs} ${version.minor}`).map(
    (group) =>
      `${group[0].programs} on ${formatNames(listNodes(group))} still ${group[0].verb} ${formatMinor(group[0].version)}`,
  );
}

function findStoppedRun({ hostUpgrade }: KubernetesEvidence): KubeadmRun | undefined {
  const run = hostUpgrade?.kubeadm;
  return run?.state === 'interrupted' || run?.state === 'rolled-back' ? run : undefined;
}

/** @param worst the worst finding that the upgrade causes. Without it, only an upgrade with work left is a warning */
export function reportUnderWay(
  activity: Activity,
  upgrade: Upgrade,
  evidence: KubernetesEvidence,
  worst?: Finding,
): Verdict<Code> {
  const isRunning = activity.kind === 'kubeadm-run' && activity.run.state === 'running';
  const hasWorkLeft = isRunning || (upgrade.isHalfDone && findStoppedRun(evidence) === undefined);
  const severity = worst?.severity ?? (hasWorkLeft ? 'warning' : 'ok');
  const { seen, next, ...title } = describeActivity(activity, upgrade, evidence);
  const failure = isRunning && worst !== undefined ? findPodFailure(evidence) : undefined;
  const common = { code: 'upgrade-under-way', severity } as const;
  if (failure !== undefined) {
    return {
      ...common,
      title: `kubeadm is upgrading this host, but ${describeFailure(failure)}`,
      why: 'kubeadm waits for the pod, by default for 5 minutes, and then rolls the manifests back. If you stop kubeadm or edit a manifest, the upgrade stays half done',
      evidence: listFacts(failure.error, seen),
      next: listSteps('wait until kubeadm has rolled back', adviseCorrection(failure, evidence)),
    };
  }
  return {
    ...common,
    ...(severity === 'ok' ? buildTitle(formatFacts(seen)) : title),
    shortTitle: buildTitle('an upgrade is under way'),
    why: 'an upgrade restarts etcd and the control plane of one master at a time, and kubectl may fail meanwhile; running containers continue',
    evidence: [
      ...listFacts(seen),
      ...(activity.kind === 'cluster' ? describeLagging(upgrade) : []),
      ...(worst ? [`right now, ${worst.title}`] : []),
    ],
    next,
  };
}

function describeActivity(
  activity: Activity,
  { target, lagging }: Upgrade,
  { probedAtMs }: KubernetesEvidence,
) {
  const name = `an upgrade${target === undefined ? '' : ` to ${formatVersion(target)}`}`;
  const next = 'wait two minutes for the pods, and then run triage again';
  if (activity.kind === 'kubelet') {
    return {
      ...buildTitle('an upgrade is under way', 'the new kubelet restarts the pods'),
      seen: `${activity.path} was replaced, and started ${formatAgo(activity.ageMs)}`,
      next,
    };
  }
  if (activity.kind === 'cluster') {
    const { pod, ageMs } = activity;
    const left =
      lagging.length === 0
        ? ''
        : `. If kubeadm has ended everywhere, go on with ${formatNames(listNodes(lagging))}`;
    const wait = `wait while a master is being upgraded. Triage on that master shows whether kubeadm runs, and names a pod that fails${left}`;
    return {
      // The pod of etcd is replaced first, and does not tell the version of Kubernetes.
      title: `${pod.program === 'etcd' && lagging.length === 0 ? 'an upgrade' : name} is under way in this cluster`,
      seen: `${safeText(pod.node)} got a new ${pod.program} ${formatAgo(ageMs)}`,
      next: wait,
    };
  }
  const { state, pid } = activity.run;
  if (state === 'running') {
    return {
      ...buildTitle(`${name} is under way`, 'kubeadm runs on this host'),
      seen: `kubeadm upgrade runs as process ${pid}`,
      next: 'wait until kubeadm has ended, and change nothing meanwhile. It rolls back by itself if a pod does not start',
    };
  }
  const seen = describeRun(activity.run, probedAtMs);
  if (state === 'rolled-back') {
    return { title: `kubeadm has rolled back ${name}, and the pods restart`, seen, next };
  }
  return { ...buildTitle(`${name} is under way`, 'kubeadm has ended on this host'), seen, next };
}

function describeRun({ state, movedAtMs }: KubeadmRun, nowMs: number): Facts {
  const ago = formatAgo(nowMs - movedAtMs);
  if (state === 'interrupted') {
    return ['kubeadm was interrupted on this host', `its last edit was ${ago}`];
  }
  return `kubeadm ${state === 'rolled-back' ? 'put old manifests back' : 'replaced a manifest'} on this host ${ago}`;
}

const describeFailure = ({ program, flag }: PodFailure): string =>
  `${program} ${flag === undefined ? 'fails' : `rejects --${flag}`}`;

const isConfigured = ({ program, flag = '' }: PodFailure, { essentials }: KubernetesEvidence): boolean =>
  essentials?.configuration?.flags[program]?.includes(flag) === true;

const configuration = 'the ClusterConfiguration (ConfigMap kubeadm-config)';

/** Without a failure, the logs of the pod that failed are gone, and each configured flag may be the cause. */
function adviseCorrection(failure: PodFailure | undefined, evidence: KubernetesEvidence): string {
  if (failure !== undefined) {
    return isConfigured(failure, evidence)
      ? `when kubectl works again, correct --${failure.flag} in ${configurationFields[failure.program]} of ${configuration}, because the next attempt writes that flag again`
      : `find the cause of that error before the next attempt, which writes the manifests from ${configuration} again`;
  }
  const flags = upgradedPrograms.flatMap((each) => evidence.essentials?.configuration?.flags[each] ?? []);
  const names = formatNames([...new Set(flags)].map((flag) => `--${safeText(flag)}`));
  return flags.length === 0
    ? 'if kubeadm has printed an error, correct its cause'
    : `if a pod has failed, check the extraArgs of ${configuration}, because the next attempt writes them again: ${names}`;
}

/** Says where the manifest of a failing pod comes from, if kubeadm was killed while it waited for that pod. */
export function explainInterruption(failure: PodFailure, evidence: KubernetesEvidence): string {
  const origin = isConfigured(failure, evidence)
    ? `, and took --${failure.flag} from the ClusterConfiguration`
    : '';
  return `kubeadm upgrade was interrupted${origin}`;
}

function reportHalfDone(target: Version, upgrade: Upgrade, evidence: KubernetesEvidence): Verdict<Code> {
  const stopped = findStoppedRun(evidence);
  const failure = stopped && findPodFailure(evidence);
  const stored = evidence.essentials?.configuration?.version;
  const isTooFar = upgrade.lagging.some(({ version }) => target.minor - version.minor > 1);
  const { next, commands = [] } = adviseContinuation(target, upgrade, evidence);
  const cause =
    failure && isConfigured(failure, evidence)
      ? `the ClusterConfiguration has the failing --${failure.flag}`
      : undefined;
  return {
    code: 'kube-version-skew',
    severity: 'warning',
    ...buildTitle(`${stopped ? 'kubeadm’s' : 'the'} upgrade to ${formatVersion(target)} is half done`, cause),
    why: isTooFar
      ? 'Kubernetes does not support a control plane whose parts differ by more than one minor version'
      : 'etcd, the control plane and kubeadm’s configuration are meant to be upgraded together, and the next upgrade needs this one finished',
    evidence: [
      ...(stopped ? listFacts(describeRun(stopped, evidence.probedAtMs)) : []),
      ...describeLagging(upgrade),
      ...(stored && stored.minor < target.minor
        ? [`the ClusterConfiguration has ${formatVersion(stored)}`]
        : []),
    ],
    ...(isTooFar
      ? { next: 'upgrade the parts that lag, one minor version at a time' }
      : { next: listSteps(stopped && adviseCorrection(failure, evidence), next), commands }),
  };
}

/** `upgrade apply` stores the new version at its end. `upgrade node` installs the stored version. */
function adviseContinuation(target: Version, { lagging }: Upgrade, evidence: KubernetesEvidence): Advice {
  const stored = evidence.essentials?.configuration?.version;
  const version = formatVersion(target);
  if (stored === undefined) {
    return { next: 'when kubectl works, run the same kubeadm upgrade command again' };
  }
  if (stored.minor < target.minor) {
    const place = evidence.hostUpgrade?.kubeadm ? 'this host' : 'the master where it began';
    return {
      next: `continue the upgrade on ${place}, with kubeadm ${version}`,
      commands: [hostCommand('kubeadm', 'upgrade', 'apply', version)],
    };
  }
  const nodes = listNodes(lagging);
  const place = nodes.join() === findOwnNodeName(evidence) ? 'this host' : formatNames(nodes);
  return {
    next: `continue the upgrade on ${place}${nodes.length > 1 ? ', one at a time' : ''}, with kubeadm ${version}`,
    commands: [hostCommand('kubeadm', 'upgrade', 'node')],
  };
}

function reportKubelets({ tooNew, tooOld, target }: Upgrade): readonly Verdict<Code>[] {
  const report = (
    parts: readonly Part[],
    how: string,
    why: string,
    next: string,
  ): readonly Verdict<Code>[] =>
    parts.length === 0 || target === undefined
      ? []
      : [
          {
            code: 'kube-version-skew',
            severity: 'warning',
            subject: formatNames(listNodes(parts)),
            title: `the kubelet on ${formatNames(listNodes(parts))} is ${how} the API server`,
            why,
            evidence: `kubelet ${formatNames([...new Set(parts.map(({ version }) => formatVersion(version)))])}, control plane ${formatVersion(target)}`,
            next,
          },
        ];
  return [
    ...report(
      tooNew,
      'newer than',
      'Kubernetes does not support that, and the kubelet may need APIs that the API server lacks',
      'upgrade the control plane with kubeadm, one minor version at a time, before you upgrade more kubelets',
    ),
    ...report(
      tooOld,
      'too old for',
      'Kubernetes supports a kubelet that is up to three minor versions older, or two before 1.25',
      'drain each of these nodes, and upgrade its kubelet',
    ),
  ];
}
