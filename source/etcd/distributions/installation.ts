import type { ContainerFacts, ContainerHandle } from '../../host/containers/container.js';
import type { SettingPlace } from '../../host/setting-place.js';

/** The way in which etcd or Kubernetes was installed on a host. Only `distributionOf` interprets it. */
export type Installation =
  /** A static pod next to the API server, set up by kubeadm or by something else. */
  | {
      readonly kind: 'kubeadm' | 'static-pod';
      /** The manifest of etcd. Missing in the installation of a node, which need not have a member. */
      readonly manifest?: string;
      /** True for kubeadm's external etcd, whose members `kubeadm join` does not add. */
      readonly isExternal?: boolean;
    }
  | { readonly kind: 'k3s' | 'rke2'; readonly dataDirectory?: string; readonly server?: RancherServer }
  | { readonly kind: 'rke1' }
  | { readonly kind: 'openshift' }
  | { readonly kind: 'k0s'; readonly unit?: string | undefined; readonly unitFlags?: readonly UnitFlag[] }
  | ({ readonly kind: 'kops' } & ManagerSettings)
  | { readonly kind: 'talos' }
  /** A container that no unit or manifest describes. */
  | { readonly kind: 'container'; readonly container: ContainerHandle }
  | StatefulSet
  /** A plain etcd. `unit` is its systemd unit without `.service`, and is missing if the host has none. */
  | { readonly kind: 'service'; readonly unit?: string | undefined };

/** Pods of Kubernetes. Unlike the other kinds, it is known from the member list, and not from a host's files. */
export interface StatefulSet {
  readonly kind: 'stateful-set';
  readonly name: string;
  /** Undefined if the pods' DNS names leave it out. */
  readonly namespace: string | undefined;
}

/** A flag of a distribution's unit, without dashes. The value is `hiddenSetting` if it may be a secret. */
export type UnitFlag = readonly [name: string, value: string];

/** The configuration of a k3s or RKE2 server. */
export interface RancherServer {
  /** The name of its unit, without `.service`. */
  readonly unit: string;
  /** The absolute path of the program that the unit runs. */
  readonly program?: string | undefined;
  readonly configFile: string;
  /** The configuration files that set `server`. */
  readonly filesWithServer: readonly string[];
  /** The flags that the unit sets as arguments or variables, and that a command in a shell therefore lacks. */
  readonly unitFlags: readonly UnitFlag[];
}

/** The etcd member that runs on a host, as the host's files describe it. */
export interface HostEtcd {
  readonly installation: Installation;
  /** True if given endpoints chose it, so that a command without them may find another etcd of this host. */
  readonly isChosenByEndpoint?: boolean;
  /** Set if a container runtime has a record of it. */
  readonly container?: ContainerFacts | undefined;
  /** Set for a process that no unit or container runs. */
  readonly pid?: number | undefined;
  /** The member's name; undefined when the files do not say it. */
  readonly name: string | undefined;
  /** The peer URLs that the member advertises; empty when the files do not say them. */
  readonly peerUrls: readonly string[];
  /** The client URLs of the member, as this host reaches them. */
  readonly clientUrls: readonly string[];
  /** Other URLs that serve its metrics, as this host reaches them: `--listen-metrics-urls`, `--listen-client-http-urls`. */
  readonly metricsUrls: readonly string[];
  /** `--quota-backend-bytes`, etcd's default included; `none` when it is turned off, undefined when the files do not say it. */
  readonly quotaBytes: number | 'none' | undefined;
  /** The absolute path of its data directory on the host, not below `ETCDSCOPE_ROOT`; undefined when it is not known. */
  readonly dataDirectory?: string | undefined;
  /** The absolute path of `--wal-dir` on the host; undefined when the WAL is in the data directory. */
  readonly walDirectory?: string | undefined;
  /** The unit's `User=`, or a pod's `runAsUser` as digits; undefined when the files set none. */
  readonly user?: string | undefined;
  /** The present path of a static pod's manifest that was moved away to stop it. `installation` has its proper path. */
  readonly parkedManifest?: string | undefined;
  /** Set if systemd has not read the last edit of its unit. Only triage's examination of the host asks systemd. */
  readonly needsReload?: boolean | undefined;
  /** The systemd units of this host's control plane, if that uses the member. The names have no `.service`. */
  readonly controlPlaneUnits?: readonly string[];
  /** The file that its running process has as stderr. */
  readonly outputFile?: string | undefined;
  /** The files that set `force-new-cluster`; undefined when it is not set. */
  readonly forceNewClusterIn?: readonly string[];
  /** The flags that its files set, by name and without secrets. Missing when its files do not have them. */
  readonly settings?: ReadonlyMap<string, string>;
  /** Missing when the settings are not known, or a distribution writes them. */
  readonly settingPlace?: SettingPlace;
}

/** Tells an etcd from the others of its host. The key outlasts a restart, and a container that is created again. */
export function keyOf({ installation, dataDirectory, pid }: HostEtcd): string {
  if ('container' in installation) {
    const { runtime, namespace = 'default', name } = installation.container;
    return `${runtime} container ${namespace === 'default' ? '' : `${namespace}/`}${name}`;
  }
  if ('unit' in installation && installation.unit !== undefined) {
    return `unit ${installation.unit}`;
  }
  return `process ${dataDirectory ?? pid}`;
}

/** Stands in `HostEtcd.settings` for a value that may be a secret. */
export const hiddenSetting = '(set, but not shown)';

/** etcd's quota when none is given, in bytes (etcd: DefaultQuotaBytes). */
export const defaultQuotaBytes = 2 * 1024 ** 3;

/** The settings of kops' etcd-manager. */
export interface ManagerSettings {
  /** Missing for `main`. `flags` are shell words with which etcdscope reaches the cluster on a control plane host. */
  readonly cluster?: { readonly name: string; readonly flags: string };
  /** The store of this cluster. kops keeps the stores of its other clusters next to it. */
  readonly backupStore?: string | undefined;
  /** Its `S3_ENDPOINT`. */
  readonly storeServer?: string | undefined;
}

/** A kine that a distribution runs on this host in place of etcd, as the host's files describe it. */
export interface HostSqlStore {
  readonly distribution: 'k3s' | 'k0s';
  /** The unit that runs it, without `.service`. */
  readonly unit: string;
  /** The URL of its socket, as this process reaches it. */
  readonly endpoint: string;
  /** The absolute path of the SQLite file on the host, not below `ETCDSCOPE_ROOT`. Undefined for other databases. */
  readonly databaseFile: string | undefined;
}

/** False if the data directory is not known, or ends with the member's container. */
export const hasLastingData = ({ dataDirectory, container }: HostEtcd): boolean =>
  dataDirectory !== undefined && container?.dataInLayer === undefined;
