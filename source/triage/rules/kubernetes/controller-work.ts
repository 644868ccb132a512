import { toBytes } from '../../../base/bytes/byte-string.js';
import { type Group, listGroups, sumOf } from '../../../base/collections.js';
import { dayMs, formatAge, formatCount, formatNumber, minuteMs } from '../../../base/text/quantities.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { quoteLine } from '../../../host/logs/quote.js';
import type { PendingDeletion } from '../../../keyspace/storage/kind-storage.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { findInnermostClause } from '../../evidence/facts.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import { isHalted } from '../../evidence/kubernetes/etcd-outage.js';
import {
  type KubernetesEvidence,
  type PendingWork,
  type ReadObjects,
  stepMaxMs,
} from '../../evidence/kubernetes/evidence.js';
import {
  describeRepeatedError,
  findComponent,
  findOwnNodeName,
  findRecentStart,
  isReconnecting,
} from '../../evidence/kubernetes/host-state.js';
import { formatNames } from '../../evidence/kubernetes/names.js';
import { findJoiningNodes, isLeaving, isNodeReady } from '../../evidence/kubernetes/node-lifecycle.js';
import { listOverdueWork, listUnstartedPods } from '../../evidence/kubernetes/overdue-work.js';
import { listLiveKinds } from '../../evidence/kubernetes/storage.js';
import { buildLastingTitle, buildTitle } from '../../evidence/title.js';
import { buildStep, joinAdvice } from '../advice.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { showKubelet, showProgram } from '../steps/host-commands.js';
import { showObjects } from '../steps/view-commands.js';
import { isAwaitingLease, isControllerDown, nameHolder } from './controllers.js';
import { blameNetworkPods } from './network-pods.js';

const codes = {
  'deployments-not-observed': {
    severities: ['warning'],
    when: 'The controller manager has not acted on a new or changed Deployment.',
    threshold: 'The object has waited 15 s, plus 0.2 s for each object that waits for the same step.',
    traits: ['symptom', 'follows-restart'],
  },
  'pods-not-scheduled': {
    severities: ['warning'],
    when: 'The scheduler has not considered a new pod.',
    threshold: 'The limit of `deployments-not-observed` applies.',
    traits: ['symptom', 'follows-restart'],
  },
  'pods-not-started': {
    severities: ['warning'],
    when: "The kubelet of a ready node has not started a pod, or cannot create the pod's sandbox.",
    threshold: 'The limit of `deployments-not-observed` applies.',
    traits: ['symptom', 'follows-restart'],
  },
  'deletion-stuck': {
    severities: ['warning'],
    when: 'A deleted object still waits for a finalizer. A PersistentVolumeClaim that a pod still uses gets only a remark, with the code `controller-work-ok`.',
    threshold: 'The object has waited 10 minutes. A node that is being drained may wait for a day.',
  },
  'controller-starting': {
    severities: ['unknown'],
    when: 'A component does not work yet, but it may still be starting or reconnecting. The exit code is 3 if nothing else is wrong.',
    threshold:
      'A component gets 45 s after its start, and up to 105 s after an outage of etcd or the API server.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const controllerWorkRule = defineRule({
  id: 'controller-work',
  link: 'controllers',
  subject: 'control',
  section: 'workloads',
  codes,
  judge: judgeWork,
});

/** A new instance waits 15 s for the lease of the old instance, and then fills its caches. */
const takeoverMaxMs = 25_000;

const programs = {
  observe: 'kube-controller-manager',
  schedule: 'kube-scheduler',
  start: 'kubelet',
  sandbox: 'kubelet',
} as const;

/**
 * Keeps the innermost clause of a sandbox error, and the one outer clause that names the sandbox image or the CNI
 * plugin. The other clauses do not say where to look.
 */
function abridgeSandboxError(message: string): string {
  const inner = findInnermostClause(message);
  const [part] =
    /failed to (?:get sandbox|pull) image "[^"]+"|plugin type="[^"]+" failed/u.exec(message) ?? [];
  return part === undefined || inner.includes(part) ? inner : `${part}: … ${inner}`;
}

export function describeWaiting(work: readonly PendingWork[], evidence: KubernetesEvidence): string {
  const { namespace, name, sinceMs = 0, message } = work[0] ?? {};
  const others = sumOf(work, ({ count }) => count) - 1;
  const more = others > 0 ? `, and ${formatNumber(others)} more ${others === 1 ? 'is' : 'are'} waiting` : '';
  const cause = message === undefined ? '' : `: ${quoteLine({ message: abridgeSandboxError(message) })}`;
  const waited = formatAge(findClusterTime(evidence).judgedAtMs - sinceMs);
  return `${safeText(`${namespace}/${name}`)} has waited for ${waited}${more}${cause}`;
}

export const explainSandboxes = (pods: readonly PendingWork[], evidence: KubernetesEvidence) =>
  explainNoAddress(pods, evidence) ??
  (pods.every(({ step }) => step === 'sandbox') ? blameNetworkPods(pods, evidence) : undefined);

/** Explains pods without a sandbox if the IPAM plugin host-local has no address left. The kubelet works then. */
function explainNoAddress(
  pods: readonly PendingWork[],
  evidence: KubernetesEvidence,
): Pick<Verdict, 'title' | 'titleParts' | 'why' | 'evidence' | 'next' | 'commands' | 'traits'> | undefined {
  const waiting = pods.filter(({ message }) => message?.includes('no IP addresses available in range set'));
  if (waiting.length === 0 || waiting.length < pods.length) {
    return undefined;
  }
  const nodes = formatNames([...new Set(waiting.map(({ node }) => safeText(node)))]);
  const brief = waiting.map((pod) => ({ ...pod, message: findInnermostClause(pod.message ?? '') }));
  return {
    ...buildTitle(`pods do not start on ${nodes}`, 'no pod address is free'),
    why: 'host-local keeps a file for each address in use, and a file can outlive its pod',
    evidence: describeWaiting(brief, evidence),
    next: `on ${nodes}, compare the files in /var/lib/cni/networks with the sandboxes. Each file has the ID of its sandbox. Remove only the files whose sandbox is gone`,
    commands: [
      hostCommand('grep', '-r', '-m1', '.', '/var/lib/cni/networks'),
      hostCommand('crictl', 'pods', '-q'),
    ],
    traits: ['blames-no-file'],
  };
}

/** A program can renew its lease and still do no work, so this rule looks for objects that wait for it. */
function judgeWork(evidence: KubernetesEvidence): readonly Verdict<Code>[] {
  const { work } = evidence;
  if (work === undefined || isHalted(evidence)) {
    return [];
  }
  const verdicts = [
    judgeController(evidence, 'observe'),
    judgeController(evidence, 'schedule'),
    judgeStart(evidence, 'start'),
    judgeKubelets(evidence),
    ...judgeDeletions(evidence),
  ].filter((verdict) => verdict !== undefined);
  const hasFault =
    verdicts.some(({ severity }) => severity !== 'ok') ||
    Object.values(programs).some((program) => isControllerDown(program, evidence));
  return hasFault ? verdicts : [...verdicts, ...reportNoWaiting(work, evidence)];
}

function reportNoWaiting(
  work: ReadObjects<PendingWork>,
  evidence: KubernetesEvidence,
): readonly Verdict<Code>[] {
  // The rules about reading and encryption say why pods cannot be read.
  if (evidence.pods.problem !== undefined) {
    return [];
  }
  if (work.problem !== undefined || work.read < work.total) {
    const part = `only ${formatNumber(work.read)} of ${formatNumber(work.total)} pods and Deployments were read`;
    return [reportUnknown('whether the controllers do their work', safeText(work.problem ?? part))];
  }
  return work.total === 0 ? [] : [reportOk('no Deployment or pod waits for a controller')];
}

const stalls = {
  observe: {
    code: 'deployments-not-observed',
    title: 'the controller manager does not act on Deployments',
    why: 'new and changed Deployments get no pods',
  },
  schedule: {
    code: 'pods-not-scheduled',
    title: 'the scheduler does not act on new pods',
    why: 'new pods stay Pending, without a reason in their status',
  },
} as const;

/** True while a program that has just started waits for its lease, or fills its caches. */
function isTakingOver(program: string, evidence: KubernetesEvidence): boolean {
  const { acquiredAtMs = 0 } = evidence.systemLeases.items.find(({ name }) => name === program) ?? {};
  const hasNewLease = evidence.probedAtMs - acquiredAtMs < stepMaxMs.first;
  return (
    findRecentStart(evidence, program) !== undefined ||
    (hasNewLease && findComponent(evidence, program)?.keepsRestarting !== true)
  );
}

const reportStarting = (program: string, observation: string): Verdict<Code> => ({
  ...reportUnknown(
    `whether ${program} works`,
    `${program} or the API server has just started, and ${observation}`,
    'check again in a minute',
  ),
  code: 'controller-starting',
});

/**
 * A component needs up to half a minute to connect after its start. While work waits for it in that time, its health is
 * reported as unknown.
 */
function judgeStart(evidence: KubernetesEvidence, step: PendingWork['step']): Verdict<Code> | undefined {
  const program = programs[step];
  if (isAwaitingLease(program, evidence)) {
    return reportStarting(program, `${program} does not hold its lease yet`);
  }
  const waiting = evidence.work?.items.filter((each) => each.step === step) ?? [];
  return waiting.length > 0 && findRecentStart(evidence, program) !== undefined
    ? reportStarting(program, describeWaiting(waiting, evidence))
    : undefined;
}

function judgeController(evidence: KubernetesEvidence, step: keyof typeof stalls): Verdict<Code> | undefined {
  const [program, overdue] = [programs[step], listOverdueWork(evidence, step)];
  const lease = evidence.systemLeases.items.find(({ name }) => name === program);
  const component = findComponent(evidence, program);
  // A bare API server has no controllers.
  if ((lease ?? component) === undefined) {
    return undefined;
  }
  if (overdue.length === 0) {
    return judgeStart(evidence, step);
  }
  const isNew = isTakingOver(program, evidence);
  const waitedMs = evidence.probedAtMs - (overdue[0]?.sinceMs ?? 0);
  if ((isNew && waitedMs < takeoverMaxMs) || isReconnecting(evidence, program)) {
    return reportStarting(program, describeWaiting(overdue, evidence));
  }
  const leader = (lease && nameHolder(lease)) || 'each master';
  return {
    ...stalls[step],
    severity: 'warning',
    subject: program,
    evidence: [describeWaiting(overdue, evidence), ...describeRepeatedError(component?.repeatedError)],
    ...joinAdvice(
      isNew ? ['it has just started, so check again in a minute'] : [],
      buildStep(
        `on ${leader}, read the log of ${program}`,
        ...showProgram(evidence.host, program, lease?.holder ? leader : undefined),
      ),
      'check its flags and its permissions',
    ),
  };
}

/** Other rules report this host's kubelet, nodes that are not ready, and system pods. */
function judgeKubelets(evidence: KubernetesEvidence): Verdict<Code> | undefined {
  const ready = new Set(
    evidence.nodes.items.filter((node) => isNodeReady(node) && !isLeaving(node)).map(({ name }) => name),
  );
  // A new node is Ready once its network plugin is configured, which is before the plugin works.
  const joining = findJoiningNodes(evidence);
  const own =
    findComponent(evidence, 'kubelet') || evidence.downServices?.length
      ? findOwnNodeName(evidence)
      : undefined;
  const pods = listUnstartedPods(evidence)
    .filter(({ node, step }) => node !== own && ready.has(node) && !(step === 'sandbox' && joining.has(node)))
    .filter(
      ({ namespace, name }) =>
        !evidence.pods.items.some((pod) => pod.namespace === namespace && pod.name === name),
    );
  const names = [...new Set(pods.map(({ node }) => safeText(node)))];
  const nodes = formatNames(names);
  return pods.length === 0
    ? undefined
    : {
        code: 'pods-not-started',
        severity: 'warning',
        subject: nodes,
        objectNames: names,
        title: `pods do not start on ${nodes}`,
        why: 'the scheduler keeps sending pods to a node that is Ready',
        evidence: describeWaiting(pods, evidence),
        next: `on ${nodes}, read the log of the kubelet`,
        commands: showKubelet(evidence.host, nodes),
        ...explainSandboxes(pods, evidence),
      };
}

type Deletion = PendingDeletion & { readonly resource: string };
type Result = Verdict<'deletion-stuck'>;

const deletionMaxMs = 10 * minuteMs;
/** A drain may wait for a job that must not be disrupted. */
const drainMaxMs = dayMs;

/** The objects with which Karpenter, Cluster API and OpenShift own a node. They stay until it is drained. */
const machineResource =
  /^(?:nodeclaims\.karpenter\.sh|machines\.(?:cluster\.x-k8s|machine\.openshift)\.io)$/u;

/** The rule about namespaces reports a namespace that is being deleted, with its objects. */
function judgeDeletions(evidence: KubernetesEvidence): readonly Result[] {
  const nowMs = findClusterTime(evidence).judgedAtMs;
  const ending = evidence.namespaces.items.filter(({ deletedAtMs }) => deletedAtMs !== undefined);
  const late = listLiveKinds(evidence.storage)
    .flatMap(({ resource, deletions = [] }) => deletions.map((each) => ({ ...each, resource })))
    .filter(({ resource, atMs }) => resource !== 'namespaces' && nowMs - atMs > deletionMaxMs)
    .filter(({ namespace }) => !ending.some(({ name }) => name === namespace))
    .toSorted((a, b) => a.atMs - b.atMs);
  if (late.length === 0 || isControllerDown('kube-controller-manager', evidence)) {
    return [];
  }
  const draining = evidence.nodes.items
    .filter((node) => isNodeReady(node) && (isLeaving(node) || node.isCordoned))
    .map(({ name }) => name);
  return listGroups(late, (each) => explainWait(each, draining, nowMs)).map((group) => {
    const [stuck, why] = [reportStuck(group, nowMs), explainWait(group[0], draining, nowMs)];
    return why === '' ? stuck : { ...reportOk(stuck.title, stuck.subject), why, evidence: stuck.evidence };
  });
}

/** Says why a deletion waits by design. Empty if no such reason is known. */
function explainWait(
  { resource, name, finalizers, atMs }: Deletion,
  draining: readonly string[],
  nowMs: number,
): string {
  if (finalizers.join() === 'kubernetes.io/pvc-protection') {
    return 'Kubernetes keeps a deleted claim while a pod uses it. When that pod is gone, the claim is deleted, and perhaps its data';
  }
  const isDraining =
    resource === 'nodes' ? draining.includes(name) : machineResource.test(resource) && draining.length > 0;
  return isDraining && nowMs - atMs <= drainMaxMs
    ? `a node is removed only when its pods have left. It is a warning after ${formatAge(drainMaxMs)}`
    : '';
}

const describe = ({ resource, namespace, name }: Deletion): string =>
  `${keyText(toBytes(resource))} ${safeText(namespace === '' ? name : `${namespace}/${name}`)}`;

function reportStuck(stuck: Group<Deletion>, nowMs: number): Result {
  const [first] = stuck;
  return {
    code: 'deletion-stuck',
    severity: 'warning',
    subject: formatNames(stuck.map(({ name }) => safeText(name))),
    ...buildLastingTitle(
      `${stuck.length === 1 ? `${describe(first)} has` : `${formatCount(stuck.length, 'object')} have`} been Terminating`,
      formatAge(nowMs - first.atMs),
    ),
    why: 'an object stays until its finalizers are removed, and its name cannot be reused',
    evidence: formatNames(stuck.map((each) => `${describe(each)} (${safeText(each.finalizers.join(', '))})`)),
    next: 'check whether the object is still in use, and whether the controller of its finalizer runs. Remove a finalizer by hand only if its controller is permanently gone, because Kubernetes then deletes the object and all that it owns',
    commands: stuck
      .slice(0, 2)
      .map(({ resource, namespace, name }) => showObjects(resource, { name, namespace })),
  };
}
