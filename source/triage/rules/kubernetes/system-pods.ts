import { type Group, listGroups } from '../../../base/collections.js';
import { formatAge, formatCount, formatNumber, hourMs, minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import type {
  KubernetesEvidence,
  OomKill,
  PodEvidence,
  WorkloadEvidence,
} from '../../evidence/kubernetes/evidence.js';
import { findComponent, findOwnNodeName, hasJustStarted } from '../../evidence/kubernetes/host-state.js';
import { formatNames, identifyWorkload, workloadOf } from '../../evidence/kubernetes/names.js';
import {
  findJoiningNodes,
  findPlannedAbsences,
  findReturnedNodes,
  findSilentNodes,
  isLeaving,
} from '../../evidence/kubernetes/node-lifecycle.js';
import { isControllerSilent } from '../../evidence/kubernetes/silent-controllers.js';
import { buildTitle } from '../../evidence/title.js';
import type { Advice } from '../../result/finding.js';
import { isProblem } from '../../result/severity.js';
import { type Codes, defineRule, reportOk, type Verdict } from '../rule.js';
import { isThisNode } from '../steps/host-commands.js';
import { showObjects } from '../steps/view-commands.js';
import { explainLostLease } from './controllers.js';
import { blameNetworkPods, isFailingNetworkPod, startingStatus } from './network-pods.js';
import { judgeNodes } from './nodes.js';
import { judgeWebhooks } from './webhooks.js';

const codes = {
  'system-pod-failing': {
    severities: ['warning'],
    when: "A system pod crashes or fails. After `OOMKilled`, it names the memory limit. Only the node's kernel log says whether that limit was reached.",
  },
  'system-pod-pending': {
    severities: ['warning'],
    when: 'A system pod has not started.',
    threshold:
      'It was created 2 minutes ago. On a node that is joining, the pods of DaemonSets get 10 minutes.',
  },
  'system-pod-not-ready': {
    severities: ['warning'],
    when: 'A system pod is running, but it is not ready.',
    threshold:
      "It has not been ready for 2 minutes. If most of a workload's several replicas are unhealthy, they are reported at once.",
  },
  'system-pod-terminating': {
    severities: ['warning'],
    when: 'A deleted system pod still exists.',
    threshold: 'Its grace period ended a minute ago.',
  },
  'system-pods-missing': {
    severities: ['warning'],
    when: 'A workload has fewer system pods than it should have.',
    threshold: 'The pods have been missing for 2 minutes.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const systemPodsRule = defineRule({
  id: 'system-pods',
  link: 'essentials',
  subject: 'nodes',
  section: 'workloads',
  codes,
  judge: judgeSystemPods,
});

/** Reports pods of Kubernetes itself that crash, wait or are missing. Pods on a silent node are reported with their node. */
function judgeSystemPods(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const absent = findPlannedAbsences(evidence);
  const silent = new Set(findSilentNodes(evidence).flatMap(({ name }) => (absent.has(name) ? [] : name)));
  const unhealthy = evidence.pods.items.filter(
    (pod) => !silent.has(pod.node) && !isRestarting(pod, evidence),
  );
  const settled = omitChangingNodes(unhealthy, evidence);
  const recent = new Set(
    listGroups(settled, identifyWorkload).flatMap((group) => listRecent(group, evidence)),
  );
  const pods = settled.filter((pod) => !recent.has(pod));
  const missing = judgeSystemWorkloads(evidence);
  if (pods.length === 0 && missing.length === 0) {
    const { read, undecoded = 0, items } = evidence.pods;
    const { failedPods = 0 } = evidence;
    const healthy = read - undecoded - items.length - failedPods;
    const failed = failedPods === 0 ? '' : `, ${formatNumber(failedPods)} failed earlier`;
    return healthy === 0 ? [] : [reportOk(`${formatCount(healthy, 'system pod')} healthy${failed}`)];
  }
  // Pods of one workload have the same problem. A message may name the pod, and so differ.
  const groups = listGroups(pods, (pod) => `${identifyWorkload(pod)} ${pod.status}`);
  return [
    ...missing,
    ...groups.map((group) => {
      const [verdict, program] = [reportPods(group, evidence), findOwnProgram(group, evidence)];
      return {
        ...verdict,
        program,
        ...(group[0].status === 'ContainerCreating' &&
          blameNetworkPods(
            group.map(({ node }) => ({ node })),
            evidence,
          )),
        ...(group.length === 1 && explainLostLease(verdict, program, evidence)),
      };
    }),
  ];
}

const findOwnProgram = (group: Group<PodEvidence>, evidence: KubernetesEvidence): string | undefined =>
  evidence.host?.staticPods.find(({ program }) =>
    group.some(({ name }) => name === `${program}-${findOwnNodeName(evidence)}`),
  )?.program;

/** A new node pulls all its images, and may install drivers. */
const joinMs = 10 * minuteMs;

const isWaiting = ({ status }: PodEvidence): boolean =>
  startingStatus.test(status) || status === 'Running' || status === 'Unknown';

/** True for a pod of a Deployment that has no healthy pod. The cluster lacks that service, whatever the reason. */
const isLastReplica = ({ name, healthyReplicas }: PodEvidence): boolean =>
  healthyReplicas === 0 && /-[a-f0-9]{6,10}-[a-z0-9]{5}$/u.test(name);

/** Leaves out the pods whose state follows from a node that joins, reboots or leaves on purpose. */
function omitChangingNodes(
  pods: readonly PodEvidence[],
  evidence: KubernetesEvidence,
): readonly PodEvidence[] {
  const absent = findPlannedAbsences(evidence);
  const [joining, returned] = [findJoiningNodes(evidence, joinMs), findReturnedNodes(evidence, restartMs)];
  const isStarting = (pod: PodEvidence) =>
    isWaiting(pod) && (returned.has(pod.node) || (joining.has(pod.node) && pod.isOfDaemonSet));
  const leaving = new Set(evidence.nodes.items.filter(isLeaving).map(({ name }) => name));
  // The other pods of a draining node still need its network, so a crash counts.
  const isStopping = (pod: PodEvidence) =>
    leaving.has(pod.node) && pod.isOfDaemonSet && (isWaiting(pod) || pod.status === 'Terminating');
  return pods.filter((pod) =>
    absent.has(pod.node) ? isLastReplica(pod) : !isStarting(pod) && !isStopping(pod),
  );
}

/**
 * Lists the pods of one workload that were ready a moment ago. A workload that has lost most of several replicas gets no
 * grace period, and neither does a controller that has lost its lease.
 */
function listRecent(group: Group<PodEvidence>, evidence: KubernetesEvidence): readonly PodEvidence[] {
  const { judgedAtMs } = findClusterTime(evidence);
  const isMostlyDown = group.length > Math.max(1, group[0].healthyReplicas ?? 0);
  const hasLostLease =
    findComponent(evidence, findOwnProgram(group, evidence) ?? '')?.lostLeaseAtMs !== undefined;
  return isMostlyDown || hasLostLease
    ? []
    : group.filter((pod) => isWaiting(pod) && judgedAtMs - (pod.unreadySinceMs ?? 0) < restartMs);
}

const restartMs = 120_000;

/** After a reboot, the pods of this host are old but start again. A pod that crashes has another status. */
const isRestarting = (pod: PodEvidence, evidence: KubernetesEvidence): boolean =>
  pod.node === findOwnNodeName(evidence) &&
  (isWaiting(pod) || pod.status === 'Completed') &&
  hasJustStarted(evidence, 'kubelet', restartMs);

/** Restarts from long before the pod became unready do not explain its state. */
function omitOldRestarts(pod: PodEvidence): PodEvidence {
  const { unreadySinceMs = 0, restartedAtMs = Infinity } = pod;
  return isWaiting(pod) && unreadySinceMs - restartedAtMs > hourMs
    ? { ...pod, restarts: 0, lastEnd: '', oomKill: undefined }
    : pod;
}

function reportPods(group: Group<PodEvidence>, evidence: KubernetesEvidence): Verdict<Code> {
  const first = omitOldRestarts(group[0]);
  const { namespace, name, status, restarts, container, message, lastEnd } = first;
  const names = group.map((pod) => safeText(pod.name));
  const state = safeText(nameOomKill(group) ?? status);
  // Between two crashes, the container runs and is not ready.
  const kill = status === 'Running' ? first.oomKill : findOomKill(first);
  const details = [
    message,
    lastEnd === '' ? '' : `container ${container} terminated: ${lastEnd}`,
    kill === undefined ? '' : describeMemoryLimit(kill),
    restarts === 0 ? '' : `${formatCount(restarts, 'restart')} so far`,
  ].filter((part) => part !== '');
  // The status of a deleted pod whose containers have ended is not Terminating.
  const plainState = status === 'Terminating' ? 'its grace period has ended' : `its status is ${state}`;
  const [code, stateText, detail] = describeState(state, group.length);
  return {
    code,
    severity: 'warning',
    subject: formatNames(names),
    objectNames: names,
    ...buildTitle(
      `${group.length === 1 ? `${safeText(namespace)}/${names[0]}` : `${group.length} pods of ${safeText(namespace)}/${safeText(workloadOf(name))}`} ${stateText}`,
      detail,
    ),
    why: whySystemPodsMatter,
    evidence: details.length === 0 ? plainState : details.map(safeText),
    object: { kind: 'pods', namespace, name },
    ...advise(first, evidence),
    ...(isFailingNetworkPod(first) && {
      why: 'it is the network add-on, which other pods on its node need to start and to be reached',
      traits: ['about-pod-network'],
    }),
  };
}

const imageFaults = /(?:ErrImage|ImagePull|InvalidImageName|ImageInspectError|RegistryUnavailable)/u;

/** A container that never ran has no log, and its events say why. */
function advise(pod: PodEvidence, evidence: KubernetesEvidence): Advice {
  const { namespace, name, node, status, container, restarts, lastEnd } = pod;
  const showObject = showObjects('pod', { name, namespace });
  if (status === 'Terminating') {
    return {
      next: 'if the pod has finalizers, find out why their controller does not remove them; otherwise read the log of its kubelet',
      commands: [showObject],
    };
  }
  if (node === '') {
    return {
      next: 'fix the reason why the pod is not scheduled. The Pod object shows its tolerations and resource requests',
      commands: [showObject],
    };
  }
  const host = safeText(node);
  const hasRun = status === 'Running' || restarts > 0 || lastEnd !== '';
  if (hasRun && !imageFaults.test(status)) {
    const logs = `*_${name}_*/${container || '*'}/*.log`;
    const kill = findOomKill(pod);
    const memory = kill && adviseOnOomKill(kill, host);
    return {
      next:
        memory?.next ??
        `on ${host}, read the container’s log. The Pod object shows how the container is started`,
      commands: [
        ...(memory?.commands ?? []),
        {
          ...hostCommand('find', '/var/log/pods', '-path', logs, '-exec', 'tail', '-n', '50', '{}', '+'),
          log:
            evidence.host?.node === undefined || isThisNode(evidence.host, node) ? 'of-object' : 'elsewhere',
        },
        showObject,
      ],
    };
  }
  return {
    next: imageFaults.test(status)
      ? `check whether the image exists, and whether ${host} can reach the image registry and log in to it. The pod’s events show what failed`
      : `read the pod’s events to find out what it waits for, such as a volume, a Secret or the network of ${host}`,
    commands: [showObjects('events', { namespace, field: ['involvedObject.name', name] }), showObject],
  };
}

function describeState(status: string, count: number): readonly [Code, text: string, status?: string] {
  const verb = (one: string, many: string): string => (count === 1 ? one : many);
  if (status === 'Running') {
    return ['system-pod-not-ready', `${verb('is', 'are')} running but not ready`];
  }
  if (status === 'Terminating') {
    return ['system-pod-terminating', `${verb('is', 'are')} stuck terminating`];
  }
  return startingStatus.test(status)
    ? ['system-pod-pending', `${verb('has', 'have')} not started`, status]
    : ['system-pod-failing', verb('fails', 'fail'), status];
}

const whySystemPodsMatter =
  'pods in this namespace provide services that the whole cluster needs, such as DNS, networking and storage';

/** Reports workloads of Kubernetes itself that lack pods, unless another finding says why. */
function judgeSystemWorkloads(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const short = evidence.workloads?.items ?? [];
  if (short.length === 0 || isControllerSilent('kube-controller-manager', evidence)) {
    return [];
  }
  const { judgedAtMs } = findClusterTime(evidence);
  return short.filter((each) => !isExplained(each, evidence)).map((each) => reportShort(each, judgedAtMs));
}

const hasProblem = (verdicts: readonly Verdict[]): boolean =>
  verdicts.some(({ severity }) => isProblem(severity));

/** A StatefulSet waits for a pod that is not ready. A node evicts a DaemonSet's pods under pressure or at shutdown. */
function isExplained(workload: WorkloadEvidence, evidence: KubernetesEvidence) {
  const { kind, namespace, name, failure, desired, existing } = workload;
  if (failure !== undefined) {
    return failure.message.includes('failed calling webhook') && hasProblem(judgeWebhooks(evidence));
  }
  return (
    evidence.pods.items.some((pod) => pod.namespace === namespace && pod.name.startsWith(`${name}-`)) ||
    (kind === 'DaemonSet' &&
      (desired - existing <= findPlannedAbsences(evidence).size || hasProblem(judgeNodes(evidence))))
  );
}

function reportShort(workload: WorkloadEvidence, nowMs: number): Verdict<Code> {
  const { kind, namespace, name, existing, desired, sinceMs, failure } = workload;
  const lack = `the ${kind} has lacked ${formatCount(desired - existing, 'pod')} for at least ${formatAge(nowMs - sinceMs)}`;
  return {
    code: 'system-pods-missing',
    severity: 'warning',
    subject: safeText(name),
    title: `${safeText(`${namespace}/${name}`)} has ${formatNumber(existing)} of ${formatCount(desired, 'pod')}`,
    why: whySystemPodsMatter,
    evidence: failure === undefined ? lack : [lack, safeText(`${failure.reason}: ${failure.message}`)],
    next:
      failure === undefined
        ? 'no cause was found in etcd. Read the workload’s status and events, then the log of the controller manager'
        : 'fix whatever rejects the pods, such as a quota, Pod Security or a webhook. The controller tries again within 17 minutes',
    commands: [
      ...(failure?.message.includes('quota') ? [showObjects('resourcequotas', { namespace })] : []),
      showObjects('events', { namespace, onlyUnhealthy: true }),
      showObjects(kind.toLowerCase(), { name, namespace }),
    ],
  };
}

/** A pod with another status has another problem by now. */
const findOomKill = ({ status, oomKill }: PodEvidence): OomKill | undefined =>
  /^(?:Init:)?(?:CrashLoopBackOff|OOMKilled)$/u.test(status) ? oomKill : undefined;

function describeMemoryLimit({ limit, isOfPod }: OomKill): string {
  return limit === ''
    ? 'it has no memory limit'
    : `${isOfPod ? 'its pod’s' : 'its'} memory limit is ${limit}`;
}

/** Returns `OOMKilled, memory limit 256Mi` if that is true of every pod in the group. */
function nameOomKill(group: Group<PodEvidence>): string | undefined {
  const limit = findOomKill(group[0])?.limit;
  if (limit === undefined || group.some((pod) => findOomKill(pod)?.limit !== limit)) {
    return undefined;
  }
  return `OOMKilled, ${limit === '' ? 'no memory limit' : `memory limit ${limit}`}`;
}

/** Only the kernel's log of the node says which memory limit was reached. */
const adviseOnOomKill = ({ limit }: OomKill, node: string): Advice => ({
  next:
    limit === ''
      ? `on ${node}, read the kernel’s log, and find out what uses the node’s memory`
      : `on ${node}, read the kernel’s log. If oom_memcg names this pod’s cgroup, raise the limit. global_oom means that the node ran out of memory`,
  commands: [hostCommand('journalctl', '-k', '-n', '20', '--grep', 'oom-kill:')],
});
