import { workers } from './control-plane.js';
import {
  buildEntry,
  buildMetadata,
  type DemoEntry,
  deriveLetters,
  deriveUid,
  formatTime,
  recordWrite,
  referToOwner,
} from './entry.js';
import { buildContainers, controllerManager, labelPods, nameReplicaSet, type Workload } from './workloads.js';

interface Termination {
  readonly reason: 'Completed' | 'OOMKilled';
  readonly exitCode: number;
  readonly startedAt: string;
  readonly finishedAt: string;
}

export type ContainerState =
  | { readonly waiting: { readonly reason: string; readonly message?: string } }
  | { readonly running: { readonly startedAt: string } }
  | { readonly terminated: Termination };

/** The kubelet's report about a pod. */
interface PodReport {
  readonly atMs: number;
  readonly phase: 'Pending' | 'Running' | 'Succeeded';
  readonly state: ContainerState;
  readonly lastState?: ContainerState;
  readonly restartCount?: number;
  readonly isReady: boolean;
  /** When `isReady` last changed. */
  readonly sinceMs: number;
}

export interface DemoPod {
  readonly workload: Workload;
  /** Its number among the pods of its ReplicaSet. */
  readonly index: number;
  readonly createdMs: number;
  readonly isScheduled: boolean;
  readonly report?: PodReport;
  readonly deletedMs?: number;
}

const gracePeriodSeconds = 30;

export function namePod({ workload, index }: DemoPod): string {
  const suffix = deriveLetters(`${workload.image} ${index}`, 'bcdfghjklmnpqrstvwxz2456789', 5);
  return `${nameReplicaSet(workload)}-${suffix}`;
}

const locateNode = ({ workload, index }: DemoPod): number => (workload.revision + index) % workers.length;

export const nameNode = (pod: DemoPod): string => workers[locateNode(pod)] ?? workers[0];

function buildCondition(type: string, isTrue: boolean, sinceMs: number) {
  return { type, status: isTrue ? 'True' : 'False', lastTransitionTime: formatTime(sinceMs) };
}

function buildReportedStatus(pod: DemoPod, report: PodReport) {
  const { phase, state, lastState = {}, restartCount = 0, isReady, sinceMs } = report;
  const { name, image } = pod.workload;
  const host = (Number.parseInt(deriveUid(namePod(pod)).slice(0, 4), 16) % 250) + 2;
  return {
    phase,
    conditions: ['Ready', 'ContainersReady'].map((type) => buildCondition(type, isReady, sinceMs)),
    podIP: phase === 'Pending' ? undefined : `10.1.${locateNode(pod) + 1}.${host}`,
    startTime: formatTime(pod.createdMs),
    containerStatuses: [
      { name, image, state, lastState, ready: isReady, started: 'running' in state, restartCount },
    ],
  };
}

function markDeletion({ deletedMs }: DemoPod) {
  return deletedMs === undefined
    ? {}
    : {
        deletionTimestamp: formatTime(deletedMs + gracePeriodSeconds * 1_000),
        deletionGracePeriodSeconds: gracePeriodSeconds,
      };
}

/** A binding and a deletion leave `managedFields` as they are, as in Kubernetes. */
export function buildPod(pod: DemoPod): DemoEntry {
  const { workload, createdMs, isScheduled, report } = pod;
  const [name, owner] = [namePod(pod), nameReplicaSet(workload)];
  const metadata = {
    generateName: `${owner}-`,
    labels: labelPods(workload),
    ownerReferences: [referToOwner('ReplicaSet', owner)],
  };
  const spec = {
    containers: buildContainers(workload),
    restartPolicy: 'Always',
    schedulerName: 'default-scheduler',
  };
  const status = report && buildReportedStatus(pod, report);
  const managedFields = [
    recordWrite(controllerManager, createdMs, 'v1', { metadata, spec }),
    ...(report === undefined ? [] : [recordWrite('kubelet', report.atMs, 'v1', { status })]),
  ];
  const conditions = [...(status?.conditions ?? []), buildCondition('PodScheduled', true, createdMs)];
  return buildEntry(`pods/${workload.namespace}/${name}`, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      ...buildMetadata(name, createdMs, workload.namespace),
      ...markDeletion(pod),
      ...metadata,
      managedFields,
    },
    spec: isScheduled ? { ...spec, nodeName: nameNode(pod) } : spec,
    status: isScheduled ? { phase: 'Pending', ...status, conditions } : { phase: 'Pending' },
  });
}

const reporters = {
  Scheduled: 'default-scheduler',
  Started: 'kubelet',
  Killing: 'kubelet',
  BackOff: 'kubelet',
} as const;

/** Kubernetes keeps an Event for an hour. Here its end is seen sooner. */
const eventTtlSeconds = 120;

export function buildEvent(
  pod: DemoPod,
  reason: keyof typeof reporters,
  message: string,
  atMs: number,
): DemoEntry {
  const { namespace } = pod.workload;
  const podName = namePod(pod);
  const name = `${podName}.${(BigInt(Math.round(atMs)) * 1_000_000n).toString(16)}`;
  const component = reporters[reason];
  const entry = buildEntry(`events/${namespace}/${name}`, {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: buildMetadata(name, atMs, namespace),
    involvedObject: { apiVersion: 'v1', kind: 'Pod', namespace, name: podName, uid: deriveUid(podName) },
    reason,
    message,
    source: { component, host: component === 'kubelet' ? nameNode(pod) : undefined },
    firstTimestamp: formatTime(atMs),
    lastTimestamp: formatTime(atMs),
    count: 1,
    type: reason === 'BackOff' ? 'Warning' : 'Normal',
    reportingComponent: component,
  });
  return { ...entry, ttlSeconds: eventTtlSeconds };
}
