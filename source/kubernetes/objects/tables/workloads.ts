import { isBeingDeleted } from '../../codec/deletion.js';
import { type KubeMap, type KubeTree, listAt, mapAt, textAt, valueAt } from '../../codec/tree.js';
import { type Cell, defineTable, nameOf, type ObjectTable } from './object-table.js';
import {
  ageOf,
  ageSince,
  formatTableAge,
  isConditionTrue,
  isSet,
  joinSome,
  numberAt,
} from './read-fields.js';
import { formatLabels, formatSelector } from './selector-text.js';

/** The tables of everything that runs pods: deployments, jobs and their like. */

const containerColumns = '+Containers, +Images';
const templateColumns = `${containerColumns}, +Selector`;

const readContainers = (path: string): readonly string[] => [
  `${path}.spec.containers.name`,
  `${path}.spec.containers.image`,
];
const templateFields = ['spec.selector', ...readContainers('spec.template')];

/** Names and images of the containers of a pod template, each in one cell. */
function containerCells(template: KubeTree | undefined): readonly [names: string, images: string] {
  const containers = listAt(template, 'spec', 'containers');
  const join = (field: string): string => containers.map((container) => textAt(container, field)).join(',');
  return [join('name'), join('image')];
}

const selectorCell = (spec: KubeTree | undefined): string =>
  formatSelector(valueAt(spec, 'selector')) || '<none>';

const templateCells = (object: KubeMap): readonly Cell[] => [
  ...containerCells(valueAt(object, 'spec', 'template')),
  selectorCell(valueAt(object, 'spec')),
];

const hasReplicas = (object: KubeMap): boolean =>
  numberAt(object, 'status', 'readyReplicas') >= numberAt(object, 'spec', 'replicas');

const readyOfWanted = (object: KubeMap): string =>
  `${numberAt(object, 'status', 'readyReplicas')}/${numberAt(object, 'spec', 'replicas')}`;

const deployments = defineTable({
  columns: `Name, Ready, Up-to-date, Available, Age, ${templateColumns}`,
  reads: ['spec.replicas', 'status.readyReplicas', 'status.updatedReplicas', 'status.availableReplicas'],
  wideReads: templateFields,
  cells: (object, nowMs) => [
    nameOf(object),
    readyOfWanted(object),
    numberAt(object, 'status', 'updatedReplicas'),
    numberAt(object, 'status', 'availableReplicas'),
    ageOf(object, nowMs),
    ...containerCells(valueAt(object, 'spec', 'template')),
    formatSelector(valueAt(object, 'spec', 'selector')),
  ],
  isHealthy: hasReplicas,
});

const replicaSets = defineTable({
  columns: `Name, Desired:integer, Current:integer, Ready:integer, Age, ${templateColumns}`,
  reads: ['spec.replicas', 'status.replicas', 'status.readyReplicas'],
  wideReads: templateFields,
  cells: (object, nowMs) => [
    nameOf(object),
    numberAt(object, 'spec', 'replicas'),
    numberAt(object, 'status', 'replicas'),
    numberAt(object, 'status', 'readyReplicas'),
    ageOf(object, nowMs),
    ...templateCells(object),
  ],
  isHealthy: hasReplicas,
});

/** As replica sets, but their selector is a plain map of labels. */
const replicationControllers: ObjectTable = {
  ...replicaSets,
  cells: (object, nowMs) => [
    ...replicaSets.cells(object, nowMs).slice(0, -1),
    formatLabels(valueAt(object, 'spec', 'selector')),
  ],
};

const statefulSets = defineTable({
  columns: `Name, Ready, Age, ${containerColumns}`,
  reads: ['spec.replicas', 'status.readyReplicas'],
  wideReads: templateFields,
  cells: (object, nowMs) => [
    nameOf(object),
    readyOfWanted(object),
    ageOf(object, nowMs),
    ...containerCells(valueAt(object, 'spec', 'template')),
  ],
  isHealthy: hasReplicas,
});

const daemonSets = defineTable({
  columns:
    'Name, Desired:integer, Current:integer, Ready:integer, Up-to-date:integer, Available:integer, ' +
    `Node Selector, Age, ${templateColumns}`,
  reads: ['status', 'spec.template.spec.nodeSelector'],
  wideReads: templateFields,
  cells: (object, nowMs) => [
    nameOf(object),
    numberAt(object, 'status', 'desiredNumberScheduled'),
    numberAt(object, 'status', 'currentNumberScheduled'),
    numberAt(object, 'status', 'numberReady'),
    numberAt(object, 'status', 'updatedNumberScheduled'),
    numberAt(object, 'status', 'numberAvailable'),
    formatLabels(valueAt(object, 'spec', 'template', 'spec', 'nodeSelector')),
    ageOf(object, nowMs),
    ...templateCells(object),
  ],
  isHealthy: (object) =>
    numberAt(object, 'status', 'numberReady') >= numberAt(object, 'status', 'desiredNumberScheduled'),
});

const jobs = defineTable({
  columns: `Name, Status, Completions, Duration, Age, ${templateColumns}`,
  reads: [
    'spec.completions',
    'spec.parallelism',
    'status.succeeded',
    'status.startTime',
    'status.completionTime',
    'status.conditions',
  ],
  wideReads: templateFields,
  cells: (job, nowMs) => [
    nameOf(job),
    jobStatus(job),
    jobCompletions(job),
    jobDuration(job, nowMs),
    ageOf(job, nowMs),
    ...templateCells(job),
  ],
  isHealthy: (job) => !isConditionTrue(job, 'Failed'),
});

function jobStatus(job: KubeMap): string {
  const ended = ['Complete', 'Failed'].find((type) => isConditionTrue(job, type));
  if (ended !== undefined || isBeingDeleted(job)) {
    return ended ?? 'Terminating';
  }
  return (
    ['Suspended', 'FailureTarget', 'SuccessCriteriaMet'].find((type) => isConditionTrue(job, type)) ??
    'Running'
  );
}

function jobCompletions(job: KubeMap): string {
  const succeeded = numberAt(job, 'status', 'succeeded');
  if (isSet(valueAt(job, 'spec', 'completions'))) {
    return `${succeeded}/${numberAt(job, 'spec', 'completions')}`;
  }
  const parallelism = numberAt(job, 'spec', 'parallelism');
  return `${succeeded}/1${parallelism > 1 ? ` of ${parallelism}` : ''}`;
}

function jobDuration(job: KubeMap, nowMs: number): string {
  const [started, completed] = [textAt(job, 'status', 'startTime'), textAt(job, 'status', 'completionTime')];
  const endMs = completed === '' ? nowMs : Date.parse(completed);
  return started === '' ? '' : formatTableAge(endMs - Date.parse(started));
}

const cronJobs = defineTable({
  columns: `Name, Schedule, Timezone, Suspend:boolean, Active:integer, Last Schedule, Age, ${templateColumns}`,
  reads: ['spec.schedule', 'spec.timeZone', 'spec.suspend', 'status.active.name', 'status.lastScheduleTime'],
  wideReads: ['spec.jobTemplate.spec.selector', ...readContainers('spec.jobTemplate.spec.template')],
  cells: (object, nowMs) => {
    const suspend = valueAt(object, 'spec', 'suspend');
    const lastSchedule = textAt(object, 'status', 'lastScheduleTime');
    const jobSpec = valueAt(object, 'spec', 'jobTemplate', 'spec');
    return [
      nameOf(object),
      textAt(object, 'spec', 'schedule'),
      textAt(object, 'spec', 'timeZone') || '<none>',
      isSet(suspend) ? (suspend === true ? 'True' : 'False') : '<unset>',
      listAt(object, 'status', 'active').length,
      lastSchedule === '' ? '<none>' : ageSince(lastSchedule, nowMs),
      ageOf(object, nowMs),
      ...containerCells(valueAt(jobSpec, 'template')),
      selectorCell(jobSpec),
    ];
  },
});

const podTemplates = defineTable({
  columns: 'Name, Containers, Images, Pod Labels',
  reads: ['template.metadata.labels', ...readContainers('template')],
  cells: (object) => [
    nameOf(object),
    ...containerCells(valueAt(object, 'template')),
    formatLabels(valueAt(object, 'template', 'metadata', 'labels')),
  ],
});

const controllerRevisions = defineTable({
  columns: 'Name, Controller, Revision, Age',
  reads: ['metadata.ownerReferences', 'revision'],
  cells: (object, nowMs) => [
    nameOf(object),
    controllerName(object),
    numberAt(object, 'revision'),
    ageOf(object, nowMs),
  ],
});

/** `statefulset.apps/store` */
function controllerName(object: KubeMap): string {
  const owners = listAt(object, 'metadata', 'ownerReferences');
  const owner = owners.find((each) => valueAt(each, 'controller') === true);
  if (owner === undefined) {
    return '<none>';
  }
  const [group = '', version] = textAt(owner, 'apiVersion').split('/');
  const kind = textAt(owner, 'kind').toLowerCase();
  return `${version === undefined ? kind : `${kind}.${group}`}/${textAt(owner, 'name')}`;
}

const horizontalPodAutoscalers = defineTable({
  columns: 'Name, Reference, Targets, MinPods, MaxPods, Replicas, Age',
  reads: [
    'spec.scaleTargetRef',
    'spec.minReplicas',
    'spec.maxReplicas',
    'spec.metrics',
    'status.currentReplicas',
    'status.currentMetrics',
    'status.conditions',
  ],
  cells: (object, nowMs) => {
    const target = valueAt(object, 'spec', 'scaleTargetRef');
    const least = valueAt(object, 'spec', 'minReplicas');
    return [
      nameOf(object),
      `${textAt(target, 'kind')}/${textAt(target, 'name')}`,
      formatMetrics(object),
      isSet(least) ? String(least) : '<unset>',
      numberAt(object, 'spec', 'maxReplicas'),
      numberAt(object, 'status', 'currentReplicas'),
      ageOf(object, nowMs),
    ];
  },
  isHealthy: (object) =>
    listAt(object, 'status', 'conditions').every(
      (condition) =>
        textAt(condition, 'type') === 'ScalingLimited' || textAt(condition, 'status') !== 'False',
    ),
});

function formatMetrics(object: KubeMap): string {
  const current = listAt(object, 'status', 'currentMetrics');
  const metrics = listAt(object, 'spec', 'metrics').map((metric, index) =>
    formatMetric(metric, current[index]),
  );
  return metrics.length === 0 ? '<none>' : joinSome(metrics, 2, ', ');
}

/** `cpu: 40%/80%` */
function formatMetric(metric: KubeTree, status: KubeTree | undefined): string {
  const type = textAt(metric, 'type');
  const source = `${type.charAt(0).toLowerCase()}${type.slice(1)}`;
  const target = mapAt(metric, source, 'target');
  const current = mapAt(status, source, 'current');
  const show = (field: string, otherwise: string): string => {
    const print = (value: KubeTree | undefined, missing: string): string =>
      isSet(value) ? `${String(value)}${field === 'averageUtilization' ? '%' : ''}` : missing;
    return `${print(current.get(field), '<unknown>')}/${print(target.get(field), otherwise)}`;
  };
  const hasAverage = isSet(target.get('averageValue'));
  switch (type) {
    case 'Resource':
    case 'ContainerResource':
      return `${textAt(metric, source, 'name')}: ${hasAverage ? show('averageValue', '') : show('averageUtilization', '<auto>')}`;
    case 'Pods':
      return show('averageValue', '');
    case 'Object':
    case 'External':
      return hasAverage ? `${show('averageValue', '')} (avg)` : show('value', '');
    default:
      return '<unknown type>';
  }
}

export const workloadTables: Readonly<Record<string, ObjectTable>> = {
  '/podtemplates': podTemplates,
  '/replicationcontrollers': replicationControllers,
  'apps/controllerrevisions': controllerRevisions,
  'apps/daemonsets': daemonSets,
  'apps/deployments': deployments,
  'apps/replicasets': replicaSets,
  'apps/statefulsets': statefulSets,
  'autoscaling/horizontalpodautoscalers': horizontalPodAutoscalers,
  'batch/cronjobs': cronJobs,
  'batch/jobs': jobs,
  'policy/poddisruptionbudgets': defineTable({
    columns: 'Name, Min Available, Max Unavailable, Allowed Disruptions:integer, Age',
    reads: ['spec.minAvailable', 'spec.maxUnavailable', 'status'],
    cells: (object, nowMs) => {
      const show = (value: KubeTree | undefined): string => (isSet(value) ? String(value) : 'N/A');
      return [
        nameOf(object),
        show(valueAt(object, 'spec', 'minAvailable')),
        show(valueAt(object, 'spec', 'maxUnavailable')),
        numberAt(object, 'status', 'disruptionsAllowed'),
        ageOf(object, nowMs),
      ];
    },
    isHealthy: (object) =>
      numberAt(object, 'status', 'currentHealthy') >= numberAt(object, 'status', 'desiredHealthy'),
  }),
};
