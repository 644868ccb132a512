import { type KubeMap, listAt, textAt, valueAt } from '../codec/tree.js';
import { findCondition, isConditionTrue, isSet, numberAt } from '../objects/tables/read-fields.js';
import { type Images, messageAt, type ObjectFacts, readImages, timeAt } from './object-facts.js';
import type { Explanation } from './pod-facts.js';

/** The numbers that `kubectl get` prints. For a Job, `ready` counts completions. */
export interface Replicas {
  readonly desired: number;
  readonly ready: number;
}

export interface TemplateWriter {
  readonly name: string;
  readonly atMs: number;
}

/** A Deployment, ReplicaSet, StatefulSet, DaemonSet or Job, or a ControllerRevision. */
export interface WorkloadFacts extends ObjectFacts {
  readonly kind: string;
  readonly images: Images;
  /** The place of a ReplicaSet or ControllerRevision among the templates of its owner. */
  readonly revision: number;
  readonly replicas: Replicas;
  /** The manager of the pod template that wrote last. That write may have changed other fields. */
  readonly writer: TemplateWriter | undefined;
  /** When the last rollout of a Deployment made progress. Scaling does not change it. */
  readonly progressedMs: number | undefined;
  /** Why its controller leaves old pods alone: `paused`, `OnDelete`, `partition 2`. */
  readonly hold: string | undefined;
  readonly failure: (Explanation & { readonly atMs: number | undefined }) | undefined;
  readonly isFinished: boolean;
}

const revisionAnnotation = 'deployment.kubernetes.io/revision';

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
  ...['paused', 'suspend', 'completions', 'updateStrategy'].map((name) => `spec.${name}`),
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
    progressedMs: timeAt(findCondition(object, 'Progressing'), 'lastUpdateTime'),
    hold: readHold(object),
    failure: readFailure(object),
    isFinished: isConditionTrue(object, 'Complete') || isConditionTrue(object, 'Failed'),
  };
}

function readReplicas(kind: string, object: KubeMap): Replicas {
  const status = (name: string): number => numberAt(object, 'status', name);
  const spec = (name: string): number =>
    isSet(valueAt(object, 'spec', name)) ? numberAt(object, 'spec', name) : 1;
  switch (kind) {
    case 'DaemonSet':
      return { desired: status('desiredNumberScheduled'), ready: status('numberReady') };
    case 'Job':
      return { desired: spec('completions'), ready: status('succeeded') };
    default:
      return { desired: spec('replicas'), ready: status('readyReplicas') };
  }
}

function readTemplateWriter(object: KubeMap): TemplateWriter | undefined {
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
        message: messageAt(condition),
        atMs: timeAt(condition, 'lastTransitionTime'),
      };
}
