import { isBeingDeleted } from '../codec/deletion.js';
import { isList, isMap, type KubeMap, type KubeTree, listAt, mapAt, textAt, valueAt } from '../codec/tree.js';
import { findEndPhase, judgePod, summarizePod } from './tables/pods.js';
import { findCondition, numberAt } from './tables/read-fields.js';

export type Rating = 'critical' | 'warning' | 'ok';

/** A property of an object that is worth mentioning when it changes. */
export interface Facet {
  readonly label: string;
  /** The property in a word or two. Empty when there is nothing to say. */
  readonly of: (object: KubeMap) => string;
  /** Paths that it describes completely, such as `spec.nodeName`. */
  readonly covers: readonly string[];
  /** True when `of` returns container images, separated by spaces. */
  readonly isImages?: true;
  /** True when `of` returns a sentence, which a change replaces as a whole. */
  readonly isSentence?: true;
  /** The part of the property that has to change, if another facet already tells of the rest. */
  readonly essenceOf?: (object: KubeMap) => string;
  /** Says whether the new value is trouble or the end of trouble. `before` is undefined for a new object. */
  readonly rate?: (after: KubeMap, before: KubeMap | undefined) => Rating | undefined;
}

const text = (value: KubeTree | undefined): string =>
  value === undefined || value === null || isMap(value) || isList(value) ? '' : String(value);

function scalarFacet(label: string, ...path: readonly string[]): Facet {
  return { label, of: (object) => text(valueAt(object, ...path)), covers: [path.join('.')] };
}

/** Two numbers that belong together, such as `1/3`. */
function ratioFacet(label: string, part: readonly string[], whole: readonly string[]): Facet {
  return {
    label,
    of: (object) => {
      const [some, all] = [text(valueAt(object, ...part)), text(valueAt(object, ...whole))];
      return some === '' && all === '' ? '' : `${some || '0'}/${all || '0'}`;
    },
    covers: [part.join('.')],
  };
}

/** A number of pods among the replicas. */
function replicasFacet(label: string, field: string): Facet {
  return {
    ...ratioFacet(label, ['status', field], ['spec', 'replicas']),
    essenceOf: (object) => text(valueAt(object, 'status', field)) || '0',
  };
}

function annotationFacet(label: string, name: string, ...holder: readonly string[]): Facet {
  const path = [...holder, 'metadata', 'annotations'];
  return { label, of: (object) => textAt(object, ...path, name), covers: [`${path.join('.')}[${name}]`] };
}

/** A status whose health depends on the time has no rating: ContainerCreating, or Running after a crash. */
function rateStatus(pod: KubeMap): Rating | undefined {
  const { severity, fromMs, loopEndMs } = judgePod(pod);
  return fromMs === 0 && loopEndMs === undefined ? severity : undefined;
}

function rateReadiness(pod: KubeMap, before: KubeMap | undefined): Rating | undefined {
  if (before === undefined || isBeingDeleted(pod) || findEndPhase(pod) === 'Succeeded') {
    return undefined;
  }
  const { ready, containers } = summarizePod(pod);
  if (ready === containers) {
    return 'ok';
  }
  return ready < summarizePod(before).ready ? 'warning' : undefined;
}

/** Rates a facet by its value. The end of trouble needs an earlier state. */
const withRatings = (facet: Facet, ratings: Readonly<Record<string, Rating>>): Facet => ({
  ...facet,
  rate: (after, before) => {
    const value = facet.of(after);
    const rating = Object.hasOwn(ratings, value) ? ratings[value] : undefined;
    return rating === 'ok' && before === undefined ? undefined : rating;
  },
});

/** The columns STATUS, READY and RESTARTS of `kubectl get pods`. */
const podColumns: readonly Facet[] = [
  { label: 'status', of: (pod) => summarizePod(pod).status, covers: [], rate: rateStatus },
  {
    label: 'ready',
    of: (pod) => {
      const { ready, containers } = summarizePod(pod);
      return `${ready}/${containers}`;
    },
    covers: [],
    rate: rateReadiness,
  },
  {
    label: 'restarts',
    of: (pod) => String(summarizePod(pod).restarts || ''),
    covers: [],
    rate: (_, before) => before && 'warning',
  },
];

function imagesFacet(...path: readonly string[]): Facet {
  return {
    label: 'image',
    of: (object) =>
      listAt(object, ...path)
        .map((container) => textAt(container, 'image'))
        .join(' '),
    covers: [`${path.join('.')}.image`],
    isImages: true,
  };
}

/** The status of a condition: `True`, `False` or `Unknown`. */
function conditionFacet(type: string, label = type): Facet {
  return { label, of: (object) => textAt(findCondition(object, type), 'status'), covers: [] };
}

/** A condition of a node that is shown only when something is wrong. */
function pressureFacet(type: string): Facet {
  const { of, covers } = conditionFacet(type);
  return withRatings(
    { label: type, of: (node) => (of(node) === 'False' ? '' : of(node)), covers },
    { True: 'warning' },
  );
}

function portsFacet(...path: readonly string[]): Facet {
  return {
    label: 'ports',
    of: (object) =>
      listAt(object, ...path)
        .map((port) => text(valueAt(port, 'port')))
        .join(','),
    covers: [],
  };
}

/** The ready endpoints among all. An endpoint without that information counts as ready. */
const sliceReady: Facet = {
  label: 'ready',
  of: (slice) => {
    const endpoints = listAt(slice, 'endpoints');
    const ready = endpoints.filter((each) => isMap(each) && valueAt(each, 'conditions', 'ready') !== false);
    return `${ready.length}/${endpoints.length}`;
  },
  covers: ['endpoints'],
};

const endpointsReady: Facet = {
  label: 'ready',
  of: (endpoints) => {
    const subsets = listAt(endpoints, 'subsets');
    const countAddresses = (name: string): number =>
      subsets.reduce<number>((sum, subset) => sum + listAt(subset, name).length, 0);
    const ready = countAddresses('addresses');
    return `${ready}/${ready + countAddresses('notReadyAddresses')}`;
  },
  covers: ['subsets'],
};

const taints: Facet = {
  label: 'taints',
  of: (node) =>
    listAt(node, 'spec', 'taints')
      .map((taint) => `${textAt(taint, 'key')}:${textAt(taint, 'effect')}`)
      .join(' '),
  covers: ['spec.taints'],
};

const roleRef: Facet = {
  label: 'role',
  of: (binding) => textAt(binding, 'roleRef', 'name'),
  covers: ['roleRef'],
};

const jobState: Facet = {
  label: 'state',
  of: (job) => {
    const done = ['Complete', 'Failed', 'Suspended'].find((type) => conditionFacet(type).of(job) === 'True');
    return done ?? (mapAt(job, 'status').size > 0 ? 'running' : '');
  },
  covers: [],
};

/** Every rollout lowers the number of ready pods, so only the loss of the last pod is rated. */
const readyReplicas: Facet = {
  ...replicasFacet('ready', 'readyReplicas'),
  rate: (after, before) =>
    before && numberAt(after, 'status', 'readyReplicas') === 0 && numberAt(after, 'spec', 'replicas') > 0
      ? 'warning'
      : undefined,
};

const replicas = [scalarFacet('replicas', 'spec', 'replicas'), readyReplicas];
const updated = replicasFacet('updated', 'updatedReplicas');
const templateImages = imagesFacet('spec', 'template', 'spec', 'containers');
const revision = annotationFacet('revision', 'deployment.kubernetes.io/revision');
/** `kubectl rollout restart` sets it. */
const restarted = annotationFacet('restarted', 'kubectl.kubernetes.io/restartedAt', 'spec', 'template');

/** The properties of each kind, the most important first. */
const facetsByKind: Readonly<Record<string, readonly Facet[]>> = {
  Pod: [...podColumns, scalarFacet('node', 'spec', 'nodeName'), imagesFacet('spec', 'containers')],
  Deployment: [...replicas, updated, templateImages, revision, restarted],
  StatefulSet: [...replicas, updated, templateImages, restarted],
  ReplicaSet: [...replicas, templateImages, revision],
  ReplicationController: [...replicas, templateImages],
  DaemonSet: [
    ratioFacet('ready', ['status', 'numberReady'], ['status', 'desiredNumberScheduled']),
    ratioFacet('updated', ['status', 'updatedNumberScheduled'], ['status', 'desiredNumberScheduled']),
    templateImages,
    restarted,
  ],
  Job: [
    withRatings(jobState, { Failed: 'critical', Complete: 'ok' }),
    scalarFacet('active', 'status', 'active'),
    scalarFacet('succeeded', 'status', 'succeeded'),
    {
      ...scalarFacet('failed', 'status', 'failed'),
      rate: (job) => (numberAt(job, 'status', 'failed') > 0 ? 'warning' : undefined),
    },
  ],
  CronJob: [
    scalarFacet('schedule', 'spec', 'schedule'),
    scalarFacet('suspend', 'spec', 'suspend'),
    scalarFacet('last run', 'status', 'lastScheduleTime'),
  ],
  Node: [
    withRatings(conditionFacet('Ready', 'ready'), { True: 'ok', False: 'critical', Unknown: 'critical' }),
    scalarFacet('unschedulable', 'spec', 'unschedulable'),
    ...['MemoryPressure', 'DiskPressure', 'PIDPressure', 'NetworkUnavailable'].map(pressureFacet),
    taints,
    scalarFacet('kubelet', 'status', 'nodeInfo', 'kubeletVersion'),
  ],
  Namespace: [scalarFacet('phase', 'status', 'phase')],
  PersistentVolume: [
    scalarFacet('phase', 'status', 'phase'),
    scalarFacet('claim', 'spec', 'claimRef', 'name'),
    scalarFacet('capacity', 'spec', 'capacity', 'storage'),
  ],
  PersistentVolumeClaim: [
    scalarFacet('phase', 'status', 'phase'),
    scalarFacet('volume', 'spec', 'volumeName'),
    scalarFacet('capacity', 'status', 'capacity', 'storage'),
  ],
  Service: [
    scalarFacet('type', 'spec', 'type'),
    scalarFacet('clusterIP', 'spec', 'clusterIP'),
    portsFacet('spec', 'ports'),
  ],
  EndpointSlice: [sliceReady, { ...portsFacet('ports'), covers: ['ports'] }],
  Endpoints: [endpointsReady],
  Lease: [scalarFacet('holder', 'spec', 'holderIdentity')],
  HorizontalPodAutoscaler: [
    ratioFacet('replicas', ['status', 'currentReplicas'], ['status', 'desiredReplicas']),
    scalarFacet('min', 'spec', 'minReplicas'),
    scalarFacet('max', 'spec', 'maxReplicas'),
  ],
  Event: [
    {
      ...scalarFacet('reason', 'reason'),
      rate: (event) => (textAt(event, 'type') === 'Warning' ? 'warning' : undefined),
    },
    scalarFacet('count', 'count'),
    { ...scalarFacet('message', 'message'), isSentence: true },
  ],
  RoleBinding: [roleRef],
  ClusterRoleBinding: [roleRef],
  APIService: [withRatings(conditionFacet('Available', 'available'), { True: 'ok', False: 'warning' })],
  CustomResourceDefinition: [conditionFacet('Established', 'established')],
  CertificateSigningRequest: [conditionFacet('Approved', 'approved'), conditionFacet('Denied', 'denied')],
};

const ready = withRatings(conditionFacet('Ready', 'ready'), { True: 'ok', False: 'warning' });

/** Returns the properties to show for a kind. For an unknown kind that is whether the object is ready. */
export function facetsOf(kind: string): readonly Facet[] {
  return Object.hasOwn(facetsByKind, kind) ? (facetsByKind[kind] ?? []) : [ready];
}
