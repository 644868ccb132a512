import {
  buildEntry,
  buildMetadata,
  type DemoEntry,
  deriveLetters,
  recordWrite,
  referToOwner,
} from './entry.js';

/** One revision of a Deployment, which has one ReplicaSet. */
export interface Workload {
  readonly namespace: string;
  readonly name: string;
  readonly image: string;
  readonly replicas: number;
  readonly revision: number;
  readonly createdMs: number;
  /** When this revision was made. */
  readonly revisedMs: number;
}

/** The pods that a controller has counted. */
export interface PodCounts {
  readonly all: number;
  readonly ready: number;
}

/** A rollout replaces this many pods at a time. */
export const maxSurge = 2;
export const revisionHistoryLimit = 2;

const apiVersion = 'apps/v1';
export const controllerManager = 'kube-controller-manager';
const revisionAnnotation = 'deployment.kubernetes.io/revision';

const hashTemplate = ({ image }: Workload): string => deriveLetters(image, '456789bcdf', 9);

export const nameReplicaSet = (workload: Workload): string => `${workload.name}-${hashTemplate(workload)}`;

export const labelPods = (workload: Workload) => ({
  app: workload.name,
  'pod-template-hash': hashTemplate(workload),
});

export function buildContainers({ name, image }: Workload) {
  return [{ name, image, resources: { limits: { memory: '256Mi' } } }];
}

/** Kubernetes leaves out most numbers that are zero. */
const omitZero = (count: number): number | undefined => (count === 0 ? undefined : count);

function countReady({ ready }: PodCounts) {
  return { readyReplicas: omitZero(ready), availableReplicas: omitZero(ready) };
}

export interface DeploymentStatus extends PodCounts {
  /** The revision that the controller has seen. */
  readonly revision: number;
  readonly updated: number;
  readonly atMs: number;
}

export function buildDeployment(workload: Workload, seen: DeploymentStatus): DemoEntry {
  const { namespace, name, image, replicas, revision, createdMs, revisedMs } = workload;
  const labels = { app: name };
  const annotations = { [revisionAnnotation]: String(seen.revision) };
  const settings = {
    replicas,
    selector: { matchLabels: labels },
    strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge, maxUnavailable: 0 } },
    revisionHistoryLimit,
  };
  const status = {
    observedGeneration: seen.revision,
    replicas: seen.all,
    updatedReplicas: omitZero(seen.updated),
    ...countReady(seen),
    unavailableReplicas: omitZero(Math.max(0, Math.max(replicas, seen.all) - seen.ready)),
  };
  const setImage = { spec: { template: { spec: { containers: [{ name, image }] } } } };
  const managedFields = [
    recordWrite('kubectl-create', createdMs, apiVersion, { metadata: { labels }, spec: settings }),
    recordWrite('kubectl-set', revisedMs, apiVersion, setImage),
    recordWrite(controllerManager, seen.atMs, apiVersion, { metadata: { annotations }, status }),
  ];
  const metadata = buildMetadata(name, createdMs, namespace);
  return buildEntry(`deployments/${namespace}/${name}`, {
    apiVersion,
    kind: 'Deployment',
    metadata: { ...metadata, generation: revision, labels, annotations, managedFields },
    spec: {
      ...settings,
      template: { metadata: { labels }, spec: { containers: buildContainers(workload) } },
    },
    status,
  });
}

/** `wanted` is the number in the spec. */
export function buildReplicaSet(
  workload: Workload,
  wanted: number,
  pods: PodCounts,
  atMs: number,
): DemoEntry {
  const { namespace, revision, revisedMs } = workload;
  const name = nameReplicaSet(workload);
  const labels = labelPods(workload);
  const metadata = {
    labels,
    annotations: { [revisionAnnotation]: String(revision) },
    ownerReferences: [referToOwner('Deployment', workload.name)],
  };
  const spec = {
    replicas: wanted,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: buildContainers(workload) } },
  };
  const status = { replicas: pods.all, ...countReady(pods) };
  const managedFields = [
    recordWrite(controllerManager, atMs, apiVersion, { metadata, spec }),
    recordWrite(controllerManager, atMs, apiVersion, { status }),
  ];
  return buildEntry(`replicasets/${namespace}/${name}`, {
    apiVersion,
    kind: 'ReplicaSet',
    metadata: { ...buildMetadata(name, revisedMs, namespace), ...metadata, managedFields },
    spec,
    status,
  });
}

export function buildService({ namespace, name, createdMs }: Workload, index: number): DemoEntry {
  return buildEntry(`services/specs/${namespace}/${name}`, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: buildMetadata(name, createdMs, namespace),
    spec: {
      type: 'ClusterIP',
      clusterIP: `10.96.0.${index + 10}`,
      selector: { app: name },
      ports: [{ protocol: 'TCP', port: 80, targetPort: 8080 }],
    },
  });
}
