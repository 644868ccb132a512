import type { EtcdBinaries } from '../../../support/etcd/etcd-binaries.js';
import type { ClientCertificate } from '../checks/gateway.js';
import type { Host } from '../hosts/host.js';
import type { Supervisor } from '../hosts/supervisor.js';

export interface Setup {
  readonly etcd: EtcdBinaries;
  /** The members that its `--initial-cluster` names. */
  readonly cluster: readonly Host[];
  readonly takesSnapshots: boolean;
  /** True if the member is added to a cluster that runs. */
  readonly isJoining: boolean;
  /** The host that was installed first, and has the certificate authority. */
  readonly first: Host;
  /** For a layout whose default is no TLS. */
  readonly hasTls?: boolean;
  /** More flags of etcd. They replace the usual values. */
  readonly flags?: Readonly<Record<string, string>>;
}

/** One way to install etcd on a host. */
export interface Layout {
  readonly name: string;
  readonly scheme: 'http' | 'https';
  /** Set if the scheme is https. */
  readCertificate?(host: Host): ClientCertificate;
  /** True if the cluster starts with one member and the others join it, as with `kubeadm join`. */
  readonly growsFromOne: boolean;
  /** True if the API server has a manifest and never runs. `repair` would wait for it in vain. */
  readonly hasIdleApiServer?: true;
  /** True if etcd compares its data with its peers before it serves. */
  readonly checksCorruption?: true;
  readonly keyPrefix: string;
  readonly dataDirectory: string;
  readonly walDirectory?: string;
  /** The programs of this machine that the host needs, by their path there. */
  listMounts(etcd: EtcdBinaries): Readonly<Record<string, string>>;
  /** The file in which an administrator gives etcd more flags. */
  readonly flagsPath: string;
  /** Returns the content of that file with one more flag. */
  addFlag(content: string, flag: string): string;
  /** The configuration file, if etcd has one. */
  readonly configPath?: string;
  /** Writes the host's files. etcd does not run yet. */
  install(host: Host, setup: Setup): Promise<Supervisor>;
}

/** The flags that all layouts set. Elections take half of the usual time. */
export function listClusterFlags(
  scheme: string,
  { cluster, isJoining, takesSnapshots, flags }: Setup,
): Record<string, string> {
  return {
    'initial-cluster': cluster.map(({ name, address }) => `${name}=${scheme}://${address}:2380`).join(),
    ...(isJoining ? { 'initial-cluster-state': 'existing' } : {}),
    ...(takesSnapshots ? { 'snapshot-count': '15' } : {}),
    'election-timeout': '500',
    ...flags,
  };
}
