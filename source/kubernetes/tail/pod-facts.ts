import { secondMs } from '../../base/text/quantities.js';
import { messageAt } from '../codec/message.js';
import { type KubeMap, type KubeTree, listAt, textAt, textsAt, valueAt } from '../codec/tree.js';
import { findAwaitedScheduler } from '../objects/awaited-scheduler.js';
import { findLoopEndMs } from '../objects/crash-loop.js';
import { explainEnd, isLostByRuntime } from '../objects/lost-container.js';
import { findEndPhase, judgePod, type PodHealth, summarizePod } from '../objects/tables/pods.js';
import { findCondition, isConditionTrue, isSet, numberAt } from '../objects/tables/read-fields.js';
import {
  briefMessageAt,
  type ObjectFacts,
  type ObjectName,
  readImages,
  readOwner,
  timeAt,
} from './object-facts.js';

/** `starting` has a node, and containers that do not run yet. `running` is not ready. */
export type PodStage = 'pending' | 'starting' | 'running' | 'ready' | 'terminating' | 'succeeded' | 'failed';

export interface Explanation {
  readonly reason: string;
  readonly message: string;
}

export interface ContainerExit extends Explanation {
  readonly code: number;
  /** True if the runtime found the container gone, as after a reboot. */
  readonly isLost: boolean;
  readonly startedMs: number | undefined;
  readonly finishedMs: number | undefined;
}

/** A container that has failed, has restarted, or waits for more than its usual start. */
export interface ContainerFacts {
  readonly name: string;
  /** `init container migrate`, `container proxy`, or empty for a pod's only container. */
  readonly label: string;
  readonly restarts: number;
  /** True if it is ready again, or has succeeded. */
  readonly hasRecovered: boolean;
  /** The start of its present run. Undefined unless it runs. */
  readonly runningMs: number | undefined;
  /** When its crash loop is over, if it keeps running. */
  readonly loopEndMs: number | undefined;
  /** The longest time from the first failure of its liveness probe to its end. 0 without that probe. */
  readonly livenessKillMs: number;
  readonly waiting: Explanation | undefined;
  readonly exit: ContainerExit | undefined;
}

export const milestones = ['scheduled', 'started', 'ready'] as const;

export type Milestone = (typeof milestones)[number];

export type StartStep =
  | { readonly step: 'gates' | 'scheduler'; readonly name: string }
  /** `node`: the pod came with the name of its node, and no kubelet has reported it. */
  | { readonly step: 'node' | 'kubelet' | 'sandbox' | 'containers' | 'startup' | 'readiness' };

interface Disruption extends Explanation {
  readonly atMs: number | undefined;
  /** True if the pod had done its work before. A drain also evicts the finished pods of Jobs. */
  readonly isAfterSuccess: boolean;
}

export interface PodFacts extends ObjectFacts {
  readonly stage: PodStage;
  /** The columns STATUS and RESTARTS of `kubectl get pods`. A pod that its deletion has stopped stays `Terminating`. */
  readonly status: string;
  readonly restarts: number;
  readonly health: PodHealth;
  /** Since when the pod is in its stage. */
  readonly sinceMs: number | undefined;
  /** When a container last ended that should not have. */
  readonly crashMs: number | undefined;
  /** The next step of its start. It says nothing once the pod is ready or has ended. */
  readonly awaited: StartStep;
  readonly node: string;
  /** The image of the container that fails, or else of the first container. */
  readonly image: string;
  /** For the mirror of a static pod: the uid of that pod, which the kubelet's events have. */
  readonly staticUid: string | undefined;
  /** The hash of its template, with which the name of its ReplicaSet or ControllerRevision ends. */
  readonly templateHash: string;
  /** Kubernetes' own timestamps, which have whole seconds. */
  readonly reachedMs: Readonly<Record<Milestone, number | undefined>>;
  /** Since when the pod is not ready. */
  readonly unreadyMs: number | undefined;
  /** The end of the grace period of its deletion. */
  readonly deadlineMs: number | undefined;
  readonly finalizers: readonly string[];
  /** The init container that it waits for. */
  readonly initializing: string | undefined;
  readonly containers: readonly ContainerFacts[];
  /** Its scheduler, if that is not the default scheduler and has not acted on the pod. */
  readonly awaitedScheduler: string | undefined;
  readonly unscheduled: Explanation | undefined;
  readonly unready: Explanation | undefined;
  /** True if all its containers are ready. The pod itself need not be. */
  readonly hasReadyContainers: boolean;
  /** The reason why a readiness gate is closed. */
  readonly closedGate: string | undefined;
  /** The names of its containers, if some have succeeded and others still run. */
  readonly partlyDone: { readonly done: string; readonly running: string } | undefined;
  /** Why Kubernetes ended the pod: an eviction, a preemption, a deadline. */
  readonly disruption: Disruption | undefined;
}

const statusFields = ['name', 'ready', 'started', 'restartCount', 'state', 'lastState'];
const probeFields = ['periodSeconds', 'timeoutSeconds', 'failureThreshold', 'terminationGracePeriodSeconds'];

export const podFields = [
  'metadata.finalizers',
  'metadata.deletionGracePeriodSeconds',
  'metadata.annotations.kubernetes',
  'spec.terminationGracePeriodSeconds',
  ...['nodeName', 'restartPolicy', 'schedulerName', 'schedulingGates'].map((name) => `spec.${name}`),
  ...['name', 'image', 'restartPolicy', ...probeFields.map((name) => `livenessProbe.${name}`)].flatMap(
    (name) => [`spec.containers.${name}`, `spec.initContainers.${name}`],
  ),
  'status.phase',
  'status.reason',
  'status.message',
  ...['type', 'status', 'reason', 'message', 'lastTransitionTime'].map((name) => `status.conditions.${name}`),
  ...statusFields.flatMap((name) => [
    `status.containerStatuses.${name}`,
    `status.initContainerStatuses.${name}`,
  ]),
];

/** Most lists of most pods are empty, and share this one. */
const none: readonly never[] = [];

export function readPod(base: ObjectFacts, pod: KubeMap): PodFacts {
  const containers = listAt(pod, 'status', 'containerStatuses');
  const inits = listAt(pod, 'status', 'initContainerStatuses');
  const [scheduled, ready] = [findCondition(pod, 'PodScheduled'), findCondition(pod, 'Ready')];
  const deadlineMs = timeAt(pod, 'metadata', 'deletionTimestamp');
  // Sidecars before it run, too.
  const initializing = inits.findLast(
    (each) => valueAt(each, 'state', 'running') && !isConditionTrue(pod, 'Initialized'),
  );
  const stage = deadlineMs === undefined ? readStage(pod, containers) : 'terminating';
  const summary = summarizePod(pod);
  const troubled = [
    ...inits.flatMap((each) => readContainer(pod, each, 'initContainers', 'init container')),
    ...containers.flatMap((each) =>
      readContainer(pod, each, 'containers', containers.length > 1 ? 'container' : ''),
    ),
  ];
  const isStopped =
    containers.some((each) => isStoppedByDeletion(pod, valueAt(each, 'state', 'terminated'))) &&
    troubled.every(({ hasRecovered }) => hasRecovered);
  const finalizers = textsAt(pod, 'metadata', 'finalizers');
  // With `...base`, V8 builds each pod field by field, which is slower and takes more memory.
  return {
    key: base.key,
    namespace: base.namespace,
    name: base.name,
    uid: base.uid,
    createdMs: base.createdMs,
    owner: base.owner,
    labels: base.labels,
    isSelected: base.isSelected,
    stage,
    status: isStopped && summary.status === 'Error' ? 'Terminating' : summary.status,
    restarts: summary.restarts,
    health: judgePod(pod, summary),
    sinceMs: readSince(pod, stage) ?? base.createdMs,
    crashMs: Math.max(0, ...troubled.map(({ exit }) => exit?.finishedMs ?? 0)) || undefined,
    awaited: readAwaited(pod, containers),
    node: textAt(pod, 'spec', 'nodeName'),
    image: readImage(pod, troubled),
    staticUid: textAt(pod, 'metadata', 'annotations', 'kubernetes.io/config.hash') || undefined,
    templateHash: readTemplateHash(pod),
    reachedMs: {
      scheduled: readTransition(scheduled, 'True'),
      started: readStart(containers),
      ready: readTransition(ready, 'True'),
    },
    unreadyMs: readTransition(ready, 'False'),
    deadlineMs,
    finalizers: finalizers.length === 0 ? none : finalizers,
    initializing: initializing === undefined ? undefined : textAt(initializing, 'name'),
    containers: troubled.length === 0 ? none : troubled,
    awaitedScheduler: findAwaitedScheduler(pod),
    unscheduled: explainFalse(scheduled),
    unready: explainFalse(ready),
    hasReadyContainers:
      areReady(containers) && textAt(findCondition(pod, 'ContainersReady'), 'status') !== 'False',
    closedGate: textAt(ready, 'reason') === 'ReadinessGatesNotReady' ? readClosedGate(pod, ready) : undefined,
    partlyDone: readPartlyDone(containers),
    disruption: readDisruption(pod),
  };
}

function readImage(pod: KubeMap, troubled: readonly ContainerFacts[]): string {
  const failing = troubled.find(({ hasRecovered }) => !hasRecovered);
  return failing === undefined
    ? textAt(listAt(pod, 'spec', 'containers')[0], 'image')
    : (readImages(pod).get(failing.name) ?? '');
}

export const isUnreported = ({ stage, awaited }: PodFacts): boolean =>
  stage === 'starting' && (awaited.step === 'node' || awaited.step === 'kubelet');

const readTemplateHash = (pod: KubeMap): string =>
  textAt(pod, 'metadata', 'labels', 'pod-template-hash') ||
  textAt(pod, 'metadata', 'labels', 'controller-revision-hash');

/** Returns a pod's workload without its ReplicaSet at hand, whose name is the Deployment's and the hash. */
export function guessWorkload({
  owner,
  templateHash,
}: Pick<PodFacts, 'owner' | 'templateHash'>): ObjectName | undefined {
  return owner?.kind === 'ReplicaSet' && owner.name.endsWith(`-${templateHash}`)
    ? { kind: 'Deployment', name: owner.name.slice(0, -templateHash.length - 1) }
    : owner;
}

export const guessWorkloadOfObject = (pod: KubeMap): ObjectName | undefined =>
  guessWorkload({ owner: readOwner(pod), templateHash: readTemplateHash(pod) });

function readStage(pod: KubeMap, containers: readonly KubeTree[]): PodStage {
  const phase = findEndPhase(pod) ?? textAt(pod, 'status', 'phase');
  if (phase === 'Succeeded' || phase === 'Failed') {
    return phase === 'Failed' ? 'failed' : 'succeeded';
  }
  // The condition decides, as for Services and controllers. Without it, the containers do.
  const isReady =
    findCondition(pod, 'Ready') === undefined ? areReady(containers) : isConditionTrue(pod, 'Ready');
  if (isReady || phase === 'Running') {
    return isReady ? 'ready' : 'running';
  }
  return textAt(pod, 'spec', 'nodeName') === '' ? 'pending' : 'starting';
}

function readSince(pod: KubeMap, stage: PodStage): number | undefined {
  const graceMs = numberAt(pod, 'metadata', 'deletionGracePeriodSeconds') * 1_000;
  if (stage === 'terminating') {
    return (timeAt(pod, 'metadata', 'deletionTimestamp') ?? 0) - graceMs;
  }
  const type = stage === 'starting' ? 'PodScheduled' : 'Ready';
  return stage === 'pending' ? undefined : timeAt(findCondition(pod, type), 'lastTransitionTime');
}

function readAwaited(pod: KubeMap, containers: readonly KubeTree[]): StartStep {
  if (textAt(pod, 'spec', 'nodeName') === '') {
    const gates = listAt(pod, 'spec', 'schedulingGates').map((each) => textAt(each, 'name'));
    return gates.length > 0
      ? { step: 'gates', name: gates.join(', ') }
      : { step: 'scheduler', name: textAt(pod, 'spec', 'schedulerName') };
  }
  // The binding of a scheduler sets PodScheduled. Only the kubelet writes the status of containers.
  if (containers.length === 0) {
    return { step: findCondition(pod, 'PodScheduled') === undefined ? 'node' : 'kubelet' };
  }
  if (textAt(findCondition(pod, 'PodReadyToStartContainers'), 'status') === 'False') {
    return { step: 'sandbox' };
  }
  if (containers.some((each) => isSet(valueAt(each, 'state', 'waiting')))) {
    return { step: 'containers' };
  }
  const isStarting = (each: KubeTree): boolean =>
    isSet(valueAt(each, 'state', 'running')) && valueAt(each, 'started') === false;
  return { step: containers.some(isStarting) ? 'startup' : 'readiness' };
}

const areReady = (containers: readonly KubeTree[]): boolean =>
  containers.length > 0 && containers.every((each) => valueAt(each, 'ready') === true);

/** The kubelet's message quotes the types of the gates. Their own conditions say why. */
function readClosedGate(pod: KubeMap, ready: KubeTree | undefined): string {
  const gate = listAt(pod, 'status', 'conditions').find(
    (each) => textAt(each, 'status') !== 'True' && messageAt(ready).includes(`"${textAt(each, 'type')}"`),
  );
  const why = briefMessageAt(gate) || textAt(gate, 'reason');
  return why === '' ? briefMessageAt(ready) : `${why} (${textAt(gate, 'type')})`;
}

function readPartlyDone(containers: readonly KubeTree[]): PodFacts['partlyDone'] {
  if (containers.length < 2) {
    return undefined;
  }
  const [done, running] = ['terminated', 'running'].map((state) =>
    containers
      .filter(
        (each) => isSet(valueAt(each, 'state', state)) && numberAt(each, 'state', state, 'exitCode') === 0,
      )
      .map((each) => textAt(each, 'name'))
      .join(' and '),
  );
  return done && running ? { done, running } : undefined;
}

const readTransition = (condition: KubeTree | undefined, status: string): number | undefined =>
  textAt(condition, 'status') === status ? timeAt(condition, 'lastTransitionTime') : undefined;

const explainFalse = (condition: KubeTree | undefined): Explanation | undefined =>
  textAt(condition, 'status') === 'False'
    ? { reason: textAt(condition, 'reason'), message: briefMessageAt(condition) }
    : undefined;

/** Returns when the last container started. After a restart, the first start is not recorded any more. */
function readStart(containers: readonly KubeTree[]): number | undefined {
  const times = containers.flatMap((each) => {
    const ms =
      timeAt(each, 'state', 'running', 'startedAt') ?? timeAt(each, 'state', 'terminated', 'startedAt');
    return ms === undefined || numberAt(each, 'restartCount') > 0 ? [] : [ms];
  });
  return times.length > 0 && times.length === containers.length ? Math.max(...times) : undefined;
}

/** The kubelet needs a few seconds to report that the containers of a deleted pod have ended. */
const reportSeconds = 5;

/** True if a container ended after the deletion of its pod began. Many programs exit with an error on SIGTERM. */
function isStoppedByDeletion(pod: KubeMap, ended: KubeTree | undefined): boolean {
  const deadlineMs = isSet(ended) ? timeAt(pod, 'metadata', 'deletionTimestamp') : undefined;
  if (deadlineMs === undefined || textAt(ended, 'reason') === 'OOMKilled') {
    return false;
  }
  // The kubelet's final deletion has no grace period, and moves the timestamp to the present. A pod that
  // had failed before its deletion has no grace period either, but the policy Always rules that out.
  const isAlways = textAt(pod, 'spec', 'restartPolicy') === 'Always';
  const longest = isAlways ? numberAt(pod, 'spec', 'terminationGracePeriodSeconds') + reportSeconds : 0;
  const grace = numberAt(pod, 'metadata', 'deletionGracePeriodSeconds') || longest;
  return (timeAt(ended, 'finishedAt') ?? 0) >= deadlineMs - grace * secondMs;
}

const usualWaits: ReadonlySet<string> = new Set(['', 'ContainerCreating', 'PodInitializing']);

function readContainer(
  pod: KubeMap,
  status: KubeTree,
  list: 'containers' | 'initContainers',
  noun: string,
): readonly ContainerFacts[] {
  const name = textAt(status, 'name');
  const spec = listAt(pod, 'spec', list).find((each) => textAt(each, 'name') === name);
  const reason = textAt(status, 'state', 'waiting', 'reason');
  const restarts = numberAt(status, 'restartCount');
  const ended = valueAt(status, 'state', 'terminated');
  const policy =
    textAt(spec, 'restartPolicy') || (list === 'containers' && textAt(pod, 'spec', 'restartPolicy'));
  // A container that must keep running has also failed if it exits with 0.
  const isRestarted = policy === 'Always' && ['Pending', 'Running'].includes(textAt(pod, 'status', 'phase'));
  // The kubelet kills the sidecars of a pod that has ended.
  const isEndedSidecar = list === 'initContainers' && policy === 'Always' && findEndPhase(pod) !== undefined;
  const isStopped = isEndedSidecar || isStoppedByDeletion(pod, ended);
  const hasFailed = !isStopped && (numberAt(ended, 'exitCode') !== 0 || (isSet(ended) && isRestarted));
  if (usualWaits.has(reason) && restarts === 0 && !hasFailed) {
    return [];
  }
  const exit = hasFailed ? ended : valueAt(status, 'lastState', 'terminated');
  return [
    {
      name,
      label: noun && `${noun} ${name}`,
      restarts,
      hasRecovered: valueAt(status, 'ready') === true || (isSet(ended) && !hasFailed),
      runningMs: timeAt(status, 'state', 'running', 'startedAt'),
      loopEndMs: findLoopEndMs(status),
      livenessKillMs: readKillMs(pod, valueAt(spec, 'livenessProbe')),
      waiting: usualWaits.has(reason)
        ? undefined
        : { reason, message: briefMessageAt(status, 'state', 'waiting') },
      exit: isSet(exit) ? readExit(exit) : undefined,
    },
  ];
}

/** Missing fields get the Kubernetes defaults. The kubelet adds a grace period of two seconds after a preStop hook. */
function readKillMs(pod: KubeMap, probe: KubeTree | undefined): number {
  if (!isSet(probe)) {
    return 0;
  }
  const attempt = Math.max(numberAt(probe, 'periodSeconds') || 10, numberAt(probe, 'timeoutSeconds'));
  const grace =
    numberAt(probe, 'terminationGracePeriodSeconds') ||
    numberAt(pod, 'spec', 'terminationGracePeriodSeconds');
  return (attempt * (numberAt(probe, 'failureThreshold') || 3) + grace + 2) * secondMs;
}

const readExit = (exit: KubeTree): ContainerExit => ({
  reason: explainEnd(exit),
  isLost: isLostByRuntime(exit),
  message: briefMessageAt(exit),
  code: numberAt(exit, 'exitCode'),
  startedMs: timeAt(exit, 'startedAt'),
  finishedMs: timeAt(exit, 'finishedAt'),
});

export const missingNodeCause = 'node does not exist';

/** The reasons of the condition DisruptionTarget, in the words that people use. */
const disruptions: ReadonlyMap<string, string> = new Map([
  ['PreemptionByScheduler', 'Preempted'],
  ['EvictionByEvictionAPI', 'Evicted'],
  ['DeletionByTaintManager', 'Evicted'],
  ['DeletionByPodGC', missingNodeCause],
]);

function readDisruption(pod: KubeMap): PodFacts['disruption'] {
  const condition = findCondition(pod, 'DisruptionTarget');
  const atMs = readTransition(condition, 'True');
  const reason = textAt(pod, 'status', 'reason');
  if (reason !== '') {
    return { reason, message: briefMessageAt(pod, 'status'), atMs, isAfterSuccess: false };
  }
  const cause = textAt(condition, 'reason');
  if (textAt(condition, 'status') !== 'True') {
    return undefined;
  }
  const isAfterSuccess = hasSucceededBefore(pod, atMs ?? 0);
  return {
    reason: disruptions.get(cause) ?? cause,
    message: briefMessageAt(condition),
    atMs,
    isAfterSuccess,
  };
}

/** An evicted pod that stops cleanly has the phase Succeeded, too, but only afterwards. */
function hasSucceededBefore(pod: KubeMap, atMs: number): boolean {
  return (
    textAt(pod, 'status', 'phase') === 'Succeeded' &&
    textAt(pod, 'spec', 'restartPolicy') !== 'Always' &&
    listAt(pod, 'status', 'containerStatuses').every(
      (each) => (timeAt(each, 'state', 'terminated', 'finishedAt') ?? atMs) < atMs,
    )
  );
}
