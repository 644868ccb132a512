import { isBeingDeleted } from '../../codec/deletion.js';
import { type KubeMap, type KubeTree, listAt, mapAt, textAt, valueAt } from '../../codec/tree.js';
import { findLoopEndMs, mayLoop, presentRunField, previousRunFields } from '../crash-loop.js';
import { defineTable, nameOf, type ObjectTable } from './object-table.js';
import {
  ageOf,
  ageSince,
  findCondition,
  findLateDeletionMs,
  isConditionTrue,
  isSet,
  numberAt,
} from './read-fields.js';

/** The state of a pod’s containers as a row shows it. */
export interface PodSummary {
  /** `Running`, `CrashLoopBackOff`, `Init:1/2`. */
  readonly status: string;
  readonly ready: number;
  readonly containers: number;
  readonly restarts: number;
  /** When the last container that restarted had ended; empty when that is not known. */
  readonly lastRestart: string;
}

/** No field has this name: it selects a message without reading what is in it, which takes a while for thousands of pods. */
const nothing = 'nothing';

const containerFields = [
  'ready',
  `state.running.${nothing}`,
  'state.waiting.reason',
  'state.terminated.reason',
  'state.terminated.exitCode',
  'state.terminated.signal',
  ...previousRunFields,
];

/** Health needs these of every pod. Narrow rows do not, and are made faster without them. */
export const podHealthFields = ['status.conditions.type', 'status.conditions.status'];

export const podTable: ObjectTable = defineTable({
  columns: 'Name, Ready, Status, Restarts, Age, +IP, +Node, +Nominated Node, +Readiness Gates',
  reads: [
    `spec.containers.${nothing}`,
    'spec.restartPolicy',
    'spec.initContainers.name',
    'spec.initContainers.restartPolicy',
    'status.phase',
    'status.reason',
    // These say which of the init containers continue running.
    'status.initContainerStatuses.name',
    'status.initContainerStatuses.started',
    ...['containerStatuses', 'initContainerStatuses'].flatMap((list) =>
      containerFields.map((field) => `status.${list}.${field}`),
    ),
  ],
  wideReads: [
    'spec.nodeName',
    'spec.readinessGates',
    'status.podIPs',
    'status.nominatedNodeName',
    ...podHealthFields,
  ],
  readsMore: {
    fields: [
      ...['type', 'status', 'reason'].map((field) => `status.conditions.${field}`),
      ...['name', 'restartPolicy', 'restartPolicyRules'].map((field) => `spec.containers.${field}`),
      'status.containerStatuses.name',
      ...['containerStatuses', 'initContainerStatuses'].map((list) => `status.${list}.${presentRunField}`),
    ],
    isNeeded: needsMore,
  },
  cells: (pod, nowMs) => {
    const { status, ready, containers, restarts, lastRestart } = summarizePod(pod);
    return [
      nameOf(pod),
      `${ready}/${containers}`,
      status,
      restarts === 0 || lastRestart === ''
        ? String(restarts)
        : `${restarts} (${ageSince(lastRestart, nowMs)} ago)`,
      ageOf(pod, nowMs),
      textAt(listAt(pod, 'status', 'podIPs')[0], 'ip') || '<none>',
      textAt(pod, 'spec', 'nodeName') || '<none>',
      textAt(pod, 'status', 'nominatedNodeName') || '<none>',
      formatReadinessGates(pod),
    ];
  },
  isHealthy: (pod, nowMs) => ratePod(judgePod(pod), nowMs) === undefined,
  severityOf: (pod) => judgePod(pod).severity,
});

/** The conditions and restart rules of a pod whose containers just run say nothing more. */
function needsMore(pod: KubeMap): boolean {
  const containers = listAt(pod, 'status', 'containerStatuses');
  return (
    containers.length === 0 ||
    containers.some((container) => isSet(valueAt(container, 'state', 'terminated')) || mayLoop(container)) ||
    listAt(pod, 'status', 'initContainerStatuses').length > 0 ||
    listAt(pod, 'spec', 'readinessGates').length > 0
  );
}

/** A pod that takes longer to start is unhealthy. */
const startGraceMs = 120_000;
const startingStatus = /^(?:Pending|ContainerCreating|PodInitializing|Init:\d+\/\d+|Running)$/u;

/** These pods wait for something outside them, or lost their node. No container of theirs is known to fail. */
const waitingStatus = /^(?:SchedulingGated|NotReady|NodeLost|Unknown)$/u;

/** Decides the colour of a pod on every screen. */
export interface PodHealth {
  /** `critical` if the pod fails, and `warning` if it waits. */
  readonly severity: 'critical' | 'warning';
  /** The pod is unhealthy from this wall time on, if it stays as it is. Undefined for never. */
  readonly fromMs: number | undefined;
  /** Set for a ready pod in a crash loop. It is healthy after this wall time, if it stays as it is. */
  readonly loopEndMs?: number | undefined;
}

export function judgePod(pod: KubeMap, { status, ready, containers } = summarizePod(pod)): PodHealth {
  if (isBeingDeleted(pod)) {
    return { severity: 'warning', fromMs: findLateDeletionMs(pod) + 1 };
  }
  // A closed readiness gate or a lost node takes a pod out of its Services, although its containers are ready.
  const isReady = ready === containers && textAt(findCondition(pod, 'Ready'), 'status') !== 'False';
  if (findEndPhase(pod) === 'Succeeded') {
    return healthy;
  }
  if (status === 'Running' && isReady) {
    return judgeReadyPod(pod);
  }
  if (startingStatus.test(status)) {
    const createdMs = Date.parse(textAt(pod, 'metadata', 'creationTimestamp'));
    return { severity: 'warning', fromMs: createdMs + startGraceMs || 0 };
  }
  return { severity: waitingStatus.test(status) ? 'warning' : 'critical', fromMs: 0 };
}

function judgeReadyPod(pod: KubeMap): PodHealth {
  let loopEndMs = 0;
  for (const list of ['containerStatuses', 'initContainerStatuses']) {
    for (const container of listAt(pod, 'status', list)) {
      loopEndMs = Math.max(loopEndMs, findLoopEndMs(container) ?? 0);
    }
  }
  return loopEndMs === 0 ? healthy : { severity: 'critical', fromMs: 0, loopEndMs };
}

/** Undefined unless the pod has ended. Its phase follows its containers only after the kubelet has stopped the sidecars. */
export function findEndPhase(pod: KubeMap): 'Succeeded' | 'Failed' | undefined {
  const phase = textAt(pod, 'status', 'phase');
  if (phase === 'Succeeded' || phase === 'Failed') {
    return phase;
  }
  const statuses = listAt(pod, 'status', 'containerStatuses');
  if (statuses.length === 0 || !statuses.every((status) => hasEnded(pod, status))) {
    return undefined;
  }
  return statuses.every((status) => numberAt(status, 'state', 'terminated', 'exitCode') === 0)
    ? 'Succeeded'
    : 'Failed';
}

/** True if the kubelet will not restart the container. Its own rules come first, then its own policy, then the pod's. */
function hasEnded(pod: KubeMap, status: KubeTree): boolean {
  const end = valueAt(status, 'state', 'terminated');
  if (!isSet(end) || textAt(end, 'reason') === 'RestartingAllContainers') {
    return false;
  }
  const code = numberAt(end, 'exitCode');
  const spec = listAt(pod, 'spec', 'containers').find(
    (each) => textAt(each, 'name') === textAt(status, 'name'),
  );
  // The action of every rule is a restart.
  const hasRule = listAt(spec, 'restartPolicyRules').some((rule) => {
    const isListed = listAt(rule, 'exitCodes', 'values').some((value) => numberAt(value) === code);
    return textAt(rule, 'exitCodes', 'operator') === (isListed ? 'In' : 'NotIn');
  });
  const policy = textAt(spec, 'restartPolicy') || textAt(pod, 'spec', 'restartPolicy');
  return !hasRule && (policy === 'Never' || (policy === 'OnFailure' && code === 0));
}

const healthy: PodHealth = { severity: 'warning', fromMs: undefined };

/** Returns undefined while the pod is healthy. */
export function ratePod(
  { severity, fromMs, loopEndMs }: PodHealth,
  nowMs: number,
): PodHealth['severity'] | undefined {
  const hasBegun = fromMs !== undefined && nowMs >= fromMs;
  const isOver = loopEndMs !== undefined && nowMs > loopEndMs;
  return hasBegun && !isOver ? severity : undefined;
}

function formatReadinessGates(pod: KubeMap): string {
  const gates = listAt(pod, 'spec', 'readinessGates');
  if (gates.length === 0) {
    return '<none>';
  }
  const open = gates.filter((gate) => isConditionTrue(pod, textAt(gate, 'conditionType')));
  return `${open.length}/${gates.length}`;
}

/** Counts over containers, in the order in which an API server adds them up. */
class Tally {
  ready = 0;
  restarts = 0;
  lastRestart = '';

  addRestarts(container: KubeTree): void {
    this.restarts += numberAt(container, 'restartCount');
    const ended = textAt(container, 'lastState', 'terminated', 'finishedAt');
    // RFC 3339 in UTC sorts as text.
    if (ended > this.lastRestart) {
      this.lastRestart = ended;
    }
  }
}

/** Summarizes a pod as `kubectl get pods` does, by the rules of the API server. */
export function summarizePod(pod: KubeMap): PodSummary {
  const initContainers = listAt(pod, 'spec', 'initContainers');
  const sidecars = initContainers.length === 0 ? noNames : findSidecars(initContainers);
  const { initializing, all, ofSidecars } = tallyInitContainers(pod, sidecars, initContainers.length);
  const isInitialized = initializing === undefined || isConditionTrue(pod, 'Initialized');
  const tally = isInitialized ? ofSidecars : all;
  const waiting = isInitialized ? tallyContainers(pod, tally) : undefined;
  return {
    status: endingStatus(pod) ?? waiting ?? initializing ?? podReason(pod),
    ready: tally.ready,
    containers: listAt(pod, 'spec', 'containers').length + sidecars.size,
    restarts: tally.restarts,
    lastRestart: tally.lastRestart,
  };
}

/** Most pods have no init containers. */
const noNames: ReadonlySet<string> = new Set();

function podReason(pod: KubeMap): string {
  const isGated = textAt(findCondition(pod, 'PodScheduled'), 'reason') === 'SchedulingGated';
  return isGated ? 'SchedulingGated' : textAt(pod, 'status', 'reason') || textAt(pod, 'status', 'phase');
}

function endingStatus(pod: KubeMap): string | undefined {
  if (!isBeingDeleted(pod)) {
    return undefined;
  }
  if (textAt(pod, 'status', 'reason') === 'NodeLost') {
    return 'Unknown';
  }
  return ['Succeeded', 'Failed'].includes(textAt(pod, 'status', 'phase')) ? undefined : 'Terminating';
}

/** Init containers up to the first that is not done, and what that container waits for. */
function tallyInitContainers(pod: KubeMap, sidecars: ReadonlySet<string>, count: number) {
  const all = new Tally();
  const containers = listAt(pod, 'status', 'initContainerStatuses');
  if (containers.length === 0) {
    return { initializing: undefined, all, ofSidecars: all };
  }
  const ofSidecars = new Tally();
  for (const [index, container] of containers.entries()) {
    const isSidecar = sidecars.has(textAt(container, 'name'));
    all.addRestarts(container);
    if (isSidecar) {
      ofSidecars.addRestarts(container);
    }
    const state = mapAt(container, 'state');
    const ended = state.get('terminated');
    if (isSet(ended) && numberAt(ended, 'exitCode') === 0) {
      continue;
    }
    if (isSidecar && valueAt(container, 'started') === true) {
      const ready = valueAt(container, 'ready') === true ? 1 : 0;
      all.ready += ready;
      ofSidecars.ready += ready;
      continue;
    }
    const reason = textAt(state, 'waiting', 'reason');
    const waiting = reason === '' || reason === 'PodInitializing' ? `${index}/${count}` : reason;
    return { initializing: `Init:${endReason(state) ?? waiting}`, all, ofSidecars };
  }
  return { initializing: undefined, all, ofSidecars };
}

/** Why a container in this state ended; undefined while it has not. */
function endReason(state: KubeMap): string | undefined {
  const ended = state.get('terminated');
  if (!isSet(ended)) {
    return undefined;
  }
  const signal = numberAt(ended, 'signal');
  return (
    textAt(ended, 'reason') || (signal === 0 ? `ExitCode:${numberAt(ended, 'exitCode')}` : `Signal:${signal}`)
  );
}

/**
 * Adds the containers to `tally`. Returns what the first of them waits for or why it ended; undefined when
 * all run. A first container that completed does not hide a container that failed; API servers before 1.35
 * show `Completed` then.
 */
function tallyContainers(pod: KubeMap, tally: Tally): string | undefined {
  let status: string | undefined;
  let failure: string | undefined;
  let hasRunning = false;
  for (const container of listAt(pod, 'status', 'containerStatuses').toReversed()) {
    tally.addRestarts(container);
    const state = mapAt(container, 'state');
    const reason = textAt(state, 'waiting', 'reason') || endReason(state);
    if (reason !== undefined) {
      status = reason;
      failure = numberAt(state, 'terminated', 'exitCode') === 0 ? failure : reason;
    } else if (valueAt(container, 'ready') === true && state.has('running')) {
      hasRunning = true;
      tally.ready += 1;
    }
  }
  if (status !== 'Completed') {
    return status;
  }
  if (hasRunning && isConditionTrue(pod, 'Ready')) {
    return 'Running';
  }
  return failure ?? (hasRunning ? 'NotReady' : status);
}

/** The names of the init containers that continue running. */
function findSidecars(initContainers: readonly KubeTree[]): ReadonlySet<string> {
  return new Set(
    initContainers.flatMap((each) =>
      textAt(each, 'restartPolicy') === 'Always' ? [textAt(each, 'name')] : [],
    ),
  );
}
