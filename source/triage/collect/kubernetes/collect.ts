import { sumOf } from '../../../base/collections.js';
import type { HostFiles } from '../../../host/host-files.js';
import { observe } from '../../../host/observe.js';
import { noteGap } from '../../../host/probe-budget.js';
import { findValue } from '../../../host/probe-result.js';
import { openShiftKubernetesRoot } from '../../../kubernetes/codec/resources.js';
import { textAt } from '../../../kubernetes/codec/tree.js';
import type { ObjectKind } from '../../../kubernetes/objects/kind.js';
import type { ObjectSource } from '../../../kubernetes/objects/object-source.js';
import { podTable } from '../../../kubernetes/objects/tables/pods.js';
import { findClusterTime } from '../../evidence/kubernetes/cluster-time.js';
import { selectEndpoint } from '../../evidence/kubernetes/endpoint/state.js';
import { isEtcdOut } from '../../evidence/kubernetes/etcd-outage.js';
import {
  isComplete,
  isReadInFull,
  type KubernetesEvidence,
  type ReadObjects,
  type StorageEvidence,
  type WebhookEvidence,
  type WorkloadEvidence,
} from '../../evidence/kubernetes/evidence.js';
import { findKubeletFault } from '../../evidence/kubernetes/host/kubelet-fault.js';
import { findComponent, findOwnNodeName } from '../../evidence/kubernetes/host-state.js';
import { identifyWorkload } from '../../evidence/kubernetes/names.js';
import { awaitUntil } from '../await-until.js';
import { examineServices } from '../start/supervisor/kubelet.js';
import { readBackends } from './backends.js';
import { createOutputReader, type OutputReader, readBackupCronJobs } from './backup-cronjobs.js';
import { readEssentials } from './essentials.js';
import { examineApiServer } from './host/api-server/examine.js';
import { probeKubelets } from './host/api-server/kubelets.js';
import { examineThrottling } from './host/api-server/throttling.js';
import { findFingerprints } from './host/certificates.js';
import { readKubeletError } from './host/components.js';
import type { LiveHostEvidence } from './host/observe-host.js';
import { type KubernetesHost, readKubernetesHost } from './host/read-host.js';
import type { LivePorts } from './live-ports.js';
import { type NotReadyPod, readAllPods, tallyPods } from './not-ready-pods.js';
import {
  apiServiceFields,
  certificateRequestFields,
  conversionFields,
  leaseFields,
  namespaceFields,
  nodeFields,
  readApiService,
  readCertificateRequest,
  readConversion,
  readLease,
  readNamespace,
  readNode,
  readPod,
  readWebhooks,
  webhookFields,
} from './parse-objects.js';
import { readPendingWork } from './pending-work.js';
import { readLastScaleUp } from './pod-events.js';
import type { ProbeStorage } from './probe-storage.js';
import { ObjectReader, rangeOf } from './read-objects.js';
import { readControlPlanePod } from './upgrade/read-objects.js';
import {
  addFailure,
  failedCreateFields,
  readFailedCreate,
  readWorkloads,
  workloadKinds,
} from './workloads.js';

/** Objects of each kind that one probe reads at most. */
export const readMax = {
  /** Kubernetes supports 5,000. */
  nodes: 10_000,
  leases: 10_000,
  configurations: 5_000,
  namespaces: 10_000,
  certificateRequests: 10_000,
  events: 2_000,
  /** A command prints nothing until it has read them. The inspector reads more, while it shows the rest. */
  pods: 10_000,
} as const;

/** The parts of Kubernetes, and the network plugins that nodes need before they can run anything. */
const systemNamespaces = ['kube-system', 'kube-flannel', 'calico-system', 'tigera-operator', 'cilium'];

const openShiftNamespaces = [
  'openshift-apiserver',
  'openshift-dns',
  'openshift-etcd',
  'openshift-kube-apiserver',
  'openshift-kube-controller-manager',
  'openshift-kube-scheduler',
  'openshift-multus',
  'openshift-oauth-apiserver',
  'openshift-ovn-kubernetes',
  'openshift-sdn',
];

export interface ObjectPorts {
  /** Pods that are read at most of each namespace of Kubernetes itself. Large clusters have thousands. */
  readonly podsMax: number;
  /** Lowers the number of pods and workloads of all namespaces that are read. */
  readonly workMax?: number;
  /** Decrypts the objects that it reads. */
  readonly source: ObjectSource;
  readonly probeStorage: ProbeStorage;
  /** True to survey the stored values only if they may be the reason why the API server fails. */
  readonly isSurveyOptional?: boolean;
}

export interface HostProbePorts {
  /** Undefined for a backup: what this host has now says nothing about the time of the backup. */
  readonly host: HostFiles | undefined;
  /** True when this host's files led to the cluster. Otherwise the cluster's CA has to be on this host. */
  readonly isHostOfCluster: boolean;
  /** Missing for a file and for the past. */
  readonly live?: LivePorts | undefined;
  readonly nowMs: () => number;
  readonly signal: AbortSignal;
}

interface ProbePorts extends ObjectPorts, HostProbePorts {
  /** The examination of this host, if it has begun already. */
  readonly hostObservations?: Promise<HostObservations> | undefined;
  /**
   * The signal for the follow-up probes. `signal` may have timed out by then, for example on an endpoint that does not
   * respond.
   */
  readonly followUpSignal?: AbortSignal;
  /** The evidence lacks the probes of this host and the follow-up probes that have not ended by then. */
  readonly deadline?: AbortSignal | undefined;
}

/** The master leases that API servers keep in etcd. They are not a served kind. */
const masterLeases: ObjectKind = {
  ...rangeOf('endpoints', [], 0).kind,
  plural: 'masterleases',
  isNamespaced: false,
  directory: 'masterleases/',
};

/** Probes Kubernetes once. It reads a bounded number of objects, and changes nothing. */
export async function collectKubernetesEvidence(ports: ProbePorts): Promise<KubernetesEvidence> {
  const { source, nowMs, signal } = ports;
  const probedAtMs = nowMs();
  const reader = new ObjectReader(source, signal);
  const later = { ...ports, signal: ports.followUpSignal ?? signal };
  const [objects, observed] = await Promise.all([
    readObjectEvidence(reader, ports.podsMax, { probedAtMs }).then(async (first) => {
      // The survey reuses the last read of a kind, so each kind is read in the system namespaces first.
      const [rest, pods] = await Promise.all([
        readLaterEvidence(
          reader,
          first,
          createOutputReader(() => ports.host),
        ),
        readAllPods(reader, ports.workMax ?? readMax.pods),
      ]);
      return { ...first, ...rest, ...(await readWorkEvidence(reader, first, pods, ports.workMax)) };
    }),
    awaitUntil(ports.hostObservations ?? probeKubernetesHost(reader, later), ports.deadline),
  ]);
  if (observed === undefined) {
    noteGap({ probe: 'examining the control plane of this host', hides: 'api-server' });
  }
  const hostObservations: HostObservations = observed ?? {
    host: undefined,
    etcd: ports.live?.etcd,
    isHostPending: true,
  };
  const { readiness, log } = hostObservations.hostApiServer ?? {};
  const isFailing =
    readiness?.kind === 'not-ready' || readiness?.kind === 'silent' || Boolean(log?.failingLists.length);
  const storage =
    ports.isSurveyOptional === true && !isFailing
      ? { survey: undefined, problem: 'add --kubernetes' }
      : await ports.probeStorage(hostObservations.host?.apiServerImage, reader.takeSpans());
  const evidence = { ...objects, ...hostObservations, ...sumUpReads(reader, storage) };
  const followUps = await awaitUntil(runFollowUpProbes(evidence, later, reader), ports.deadline);
  if (followUps === undefined) {
    noteGap({ probe: 'probing the endpoint and the kubelets', hides: 'controllers' });
  }
  return { ...evidence, ...followUps };
}

/**
 * Runs the probes that need the objects: the cluster's endpoint, the kubelets, throttling, and this host's kubelet log
 * and disks.
 */
export async function runFollowUpProbes(
  evidence: KubernetesEvidence,
  { host, live, nowMs, signal }: HostProbePorts,
  reader?: ObjectReader,
) {
  const server = evidence.kubeconfigs && !isEtcdOut(evidence) ? selectEndpoint(evidence) : undefined;
  const [endpoint, kubelets, throttling] =
    host && live && server !== undefined
      ? await Promise.all([
          import('./endpoint/examine.js').then(({ examineEndpoint }) =>
            examineEndpoint(server, evidence, host, { ...live, signal }),
          ),
          probeKubelets(evidence, host, { ...live, signal }),
          reader && examineThrottling(evidence, reader, host, signal),
        ])
      : [];
  // The journal takes a while, so it is read only if the kubelet does not work.
  const kubeletError =
    host &&
    findKubeletFault({ ...evidence, endpoint }) &&
    (await readKubeletError(host, findComponent(evidence, 'kubelet')?.state === 'down', nowMs()));
  return {
    endpoint,
    kubelets,
    throttling,
    kubeletError,
    diskShortage: host && (await measureDiskPressure(evidence, host)),
  };
}

/**
 * Finds the disk behind the DiskPressure of this host's Node, because the condition names no file system. The condition
 * is reported even if this fails.
 */
async function measureDiskPressure(evidence: KubernetesEvidence, host: HostFiles) {
  const own = evidence.nodes.items.find(({ name }) => name === findOwnNodeName(evidence));
  if (!own?.conditions.some(({ type, status }) => type === 'DiskPressure' && status === 'True')) {
    return undefined;
  }
  const { listDiskShortages } = await import('./worker/resources.js');
  return findValue(await observe('measuring the kubelet’s disks', listDiskShortages(host)))?.[0];
}

/**
 * Returns the cost of the probe. The survey reuses the values that the reader has read, so the larger figure counts,
 * not the sum.
 */
export function sumUpReads(reader: ObjectReader, storage: StorageEvidence) {
  const surveyed = storage.survey?.kinds ?? [];
  const objects = sumOf(surveyed, ({ read }) => read);
  const bytes = sumOf(surveyed, (kind) => kind.bytes);
  return {
    objectsRead: Math.max(reader.objectsRead, objects),
    bytesRead: Math.max(reader.bytesRead, bytes),
    damaged: reader.damaged,
    storage,
  };
}

type ProbeFacts = Pick<KubernetesEvidence, 'probedAtMs' | 'keepsMasterLeases'>;

export type ObjectEvidence = Awaited<ReturnType<typeof readObjectEvidence>>;

/** Collects the evidence that is in the objects. Reads that do not depend on each other run side by side. */
export async function readObjectEvidence(reader: ObjectReader, podsMax: number, occasion: ProbeFacts) {
  const [heartbeats, pods, extensions, namespaces, certificateRequests] = await Promise.all([
    readHeartbeats(reader, occasion),
    readPods(reader, podsMax),
    readExtensions(reader),
    reader.read(rangeOf('namespaces', namespaceFields, readMax.namespaces), readNamespace),
    reader.read(
      rangeOf('csr', certificateRequestFields, readMax.certificateRequests),
      readCertificateRequest,
    ),
  ]);
  const { judgedAtMs } = findClusterTime(heartbeats);
  const healthy = Map.groupBy(pods.items, ({ healthyWorkload }) => healthyWorkload);
  const items = pods.items
    .flatMap(({ unhealthy }) =>
      unhealthy === undefined || podTable.isHealthy(unhealthy.object, judgedAtMs) ? [] : [unhealthy.pod],
    )
    .map((pod) => ({ ...pod, healthyReplicas: healthy.get(identifyWorkload(pod))?.length ?? 0 }));
  const controlPlanePods = pods.items.flatMap(({ mirror }) => mirror ?? []);
  return {
    ...heartbeats,
    ...extensions,
    pods: { ...pods, items },
    failedPods: pods.items.filter(({ isOver }) => isOver).length,
    controlPlanePods,
    namespaces,
    certificateRequests,
  };
}

async function readHeartbeats(reader: ObjectReader, occasion: ProbeFacts) {
  const [aliveApiServers, systemLeases, nodeLeases, nodes] = await Promise.all([
    reader.read({ kind: masterLeases, fields: [], limit: readMax.configurations }, (_, { name }) => [name]),
    readSystemLeases(reader),
    readLeases(reader, 'kube-node-lease'),
    readNodes(reader),
  ]);
  return { ...occasion, aliveApiServers, systemLeases, nodeLeases, nodes };
}

/** Reads what extends the API server, and the services behind that. */
async function readExtensions(reader: ObjectReader) {
  const [webhooks, conversions, apiServices] = await Promise.all([
    readAllWebhooks(reader),
    // Definitions have long schemas. Few have a conversion webhook.
    reader.read(
      { ...rangeOf('crd', conversionFields, readMax.configurations), word: 'Webhook' },
      readConversion,
    ),
    reader.read(rangeOf('apiservices', apiServiceFields, readMax.configurations), readApiService),
  ]);
  const services = [webhooks, conversions, apiServices].flatMap(({ items }) =>
    items.flatMap(({ service }) => service ?? []),
  );
  return { webhooks, conversions, apiServices, backends: await readBackends(reader, services) };
}

export type HostObservations = LiveHostEvidence &
  Pick<KubernetesEvidence, 'host' | 'etcd' | 'hostApiServer' | 'downServices' | 'isHostPending'>;

/** Collects the evidence about this host: its files, its API server and its other components. */
export async function probeKubernetesHost(
  reader: ObjectReader | undefined,
  ports: HostProbePorts,
): Promise<HostObservations> {
  const { live, signal } = ports;
  // The logs are read with the files, so the ages of their lines count from here.
  const nowMs = ports.nowMs();
  const host = await readOwnHost(reader, ports);
  const isKubeadm = host?.evidence.node !== undefined;
  const [hostApiServer, services, observed] = await Promise.all([
    host && live && examineApiServer(host, { ...live, nowMs, signal }),
    live && isKubeadm ? examineServices({ host: host.files, nowMs }) : undefined,
    live && (isKubeadm || host?.evidence.units)
      ? live.observeHost(host, { ...live, nowMs, signal })
      : undefined,
  ]);
  signal.throwIfAborted();
  const readiness = hostApiServer?.readiness;
  // etcdscope may run outside the host's network, where no component responds.
  const isOutside = readiness?.kind === 'unchecked' && !readiness.isDenied;
  return {
    host: host?.evidence,
    etcd: live?.etcd,
    hostApiServer,
    downServices: services?.causes,
    ...observed,
    ...(isOutside && { components: undefined }),
  };
}

/** Undefined when this host belongs to another cluster, or to none. */
async function readOwnHost(
  reader: ObjectReader | undefined,
  { host, isHostOfCluster, signal }: HostProbePorts,
): Promise<KubernetesHost | undefined> {
  const read = host && (await readKubernetesHost(host));
  const isIncomplete = read?.evidence.staticPods.some(({ state }) => state.kind === 'missing') === true;
  const found =
    read && isIncomplete
      ? await (await import('./host/missing-manifests.js')).judgeMovedCopies(read, signal)
      : read;
  if (found === undefined || isHostOfCluster) {
    return found;
  }
  if (reader === undefined) {
    return undefined;
  }
  // The controller manager puts the cluster's CA into every namespace.
  const range = { ...rangeOf('configmaps', ['data'], 1, 'kube-system'), name: 'kube-root-ca.crt' };
  const { items } = await reader.read(range, (object) => findFingerprints(textAt(object, 'data', 'ca.crt')));
  return items.some((fingerprint) => found.authorities.includes(fingerprint)) ? found : undefined;
}

export const readNodes = (reader: ObjectReader) =>
  reader.read(rangeOf('nodes', nodeFields, readMax.nodes), readNode);

const readLeases = (reader: ObjectReader, namespace: string) =>
  reader.read(rangeOf('leases', leaseFields, readMax.leases, namespace), readLease);

const isOpenShift = (root: string): boolean => root === openShiftKubernetesRoot;

const listSystemNamespaces = ({ root }: ObjectReader): readonly string[] => [
  ...systemNamespaces,
  ...(isOpenShift(root) ? openShiftNamespaces : []),
];

/** OpenShift's scheduler keeps its lease in a namespace of its own. */
const readSystemLeases = (reader: ObjectReader) =>
  readEach(['kube-system', ...(isOpenShift(reader.root) ? ['openshift-kube-scheduler'] : [])], (namespace) =>
    readLeases(reader, namespace),
  );

/**
 * Reads the system pods. It keeps the mirror pods of the control plane, and the pods that are unhealthy or will be if
 * they stay as they are. For a healthy pod, it keeps only the name of the workload.
 */
function readPods(reader: ObjectReader, podsMax: number) {
  const fields = [
    'metadata.creationTimestamp',
    'metadata.deletionTimestamp',
    'metadata.ownerReferences.kind',
    'spec.containers.name',
    'spec.containers.image',
    'spec.containers.resources.limits',
    'spec.initContainers.name',
    'spec.initContainers.resources.limits',
    'spec.initContainers.restartPolicy',
    'spec.nodeName',
    'spec.resources.limits',
    'spec.schedulerName',
    'spec.schedulingGates',
    'status',
  ];
  return readEach(listSystemNamespaces(reader), (namespace) =>
    reader.read(rangeOf('pods', fields, podsMax, namespace), (object, stored) => {
      // A pod in the phase Failed has been replaced, and only its record is left.
      const isOver = textAt(object, 'status', 'phase') === 'Failed';
      const isHealthy = podTable.isHealthy(object, Number.POSITIVE_INFINITY);
      return {
        isOver,
        unhealthy: isOver || isHealthy ? undefined : { object, pod: readPod(object, stored) },
        healthyWorkload: isHealthy ? identifyWorkload(stored) : undefined,
        mirror: readControlPlanePod(object, stored),
      };
    }),
  );
}

export const readUnreadyWorkloads = (reader: ObjectReader, namespace?: string, limit?: number) =>
  readEach(workloadKinds, (kind) => readWorkloads(reader, kind, namespace, limit));

/** Returns the workloads whose pods do not exist. No pod shows that. */
export async function readShortWorkloads(reader: ObjectReader, namespace?: string, limit?: number) {
  const reading = await readUnreadyWorkloads(reader, namespace, limit);
  const items = reading.items
    .filter(({ isUnobserved, existing, desired }) => !isUnobserved && existing < desired)
    .map(({ ready: _ready, ...workload }) => workload);
  return { ...reading, items };
}

/** Collects the evidence that the inspector's first verdict does not wait for. */
export async function readLaterEvidence(
  reader: ObjectReader,
  objects: ObjectEvidence,
  readOutput: OutputReader,
) {
  const [workloads, essentials, backupCronJobs] = await Promise.all([
    readSystemWorkloads(reader, objects),
    readEssentials(reader),
    readBackupCronJobs(reader, readOutput),
  ]);
  return { workloads, essentials, backupCronJobs };
}

/** Collects the evidence that is in the pods and workloads of all namespaces. */
export async function readWorkEvidence(
  reader: ObjectReader,
  objects: ObjectEvidence,
  pods: ReadObjects<NotReadyPod>,
  workloadsMax?: number,
) {
  const [work, short] = await Promise.all([
    readPendingWork(reader, pods, objects, workloadsMax),
    readShortWorkloads(reader, undefined, workloadsMax),
  ]);
  const { judgedAtMs } = findClusterTime(objects);
  const podTally = await tallyPods(pods, short.items, judgedAtMs);
  return {
    work,
    podTally,
    ...(!isReadInFull(short) && { unreadWorkloads: short }),
    scaledUpAtMs: await readLastScaleUp(reader, podTally, judgedAtMs),
  };
}

/** The time that a pod may take to start. */
const shortageGraceMs = 120_000;

/** Events are many, so they are read only for a workload that has lacked pods for a while and does not say why. */
async function readSystemWorkloads(
  reader: ObjectReader,
  objects: ObjectEvidence,
): Promise<ReadObjects<WorkloadEvidence>> {
  const known = objects.namespaces;
  const namespaces = listSystemNamespaces(reader).filter(
    (namespace) => !isComplete(known) || known.items.some(({ name }) => name === namespace),
  );
  const reading = await readEach(namespaces, (each) => readShortWorkloads(reader, each));
  const { judgedAtMs } = findClusterTime(objects);
  const explain = async (workload: WorkloadEvidence): Promise<WorkloadEvidence> => {
    const range = rangeOf('events', failedCreateFields, readMax.events, workload.namespace);
    return workload.failure === undefined
      ? addFailure(workload, (await reader.read({ ...range, word: 'FailedCreate' }, readFailedCreate)).items)
      : workload;
  };
  const overdue = reading.items.filter(({ sinceMs }) => judgedAtMs - sinceMs > shortageGraceMs);
  return { ...reading, items: await Promise.all(overdue.map(explain)) };
}

function readAllWebhooks(reader: ObjectReader): Promise<ReadObjects<WebhookEvidence>> {
  const kinds = ['ValidatingWebhookConfiguration', 'MutatingWebhookConfiguration'] as const;
  return readEach(kinds, (kind) =>
    reader.read(rangeOf(kind, webhookFields, readMax.configurations), (object, { name }) =>
      readWebhooks(object, kind, name),
    ),
  );
}

/** Reads a range for each name at the same time, and joins the results. */
async function readEach<Name, T>(
  names: readonly Name[],
  read: (name: Name) => Promise<ReadObjects<T>>,
): Promise<ReadObjects<T>> {
  const readings = await Promise.all(names.map((name) => read(name)));
  const problems = readings.filter(({ problem }) => problem !== undefined);
  const failed = problems.find(({ isEncrypted }) => isEncrypted !== true) ?? problems[0];
  return {
    items: readings.flatMap(({ items }) => items),
    read: sumOf(readings, ({ read }) => read),
    total: sumOf(readings, ({ total }) => total),
    undecoded: sumOf(readings, ({ undecoded = 0 }) => undecoded),
    problem: failed?.problem,
    isEncrypted: failed?.isEncrypted,
  };
}
