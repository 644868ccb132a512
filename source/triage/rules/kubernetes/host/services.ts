import { safeText } from '../../../../base/text/safe-text.js';
import { restartKubeletCommand } from '../../../../etcd/distributions/steps/pods.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import { listFacts } from '../../../evidence/facts.js';
import { findDownMember } from '../../../evidence/host/down-member.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { findKubeletFault, type KubeletFault } from '../../../evidence/kubernetes/host/kubelet-fault.js';
import {
  componentStates,
  describeRepeatedError,
  describeRestarts,
  findComponent,
} from '../../../evidence/kubernetes/host-state.js';
import { thisHost } from '../../../evidence/kubernetes/names.js';
import { hasCauseTrait, type StartCause } from '../../../evidence/start/cause.js';
import { buildTitle } from '../../../evidence/title.js';
import type { Advice } from '../../../result/finding.js';
import { hasTrait } from '../../../result/traits.js';
import { buildStep, joinAdvice } from '../../advice.js';
import { type Codes, defineRule, reportOk, type Verdict } from '../../rule.js';
import { adviseOnCause } from '../../start/correction.js';
import { showKubelet } from '../../steps/host-commands.js';
import { renewKubelet } from '../../steps/kubeadm-commands.js';
import { describeWaiting, explainSandboxes } from '../controller-work.js';
import { blameNetworkPods } from '../network-pods.js';
import { explainKubeconfig } from './kubeconfigs.js';

const codes = {
  'host-kubelet-down': {
    severities: ['critical'],
    when: 'The kubelet is stopped or frozen.',
    traits: ['about-kubelet', 'about-credentials'],
  },
  'host-runtime-down': {
    severities: ['critical'],
    when: 'The container runtime is stopped, frozen or unusable.',
  },
  'host-kubelet-failing': {
    severities: ['warning', 'critical'],
    when: "The kubelet is running, but it is unhealthy, does not renew its Node's lease, starts no pods, or would fail at its next start.",
    traits: ['about-kubelet', 'about-credentials', 'follows-restart'],
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const hostServicesRule = defineRule({
  id: 'host-services',
  link: 'host',
  scope: 'host',
  subject: 'nodes',
  section: 'master',
  codes,
  judge: judgeHostServices,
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
      ...buildTitle(`on this host, ${cause.titleParts?.statement ?? cause.title}`, cause.titleParts?.detail),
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
  const found = findKubeletFault(evidence);
  const fault = found && explainFault(found, evidence);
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

function explainFault(
  fault: KubeletFault,
  evidence: KubernetesEvidence,
): Pick<Verdict, 'severity' | 'title' | 'evidence' | 'traits'> & Partial<Advice> {
  const report = (problem: string, observation: string) =>
    ({ severity: 'critical', title: `the kubelet of this host ${problem}`, evidence: observation }) as const;
  switch (fault.kind) {
    case 'renamed': {
      const { name, hostname, isStalled } = fault;
      return {
        severity: isStalled ? 'critical' : 'warning',
        traits: ['blames-no-file'],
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
      };
    }
    case 'kubeconfig': {
      const {
        title,
        evidence: observation,
        advice = repairKubeconfig(evidence),
      } = explainKubeconfig(fault.config);
      return { severity: fault.isStalled ? 'critical' : 'warning', title, evidence: observation, ...advice };
    }
    case 'unhealthy': {
      const { state, observation } = fault.kubelet;
      const problem = state === 'down' ? 'runs, but does not listen' : componentStates[state];
      return { ...report(problem, observation), severity: state === 'blocked' ? 'warning' : 'critical' };
    }
    case 'next-start':
      return {
        ...report('runs, but would fail at its next start', safeText(fault.problem)),
        severity: 'warning',
        traits: ['blames-no-file'],
        ...buildStep('correct that before the kubelet or this host restarts'),
      };
    case 'no-lease':
      return report('runs, but does not report', 'it does not renew the lease of its Node');
    case 'not-ready':
      return {
        ...report('reports that it is not ready', safeText(fault.message)),
        ...blameNetworkPods([{ node: fault.node, message: fault.message || fault.reason }], evidence),
      };
    case 'unstarted-pods':
      return {
        title: 'pods do not start on this host',
        evidence: describeWaiting(fault.pods, evidence),
        ...explainSandboxes(fault.pods, evidence),
        severity: 'warning',
      };
  }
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
