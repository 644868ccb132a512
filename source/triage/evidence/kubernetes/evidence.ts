import type { Installation } from '../../../etcd/distributions/installation.js';
import type { Validity } from '../../../host/credentials/validity.js';
import type { ManifestProof } from '../../../host/last-run/last-run.js';
import type { RunEnd } from '../../../host/logs/run-end.js';
import type { WritersCheck } from '../../../keyspace/history/timeline/timeline.js';
import type { StorageSurvey } from '../../../keyspace/storage/kind-storage.js';
import type { StoredObject } from '../../../kubernetes/objects/object-source.js';
import type { BackupCronJob } from '../backups/runs.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import type { RepeatedError } from '../logs/evidence.js';
import type { Firewall } from '../network/firewall.js';
import type { MoveVerdict } from '../network/move.js';
import type { StartCause } from '../start/cause.js';
import type { EndpointEvidence } from './endpoint/evidence.js';
import type { KubeadmNode } from './kubeadm-node.js';
import type { ClusterConfiguration, ControlPlanePod, HostUpgrade } from './upgrade/evidence.js';

/**
 * Everything that one probe of Kubernetes found out, from etcd and from this host's files. The rules judge only
 * this. Times are wall time in milliseconds, by the clock of the machine that wrote them.
 */
export interface KubernetesEvidence {
  /** By this machine's clock. */
  readonly probedAtMs: number;
  /** The reason why no object was read. Only this host was examined then. */
  readonly unread?: string | undefined;
  /** The cost of the probe. */
  readonly objectsRead: number;
  readonly bytesRead: number;
  /**
   * The addresses of API servers that were alive within the last 15 s. Each keeps a key in etcd that etcd deletes
   * when it is not renewed, so this does not depend on a clock.
   */
  readonly aliveApiServers: ReadObjects<string>;
  /** True if a master lease was seen earlier. Only then does an empty `aliveApiServers` prove that no API server runs. */
  readonly keepsMasterLeases?: boolean;
  /** Leases of `kube-system`: one for each API server, and one for each controller. */
  readonly systemLeases: ReadObjects<LeaseEvidence>;
  /** One for each node. */
  readonly nodeLeases: ReadObjects<LeaseEvidence>;
  readonly nodes: ReadObjects<NodeEvidence>;
  /** Pods of `kube-system` and of the namespaces of network plugins that are unhealthy. */
  readonly pods: ReadObjects<PodEvidence>;
  /** The number of pods of these namespaces in the phase Failed. They are neither in `pods.items` nor healthy. */
  readonly failedPods?: number | undefined;
  /** Missing in the inspector's first verdict. */
  readonly backupCronJobs?: readonly BackupCronJob[] | undefined;
  /** The mirror pods of all masters, healthy or not, among the pods that were read. */
  readonly controlPlanePods?: readonly ControlPlanePod[] | undefined;
  /** Workloads of the system namespaces that have lacked pods for a while. Missing in the inspector's first verdict. */
  readonly workloads?: ReadObjects<WorkloadEvidence> | undefined;
  readonly webhooks: ReadObjects<WebhookEvidence>;
  /** Custom kinds whose objects a webhook converts. */
  readonly conversions: ReadObjects<ConversionEvidence>;
  /** APIServices that an extension API server serves. */
  readonly apiServices: ReadObjects<ApiServiceEvidence>;
  readonly namespaces: ReadObjects<NamespaceEvidence>;
  /** Certificate requests without a certificate. */
  readonly certificateRequests: ReadObjects<CertificateRequestEvidence>;
  /** The services that webhooks, conversions and APIServices need. */
  readonly backends: readonly BackendEvidence[];
  /** Some of the values that an API server cannot read. */
  readonly damaged: readonly DamagedValue[];
  /** The values of all kinds, as far as the budget went. */
  readonly storage: StorageEvidence;
  /** Undefined when this host does not belong to the cluster, or is no node of Kubernetes. */
  readonly host: HostEvidence | undefined;
  /** True while the inspector has judged the objects, and still examines a host of the cluster. */
  readonly isHostPending?: boolean;
  /** The members of etcd. Missing for a file and for the past. */
  readonly etcd?: ClusterEvidence | undefined;
  /** Missing for a file and for the past, and when this host runs no API server of the cluster. */
  readonly hostApiServer?: HostApiServer | undefined;
  /** Why the kubelet or the container runtime of this host is down. Missing for a file, for the past, and without kubeadm. */
  readonly downServices?: readonly StartCause[] | undefined;
  /**
   * This field and the next four are missing unless etcdscope runs on a live kubeadm host. A master with units has the
   * components and the firewalls.
   */
  readonly components?: readonly HostComponent[] | undefined;
  readonly kubeconfigs?: readonly KubeconfigEvidence[] | undefined;
  readonly podNetworkFault?: PodNetworkFault | undefined;
  readonly keyFaults?: readonly KeyFault[] | undefined;
  readonly firewalls?: readonly Firewall[] | undefined;
  /** Missing unless etcdscope runs on a live master of kubeadm. */
  readonly hostUpgrade?: HostUpgrade | undefined;
  /** Missing unless the kubeconfigs were tried and etcd serves. */
  readonly endpoint?: EndpointEvidence | undefined;
  /** Missing unless `admin.conf` works and there are other nodes. */
  readonly kubelets?: KubeletRequests | undefined;
  /** Missing unless a kubeconfig is throttled by a FlowSchema that etcd has. */
  readonly throttling?: Throttling | undefined;
  /** The journal is read only if this host's kubelet does not work. */
  readonly kubeletError?: RepeatedError | undefined;
  /** Only measured if this host's node reports DiskPressure. */
  readonly diskShortage?: DiskShortage | undefined;
  /** This field and the next two are missing in the inspector's first verdict. */
  readonly podTally?: PodTally | undefined;
  readonly work?: (ReadObjects<PendingWork> & { readonly hasUnreadEvents?: true }) | undefined;
  /** Set if the workloads of all namespaces were read in part. */
  readonly unreadWorkloads?: Omit<ReadObjects<unknown>, 'items'>;
  readonly essentials?: EssentialsEvidence | undefined;
  /** The last time that an autoscaler ordered a node. It is read only while new pods find no node. */
  readonly scaledUpAtMs?: number | undefined;
  /** From a member's WAL. Missing unless the WAL was read, as with `--since`. */
  readonly writers?: WritersCheck | undefined;
}

/** Settings of this host's kernel that its pod network needs, and that are off. */
export interface PodNetworkFault {
  /** The configuration of the CNI plugin. */
  readonly file: string;
  readonly plugin: string;
  /** The keys of sysctl. If br_netfilter is not loaded, its key comes first. */
  readonly settings: readonly string[];
  readonly lacksModule: boolean;
  readonly lacksForwarding: boolean;
}

export interface DiskShortage {
  readonly directory: string;
  /** Such as `nodefs.available<10%`. */
  readonly threshold: string;
  readonly resource: 'disk space' | 'inodes';
  readonly free: number;
  readonly total: number;
}

export type ObjectName = Pick<StoredObject, 'namespace' | 'name'>;

/** The response of a component's local health endpoint. */
export interface HostComponent {
  readonly program: 'kubelet' | 'kube-controller-manager' | 'kube-scheduler';
  readonly state: 'healthy' | 'unhealthy' | 'down' | 'silent' | 'blocked';
  readonly observation: string;
  readonly startedAtMs: number | undefined;
  readonly keepsRestarting?: boolean;
  /** True if its flags turn leader election off, or name another lease than the usual lease. */
  readonly skipsLease?: true;
  readonly memoryKill?: MemoryKill | undefined;
  /** Wall time. Set if its last finished run has recently ended with the loss of its lease. */
  readonly lostLeaseAtMs?: number | undefined;
  /** For the kubelet: a fault in a file that was changed after its start. */
  readonly nextStartFault?: string | undefined;
  readonly repeatedError?: RepeatedError | undefined;
}

/** The runtime has recorded `OOMKilled` as the end of a static pod's last run. */
export interface MemoryKill {
  readonly atMs: number;
  /** Undefined for a container without a limit. */
  readonly limitBytes: number | undefined;
}

export type KubeconfigUser = HostComponent['program'] | 'admin' | 'caller';

export interface KubeconfigEvidence {
  readonly user: KubeconfigUser;
  readonly path: string;
  readonly server: string;
  /** The common name of its client certificate. Empty without a certificate. */
  readonly identity: string;
  /** `invalid`, `expired` and `not-tried` mean that the request was not sent, or had no conclusive response. */
  readonly outcome:
    | ('invalid' | 'expired' | 'not-tried')
    | ('unreachable' | 'untrusted' | 'unauthenticated' | 'forbidden' | 'works');
  /** The problem of the file as the end of a sentence, or the error of the request. */
  readonly detail: string;
  /** The names of its contexts, if it selects none of them. */
  readonly contexts?: readonly string[];
  /** True if a process of this host listens at the server's address, and no connection reaches it. */
  readonly isBlocked?: boolean | undefined;
  /** True if the object that was read does not exist. For the kubelet, that object is its Node. */
  readonly isNotFound?: boolean;
  /** For the administrator: why the API server cannot pass a request on to the kubelet of this host. */
  readonly kubeletFailure?: string | undefined;
  /** For the administrator and the caller: why a list request has failed, unless it was forbidden or throttled. */
  readonly listFailure?: string | undefined;
  /** Set if each try of that request got 429: the UID of the FlowSchema, or empty without API Priority and Fairness. */
  readonly throttledBy?: string | undefined;
}

/** The requests to the kubelets of other nodes. */
export interface KubeletRequests {
  /** `failure` says why the API server cannot pass a request on to the node's kubelet. */
  readonly asked: readonly { readonly node: string; readonly failure: string | undefined }[];
  /** True if the limit has left nodes out. */
  readonly isPartial: boolean;
  /** True for a second attempt, which had more time. */
  readonly isRepeated: boolean;
}

export interface Throttling {
  readonly flowSchema: string;
  /** Its PriorityLevelConfiguration. */
  readonly level: string;
  /** The requests of that level on this host's API server. If it did not report them, this is empty and `rejected` is 0. */
  readonly requests: readonly ApiRequest[];
  readonly rejected: number;
}

/** A file that a manifest names is unusable, or does not fit the file at `otherPath`. */
export interface KeyFault {
  readonly program: string;
  readonly path: string;
  readonly problem: string;
  readonly otherPath?: string;
  readonly flags: readonly string[];
}

/**
 * A Deployment that waits for the controller manager, or a pod that waits for the scheduler, its kubelet or its
 * sandbox. It is the oldest of `count` objects that wait for the same step on the same node.
 */
export interface PendingWork extends ObjectName {
  readonly step: 'observe' | 'schedule' | 'start' | 'sandbox';
  readonly node: string;
  readonly sinceMs: number;
  readonly count: number;
  /** True if it has waited for longer than a busy controller needs for all objects of its step. */
  readonly isOverdue: boolean;
  /** The reason why the sandbox was not created. */
  readonly message?: string;
}

/**
 * The time limit of a step of `PendingWork`: `first`, plus `each` for every waiting object. A step usually takes less
 * than a second, and a busy controller still handles five objects a second.
 */
export const stepMaxMs = { first: 15_000, each: 200 } as const;

/** The pods of all namespaces, as far as they were read. */
export interface PodTally extends ReadObjects<BlockedGroup> {
  /**
   * The pods that should run. These are the pods that workloads lack, and the pods that have not succeeded and are
   * neither replaced nor being deleted.
   */
  readonly wanted: number;
  readonly notReady: number;
  /** The Deployments that lack pods because the API server rejects them. */
  readonly rejected?: readonly WorkloadEvidence[];
  /** The schedulers, apart from the default, that have not acted on a pod which names them. */
  readonly awaitedSchedulers?: readonly string[];
}

/** A pod of a Deployment, StatefulSet or DaemonSet for which Kubernetes says why it does not start, or why it ended it. */
export interface BlockedPod {
  readonly key: string;
  readonly namespace: string;
  /** `shop/web`. */
  readonly workloadName: string;
  readonly workload: { readonly kind: string; readonly name: string };
  readonly stage: 'pending' | 'starting' | 'failed';
  readonly createdAtMs: number;
  /** As in the pod tail: `FailedScheduling`, `ImagePullBackOff`, `OutOfcpu`. */
  readonly cause: string;
  readonly message: string;
  /** Equal for the pods of a group. If the pod waits, it is the part of `message` that is not about this pod. */
  readonly sharedCause: string;
}

/** Pods that wait for one cause, or the pods of one workload that have failed for one cause. */
export interface BlockedGroup {
  /** The first pod by key. */
  readonly first: BlockedPod;
  /** The first pod that is not overdue. */
  readonly firstRecent: BlockedPod | undefined;
  readonly oldestMs: number;
  readonly all: PodCount;
  /** The pods that are older than the time that a start may take. */
  readonly overdue: PodCount;
}

export interface PodCount {
  readonly pods: number;
  readonly workloads: number;
  /** The first few. */
  readonly workloadNames: readonly string[];
}

/** The sign that an add-on should exist: its ClusterRoleBinding, or only kubeadm's configuration. */
export type AddonProof = 'binding' | 'configuration';

export interface EssentialsEvidence {
  /** False if no object shows what an installer has created. */
  readonly isKnown: boolean;
  /** A read that has failed or reached its limit. A missing object may then go unnoticed. */
  readonly unread?: Omit<ReadObjects<unknown>, 'items'> | undefined;
  readonly isKubeadm: boolean;
  /** True if kubeadm runs an etcd member on each master. */
  readonly isStacked: boolean;
  readonly configuration?: ClusterConfiguration | undefined;
  /** The URLs that `cluster-info` and `kubeadm-config` give to the nodes. */
  readonly endpoints?: readonly string[];
  /** `isOfOtherTool` is true if kubeadm is configured not to install it. */
  readonly missingDns:
    | { readonly proof: AddonProof; readonly objects: readonly string[]; readonly isOfOtherTool?: boolean }
    | undefined;
  readonly missingProxy: { readonly proof: AddonProof } | undefined;
  /** The name of a DaemonSet that may do the work of a kube-proxy that is gone. */
  readonly proxyReplacement: string | undefined;
  /** Bootstrap tokens without a signature in `cluster-info`. `expiresAtMs` is NaN if a token never expires. */
  readonly unsignedTokens: readonly { readonly createdAtMs: number; readonly expiresAtMs: number }[];
  readonly damaged: readonly {
    readonly kind: string;
    readonly name: string;
    readonly state: 'missing' | 'empty';
  }[];
}

export interface HostApiServer {
  /** True if its manifest lets the kubelet ask `/readyz` without credentials. */
  readonly hasAnonymousProbe?: boolean | undefined;
  /** A startup or liveness probe whose port refuses connections, although the API server is ready. */
  readonly deadProbe?: { readonly name: string; readonly endpoint: string } | undefined;
  /** Its `--advertise-address`, if no interface of this host has that address. */
  readonly lostAddress?: string | undefined;
  /** Whether the master can move away from `lostAddress`. Set together with that address. */
  readonly move?: MoveVerdict | undefined;
  /** Its `--advertise-address`, which names its key in etcd. */
  readonly address: string | undefined;
  /** Without that flag: the addresses of this host, one of which names the key. */
  readonly hostAddresses?: readonly string[];
  readonly readiness: Readiness;
  readonly memoryKill?: MemoryKill | undefined;
  /** Its `--etcd-servers`, and the line of that flag. */
  readonly etcdServers?:
    | { readonly urls: readonly string[]; readonly path: string; readonly line: number | undefined }
    | undefined;
  /** Its `--etcd-servers-overrides`. `failure` is set if no endpoint accepts a connection. */
  readonly otherEtcds?: readonly {
    readonly resource: string;
    readonly endpoints: readonly string[];
    readonly failure: string | undefined;
  }[];
  /** Undefined when it is neither a static pod nor a unit of its own. */
  readonly log: ApiServerLog | undefined;
  /** A socket that it does not find, and that no mount of its manifest covers. */
  readonly unmountedSocket?: string | undefined;
}

/** The response to `/readyz`. `code` is Node's error code. */
export type Readiness =
  | { readonly kind: 'ready'; readonly needsCredentials?: true }
  /** `checks` are the failed checks. `reason` explains the first failure; it may be empty. */
  | {
      readonly kind: 'not-ready';
      readonly status: number;
      readonly checks: readonly string[];
      readonly reason: string;
    }
  | { readonly kind: 'refused' | 'blocked'; readonly endpoint: string }
  | { readonly kind: 'silent' | 'untrusted'; readonly endpoint: string; readonly code: string }
  | { readonly kind: 'unchecked'; readonly reason: string; readonly isDenied?: true };

export interface ApiServerLog {
  /** Undefined if the beginning of its run was not read. */
  readonly startedAtMs?: number | undefined;
  readonly keepsRestarting?: boolean;
  /** The reason why its last run failed. */
  readonly fatal: LoggedFault | undefined;
  /** An error of the last minutes that keeps a running API server from working. */
  readonly complaint: LoggedFault | undefined;
  readonly repeatedError?: RepeatedError | undefined;
  /** The resources that it keeps failing to list right now, also while it is ready. */
  readonly failingLists: readonly (LoggedFault & { readonly resource: string })[];
  /** The reason why the log was not read. */
  readonly problem: string | undefined;
}

export type LogCause =
  | 'flag'
  | 'port'
  | 'encryption-configuration'
  | 'file'
  | 'decryption'
  | 'kms'
  | 'etcd-tls'
  | 'etcd-unreachable'
  | 'list';

export interface LoggedFault {
  /** Undefined for a message that is not known. */
  readonly cause: LogCause | undefined;
  /** It has no secrets. */
  readonly line: string;
  readonly atMs: number | undefined;
  /** The first flag that the line names, without dashes. */
  readonly flag: string | undefined;
  /** A Unix socket that the line calls missing. */
  readonly socket: string | undefined;
}

/** Objects of one kind, as far as they were read. */
export interface ReadObjects<T> {
  readonly items: readonly T[];
  /** The number of objects that were read. `items` may hold only the relevant objects. */
  readonly read: number;
  /** The number of objects in etcd. */
  readonly total: number;
  /** The number of read objects that could not be decrypted or decoded. Nothing is known about them. */
  readonly undecoded?: number;
  /** The reason, in one sentence, why nothing or not all could be read. */
  readonly problem?: string | undefined;
  /** True if the problem is only that some objects could not be decrypted. */
  readonly isEncrypted?: boolean | undefined;
  /** True while the read continues. The objects are as they were at its start. */
  readonly isUnfinished?: boolean | undefined;
}

export const isComplete = ({ items, total, problem }: ReadObjects<unknown>): boolean =>
  problem === undefined && items.length === total;

/** As `isComplete`, for a reading in which only some objects give an item. */
export const isReadInFull = ({ read, total, undecoded = 0, problem }: ReadObjects<unknown>): boolean =>
  problem === undefined && read - undecoded === total;

export interface LeaseEvidence extends ObjectName {
  /** Empty if the holder has released the lease. */
  readonly holder: string;
  readonly createdAtMs: number;
  /** NaN for a lease without an election. */
  readonly acquiredAtMs: number;
  readonly renewedAtMs: number;
  /** The time without a renewal after which another instance may take the lease. */
  readonly durationMs: number;
  /** The revision of the last renewal. */
  readonly revision: number;
  /** True for the lease with which an API server shows that it runs. */
  readonly isApiServer: boolean;
  /** The host of that API server; empty when it is not known. */
  readonly hostname: string;
}

export interface ConditionEvidence {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly sinceMs: number;
}

export interface Taint {
  readonly key: string;
  readonly value: string;
  readonly effect: string;
  /** NaN if its writer has recorded no time. */
  readonly addedAtMs: number;
}

export interface NodeEvidence {
  readonly name: string;
  readonly createdAtMs: number;
  readonly isMaster: boolean;
  readonly addresses?: readonly string[];
  readonly kubeletVersion?: string;
  readonly isCordoned?: true;
  readonly isDeleted?: true;
  /** The taints that keep pods away, so without PreferNoSchedule. */
  readonly taints?: readonly Taint[];
  readonly conditions: readonly ConditionEvidence[];
}

/** A pod that is unhealthy. */
export interface PodEvidence extends ObjectName {
  /** Empty when it has none yet. */
  readonly node: string;
  /** As `kubectl get pods` shows it: `CrashLoopBackOff`. */
  readonly status: string;
  readonly restarts: number;
  /** The container that the status is about; empty when it is about the pod. */
  readonly container: string;
  /** The message of the kubelet or the scheduler. */
  readonly message: string;
  /** How the container ended the last time, such as `Error, exit code 1`. */
  readonly lastEnd: string;
  /** Set if that end was `OOMKilled`. */
  readonly oomKill?: OomKill | undefined;
  /** The last transition of its Ready condition, and the last restart of a container. */
  readonly unreadySinceMs?: number | undefined;
  readonly restartedAtMs?: number | undefined;
  readonly isOfDaemonSet?: boolean;
  /** The number of healthy pods of its workload. */
  readonly healthyReplicas?: number;
}

/** The runtime also reports `OOMKilled` if the node ran out of memory, so the limit need not have been reached. */
export interface OomKill {
  /** Such as `256Mi`. Empty if neither the container nor its pod has a memory limit. */
  readonly limit: string;
  /** True if only the pod has a limit, which its containers share. */
  readonly isOfPod: boolean;
}

export type CreateFailure = Pick<ConditionEvidence, 'reason' | 'message'>;

/** A workload with fewer pods than it wants. */
export interface WorkloadEvidence extends ObjectName {
  readonly kind: 'Deployment' | 'StatefulSet' | 'DaemonSet';
  readonly existing: number;
  readonly desired: number;
  /** It has lacked pods at least since then. NaN if the object does not tell. */
  readonly sinceMs: number;
  readonly failure: CreateFailure | undefined;
  /** True if no controller has seen its last change. It then need not lack pods. */
  readonly isUnobserved?: true;
  /** The revision of that change, if it may be later than `sinceMs`: a write to the `scale` subresource records no time. */
  readonly undatedRevision?: number;
}

export interface ServiceName extends ObjectName {
  /** The port that the API server calls. */
  readonly port: number;
}

export interface LabelRequirement {
  readonly key: string;
  readonly operator: string;
  readonly values: readonly string[];
}

export interface WebhookRule {
  readonly operations: readonly string[];
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly scope: string;
}

/** The certificates of a `caBundle` that can be parsed. */
export type CaBundle = readonly Validity[];

export interface WebhookEvidence {
  readonly kind: 'ValidatingWebhookConfiguration' | 'MutatingWebhookConfiguration';
  readonly configuration: string;
  /** Its place in the configuration. */
  readonly index: number;
  readonly name: string;
  /** Undefined when it has a URL. */
  readonly service: ServiceName | undefined;
  readonly caBundle: CaBundle | undefined;
  /** True for `failurePolicy: Fail`. */
  readonly isRequired: boolean;
  readonly rules: readonly WebhookRule[];
  readonly namespaceSelector: readonly LabelRequirement[];
  readonly objectSelector: readonly LabelRequirement[];
  /** True when it matches some objects only, by their labels or by an expression. */
  readonly isSelective: boolean;
}

export interface ConversionEvidence extends Pick<WebhookEvidence, 'service' | 'caBundle'> {
  /** `certificates.cert-manager.io` */
  readonly definition: string;
}

export interface ApiServiceEvidence {
  /** `v1beta1.metrics.k8s.io` */
  readonly name: string;
  readonly service: ServiceName;
  readonly caBundle: CaBundle | undefined;
  readonly available: ConditionEvidence | undefined;
}

export interface NamespaceEvidence {
  readonly name: string;
  readonly labels: ReadonlyMap<string, string>;
  /** Undefined when it is not being deleted. */
  readonly deletedAtMs: number | undefined;
  /** Tasks that must finish before it is gone, apart from deleting its objects. */
  readonly finalizers: readonly string[];
  readonly conditions: readonly ConditionEvidence[];
}

export interface CertificateRequestEvidence {
  readonly name: string;
  readonly signer: string;
  readonly requester: string;
  readonly createdAtMs: number;
  /** Undefined while it waits for an approval. */
  readonly approvedAtMs: number | undefined;
}

export interface BackendEvidence {
  readonly service: ServiceName;
  /** `elsewhere` is a name outside of the cluster, which etcd says nothing about. */
  readonly state: 'ready' | 'not-ready' | 'no-service' | 'elsewhere' | 'unknown';
  /** Endpoints that exist and are not ready. */
  readonly waiting: number;
  /** Empty when they are not known, or do not matter. */
  readonly ports: readonly number[];
  /** If it does not exist: the other namespaces that have a service of this name. */
  readonly otherNamespaces: readonly string[];
}

export interface DamagedValue {
  readonly key: string;
  /** A clause that says why the value cannot be read. */
  readonly problem: string;
}

export interface StorageEvidence {
  readonly survey: StorageSurvey | undefined;
  /** The reason, in one sentence, why there is no survey. */
  readonly problem?: string;
  /** True if the survey was tried, and not left out on purpose. */
  readonly hasFailed?: boolean;
  /** True if the API server of this host has changed its state since the survey. */
  readonly isOutdated?: boolean;
}

export type HostEvidence = Installation & {
  /** False for a node that only runs pods. */
  readonly isMaster: boolean;
  readonly staticPods: readonly StaticPodEvidence[];
  /** The programs of the control plane that systemd runs. Missing if there are none. */
  readonly units?: readonly ComponentUnit[];
  /** Set together with `units`. A kubeadm host has it in `node`. */
  readonly hostname?: string | undefined;
  /** True if a failed read may hide a static pod. */
  readonly hasUnreadManifests?: boolean;
  readonly certificates: readonly HostCertificate[];
  /** Files that may not be read by this user. */
  readonly forbidden: readonly string[];
  readonly apiServerImage?: string | undefined;
  /** Missing unless kubeadm has set up this host. */
  readonly node?: KubeadmNode | undefined;
};

/** A part of the control plane that the kubelet of this host runs. */
export interface StaticPodEvidence {
  /** `kube-apiserver` */
  readonly program: string;
  /** Its manifest, or where that should be. */
  readonly path: string;
  readonly state:
    | { readonly kind: 'there' }
    /** `copies` are files that look like the manifest and lie somewhere else; the newest first. */
    | {
        readonly kind: 'missing';
        readonly copies: readonly string[];
        /** The copy that fits the record of the last run best. */
        readonly best?: { readonly path: string; readonly proof: ManifestProof } | undefined;
      }
    | { readonly kind: 'not-understood'; readonly problem: string }
    /** The kubelet rejects a pod with such a mount. */
    | { readonly kind: 'lacks-volume'; readonly mount: VolumeMount }
    | { readonly kind: 'lacks-files' | 'lacks-mounts'; readonly files: readonly MissingFile[] };
  /** Other manifests of the same pod in the kubelet's directory. The kubelet does not run them. */
  readonly ignored?: readonly IgnoredManifest[];
  /** The fatal log line of the program's last run. Undefined if the program runs, or no such line was found. */
  readonly lastLogLine?: string | undefined;
}

/** A part of the control plane that runs as a systemd unit. */
export interface ComponentUnit {
  /** `kube-apiserver` */
  readonly program: string;
  /** Its name, without `.service`. */
  readonly unit: string;
  /** The unit's file, its drop-ins and its environment files. Later files override earlier files. */
  readonly files: readonly string[];
  /** The path of its `--kubeconfig`. */
  readonly kubeconfig?: string | undefined;
  /** systemd does not start a `stopped` unit by itself. The state is `unknown` for the files of a host that does not run. */
  readonly state: 'active' | 'restarting' | 'stopped' | 'unknown';
  readonly isDisabled: boolean;
  readonly needsReload: boolean;
  /** The end of its last run, while the unit is down. `text` is a clause. */
  readonly end?: { readonly reason: RunEnd['reason']; readonly text: string } | undefined;
  /** The fatal log line of that run. */
  readonly lastLogLine?: string | undefined;
}

interface VolumeMount {
  readonly name: string;
  readonly line: number | undefined;
}

export interface IgnoredManifest {
  readonly path: string;
  /** The reason why the kubelet rejects it; undefined when it only comes earlier in the directory. */
  readonly problem: string | undefined;
  /** The flags that differ from the manifest that runs, without dashes. */
  readonly flags: readonly string[];
  readonly isEqual: boolean;
}

export interface MissingFile {
  readonly path: string;
  /** The flag or field that names it, such as `--client-ca-file`. */
  readonly namedBy: string;
  readonly line?: number | undefined;
}

export interface HostCertificate extends Validity {
  readonly path: string;
  /** The part of Kubernetes that stops when it is not valid, as the subject of a sentence. */
  readonly user: string;
  readonly isAuthority: boolean;
  readonly issuer?: string;
  /** True for a self-signed CA of kubeadm whose key is on this host. */
  readonly canSignAgain?: boolean;
  /** True for a file that no configuration names, and for a retired CA in a bundle. */
  readonly isUnused?: boolean;
  /** True for a file on a kubeadm host that kubeadm does not manage. */
  readonly isCustom?: boolean;
}

export interface ApiRequest {
  readonly user: string;
  readonly verb: string;
  /** With its group, such as `deployments.apps`. */
  readonly resource: string;
}
