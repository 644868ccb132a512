import { type KubeMap, listAt, textAt, valueAt } from '../codec/tree.js';
import { findCondition, isConditionTrue, isSet, numberAt } from '../objects/tables/read-fields.js';
import { briefMessageAt, type Images, type ObjectFacts, readImages, timeAt } from './object-facts.js';
import type { Explanation } from './pod-facts.js';
import { readScaler, type Scaler } from './scaling.js';

/** The numbers that `kubectl get` prints. For a Job, `ready` counts completions. */
export interface Replicas {
  readonly desired: number;
  readonly ready: number;
}

export interface TemplateWriter {
  readonly name: string;
  readonly atMs: number;
}

/** A Deployment, ReplicaSet, StatefulSet, DaemonSet, Job or CronJob, or a ControllerRevision. */
export interface WorkloadFacts extends ObjectFacts {
  readonly kind: string;
  readonly images: Images;
  /** The place of a ReplicaSet or ControllerRevision among the templates of its owner. */
  readonly revision: number;
  readonly replicas: Replicas;
  /** The manager of the pod template that wrote last. That write may have changed other fields. */
  readonly writer: TemplateWriter | undefined;
  readonly scaler: Scaler | undefined;
  /** When the last rollout of a Deployment made progress. Scaling does not change it. */
  readonly progressedMs: number | undefined;
  /** Why its controller leaves old pods alone: `paused`, `OnDelete`, `partition 2`. */
  readonly hold: string | undefined;
  readonly failure: (Explanation & { readonly atMs: number | undefined }) | undefined;
  readonly isFinished: boolean;
  /** Since when its spec is newer than the spec that its controller has observed. */
  readonly unobservedMs: number | undefined;
  /** For a StatefulSet that starts its pods in order: the last version that all of them had. */
  readonly ordered: { readonly currentRevision: string } | undefined;
  /** When a Job of a CronJob last succeeded. */
  readonly succeededMs: number | undefined;
  /** The Jobs that must end before a CronJob starts another. */
  readonly awaitedJobs: readonly string[];
}

export const revisionAnnotation = 'deployment.kubernetes.io/revision';

export const versionFields = [
  'metadata.annotations.deployment',
  'revision',
  'data',
  'spec.replicas',
  'status',
  ...['containers', 'initContainers'].flatMap((list) =>
    ['name', 'image'].map((name) => `spec.template.spec.${list}.${name}`),
  ),
];

export const workloadFields = [
  ...versionFields,
  'metadata.managedFields',
  'metadata.generation',
  ...['paused', 'suspend', 'completions', 'updateStrategy', 'podManagementPolicy', 'concurrencyPolicy'].map(
    (name) => `spec.${name}`,
  ),
];

export function readWorkload(base: ObjectFacts, kind: string, object: KubeMap): WorkloadFacts {
  return {
    ...base,
    kind,
    images: readImages(valueAt(object, 'spec', 'template') ?? valueAt(object, 'data', 'spec', 'template')),
    revision:
      numberAt(object, 'revision') ||
      Number(textAt(object, 'metadata', 'annotations', revisionAnnotation)) ||
      0,
    replicas: readReplicas(kind, object),
    writer: readTemplateWriter(object),
    scaler: readScaler(object),
    progressedMs: timeAt(findCondition(object, 'Progressing'), 'lastUpdateTime'),
    hold: readHold(object),
    failure: readFailure(object),
    isFinished: isConditionTrue(object, 'Complete') || isConditionTrue(object, 'Failed'),
    unobservedMs: observingKinds.has(kind) ? readUnobserved(object) : undefined,
    ordered:
      kind === 'StatefulSet' && textAt(object, 'spec', 'podManagementPolicy') !== 'Parallel'
        ? { currentRevision: textAt(object, 'status', 'currentRevision') }
        : undefined,
    succeededMs: timeAt(object, 'status', 'lastSuccessfulTime'),
    awaitedJobs:
      textAt(object, 'spec', 'concurrencyPolicy') === 'Forbid'
        ? listAt(object, 'status', 'active').map((each) => textAt(each, 'name'))
        : [],
  };
}

const observingKinds: ReadonlySet<string> = new Set(['Deployment', 'StatefulSet', 'DaemonSet']);

/** Returns the last recorded write of the spec. Scaling records no time, so the change may be later. */
function readUnobserved(object: KubeMap): number | undefined {
  if (numberAt(object, 'metadata', 'generation') <= numberAt(object, 'status', 'observedGeneration')) {
    return undefined;
  }
  return listAt(object, 'metadata', 'managedFields')
    .filter((entry) => isSet(valueAt(entry, 'fieldsV1', 'f:spec')))
    .reduce<number>(
      (ms, entry) => Math.max(ms, timeAt(entry, 'time') ?? 0),
      timeAt(object, 'metadata', 'creationTimestamp') ?? 0,
    );
}

function readReplicas(kind: string, object: KubeMap): Replicas {
  const status = (name: string): number => numberAt(object, 'status', name);
  const spec = (name: string): number =>
    isSet(valueAt(object, 'spec', name)) ? numberAt(object, 'spec', name) : 1;
  switch (kind) {
    case 'DaemonSet':
      return { desired: status('desiredNumberScheduled'), ready: status('numberReady') };
    case 'CronJob':
      return { desired: 0, ready: 0 };
    case 'Job':
      return { desired: spec('completions'), ready: status('succeeded') };
    default:
      return { desired: spec('replicas'), ready: status('readyReplicas') };
  }
}

export function readTemplateWriter(object: KubeMap): TemplateWriter | undefined {
  return listAt(object, 'metadata', 'managedFields')
    .filter((entry) => isSet(valueAt(entry, 'fieldsV1', 'f:spec', 'f:template')))
    .map((entry) => ({ name: textAt(entry, 'manager'), atMs: timeAt(entry, 'time') ?? 0 }))
    .toSorted((one, other) => one.atMs - other.atMs)
    .at(-1);
}

function readHold(object: KubeMap): string | undefined {
  const partition = numberAt(object, 'spec', 'updateStrategy', 'rollingUpdate', 'partition');
  if (partition > 0) {
    return `partition ${partition}`;
  }
  if (textAt(object, 'spec', 'updateStrategy', 'type') === 'OnDelete') {
    return 'OnDelete';
  }
  if (valueAt(object, 'spec', 'suspend') === true) {
    return 'suspended';
  }
  return valueAt(object, 'spec', 'paused') === true ? 'paused' : undefined;
}

const failingConditions = [
  ['ReplicaFailure', 'True'],
  ['Failed', 'True'],
  ['Progressing', 'False'],
] as const;

function readFailure(object: KubeMap): WorkloadFacts['failure'] {
  const condition = failingConditions
    .flatMap(([type, status]) =>
      [findCondition(object, type)].filter((each) => textAt(each, 'status') === status),
    )
    .at(0);
  return condition === undefined
    ? undefined
    : {
        reason: textAt(condition, 'reason'),
        message: briefMessageAt(condition),
        atMs: timeAt(condition, 'lastTransitionTime'),
      };
}
