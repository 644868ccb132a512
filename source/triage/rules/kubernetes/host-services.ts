import { safeText } from '../../../base/text/safe-text.js';
import { restartKubeletCommand } from '../../../etcd/distributions/steps/pods.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { listFacts } from '../../evidence/facts.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { findOldLeases } from '../../evidence/kubernetes/cluster-time.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { componentStates, describeRepeatedError, describeRestarts, findComponent, findOwnNodeName, hasJustStarted, isHostApiServerDown, leaseTakeoverMs } from '../../evidence/kubernetes/host-state.js';
import { thisHost } from '../../evidence/kubernetes/names.js';
import { hasBeenReady } from '../../evidence/kubernetes/node-lifecycle.js';
import { hasCauseTrait, type StartCause } from '../../evidence/start/cause.js';
import type { Advice, Verdict } from '../../result/finding.js';
import { hasTrait } from '../../result/traits.js';
import { buildStep, joinAdvice } from '../advice.js';
import { defineRule, reportOk } from '../rule.js';
import { adviseOnCause } from '../start/correction.js';
import { showKubelet } from '../steps/host-commands.js';
import { renewKubelet } from '../steps/kubeadm-commands.js';
import { describeWaiting, explainSandboxes, listUnstartedPods } from './controller-work.js';
import { listCutOff } from './endpoint.js';
import { isEtcdOut } from './etcd.js';
import { judgeAccess, listKubeconfigFaults } from './kubeconfigs.js';
import { blameNetworkPods } from './network-pods.js';

const codes = ['host-kubelet-down', 'host-runtime-down', 'host-kubelet-failing'] as const;
type Code = (typeof codes)[number];

export const hostServicesRule = defineRule('host-services', 'nodes', codes, judgeHostServices, {
  'host-kubelet-down': ['about-kubelet', 'about-credentials'],
  'host-kubelet-failing': ['about-kubelet', 'about-credentials', 'follows-restart'],
});

/** The lease of a node stays fresh for 40 s after its kubelet has stopped, and indefinitely if only the runtime has stopped. */
function judgeHostServices(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const { downServices = [], etcd, host } = evidence;
  if (downServices.length === 0) {
    return judgeKubelet(evidence);
  }
  // etcd's triage has the same finding if etcd is down because of it.
  const ofEtcd = (etcd && findDownMember(etcd))?.causes.map(({ id }) => id) ?? [];
  return downServices
    .filter(({ id }) => !ofEtcd.includes(id))
    .map((cause) => ({
      code: hasCauseTrait(cause.id, 'about-runtime') ? 'host-runtime-down' : 'host-kubelet-down',
      cause: cause.id,
      severity: 'critical',
      subject: thisHost,
      title: `on this host, ${cause.title}`,
      why: `no pod starts on this host, and no container is restarted${host?.isMaster === false ? '' : ', including the control plane'}; running containers continue`,
      evidence: cause.evidence,
      ...adviseOnService(cause, host),
    }));
}

function adviseOnService(cause: StartCause, host: KubernetesEvidence['host']): Advice {
  const { next, commands } = adviseOnCause(cause, undefined);
  return { next, commands: commands ?? (cause.id === 'runtime-down' ? [] : showKubelet(host)) };
}

function judgeKubelet(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const fault = findKubeletFault(evidence);
  if (fault === undefined) {
    return findComponent(evidence, 'kubelet')
      ? [reportOk('the kubelet and the container runtime run', thisHost)]
      : [];
  }
  return [
    {
      code: 'host-kubelet-failing',
      subject: thisHost,
      why: 'pods start on this host only while its kubelet works; running containers continue',
      next: 'fix the error in the kubelet’s log',
      commands: showKubelet(evidence.host),
      ...fault,
      evidence: listFacts(
        fault.evidence,
        ...describeRestarts(findComponent(evidence, 'kubelet')),
        ...(hasTrait(fault, 'blames-no-file') && fault.severity === 'warning'
          ? []
          : describeRepeatedError(evidence.kubeletError)),
      ),
    },
  ];
}

type KubeletFault = Pick<Verdict, 'severity' | 'title' | 'evidence' | 'traits'> & Partial<Advice>;

/** Says how a kubelet that runs on this host fails at its work. */
export function findKubeletFault(evidence: KubernetesEvidence): KubeletFault | undefined {
  const kubelet = findComponent(evidence, 'kubelet');
  if (kubelet === undefined || evidence.downServices?.length) {
    return undefined;
  }
  const { state, observation } = kubelet;
  const config = listKubeconfigFaults(evidence).find(({ user }) => user === 'kubelet');
  // A kubelet cannot report or receive pods without the API server.
  const hasApi =
    !isEtcdOut(evidence) &&
    !isHostApiServerDown(evidence) &&
    judgeAccess(evidence).length === 0 &&
    !listCutOff(evidence).some(({ user }) => user === 'kubelet');
  const stall = hasApi ? findKubeletStall(evidence) : undefined;
  const renaming = findRenaming(evidence);
  if (renaming !== undefined) {
    return {
      ...renaming,
      traits: ['blames-no-file'],
      severity: stall === undefined ? 'warning' : 'critical',
    };
  }
  if (config !== undefined) {
    const severity = stall !== undefined || state !== 'healthy' ? 'critical' : 'warning';
    return {
      severity,
      title: config.title,
      evidence: config.evidence,
      ...(config.advice ?? repairKubeconfig(evidence)),
    };
  }
  if (state === 'healthy') {
    return (
      stall ?? (kubelet.nextStartFault === undefined ? undefined : reportNextStart(kubelet.nextStartFault))
    );
  }
  const problem = state === 'down' ? 'runs, but does not listen' : componentStates[state];
  const severity = state === 'blocked' ? 'warning' : 'critical';
  return { severity, title: `the kubelet of this host ${problem}`, evidence: observation };
}

const reportNextStart = (fault: string): KubeletFault => ({
  severity: 'warning',
  traits: ['blames-no-file'],
  title: 'the kubelet of this host runs, but would fail at its next start',
  evidence: safeText(fault),
  next: 'correct that before the kubelet or this host restarts',
  commands: [],
});

/** The kubelet takes the host name at its start, and its certificate only permits the Node of its old name. */
function findRenaming(evidence: KubernetesEvidence): Omit<KubeletFault, 'severity'> | undefined {
  const { host, nodeLeases, kubeconfigs = [] } = evidence;
  const { name = '', hostname = name, usesHostname } = host?.node ?? {};
  const hasLease = (node: string): boolean => nodeLeases.items.some((lease) => lease.name === node);
  // A worker reads no leases, but the kubelet's kubeconfig was tried with a read of its Node.
  const hasNode = kubeconfigs.some(
    ({ identity, outcome, isNotFound }) =>
      identity === `system:node:${name}` && outcome === 'works' && !isNotFound,
  );
  return usesHostname === true && hostname !== name && (hasLease(name) || hasNode) && !hasLease(hostname)
    ? {
        title: safeText(`the hostname was changed from ${name} to ${hostname}, which the kubelet cannot use`),
        evidence: safeText(
          `its Node and its certificate have the name ${name}, and it takes the hostname at each start`,
        ),
        ...joinAdvice(
          buildStep(
            'set the hostname back, also in cloud-init if that sets it',
            hostCommand('hostnamectl', 'set-hostname', name),
          ),
          buildStep('restart the kubelet', restartKubeletCommand),
        ),
      }
    : undefined;
}

function repairKubeconfig({ host }: KubernetesEvidence): Advice {
  const restore = 'restore the file from a backup, and restart the kubelet';
  const { commands } = renewKubelet(host?.node);
  return commands !== undefined && host?.node?.hasAuthorityKey
    ? {
        next: `${restore}. Without a backup, create new credentials. Repeat the openssl check until it passes`,
        commands,
      }
    : {
        next: `${restore}. Without a backup, follow "Kubelet client certificate rotation fails" in Kubernetes’ page "Troubleshooting kubeadm"`,
        commands: [],
      };
}

/** A kubelet reports the status of its node every 10 s. */
const notReadyMaxMs = 20_000;

function findKubeletStall(evidence: KubernetesEvidence): KubeletFault | undefined {
  const name = findOwnNodeName(evidence);
  const node = evidence.nodes.items.find((each) => each.name === name);
  if (node === undefined || hasJustStarted(evidence, 'kubelet', notReadyMaxMs)) {
    return undefined;
  }
  const report = (problem: string, observation: string): KubeletFault => ({
    severity: 'critical',
    title: `the kubelet of this host ${problem}`,
    evidence: observation,
  });
  const leases = evidence.nodeLeases.items.filter((lease) => lease.name === name);
  if (findOldLeases(leases, evidence).length > 0 && !hasJustStarted(evidence, 'kubelet', leaseTakeoverMs)) {
    return report('runs, but does not report', 'it does not renew the lease of its Node');
  }
  const ready = node.conditions.find(({ type }) => type === 'Ready');
  // A new node has never been ready, and waits for its network plugin.
  if (
    hasBeenReady(node) &&
    ready?.status === 'False' &&
    evidence.probedAtMs - ready.sinceMs > notReadyMaxMs
  ) {
    const waiting = [{ node: node.name, message: ready.message || ready.reason }];
    return {
      ...report('reports that it is not ready', safeText(ready.message)),
      ...blameNetworkPods(waiting, evidence),
    };
  }
  const pods = ready?.status === 'True' ? listUnstartedPods(evidence).filter((pod) => pod.node === name) : [];
  return pods.length === 0
    ? undefined
    : {
        title: 'pods do not start on this host',
        evidence: describeWaiting(pods, evidence),
        ...explainSandboxes(pods, evidence),
        severity: 'warning',
      };
}
